"""The harness itself: each of its checks fails when a fault is planted, and it leaves nothing behind."""

import os
import re
import signal
import socket
import textwrap
from pathlib import Path

import harness
from harness import Act, assert_never_two, until
from harness.places import can_shorten_quarantine


class Judge(harness.TestCase):
    def expect(self, verdict, *acts):
        for order in (acts, acts[::-1]):
            self.assertRaisesRegex(AssertionError, f"^UNSAFE: .*{verdict}", assert_never_two, order)

    def test_leaders_in_turn_pass_and_so_do_two_processes_of_one_leader(self):
        assert_never_two([Act(0, 5, 1001, "a", 1), Act(1, 2, 1001, "a", 2), Act(5, 9, 2001, "b")])

    def test_an_overlap_fails(self):
        self.expect("at once", Act(0, 5, 1001, "a"), Act(4, 9, 2001, "b"))
        self.expect("at once", Act(0, 5, 1001, "a"), Act(4, 9, 1002, "a"))
        self.expect("at once", Act(0, 9, 1001, "a"), Act(1, 2, 1001, "a"), Act(4, 4, 2001, "b"))

    def test_a_falling_token_fails(self):
        self.expect("falls", Act(0, 1, 2001, "a"), Act(2, 3, 1001, "a"))

    def test_a_token_that_two_nodes_had_fails(self):
        self.expect("one token", Act(0, 1, 2001, "a"), Act(2, 3, 2001, "b"))


class PlantedFaults(harness.TestCase):
    def test_two_daemons_that_lead_fail_the_test(self):
        mesh = self.mesh("a b", lease=1, start=False)
        for node in mesh:
            node.start(file=mesh.file([node]))
        until(lambda: len(mesh.leaders()) == 2)
        harness.holds(mesh.leaders, "the listener can hear them", 3)
        self.assertRaisesRegex(AssertionError, "UNSAFE: in the announcements of default", mesh.close)

    def test_two_copies_of_a_job_fail_the_test(self):
        mesh = self.mesh("a b", lease=1, start=False)
        job = mesh.job()
        for node, token in zip(mesh, ("1001", "2001")):
            node.spawn(*job.command, env={"BELLWETHER_TOKEN": token, "BELLWETHER_NODE": node.name})
            job.working(on=node)
        job.working(on=mesh["a"])
        self.assertRaisesRegex(AssertionError, "UNSAFE: in the journal of jobs, two leaders act at once", mesh.close)

    def test_a_token_that_falls_with_a_lost_disk_fails_the_test(self):
        mesh = self.mesh("a", lease=1, start=False)
        job = mesh.job()
        for flags in (["--tokens-above", 48000], []):
            mesh.start("a", *flags)
            job.run_on(*mesh).working()
            job.runs["a"].stop()
            mesh.stop()
            mesh["a"].wipe()
        self.assertRaisesRegex(AssertionError, "UNSAFE: .* the token falls", mesh.close)

    def test_a_token_that_one_node_gives_twice_fails_the_test(self):
        mesh = self.mesh("a", lease=1, start=False)
        for _ in range(2):
            mesh.boot()
            harness.holds(mesh["a"].status, "the listener can hear it", 3)
            mesh.stop()
            mesh["a"].wipe()
        self.assertRaisesRegex(AssertionError, "UNSAFE: in the announcements", mesh.close)

    def test_a_daemon_that_dies_fails_the_test(self):
        mesh = self.mesh("a", start=False)
        mesh.start()
        mesh["a"].daemon.stop(signal.SIGKILL)
        self.assertRaisesRegex(AssertionError, "the daemon of a ended by itself", mesh.close)

    def test_a_crash_in_the_background_fails_the_test(self):
        mesh = self.mesh("a", start=False)
        mesh["a"].spawn("sh", "-c", "ulimit -c 0; kill -SEGV $$").wait()
        self.assertRaisesRegex(AssertionError, "sh.log of a crashed", mesh.close)

    def test_a_command_that_dies_fails_the_test(self):
        self.assertRaisesRegex(AssertionError, "status -9", harness.run, "sh", "-c", "kill -KILL $$", status=None)


class Barrier(harness.TestCase):
    def test_a_voter_has_heard_each_worker_that_has_started_and_its_metrics_are_new(self):
        mesh = self.mesh(workers=4)
        for count in (1, 2):
            mesh.worker(f"w{count}").start()
            for voter in mesh:
                self.assertRegex(voter.http("/metrics").text, rf"joined_total {count}\n")

    def test_each_voter_has_heard_what_another_has_done(self):
        a, b, c = mesh = self.mesh(start=False, lease=30 if can_shorten_quarantine(harness.BIN) else 4)
        mesh.timing["heartbeat"] = "1s"
        mesh.give(mesh.file())
        mesh.boot()
        for order, is_drained in (("drain", True), ("undrain", False)):
            asked_at = harness.now()
            c.cli(order)
            for voter in (a, b):
                status = voter.status()
                self.assertEqual(status["peers"][-1]["draining"], is_drained)
                for peer in status["peers"]:
                    self.assertGreater(status["clock_ns"] - 10**6 * peer["heard_ago_ms"], asked_at)


class Runner(harness.TestCase):
    def start(self, *bodies):
        """Runs a file with a test for each body."""
        file = self.folder() / "some_test.py"
        tests = "".join(f" def test_{number}(self):\n{textwrap.indent(body, '  ')}\n"
                        for number, body in enumerate(bodies))
        file.write_text(f"import harness, signal\nclass Some(harness.TestCase):\n pass\n{tests}harness.main()\n")
        env = os.environ | {"BELLWETHER_KEEP": ""}
        return harness.Process([harness.PYTHON, "-B", file], file.with_suffix(".log"), env=env)

    def test_the_exit_status_tells_failures_and_skips(self):
        skip = "harness.need('no-such-program')"
        for bodies, status in ([skip], 77), ([skip, "pass"], 0), ([skip, "self.fail()"], 1), ([], 1):
            test = self.start(*bodies)
            self.assertEqual(test.wait(), status, test.output())
            self.assertEqual("\nSKIPPED Some.test_0: no-such-program is not installed\n" in test.output(), bool(bodies))

    def test_the_example_of_the_manual_passes(self):
        example = re.search(r"(?ms)^```python\n(.*?)^```", (harness.ROOT / "tests/README.md").read_text())[1]
        harness.run(harness.PYTHON, "-Bc", example, env=os.environ, timeout=5 * harness.PATIENCE)

    def test_nothing_is_left_after_sigterm(self):
        test = self.start(textwrap.dedent("""
            a, = self.mesh("a", start=False)
            a.start()
            orphan = a.run("sh", "-c", "setsid sleep 600 >/dev/null 2>&1 & echo $!").text
            print("started", f"/proc/{a.daemon.pid} /proc/{orphan}", self.folder().parent, "ready", flush=True)
            signal.pause()"""))
        test.until_says(" ready\n")
        traces = list(map(Path, test.output().split()[-4:-1]))
        self.assertTrue(all(each.exists() for each in traces))
        self.assertEqual(test.stop(), 128 + signal.SIGTERM)
        self.assertEqual([each for each in traces if each.exists()], [])

    def test_a_port_stays_claimed(self):
        first = harness.free_port(2)
        for port in (first, first + 1):
            with socket.socket(socket.AF_UNIX) as claim:
                self.assertRaises(OSError, claim.bind, f"\0bellwether-test-port-{port}")


if __name__ == "__main__":
    harness.main()
