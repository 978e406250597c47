#!/usr/bin/env python3
"""Go and Java with real daemons: a stall of the process ends no job or lock whose daemon has led throughout."""

import re
import signal
import subprocess
import time

import harness
from harness import ROOT, holds, run, until
from integration.clients import java
from integration.clients.packages import DRIVERS, oldest
from integration.go_stops_test import built
from integration.java_test import compiled

NAMES = "job", "lock", "watch"
LEASE = 3
SHORT_SESSIONS = '[local]\nsession_timeout = "5s"'


def steps_after(program, name, moment):
    return [at for at in re.findall(rf"(?m)^{name} step (\d+)\n", program.output()) if int(at) / 1000 > moment]


class _Stalls(harness.TestCase):
    def begin(self, node, stuck_after=0):
        program = node.spawn(*self.command, str(stuck_after), env={"BELLWETHER_RUN_DIR": str(node.run_dir)},
                             stdin=subprocess.PIPE)
        for name in NAMES:
            program.until_says(f"{name} step")
        return program

    def stall(self, program, seconds):
        program.send_signal(signal.SIGSTOP)
        time.sleep(seconds)
        self.wake_to_work(program)

    def wake_to_work(self, program):
        woke = time.time()
        program.send_signal(signal.SIGCONT)
        until(lambda: all(steps_after(program, name, woke + 1) for name in NAMES) or "interrupted" in program.output())
        self.assertEqual(re.findall(".*interrupted.*", program.output()), [])

    def assert_ends(self, program, end):
        program.stdin.close()
        self.assertEqual(program.wait(), 0)
        self.assertEqual(sorted(re.findall(rf"(?m)^(\w+) {end}", program.output())), list(NAMES))

    def take(self, node, name):
        return node.spawn("bellwether", "run", "--election", name, "--lock", "--", "true")

    def test_the_work_outlasts_stalls_around_its_deadline_and_beyond_the_session_timeout(self):
        a, b = self.mesh("a b", SHORT_SESSIONS, lease=LEASE)
        program = self.begin(a)
        for leases in 0.85, 1:
            self.stall(program, leases * LEASE)
        waiter = self.take(b, "lock")
        program.send_signal(signal.SIGSTOP)
        holds(lambda: waiter.poll() is None, "the lock stays with the frozen process", 7 + LEASE)
        self.wake_to_work(program)
        self.assert_ends(program, "succeeded")
        self.assertEqual(waiter.wait(), 0)

    def test_so_it_does_on_a_worker(self):
        worker = self.mesh("a", lease=LEASE, workers=1).worker("w")
        worker.start()
        program = self.begin(worker)
        self.stall(program, LEASE + 1)
        self.assert_ends(program, "succeeded")

    def test_a_frozen_process_loses_its_lock_after_its_own_limit(self):
        a, b = self.mesh("a b", SHORT_SESSIONS, lease=LEASE)
        program = self.begin(a, stuck_after=12)
        program.send_signal(signal.SIGSTOP)
        waiter = self.take(b, "lock")
        holds(lambda: waiter.poll() is None, "the limit is longer than the session timeout", 7 + LEASE)
        self.assertEqual(waiter.wait(), 0)
        self.assert_no_step_on_waking(program)

    def test_no_step_begins_if_the_daemon_has_stalled_too(self):
        a, b, _ = self.mesh("a b c", lease=LEASE)
        program = self.begin(a)
        program.send_signal(signal.SIGSTOP)
        time.sleep(0.5)  # A deadline now waits for the process.
        a.pause()
        self.assertEqual(self.take(b, "lock").wait(), 0)
        self.assert_no_step_on_waking(program)
        a.resume()

    def assert_no_step_on_waking(self, program):
        woke = time.time()
        program.send_signal(signal.SIGCONT)
        for name in NAMES:
            program.until_says(f"{name} interrupted")
        self.assertEqual(steps_after(program, "job", woke) + steps_after(program, "lock", woke), [])
        self.assert_ends(program, "interrupted")


class Go(_Stalls):
    @classmethod
    def setUpClass(cls):
        harness.need(oldest("go"))
        cls.command = [built(oldest("go"), (DRIVERS / "steps.go").read_text())]


class Java(_Stalls):
    @classmethod
    def setUpClass(cls):
        harness.need("java", "javac")
        cls.classes = compiled(ROOT / "client/java", DRIVERS / "Steps.java", DRIVERS / "VigilTest.java")
        cls.command = [*java.JAVA, "-cp", cls.classes, "Steps"]

    def test_the_wait_for_a_silent_daemon_has_its_bounds(self):
        run(*java.JAVA, "-cp", self.classes, "bellwether.VigilTest")


if __name__ == "__main__":
    harness.main()
