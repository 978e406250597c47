"""Three hosts take a lock for each order, with ever new names. That must not stop the other work of the mesh."""

import time

import harness

CLOUD, PATIENT = {"lease": "1100ms", "heartbeat": "100ms"}, {"lease": "18s", "heartbeat": "250ms"}
DECLARED = '[elections.ledger]\ncandidate = "session"'
TRY_LEDGER = """
import bellwether
with bellwether.lock("ledger", timeout=0):
    print("ran")
"""


class _Orders(harness.TestCase):
    timing = CLOUD
    on_workers = False

    def setUp(self):
        self.all = self.mesh(config=DECLARED, start=False, workers=4, synced=False, judged=False)
        self.all.timing = self.timing
        self.all.give(self.all.file())
        self.all.boot()
        self.hosts = [self.all.worker(f"w{number}") for number in range(3)] if self.on_workers else list(self.all)
        for host in self.hosts:
            if self.on_workers:
                host.start()
            host.until_ready()

    def order(self, rate, seconds):
        return [host.spawn(harness.PYTHON, "-B", harness.ROOT / "tests/harness/lock_names.py", rate, seconds)
                for host in self.hosts]

    def results(self, callers):
        self.assertEqual([caller.wait() for caller in callers], [0] * 3)
        return [caller.output().split() for caller in callers]

    def test_five_new_names_a_second_pass_and_200_leave_room_for_other_work(self):
        first, second, third = self.hosts
        service = self.all.job("shop").run_on(first)
        before = service.working()
        self.assertEqual(self.results(self.order(5, 15)), [["75"]] * 3)

        began, callers = time.monotonic(), self.order(200, 15)
        for caller in callers:
            caller.until_says("limited")
        harness.holds(lambda: callers[0].poll() is None, "the orders go on", 5)
        self.all.job("mailer").run_on(second).working()
        self.assertEqual(third.cli("run", "--election", "report", "--once-per", "1h", "--", "echo", "ran").out, "ran\n")
        for name in range(5):
            third.cli("run", "--election", f"cron-{name}", "--lock", "--wait", "5s", "--", "true")
            package = {"PYTHONPATH": str(harness.ROOT / "client/python")}
            self.assertEqual(third.run(harness.PYTHON, "-B", "-c", TRY_LEDGER, env=package).out, "ran\n")
        self.assertIsNone(callers[0].poll(), "the other work has started only after the orders")
        granted = sum(int(words[-1]) for words in self.results(callers))
        print(f"{granted} locks were granted in {time.monotonic() - began:.0f} s")
        self.assertGreaterEqual(granted, 200)
        service.working()
        self.assertEqual([act.token for act in service.acts()], [before.token])


class OnVotersWithCloud(_Orders):
    pass


class OnVotersWithPatient(_Orders):
    timing = PATIENT


class OnWorkersWithCloud(_Orders):
    on_workers = True


class OnWorkersWithPatient(_Orders):
    timing, on_workers = PATIENT, True


if __name__ == "__main__":
    harness.main()
