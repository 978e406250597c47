"""Runs the program of "Schedulers" in docs/run.md under the real APScheduler. Only its day is shorter."""

import time

import harness
from harness import PYTHON, manual, until
from integration import faults

PERIOD = 10

# The application takes a while to load, and its task takes a while to finish.
SHOP = """
import os, time
time.sleep(2)

def send_report(slot):
    for word in "begins", "ends":
        with open(os.environ["JOURNAL"], "a") as journal:
            print(word, slot, os.environ["HOST"], file=journal)
        time.sleep(1)
"""


class InMemory(harness.TestCase):
    def setUp(self):
        if harness.run(PYTHON, "-c", "import apscheduler", status=None).status != 0:
            self.skipTest("python3-apscheduler is not installed")
        program, = manual.blocks("docs/run.md", "python")
        for printed, ours in {'per="1d"': f"per={PERIOD}", "hour=2": f'second="*/{PERIOD}"'}.items():
            self.assertIn(printed, program)
            program = program.replace(printed, ours)
        self.home, self.schedulers = self.folder(), {}
        self.journal = self.home / "journal"
        self.journal.touch()
        (self.home / "scheduler.py").write_text(program)
        (self.home / "shop.py").write_text(SHOP)

    def start_on(self, node):
        self.schedulers[node] = node.spawn(PYTHON, self.home / "scheduler.py", env={"JOURNAL": str(self.journal)})

    def deploy(self, node):
        self.assertEqual(self.schedulers[node].stop(), 0)
        self.start_on(node)

    def hosts(self, word, slot):
        return [line.split()[2] for line in self.journal.read_text().splitlines() if line.startswith(f"{word} {slot} ")]

    def until_task(self, word, slot):
        return until(lambda: self.hosts(word, slot), f"the task of {slot} {word}")[0]

    def just_before_a_task(self):
        """Returns its slot."""
        due = (int(time.time()) + 2) // PERIOD * PERIOD + PERIOD
        time.sleep(max(0, due - 0.5 - time.time()))
        return due

    def test_each_task_runs_once_through_a_restart_and_a_failover(self):
        mesh = self.mesh("a b c", lease=2)
        for node in mesh:
            self.start_on(node)
        until(self.journal.read_text, "the first task runs")

        first = self.just_before_a_task()
        self.deploy(mesh["a"])
        self.until_task("ends", first)

        during = self.just_before_a_task()
        busy = mesh[self.until_task("begins", during)]
        self.deploy(busy)

        last = self.just_before_a_task()
        faults.kill(busy)
        self.assertNotEqual(self.until_task("ends", last), busy.name)

        survivor = mesh.running()[0]
        slots = range(first, last + 1, PERIOD)
        until(lambda: {run["slot"] for run in survivor.cli("jobs", "report", "--json").json["runs"]
                       if run["result"] == "succeeded"}.issuperset(slots), "each run has succeeded")
        for node in mesh.running():
            self.assertEqual(self.schedulers[node].stop(), 0)  # So all calls have ended.
        for slot in slots:
            self.assertEqual(len(self.hosts("begins", slot)), 1, slot)
            self.assertEqual(self.hosts("ends", slot), self.hosts("begins", slot))


if __name__ == "__main__":
    harness.main()
