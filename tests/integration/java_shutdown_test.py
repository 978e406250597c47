#!/usr/bin/env python3
"""Locks in a JVM that ends, with real daemons: SIGTERM leaves them to the program's own shutdown."""

import subprocess
import time

import harness
from harness import ROOT, until
from integration.clients import java
from integration.clients.fake import order
from integration.clients.packages import DRIVERS
from integration.java_test import compiled

HOUR = 3_600_000  # Milliseconds.
WARNING = "bellwether: stock: new calls of this lock keep the JVM alive"  # As on standard error.


class _Server(harness.SteadyCase):
    @classmethod
    def setUpClass(cls):
        harness.need("java", "javac")
        cls.classes = compiled(ROOT / "client/java", DRIVERS / "Bookings.java")

    def serve(self, node, calls, **properties):
        """Returns when so many calls (None: any) hold the lock or wait. Bookings.java explains the properties."""
        server = node.spawn(*java.JAVA, *(f"-D{name}={value}" for name, value in properties.items()),
                            "-cp", self.classes, "Bookings", env={"BELLWETHER_RUN_DIR": str(node.run_dir)},
                            stdin=subprocess.PIPE)
        server.until_says("serves")
        until(lambda: calls in (None, node.election("stock").get("sessions", 0)), "all calls have asked")
        return server

    def holding(self, node, **properties):
        server = self.serve(node, properties["threads"], **properties)
        server.until_says("begins")
        return server

    def assert_said(self, server, **counts):
        lines = server.output().replace("gives ", "").splitlines()
        self.assertEqual({event: lines.count(event) for event in counts}, counts, server.output())


class Sigterm(_Server):
    def test_the_holder_the_waiter_and_late_calls_succeed_while_the_programs_hook_waits(self):
        a, = self.mesh("a")
        server = self.holding(a, threads=2, tasks=5, step=300, patience=HOUR, late=1)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, booked=6)
        self.assertNotRegex(a.cli("history").out, "killed|died")

    def test_the_first_call_of_a_process_may_come_from_its_hook(self):
        a, = self.mesh("a")
        server = self.serve(a, 0, late=1)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, booked=1)

    def test_a_job_takes_a_lock_in_its_grace(self):
        a, = self.mesh("a")
        server = self.serve(a, 0, tasks=1, job=1)
        server.until_says("reports")
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, booked=1)

    def test_no_work_of_a_queue_is_cut_off_when_the_programs_hook_ends_first(self):
        a, _, _ = self.mesh("a b c")
        server = self.holding(a, threads=4, tasks=4, step=1000, patience=1500)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, ends=server.output().count("begins"), told=0, cancelled=0)

    def test_the_queue_is_finished_without_a_hook_of_the_program_also_after_an_exception(self):
        """The best try counts, because the hook waits only a second for a hand-over, and the host may stall."""
        a, = harness.TestCase.mesh(self, "a", lease=3)  # The exception keeps the lock for a lease.

        def finishes():
            server = self.holding(a, threads=4, tasks=4, step=200, failures=1)
            self.assertEqual(server.stop(), 143)
            return server.output().count("ends") == 4

        self.assertTrue(any(finishes() for _ in range(3)))

    def test_the_queue_of_a_single_thread_is_finished_also_after_an_exception(self):
        """No call exists between two tasks. The best try counts, because the host may stall."""
        a, = harness.TestCase.mesh(self, "a", lease=3)

        def finishes():
            server = self.holding(a, threads=1, tasks=4, step=100, pause=70, failures=1)
            self.assertEqual(server.stop(), 143)
            return server.output().count("ends") == 4

        self.assertTrue(any(finishes() for _ in range(3)))

    def test_try_locks_that_keep_coming_behind_another_host_do_not_hold_up_the_exit(self):
        """At each moment, some call has no answer yet. The middle try counts: the host may stall, or a gap may open."""
        a, b = self.mesh("a b")
        b.spawn("bellwether", "run", "--election", "stock", "--lock", "--", "sh", "-c", "echo holds; read line",
                stdin=subprocess.PIPE).until_says("holds")

        def seconds_to_exit():
            server = self.serve(a, None, threads=200, tasks=200, tries=1)
            until(lambda: server.output().count("skips") > 400, "the calls have spread out")
            start = time.monotonic()
            self.assertEqual(server.stop(), 143)
            return time.monotonic() - start

        self.assertLess(sorted(seconds_to_exit() for _ in range(3))[1], 10)

    def test_200_waiters_behind_another_host_do_not_hold_up_the_exit(self):
        """The best try counts, because the host may stall."""
        a, b = self.mesh("a b")
        b.spawn("bellwether", "run", "--election", "stock", "--lock", "--", "sh", "-c", "echo holds; read line",
                stdin=subprocess.PIPE).until_says("holds")

        def seconds_to_exit():
            server = self.serve(a, 200, threads=200, tasks=200)
            start = time.monotonic()
            self.assertEqual(server.stop(), 143)
            seconds = time.monotonic() - start
            self.assert_said(server, cancelled=0)
            until(lambda: not a.election("stock").get("sessions"), "the waiters have gone")
            return seconds

        self.assertTrue(any(seconds_to_exit() < 1 for _ in range(5)))
        self.assertNotRegex(a.cli("history").out, "killed|died")

    def test_after_25_s_the_holder_is_interrupted_and_no_further_work_begins(self):
        a, = self.mesh("a")
        server = self.holding(a, threads=2, tasks=3, step=HOUR, patience=HOUR, late=1)
        start = time.monotonic()
        self.assertEqual(server.stop(), 143)
        self.assertGreater(time.monotonic() - start, 25)
        self.assert_said(server, begins=1, told=1, interrupted=1, cancelled=3)
        self.assertIn("the lock is still in use 25 s after the signal", server.output())
        self.assertNotIn(WARNING, server.output())


