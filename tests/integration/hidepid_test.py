"""`hidepid` also hides a user's own processes, if they are not dumpable. `run` has no cgroup here, as under cron."""

import os
import shutil
from pathlib import Path

import harness
from harness import PYTHON, until

HIDDEN = ["unshare", "--mount", "sh", "-ec", 'mount -t proc -o hidepid=invisible,gid=65533 proc /proc; exec "$@"', "-",
          "setpriv", "--reuid=65534", f"--regid={os.getgid()}", "--clear-groups"]
SERVICE = """import ctypes, os, sys, time
ctypes.CDLL(None).prctl(4, int(sys.argv[1]), 0, 0, 0)  # PR_SET_DUMPABLE, which a file capability sets to 0.
if os.fork() == 0:
    os.setsid()
    print("worker", os.getpid(), flush=True)
    time.sleep(600)
time.sleep(float(sys.argv[2]))
"""


def need_hidepid(test):
    harness.need_root("to mount /proc with hidepid")
    if (trial := harness.run(*HIDDEN, "test", "!", "-e", "/proc/1", status=None)).status != 0:
        test.skipTest(f"this host mounts no /proc with hidepid: {trial.text}")


class DaemonUnderHidepid(harness.TestCase):
    def test_a_daemon_that_cannot_see_process_1_knows_an_inner_lock_at_a_drain(self):
        need_hidepid(self)
        a, = self.mesh("a", '[election]\ncandidate = "session"', start=False, judged=False)
        program = shutil.copy(a.bin / "bellwether", a.home)
        daemon = shutil.copy(a.bin / "bellwetherd", a.home)
        harness.run("chown", "-R", "65534", a.home.parent)
        a.spawn(*HIDDEN, daemon, a.file, "--node", "a", "--state-dir", a.state_dir.parents[1],
                "--run-dir", a.run_dir.parents[1])
        until(lambda: a.cli("status", status=None).out, "the daemon is up")
        lock = f"{program} run --lock --election"
        outer = a.spawn(*HIDDEN, *lock.split(), "outer", "--", "sh", "-c",
                        f"echo holds; until test -e go; do sleep 0.05; done; {lock} inner -- true")
        outer.until_says("holds")
        drain = a.spawn("bellwether", "drain")
        drain.until_says("waiting for its end")
        (a.home / "go").touch()
        self.assertEqual((outer.wait(), drain.wait()), (0, 0))


class RunUnderHidepid(harness.SteadyCase):
    def setUp(self):
        need_hidepid(self)
        self.a, = self.mesh("a")
        self.program = shutil.copy(self.a.bin / "bellwether", self.a.home)  # The build may be closed to that user.

    def start(self, *options, dumpable=0, seconds=600):
        run = self.a.spawn(*HIDDEN, self.program, "run", "--election", "work", *options, "--", PYTHON, "-c", SERVICE,
                           str(dumpable), str(seconds))
        run.until_says("worker ")
        return run, Path("/proc", run.output().split("worker ")[1].split()[0])

    def test_it_warns_once_and_kills_a_hidden_worker_in_a_session_of_its_own(self):
        run, worker = self.start("--restart")
        run.until_says("warning: /proc hides a process of the command")
        self.a.kill()
        until(lambda: not worker.exists(), "the worker is killed")
        run.until_says("leadership is lost")
        self.assertEqual(run.output().count("/proc hides"), 1)

    def test_a_quiet_call_does_not_warn(self):
        run, worker = self.start("--once-per", "1d", "--grace", "100ms", seconds=1)
        run.wait()
        self.assertFalse(worker.exists())
        self.assertNotIn("/proc hides", run.output())

    def test_processes_that_it_can_see_cause_no_warning(self):
        run, worker = self.start(dumpable=1, seconds=1)
        run.wait()
        self.assertFalse(worker.exists())
        self.assertNotIn("/proc hides", run.output())


if __name__ == "__main__":
    harness.main()
