"""A lock inside a lock, beside the commands of an operator: it is granted, or they say why it is not."""

import signal

import harness
from harness import until
from system.timed.locks_test import PATIENT, lock, warnings

WHEN_TOLD = "sh", "-c", 'echo holds; until test -e go; do sleep 0.05; done; "$@"', "sh"
# An ancestor that holds its lock through a package is not known to be its caller.
WITHOUT_MARK = """
import bellwether, subprocess, sys
with bellwether.lock("accounts"):
    subprocess.run(sys.argv[1:], check=True)
"""


class _Nested(harness.TestCase):
    """`host` calls, and the voter `other` looks on."""

    def hold_outer_lock(self, *inside):
        outer = self.host.spawn(*lock("accounts"), *WHEN_TOLD, *inside)
        outer.until_says("holds")
        return outer

    def go(self):
        (self.host.home / "go").touch()

    def test_a_drain_grants_the_locks_below_run_and_no_other(self):
        outer = self.hold_outer_lock(*lock("ledger"), *lock("journal"), "true")
        drain = self.host.spawn("bellwether", "drain")
        drain.until_says("waiting for its end")
        apart = self.host.spawn(*lock("ledger"), "true")
        until(lambda: self.host.election("ledger").get("sessions") == 1, "another call is first in line")
        self.go()
        self.assertEqual((outer.wait(), drain.wait(), apart.poll()), (0, 0, None))
        self.other.run(*lock("accounts"), "true")

    def test_a_stop_grants_them_too(self):
        outer = self.hold_outer_lock(*lock("ledger"), *lock("journal"), "true")
        self.host.signal(signal.SIGTERM)
        self.go()
        self.host.until_exit(0)
        self.assertEqual(outer.wait(), 0, outer.output())

    def test_a_pause_of_both_locks_says_which_one_to_resume(self):
        outer = self.hold_outer_lock(*lock("ledger"), "true")
        pause = self.other.spawn("bellwether", "pause", "--force", "accounts", "ledger")
        pause.until_says("waiting for")
        self.go()
        told = 'holds "accounts", and waits for "ledger", which is paused until `bellwether resume ledger`'
        pause.until_says(told)
        self.assertIn(told, self.other.until_finding("inner_lock_waits")["sentence"])
        self.other.cli("resume", "ledger")
        self.assertEqual(outer.wait(), 0)
        pause.wait()
        until(lambda: not warnings(self.other), "the mesh is well")

    def test_a_drain_names_a_call_without_the_mark(self):
        outer = self.host.spawn(harness.PYTHON, "-B", "-c", WITHOUT_MARK, *WHEN_TOLD, *lock("ledger"), "true",
                                env={"PYTHONPATH": str(harness.ROOT / "client/python")})
        outer.until_says("holds")
        drain = self.host.spawn("bellwether", "drain")
        drain.until_says("waiting for its end")
        self.go()
        drain.until_says('the drain withholds "ledger" from a call on this host; if the holder waits for that call, '
                         "`bellwether undrain` lets it end")
        self.assertNotIn("inner_lock_waits", [finding["code"] for finding in self.other.findings()])
        self.host.cli("undrain")
        self.assertEqual((outer.wait(), drain.wait()), (0, 1))
        self.host.cli("drain")


class OnAVoter(_Nested):
    def setUp(self):
        self.other, _, self.host = self.mesh(config=PATIENT)


class OnAWorker(_Nested):
    def setUp(self):
        mesh = self.mesh(config=PATIENT, workers=2)
        self.other, self.host = mesh["a"], mesh.worker("one")
        self.host.start()
        self.host.until_ready()


if __name__ == "__main__":
    harness.main()
