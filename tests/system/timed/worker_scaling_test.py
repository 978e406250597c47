"""A group of workers that scales, rolls out and loses a machine: what people read, and that no alert fires."""

import re
import signal
from contextlib import closing

import harness
from harness import until
from system.drill.prometheus import OF_A_BUSY_MACHINE, Recording, alerts_if_it_lasts, scrape


class Scaling(harness.TestCase):
    def setUp(self):
        harness.need("promtool")
        self.voters = self.mesh(workers=16, judged=False)
        self.a = self.voters["a"]
        self.runs = {}

    def start(self, *names):
        for name in names:
            worker = self.voters.worker(name)
            worker.start()
            self.runs[worker] = worker.spawn(worker.bin / "bellwether", "run", "--election", "orders", "--shards", "6",
                                             "--restart", "--", "sleep", "600")
        self.until_even()

    def stop(self, workers, daemon_first):
        """All at once, as a group does it."""
        def stop_daemons():
            for worker in workers:
                worker.signal(signal.SIGTERM)
            for worker in workers:
                worker.until_exit(0)

        runs = [self.runs.pop(worker) for worker in workers]
        if daemon_first:
            stop_daemons()
        for run in runs:
            run.terminate()
        for run in runs:
            run.wait()
        if not daemon_first:
            stop_daemons()
        self.until_even()

    def until_even(self):
        def is_even(voter):
            owners = [owner for each in voter.status()["shard_sets"] for owner in each["owners"] if owner]
            shares = [owners.count(worker.name) for worker in self.runs]
            return not owners if not self.runs else sum(shares) == 6 and max(shares) - min(shares) <= 1

        until(lambda: all(map(is_even, self.voters)), f"the shards are spread over {list(self.runs)}")

    def notes(self):
        def codes(voter):
            findings = voter.findings()
            return {(each["severity"], each["code"]) for each in findings
                    if each["severity"] != "info" or each["code"] in ("worker_lost", "service_stopped")}

        until(lambda: all("service_" in str(codes(voter)) for voter in self.voters), "the work runs nowhere")
        return set().union(*map(codes, self.voters))

    def until_no_alert(self, state):
        """The metrics may be a second old."""
        until(lambda: not alerts_if_it_lasts(scrape(self.voters)), f"no alert fires {state}")

    def series(self):
        return set(re.findall(r"(?m)^(\w+(?:{.*})?) ", self.a.http("/metrics").text))

    def test_it_fires_no_alert_and_each_step_is_one_line(self):
        recording = self.enterContext(closing(Recording(self.voters, every=2)))
        self.start("w1", "w2", "w3")
        self.assertRegex(self.a.cli("status", status=None).text, r"\norders +6 shards +w1 has 2, w2 has 2, w3 has 2\n?")
        self.assertRegex(self.a.cli("forecast").text, r"\nw1 +workers take over 2 shards of orders")

        w1, w2, w3 = self.runs
        self.runs.pop(w1)
        w1.kill()
        self.until_even()
        self.stop([w2], daemon_first=True)
        self.start("w4")
        self.stop([w3], daemon_first=False)
        self.until_no_alert("with one worker")
        history = self.a.cli("history", "--election", "orders").text
        for line in (r"2 shards of orders +- +w2 and w3 +w1 .* silent", r"3 shards of orders +- +w3 +w2 .* shutdown",
                     r"3 shards of orders +- +w4 +w3 .* preempted", r"3 shards of orders +- +w4 +w3 .* session ended"):
            self.assertEqual(len(re.findall(line, history)), 1, history)

        for daemon_first, name in ((True, "w5"), (False, "w6")):
            self.start(name, name + "b")
            self.stop(list(self.runs), daemon_first)
            self.assertEqual(self.notes(), {("info", "worker_lost"), ("info", "service_stopped")})
        self.assertEqual(recording.alerts() - OF_A_BUSY_MACHINE, set())
        self.until_no_alert("with none")
        self.assertEqual([each for each in self.series() if re.search(r'"w\d', each)], [])
        until(lambda: re.search(r"(?s)joined_total 8\n.*left_total 7\n.*lost_total 1\n", self.a.http("/metrics").text),
              "the metrics count the workers")


if __name__ == "__main__":
    harness.main()
