"""Clients ask the HTTP ports for the history, the workers and the runs of jobs as fast as they can."""

import itertools
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import harness
from harness import until

SECONDS = 8
PATHS = ("/history", "/history/orders-1?term={}", "/workers", "/runs/job{}")


class AFloodOfQuestions(harness.TestCase):
    def test_it_costs_no_lease(self):
        a, _, _ = mesh = self.mesh(workers=4, http=True, lease=1)
        shards = a.stream("/lead/orders?shards=64")
        shards.until("granted", 64)
        job = mesh.job().run_on(a)
        before = mesh.leader(), job.working().token
        numbers, start = itertools.count(), time.monotonic()

        def flood(node, path):
            answers = Counter()
            while time.monotonic() < start + SECONDS:
                answers[node, path, harness.request(node.http_port, path.format(next(numbers))).status] += 1
            return answers

        clients = list(itertools.product(mesh, PATHS)) * 4
        with ThreadPoolExecutor(len(clients)) as pool:
            answers = sum(pool.map(flood, *zip(*clients)), Counter())
        print(f"{answers.total()} requests in {SECONDS} s")
        self.assertEqual({status for _, _, status in answers}, {200, 503})
        self.assertLessEqual(answers[a, PATHS[1], 200], 8 * (time.monotonic() - start + 1))
        self.assertEqual((mesh.leader(), job.working().token), before)
        self.assertEqual((len(shards.named("granted")), shards.named("revoke"), shards.named("lost")), (64, [], []))
        until(lambda: a.http("/history").status == 200, "the history is served again")


if __name__ == "__main__":
    harness.main()
