"""`run` where processes get no processor or cannot die, and under systemd.

BELLWETHER_CUTS=50 repeats the cut of a starved service so often.
"""

import os
import shutil
import signal
import time

import harness
from harness import Systemd, until
from harness.starving import Cgroup, CpuLimit, Freezer, Trap, wired_groups
from harness.systemd import new_cgroup

# 32 busy processes write their token to a file that all hosts share, as fast as they can once "busy" exists.
# 8 are in the process group of the command, 12 below `timeout` and 12 below `setsid`.
SERVICE = """exec 9<>../never
echo $PPID >guardian
work='while :; do echo $BELLWETHER_TOKEN >>../acts; [[ -e busy ]] || read -t 0.2 -u 9; done'
for i in {1..8}; do bash -c "$work" & done
for i in {1..12}; do timeout 1000 bash -c "$work" & setsid bash -c "$work" & done
wait"""
GROUPS = 25


def as_user(uid):
    return ["setpriv", f"--reuid={uid}", "--regid=60001", "--clear-groups"]


class _Starved(harness.TestCase):
    """The daemons are one user, outside the cgroup. `run` and the service are another."""

    def test_without_a_cgroup_the_service_never_acts_after_the_next_leader_has_begun(self):
        self.trial(delegated=False)

    def test_with_a_cgroup_the_service_never_acts_after_the_next_leader_has_begun(self):
        self.trial(delegated=True)

    def cut(self, cgroup, starve, relieve, delegated):
        harness.need_root("to be two other users")
        enter = cgroup.enter
        if delegated:  # `run` may make cgroups of version 2 below its own.
            own = cgroup if (cgroup.path / "cgroup.controllers").exists() else Cgroup(new_cgroup())
            harness.run("chown", "60002", own.path, own.path / "cgroup.procs")
            enter = [*enter, *own.enter]
        a, b, _ = mesh = self.mesh(config="[local]\ngroup = 60001", lan=True, start=False, judged=False,
                                   lease=float(os.environ.get("BELLWETHER_LEASE", 3)))
        programs = mesh.folder / "bin"
        programs.mkdir()
        for name in ("bellwether", "bellwetherd"):
            shutil.copy(harness.BIN / name, programs)
        os.mkfifo(mesh.folder / "never")
        acts = mesh.folder / "acts"
        acts.touch()
        harness.run("chown", "-R", "60001:60001", mesh.folder)
        harness.run("chmod", "g+w", acts, mesh.folder / "never")
        for node in mesh:
            node.bin = programs
            node.home.chmod(0o775)
        line = [*as_user(60002), "bellwether", "run", "--election", "web", "--restart", "--", "bash", "-c", SERVICE]
        runs = [a.spawn(*enter, *line), b.spawn(*line)]
        self.addCleanup(relieve)
        for node in mesh:
            node.confine(*as_user(60001))
        mesh.start()

        def tokens():
            return [int(word) for word in acts.read_text().split("\n")[:-1]]

        for _ in range(int(os.environ.get("BELLWETHER_CUTS", 1))):
            until(lambda: a.cli("transfer", "a", "--election", "web", status=None).status == 0, "a leads")
            old = until(lambda: a.election("web")["token"])
            until(lambda: old in tokens(), "the service works on a")
            until(lambda: wired_groups(int((a.home / "guardian").read_text())) == GROUPS, "all groups are found")
            ends = runs[0].output().count("the command has stopped")
            os.truncate(acts, 0)
            (a.home / "busy").touch()
            starve()
            time.sleep(0.3)
            a.unplug()
            until(lambda: max(tokens(), default=0) > old, "the service works on b")
            time.sleep(0.3)
            relieve()
            until(lambda: runs[0].output().count("the command has stopped") > ends, "the service has ended on a")
            acted = tokens()  # The new service goes on writing.
            self.assertEqual(acted, sorted(acted), "UNSAFE: the old service acted after the new one had begun")
            (a.home / "busy").unlink()
            a.plug()
        self.assertNotIn("cannot kill", runs[0].output())
        self.assertEqual("bellwether-run-" in runs[0].output(), delegated, "whether `run` names its cgroup")