class Loops(_Server):
    """A loop around a lock, and the two remedies of the README."""

    def looping(self, **properties):
        a, = self.mesh("a")
        return self.holding(a, **{"threads": 1, "tasks": 1, "rounds": 10**9, "step": 500} | properties)

    def test_a_loop_that_keeps_the_jvm_alive_gets_one_warning_after_5_s(self):
        server = self.looping(step=100)
        start = time.monotonic()
        server.terminate()
        until(lambda: WARNING in server.output() or server.poll() is not None, "it warns")
        self.assertGreater(time.monotonic() - start, 5)
        rounds = server.output().count("booked")
        until(lambda: server.output().count("booked") > rounds + 5, "the loop goes on")
        self.assertEqual(server.output().count(WARNING), 1, server.output())
        server.kill()

    def test_the_programs_hook_stops_the_loop_after_its_step(self):
        server = self.looping(obeys=1, patience=HOUR)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, begins=1, ends=1, told=0, booked=1)
        self.assertNotIn(WARNING, server.output())

    def test_a_grace_of_the_outermost_lock_ends_the_loop_after_its_step(self):
        server = self.looping(grace=60_000, inner=1, pause=50)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, begins=1, ends=1, told=0)
        self.assertNotIn(WARNING, server.output())

    def test_a_long_step_beside_a_single_call_of_the_programs_hook_gets_no_warning(self):
        server = self.looping(rounds=1, step=6000, late=1, patience=0)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, booked=2)
        self.assertEqual(server.output().count(WARNING), 0, server.output())

    def test_a_job_that_takes_a_lock_for_each_step_gets_no_warning(self):
        server = self.looping(job=2, rounds=14)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, booked=14)
        self.assertNotIn(WARNING, server.output())


class OtherEnds(_Server):
    def test_a_lock_with_a_grace_finishes_its_step_and_its_other_calls_are_cancelled(self):
        a, = self.mesh("a")
        server = self.holding(a, threads=2, tasks=3, step=3000, grace=60_000, patience=HOUR, late=1)
        self.assertEqual(server.stop(), 143)
        self.assert_said(server, begins=1, ends=1, interrupted=1, cancelled=3)

    def test_system_exit_interrupts_the_holder_and_cancels_all_other_calls(self):
        a, = self.mesh("a")
        server = self.holding(a, threads=2, tasks=3, step=HOUR, patience=HOUR, late=1)
        order(server, "")
        self.assertEqual(server.wait(), 3)
        self.assert_said(server, begins=1, told=1, interrupted=1, cancelled=3)

    def test_system_exit_also_cancels_the_first_call_of_a_process(self):
        a, = self.mesh("a")
        server = self.serve(a, 0, late=1)
        order(server, "")
        self.assertEqual(server.wait(), 3)
        self.assert_said(server, begins=0, cancelled=1)


if __name__ == "__main__":
    harness.main()
