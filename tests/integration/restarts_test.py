"""Restarts of daemons with a long lease: what they tell systemd, and what they cost the work."""

import socket
from contextlib import suppress
from itertools import pairwise

import harness
from harness import until

NEVER_STOPS = """
import time, bellwether
with bellwether.lead("indexer"):
    print("leads")
    time.sleep(600)
"""


class _Units(harness.TestCase):
    def start_unit(self, host):
        """Returns the socket on which systemd would hear this start of the daemon."""
        systemd = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        systemd.bind(str(host.home / f"notify-{len(host.processes)}"))
        systemd.settimeout(18 + harness.PATIENCE)
        host.start(env={"NOTIFY_SOCKET": systemd.getsockname()})
        return systemd

    def words_so_far(self, systemd):
        systemd.setblocking(False)
        words = ""
        with suppress(BlockingIOError):
            while True:
                words += systemd.recv(4096).decode() + "\n"
        return words

    def until_ready(self, systemd):
        while b"READY=1" not in systemd.recv(4096):
            pass


class Readiness(_Units):
    def test_new_state_an_observer_and_a_worker_are_ready_at_once(self):
        mesh = self.mesh(lease=60, workers=1, start=False, synced=False)
        mesh.give(mesh.file(observers="o"), "a o")
        for host in (mesh["a"], mesh["o"], mesh.worker("w")) * 2:
            self.assertIn("READY=1", self.words_so_far(self.start_unit(host)), host)
            host.stop()

    def test_a_voter_is_ready_when_it_votes_though_no_peer_runs(self):
        a, _, _ = mesh = self.mesh(lease=3)
        mesh.stop()
        self.until_ready(self.start_unit(a))
        self.assertTrue(a.status()["votes"])

    def test_a_voter_that_waits_asks_for_the_time_and_can_be_reloaded_and_stopped(self):
        a, = mesh = self.mesh("a", lease=30)
        a.stop()
        systemd = self.start_unit(a)
        a.reload(mesh.file())
        a.stop()
        words = self.words_so_far(systemd)
        self.assertRegex(words, r"STATUS=.* votes again\nEXTEND_TIMEOUT_USEC=[45]\d{7}\nSTOPPING=1")
        self.assertNotIn("READY=1", words)


class OneByOne(_Units):
    def test_a_plain_loop_of_restarts_rests_the_service_for_at_most_two_seconds(self):
        mesh = self.mesh(lease=18, start=False, synced=False)
        mesh.timing = {"lease": "18s", "heartbeat": "250ms"}
        mesh.give(mesh.file())
        mesh.boot()
        service = mesh.job().run_on(*mesh)
        service.working(on=mesh["a"])
        for voter in mesh:
            voter.stop()
            self.until_ready(self.start_unit(voter))
        service.working()
        rests = [(later.begin - earlier.end) / 1e9 for earlier, later in pairwise(service.acts())]
        print(f"\nthe service rested {len(rests)} times, for at most {max(rests):.2f} s")
        self.assertLess(max(rests), 2)


class Stop(harness.TestCase):
    def test_a_daemon_waits_for_the_last_deadline_of_work_that_does_not_stop(self):
        a, b, _ = self.mesh(config='[election]\nhandover_timeout = "1s"', lease=12)
        a.spawn(harness.PYTHON, "-uc", NEVER_STOPS).until_says("leads")
        a.stop()
        self.assertNotIn("has not finished in time", a.log())
        until(lambda: not b.election("indexer")["leader"], "b knows that a has let go")


if __name__ == "__main__":
    harness.main()