class UnderALimit(_Starved):
    def trial(self, delegated):
        cgroup = CpuLimit()
        self.cut(cgroup, lambda: cgroup.limit(100), lambda: cgroup.limit(None), delegated)


class AfterAThaw(_Starved):
    def trial(self, delegated):
        cgroup = Freezer()
        self.cut(cgroup, cgroup.freeze, lambda: cgroup.freeze(False), delegated)


class ACommandThatCannotDie(harness.TestCase):
    def test_stops_no_neighbour_and_keeps_its_shard_from_no_other_host(self):
        trap = Trap()
        a, b = self.mesh("a b", lease=2)
        self.addCleanup(trap.release)
        line = ["bellwether", "run", "--election", "jobs", "--shards", 3, "--restart", "--", "sh", "-c",
                "echo STARTED $BELLWETHER_SHARD $$ $PPID; exec sleep 1000"]
        run = a.spawn(*line)
        until(lambda: run.output().count("STARTED") == 3)
        shard, command, guardian = run.output().split("STARTED")[1].split()[:3]
        trap.hold(int(command))
        os.kill(int(guardian), signal.SIGKILL)
        run.until_says(f"jobs-{shard}: a process of the command has not ended after SIGKILL")
        harness.holds(lambda: run.output().count("STARTED") == 3 and "lost" not in run.output(), "the others work", 4)
        b.spawn(*line).until_says(f"STARTED {shard}")
        trap.release()
        run.until_says(f"jobs-{shard}: the guardian process was killed; the command has stopped")


class UnderSystemd(harness.TestCase):
    UNIT = """[Service]
Type=notify
WatchdogSec=5
ExecStart=/usr/bin/bellwether run --election {0} --restart --grace 1s -- /usr/bin/python3 {1}/service.py {1}/{0}
"""
    SERVICE = """import os, signal, socket, sys
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
log = open(sys.argv[1], "a", buffering=1)
print("STARTED", os.environ["WATCHDOG_USEC"], file=log)
patience = 0.2
while signal.sigtimedwait([signal.SIGTERM], patience) is None:
    if not os.path.exists(sys.argv[1] + ".hang"):
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"WATCHDOG=1", os.environ["NOTIFY_SOCKET"])
print("TERMINATED", file=log)
if not os.path.exists(sys.argv[1] + ".hang") and signal.sigtimedwait([signal.SIGTERM], 2):
    print("TWICE", file=log)
"""

    def test_a_notify_unit_starts_and_lives_also_on_a_standby_and_its_command_gets_one_sigterm(self):
        a, = self.mesh("a")
        (a.home / "service.py").write_text(self.SERVICE)
        log = a.home / "work"
        log.touch()
        a.spawn("bellwether", "run", "--election", "taken", "--", "sleep", "1000").until_says("leading")
        systemd = Systemd(a, {f"{name}.service": self.UNIT.format(name, a.home) for name in ("work", "taken")})
        systemd.ctl("start", "work", "taken")
        until(lambda: log.read_text() == "STARTED 5000000\n")
        harness.holds(lambda: "TERMINATED" not in log.read_text(), "a command that reports goes on", 6)
        self.assertEqual([systemd.show("taken", key) for key in ("ActiveState", "StatusText")],
                         ["active", "standing by"])
        log.with_suffix(".hang").touch()
        until(lambda: log.read_text().count("STARTED") == 2, "the silent command is replaced")
        log.with_suffix(".hang").unlink()
        self.assertEqual(systemd.show("work"), "active")
        systemd.ctl("stop", "work")
        self.assertEqual(log.read_text().split("\n"), ["STARTED 5000000", "TERMINATED"] * 2 + [""])


if __name__ == "__main__":
    harness.main()
