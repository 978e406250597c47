"""A lock or a job in Python stays with a process that is blocked behind the GIL or under gevent."""

import subprocess

import harness
from harness import PYTHON, until
from integration.clients.fake import order
from integration.python_service_test import need_modules

# Each step waits for a byte in a call into C, which no other thread or greenlet can interrupt.
HOLDER = """import ctypes, sys
way, kind, stuck_after = sys.argv[1], sys.argv[2], float(sys.argv[3])
if way == "gevent":
    from gevent import monkey
    monkey.patch_all()
import bellwether, time
libc = (ctypes.CDLL if way == "gevent" else ctypes.PyDLL)(None)
call = {"lock": bellwether.lock, "job": lambda name, **wishes: bellwether.once(name, per="1d", **wishes)}[kind]
with call(f"{way}-{kind}", stuck_after=stuck_after) as held:
    for step in range(3):
        print("step", step)
        libc.read(0, ctypes.create_string_buffer(99), 99)
        time.sleep(0.05)  # The package reads a deadline that has passed.
    print("may act:", held.may_act())
"""
SESSION_TIMEOUT = 5  # Seconds.


class _Blocked(harness.TestCase):
    def hosts(self, workers=0, lease=2, **timing):
        config = f'[local]\nsession_timeout = "{SESSION_TIMEOUT}s"'
        mesh = self.mesh("a b c", config, lease=lease, workers=workers, start=False)
        mesh.timing.update(timing)
        mesh.give(mesh.file())
        mesh.boot()
        return mesh

    def hold(self, host, kind, stuck_after="inf"):
        holder = host.spawn(PYTHON, "-uc", HOLDER, self.way, kind, stuck_after, stdin=subprocess.PIPE)
        holder.until_says("step 0")
        return holder

    def rival(self, host):
        return host.spawn("bellwether", "run", "--election", f"{self.way}-lock", "--lock", "--wait", "1h", "--", "true")

    def play(self, mesh, host, session_timeout=SESSION_TIMEOUT):
        holders = [self.hold(host, kind) for kind in ("lock", "job")]
        rival = self.rival(mesh["b"])
        for step, seconds in enumerate((session_timeout + mesh.lease + 2, mesh.lease + 1, mesh.lease + 1)):
            for holder in holders:
                holder.until_says(f"step {step}")
            harness.holds(rival.is_running, "the rival waits", seconds)
            for holder in holders:
                order(holder, "go on")
        for holder in holders:
            self.assertEqual(holder.wait(), 0, holder.output())
            self.assertIn("may act: True", holder.output())
        self.assertEqual(rival.wait(), 0)
        until(lambda: [job["result"] for job in mesh["b"].status()["jobs"]] == ["succeeded"], "the job has succeeded")


class BehindTheGil(_Blocked):
    way = "gil"

    def test_on_a_worker(self):
        mesh = self.hosts(workers=1)
        worker = mesh.worker("w1")
        worker.start()
        self.play(mesh, worker, session_timeout=10)  # The file of a worker has the default.

    def test_with_a_heartbeat_that_is_slower_than_the_signs_of_life(self):
        mesh = self.hosts(lease=6, heartbeat="1500ms")
        self.play(mesh, mesh["a"])

    def test_the_lock_moves_after_stuck_after(self):
        a, b, _ = self.hosts()
        holder = self.hold(a, "lock", "7")
        self.assertEqual(self.rival(b).wait(), 0)
        self.assertTrue(holder.is_running())


class UnderGevent(_Blocked):
    way = "gevent"

    def test_on_a_voter(self):
        need_modules(self, PYTHON, "gevent")
        mesh = self.hosts()
        self.play(mesh, mesh["a"])


if __name__ == "__main__":
    harness.main()
