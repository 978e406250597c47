#!/usr/bin/env python3
"""Holders that wait for each other, in each client and with real daemons. The folder nested/ has the programs."""

import os
import signal
import tempfile
from pathlib import Path

import harness
from harness import holds, manual, until
from integration.ends import ways
from integration.waiting.ways import PACKAGES

# Node.js cannot know who awaits a call.
CERTAIN = [way for way in PACKAGES if way != "Node"]
PYTHON = {"PYTHONPATH": str(harness.ROOT / "client/python")}
TRANSFERS = """
import concurrent.futures, random, time
def move(source, target):
    time.sleep(0.01)
with concurrent.futures.ThreadPoolExecutor(4) as pool:
    pairs = [random.choices(("cash", "rent", "savings"), k=2) for _ in range(60)]
    print(len(list(pool.map(transfer, *zip(*pairs)))))
"""


def lock(name, *options):
    return "bellwether", "run", "--election", name, "--lock", *options, "--"


class _Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent / "nested", "Nester"


class _Circles(harness.TestCase):
    """The `hosts` call, and the voter `other` looks on."""

    @classmethod
    def setUpClass(cls):
        cls.programs = _Programs(Path(tempfile.mkdtemp()))

    def begin(self, pairs, **variables):
        """Each way holds its outer lock before any asks for its inner one."""
        place, calls = self.folder(), []
        for number, (way, outer, inner) in enumerate(pairs):
            host = self.hosts[number % 2]
            calls.append(host.spawn(*self.programs.command(way, {}), cwd=place, env={
                "ELECTION": "x", "SHAPE": "pair", "OUTER": outer, "INNER": inner,
                "BELLWETHER_RUN_DIR": str(host.run_dir), **variables}))
        for call in calls:
            call.until_says("holds")
        (place / "go").touch()
        return calls

    def circles(self):
        return [finding for finding in self.other.findings() if finding["code"] == "possible_deadlock"]

    def test_one_call_of_each_circle_that_cannot_end_fails_and_the_others_go_on(self):
        names = [f"ring{number}" for number in range(len(CERTAIN))]
        ring = list(zip(CERTAIN, names, names[1:] + names[:1]))
        calls = self.begin(ring + [(way, way, way) for way in CERTAIN])
        for call in calls:
            self.assertEqual(call.wait(), 0, call.output())
        ends = [call.output().splitlines()[1].split(":")[0] for call in calls]
        self.assertEqual(ends, ["books"] * 3 + ["deadlock", "books"] + ["deadlock"] * len(CERTAIN))
        for call, name in zip(calls, names):
            self.assertRegex(calls[3].output(), f'the process {call.pid} on \\w+ holds "x_{name}" and waits for')

    def test_any_other_circle_is_named_and_logged_and_its_remedy_ends_it(self):
        calls = self.begin([(way, way, way) for way in PACKAGES], TIMEOUT="600")
        calls += self.begin([("Node", "ledger", "stock"), ("Cpp", "stock", "ledger")])
        calls.append(self.hosts[0].spawn(*lock("vacuum"), *lock("vacuum", "--wait", "2h"), "true"))
        holds(lambda: not self.circles(), "no circle is named", 15, 1)
        until(lambda: len(self.circles()) == len(PACKAGES) + 2, "each circle is named", 45)
        for call in calls:
            call.until_says("may be in a deadlock")
        node, cpp = calls[-3:-1]
        circle, = (each for each in self.circles() if "x_stock" in each["sentence"])
        self.assertIn(f"end the process {node.pid} on {self.hosts[0].name}", circle["remedy"])
        os.kill(node.pid, signal.SIGKILL)
        cpp.until_says("books")

    def test_an_inner_run_is_refused_unless_a_script_has_only_started_it(self):
        first, second = self.hosts
        go = self.folder() / "go"
        wait = f"echo holds; until test -e {harness.plain(go)}; do sleep 0.05; done"
        audit = "env", "--default-signal=INT,QUIT", *lock("audit")  # The test itself may run in the background.
        calls = [first.spawn(*audit, "sh", "-c", f'{wait}; "$@" & exec sleep 9', "sh", *lock("books"), "true"),
                 second.spawn(*lock("books"), "sh", "-c", f'{wait}; "$@"', "sh", *lock("audit"), "true"),
                 first.spawn(*lock("costs"), "bash", "-c", f'{wait}; : && "$@" & sleep 9', "sh",
                             *lock("bills"), "true"),
                 second.spawn(*lock("bills"), "sh", "-c", f'{wait}; "$@"', "sh", *lock("costs"), "true"),
                 first.spawn(*lock("cash"), *lock("cheques"), "sh", "-c", f'{wait}; "$@"', "sh",
                             *lock("debts"), "true"),
                 second.spawn(*lock("debts"), "sh", "-c", f'{wait}; "$@"', "sh", *lock("cash"), "true")]
        for call in calls:
            call.until_says("holds")
        go.touch()
        self.assertEqual([call.wait() for call in calls], [0, 0, 0, 0, 124, 0])
        self.assertEqual(["deadlock" in call.output() for call in calls], 4 * [False] + [True, False])

    def test_an_order_does_not_wait_for_its_own_caller(self):
        host = self.hosts[0]
        job = "bellwether", "run", "--election", "import", "--once-per", "1d", "--"
        for around, order in ((lock("patch"), ["drain"]), (job, ["stepdown", "--election", "import"]),
                              ((*lock("patch"), *lock("inner")), ["stepdown", "--election", "patch"]),
                              (lock("patch"), ["transfer", "--election", "patch", "--to", self.other.name])):
            self.assertIn("nothing was done", host.run(*around, "bellwether", *order, status=1).text)
        self.assertFalse(host.status()["draining"])
        remedy = host.run(*lock("patch"), "bellwether", "drain", status=1).text.split("`")[1::2]
        for command, is_drained in zip(remedy, (True, False, False), strict=True):
            host.run(*command.split())
            self.assertEqual(host.status()["draining"], is_drained)
        self.assertIn("waiting for its end",
                      host.run(*lock("patch"), "bellwether", "drain", "--timeout", "1s", status=1).text)
        host.cli("undrain")
        self.other.run(*lock("patch"), "bellwether", "pause", "patch")
        self.assertEqual([pause["name"] for pause in self.other.status()["pauses"]], ["patch"])

    def test_status_shows_who_holds_a_lock_since_when_and_who_waits(self):
        first, second = self.hosts
        holder = first.spawn(*lock("stock"), "sh", "-c", "echo holds; sleep 600")
        holder.until_says("holds")
        waiter = second.spawn(*lock("stock"), "true")

        def row(host):
            return next((line for line in host.cli("status").text.splitlines() if line.startswith("stock")), "")

        until(lambda: f" s ago; {second.name} waits" in row(self.other), "the waiting host is named")
        self.assertRegex(row(first), f"stock +{first.name} .* taken .*ago by the process {holder.pid}")
        holder.stop()
        self.assertEqual(waiter.wait(), 0)
        for host in first, second, self.other:
            until(lambda: row(host).endswith(" free"), f"{host.name} calls the lock free")

    def test_the_recipe_for_two_locks_has_no_deadlock(self):
        recipe, = manual.blocks("docs/locks.md", "python", "Deadlocks")
        programs = [host.spawn(harness.PYTHON, "-B", "-c", recipe + TRANSFERS, env=PYTHON) for host in self.hosts]
        self.assertEqual([(program.wait(), program.output()) for program in programs], 2 * [(0, "60\n")])


class OnVoters(_Circles):
    def setUp(self):
        self.other, *self.hosts = self.mesh(lease=4)


class OnWorkers(_Circles):
    def setUp(self):
        mesh = self.mesh(lease=18, workers=2)
        self.other, self.hosts = mesh["a"], [mesh.worker("one"), mesh.worker("two")]
        for worker in self.hosts:
            worker.start()
            worker.until_ready()


if __name__ == "__main__":
    harness.main()
