"""Measures what the past of a mesh costs. docs/internals/performance.md has the command and the figures.

It needs optimised programs. A class fails if a figure misses its limit. All times of a daemon are processor times.
Only `OpenPages` measures by the clock, so it needs a quiet host.
"""

import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection

import harness
from harness import until
from harness.age import HOUR, JOBS, lead_once, make_old, write_runs
from lab.benchmark import Report
from lab.process import cpu_seconds


class _Benchmark(harness.TestCase):
    def setUp(self):
        self.report = Report()
        print()

    def tearDown(self):
        self.assertEqual(self.report.misses, 0)

    def voters(self, **options):
        mesh = self.mesh(judged=False, synced=False, start=False, **options)
        mesh.timing["heartbeat"] = "50ms"
        mesh.give(mesh.file())
        mesh.boot()
        return mesh

    def longest_turn(self, what, hosts, limit_ms):
        turn = max(host.status()["counters"]["loop_longest_work_us"] for host in hosts) / 1000
        self.report.line(f"longest turn so far, {what}", f"{turn:.0f} ms", turn <= limit_ms, f"{limit_ms} ms")


def cost_of(hosts, work, things):
    """Does the work for all things at once. Returns its results, and the milliseconds that the daemons have taken."""
    daemons = [host.daemon for host in hosts]
    before = cpu_seconds(daemons)
    with ThreadPoolExecutor(len(things)) as pool:
        results = list(pool.map(work, things))
    return results, 1000 * (cpu_seconds(daemons) - before)


class ThirtyJobs(_Benchmark):
    def measure(self, age):
        mesh = self.voters(workers=8, lease=2)
        if age == "old":
            make_old(mesh)
        workers = [mesh.worker(f"pod{number}") for number in range(5)]
        for number, worker in enumerate(workers):
            worker.start()
            worker.spawn("bellwether", "run", "--election", "orders", "--shards", 64, "--restart", "--", "sleep", 999)
            for service in range(number, 20, len(workers)):
                worker.spawn("bellwether", "run", "--election", f"service{service}", "--restart", "--", "sleep", 999)
        until(lambda: sum(bool(each["leader"]) for each in mesh["a"].status()["elections"]) == 85, "all work runs")
        time.sleep(10)

        hosts, costs = [*mesh, *workers], {}
        for who, rounds in (("each voter", [list(mesh)] * 5), ("a worker, for the first time", zip(workers)),
                            ("a worker, again", zip(workers))):
            costs[who] = statistics.median(self.call_all_jobs(callers, hosts) for callers in rounds)
            self.report.line(f"{age}: calls by {who}", f"{costs[who]:.0f} ms")
            self.longest_turn("on any host", hosts, 50)
        for request, result in ("runs", "runs"), ("forget", "done"):
            time.sleep(2)
            replies, _ = cost_of(hosts, lambda job: mesh["a"].control(request, election=job), JOBS)
            self.assertTrue(all(reply["type"] == result for reply in replies), replies)
            self.longest_turn(f"with `{request}` for all jobs", hosts, 50)
        mesh.close()
        return costs

    def call_all_jobs(self, callers, hosts):
        time.sleep(3)
        query = f"once_per=1&time={int(time.time())}"
        calls = [(host, job) for job in JOBS for host in callers]
        ends, cost = cost_of(hosts, lambda call: lead_once(*call, query), calls)
        self.assertEqual(sum("token" in end for end in ends), len(JOBS), ends)
        return cost

    def test_an_old_mesh_beside_a_new_one(self):
        new, old = self.measure("new"), self.measure("old")
        for who in new:
            self.report.ratio(f"old beside new: calls by {who}", old[who] / new[who], 2)


class OpenPages(_Benchmark):
    """Ten pages with different timelines ask as they do after news: each for /mesh and its timeline, every 2 s."""

    def test_probes_beside_ten_pages(self):
        mesh = self.voters(lease=4, http=True)
        make_old(mesh)
        leader = mesh["a"]
        mesh.until_leads(leader)  # Another voter may lead for a moment after the start.
        times = {path: [] for path in ("mesh", "timeline", "leader", "ready")}
        refused, is_over = [], threading.Event()

        def ask(path, name=""):
            begin = time.monotonic()
            with closing(HTTPConnection("127.0.0.1", leader.http_port)) as connection:
                connection.request("GET", f"/{path}/{name}")
                answer = connection.getresponse()
                answer.read()
            if answer.status != 200:
                refused.append(path)
            times[path].append(1000 * (time.monotonic() - begin))

        def follow(job):
            is_over.wait(0.15 * JOBS.index(job) if JOBS.index(job) >= 6 else 0)  # Some at once, and some apart.
            while not is_over.wait(2):
                ask("mesh")
                ask("timeline", job)

        with ThreadPoolExecutor(10) as pool:
            pages = [pool.submit(follow, job) for job in JOBS[:10]]
            end = time.monotonic() + 30
            try:
                while time.monotonic() < end:
                    ask("leader")
                    ask("ready")
                    time.sleep(0.01)
            finally:
                is_over.set()
        for page in pages:
            page.result()
        for path, limit_ms in ("leader", 50), ("ready", 50), ("mesh", 2000), ("timeline", 2000):
            self.report.times(f"/{path} beside ten pages", times[path], limit_ms)
        self.report.line("refused", f"{len(refused)} {sorted(set(refused))}", not refused, "0")


class ManyRecords(_Benchmark):
    def test_48000_records(self):
        mesh = self.voters(lease=2)
        mesh.stop()
        today = int(time.time()) // (24 * HOUR)
        runs = [(f"tenant{number}", day * 24 * HOUR, 1) for day in (today - 1, today) for number in range(24_000)]
        for node in mesh:
            write_runs(node, runs, 24 * HOUR)
        mesh.start()
        time.sleep(65)  # A node tidies its records once a minute.
        self.assertEqual(mesh["a"].status()["job_records"], len(runs))
        self.longest_turn("with tidying and a status", mesh, 150)
        mesh.reload(mesh.file(a={"priority": 99}))
        time.sleep(1)
        self.longest_turn("with a reload", mesh, 150)


class RecurringJobs(_Benchmark):
    """More names than a node keeps while they are idle. Compare the figures with those of other programs."""

    def test_300_jobs(self):
        voters = list(self.voters(lease=2))
        calls = [(number, voters[(number + other) % 3]) for number in range(300) for other in (0, 1)]
        for how, span in ("staggered", 9), ("at once", 0):
            costs, delays = [], []
            for _ in range(4):
                begin = time.time() + 3

                def call(wish):
                    number, host = wish
                    time.sleep(max(begin + span * number / 300 - time.time(), 0))
                    return lead_once(host, f"job{number}", f"once_per=1&time={int(begin)}")

                ends, cost = cost_of(voters, call, calls)
                waits = [(end["granted_ns"] - end["asked_ns"]) / 1e6 for end in ends if "token" in end]
                self.assertEqual(len(waits), 300)
                costs.append(cost)
                delays.append(statistics.median(waits))
            self.report.line(f"{how}: a job starts after", f"{statistics.median(delays[1:]):.1f} ms")
            self.report.line(f"{how}: all calls cost", f"{statistics.median(costs[1:]):.0f} ms")


if __name__ == "__main__":
    harness.main()
