#!/usr/bin/env python3
"""Services under `bellwether run`: their checks, their failures and their stop."""

import signal
import uuid
from pathlib import Path

import harness

RUN = ("bellwether", "run", "--election", "jobs")
SERVICE = ("--", "sh", "-c", "echo STARTED; exec sleep 600")

# Prints each SIGTERM, and ends when the file "end" exists.
SLOW_TO_STOP = """
import os, signal
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
print("STARTED", flush=True)
while not os.path.exists("end"):
    if signal.sigtimedwait([signal.SIGTERM], 0.05):
        print("TERMINATED", flush=True)
"""


def checking(command, every="1s"):
    return "--check", command, "--check-interval", every, "--check-timeout", every


class Checks(harness.TestCase):
    def test_a_job_waits_until_its_check_has_passed_and_then_stays(self):
        a, = self.mesh("a", lease=2)
        run = a.spawn(*RUN, *checking("ls mounted"), *SERVICE)
        harness.until(lambda: "mounted" in str(a.election("jobs")), "the status shows the check")
        harness.holds(lambda: "STARTED" not in run.output(), "the job waits longer than three leases", 8)
        (a.home / "mounted").touch()
        run.until_says("STARTED")
        (a.home / "mounted").unlink()
        harness.until(lambda: a.election("jobs")["health"] == "fails")
        self.assertIsNone(run.poll())
        self.assertIn("the check", a.run(*RUN, "--check", "false", "--wait", "1s", *SERVICE, status=124).err)

    def test_pgrep_finds_the_service_and_not_the_check(self):
        harness.need("pgrep")
        names = uuid.uuid4().hex, uuid.uuid4().hex  # With one name, each check could find the pgrep of the other.
        of_host, of_job = (f"pgrep -f {name} || ! echo absent" for name in names)
        every = "4s"  # pgrep reads each process of a busy host.
        a, = self.mesh("a", f"[health]\ncommand = '{of_host}'\ninterval = '{every}'\ntimeout = '{every}'", start=False)
        a.start()
        run = a.spawn(*RUN, *checking(of_job, every), *SERVICE)
        harness.until(lambda: "absent" in str(a.election("jobs")) and "absent" in a.status()["check"])
        a.spawn("sh", "-c", "sleep 600; true", *names)
        run.until_says("the check passes")
        harness.until(lambda: a.status()["health"] == "passes")

    def test_a_check_may_have_lines_and_paths_beside_the_file(self):
        mesh = self.mesh("a", '[health]\nfile = "say"\ncommand = """\n./say one &&\n\t./say two\n"""', start=False)
        a = mesh["a"]
        a.file = mesh.folder / "mesh.toml"
        (mesh.folder / "say").symlink_to("/bin/echo")
        a.start(file=mesh.file().replace("\n", "\r\n"))
        harness.until(lambda: a.status()["check"] == "two")

    def test_checks_leave_no_zombies(self):
        command = "setsid sleep 0.2 & echo $! >>pids; sleep 600 & echo $! $$ >>pids; wait"
        a, = self.mesh("a", f"[health]\ncommand = '{command}'\ninterval = '300ms'", start=False)
        pids = a.home / "pids"
        pids.touch()
        # As in a container, the orphans of a check become children of the daemon: PR_SET_CHILD_SUBREAPER is 36.
        adopt = "import ctypes, os, sys; ctypes.CDLL(None).prctl(36, 1); os.execvp(sys.argv[1], sys.argv[1:])"
        a.daemon = a.spawn(harness.PYTHON, "-c", adopt, "bellwetherd", a.file, "--node", "a",
                           "--state-dir", a.state_dir.parents[1], "--run-dir", a.run_dir.parents[1])
        harness.until(lambda: len(pids.read_text().split()) >= 9)
        for pid in pids.read_text().split():
            harness.until(lambda: not Path("/proc", pid).exists(), f"process {pid} is reaped")


class Failures(harness.TestCase):
    def test_a_lost_lease_does_not_count_as_a_crash(self):
        a, = self.mesh("a", lease=2)
        run = a.spawn(*RUN, "--restart", "--", "sh", "-c", "test ! -e broken && echo STARTED && exec sleep 600")
        run.until_says("STARTED")
        a.pause()
        run.until_says("the command has stopped")
        (a.home / "broken").touch()
        a.resume()
        run.until_says("status 1; again in 100 ms")


class Stops(harness.TestCase):
    def test_a_run_that_has_missed_its_daemon_says_when_it_is_back(self):
        a, = self.mesh("a", lease=3)
        run = a.spawn(*RUN, "--restart", *SERVICE)
        run.until_says("STARTED")
        a.kill()
        run.until_says("no daemon at")
        self.assertNotIn("answers now", run.output())
        a.start()
        run.until_says("the daemon answers now")

    def test_a_shutdown_of_the_host_sends_one_sigterm_in_any_order(self):
        for daemon_first in (True, False):
            a, = self.mesh("a", '[election]\nhandover_timeout = "2m"')
            run = a.spawn(*RUN, "--grace", "1m", "--", harness.PYTHON, "-c", SLOW_TO_STOP)
            run.until_says("STARTED")
            for process in (a.daemon, run) if daemon_first else (run, a.daemon):
                process.send_signal(signal.SIGTERM)
                run.until_says("TERMINATED")
            run.until_says("asked to stop")
            harness.holds(lambda: run.output().count("TERMINATED") == 1, "there is one SIGTERM", 1)
            run.send_signal(signal.SIGTERM)  # A second stop is passed on.
            harness.until(lambda: run.output().count("TERMINATED") == 2)
            (a.home / "end").touch()
            a.until_exit(0)


class Options(harness.TestCase):
    def test_wait_waits_for_a_daemon_that_is_starting(self):
        a, = self.mesh("a", lease=1, start=False)
        for _ in ("without a run directory", "with that of the last daemon"):
            a.run(*RUN, "--wait", "300ms", "--", "true", status=122)
            run = a.spawn(*RUN, "--wait", "1m", "--", "echo", "STARTED")
            run.until_says("waiting")
            a.start()
            run.until_says("STARTED")
            a.stop()


if __name__ == "__main__":
    harness.main()
