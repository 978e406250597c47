"""The advice of "Without systemd" in docs/platforms.md, with the real OpenRC, supervisord and logrotate."""

import re
import shlex
import shutil
from pathlib import Path

import harness
from harness import ROOT, manual, until
from lab.mesh import daemon_command

# tools/install-dependencies.sh unpacks the packages here.
UNPACKED = Path("/usr/local/libexec/bellwether-tests/supervisors")
PAGE = (ROOT / "docs/platforms.md").read_text().split("## Without systemd")[1]
GRACE = re.search(r"For a grace of (\d+) s", PAGE)[1] + "s"
# After SIGTERM, its last step takes longer than either supervisor waits by default.
SERVICE = """#!/bin/sh
trap 'echo step begins >>notes; sleep 14; echo step ends >>notes; exit' TERM
echo works >>notes
while :; do sleep 0.1; done
"""

# OpenRC has fixed paths. In this mount namespace, it sees neither the services nor the cgroups of this machine.
OPENRC_HOST = """
mount -t overlay -o "ro,lowerdir=$PWD/usr:/usr" overlay /usr
mount --bind etc /etc
mount -t tmpfs tmpfs /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mkdir /run/openrc && cd /run/openrc
mkdir daemons exclusive failed hotplugged inactive options scheduled started starting stopping tmp wasinactive
touch softlevel
echo ready
exec sleep 3600
"""


def setting_of(supervisor):
    return re.search(rf"(?m)^\| {supervisor}[^|]*\| `(.*?)`", PAGE)[1]


class _Tool(harness.TestCase):
    def setUp(self):
        if not UNPACKED.exists():
            self.skipTest("tools/install-dependencies.sh --ci has not unpacked OpenRC, supervisord and logrotate")


class _Supervisor(_Tool):
    """The supervisor of the host `a` runs its daemon and a service. `b` and `c` are the other voters."""

    def start_host(self, setting):
        self.hosts = self.mesh("a b c", lease=3)
        a = self.a = self.hosts["a"]
        a.stop()
        (a.home / "service").write_text(SERVICE)
        (a.home / "service").chmod(0o755)
        (a.home / "notes").touch()
        programs = harness.plain(a.bin)
        self.supervise(setting, {
            "bellwetherd": shlex.join(map(str, daemon_command(programs, a.file, "a", self.hosts.folder))),
            "indexer": f"{programs}/bellwether run --run-dir {a.run_dir} --election indexer --restart --grace {GRACE} "
                       "-- ./service"})
        until(self.notes, "the service works")

    def notes(self):
        return (self.a.home / "notes").read_text().splitlines()

    def test_a_restart_of_either_program_lets_the_step_end_and_brings_the_host_back(self):
        self.start_host(setting_of(self.NAME))
        for count, program in enumerate(("bellwetherd", "indexer"), 1):
            self.restart(program)
            until(lambda: self.notes().count("works") > count, f"the service works after the restart of {program}")
            self.assertEqual(self.notes(), ["works", "step begins", "step ends"] * count + ["works"])
        self.a.cli("status", "--wait", "1m")


class Supervisord(_Supervisor):
    NAME = "supervisord"

    def supervise(self, setting, commands):
        home = self.a.home
        (home / "supervisord.conf").write_text(
            f"[supervisord]\nnodaemon=true\n[unix_http_server]\nfile={home}/supervisor.sock\n"
            f"[supervisorctl]\nserverurl=unix://{home}/supervisor.sock\n[rpcinterface:supervisor]\n"
            "supervisor.rpcinterface_factory=supervisor.rpcinterface:make_main_rpcinterface\n" +
            "".join(f"[program:{name}]\ncommand={command}\n{setting}\n" for name, command in commands.items()))
        self.env = {"PYTHONPATH": str(UNPACKED / "usr/lib/python3/dist-packages")}
        self.a.spawn(UNPACKED / "usr/bin/supervisord", "-c", "supervisord.conf", env=self.env)

    def restart(self, program):
        self.a.run(UNPACKED / "usr/bin/supervisorctl", "-c", "supervisord.conf", "restart", program, env=self.env)

    def test_without_the_setting_the_step_is_cut_off(self):
        self.start_host("")
        self.restart("bellwetherd")
        until(lambda: self.notes().count("works") == 2, "the service works again")
        self.assertEqual(self.notes(), ["works", "step begins", "works"])


class OpenRC(_Supervisor):
    NAME = "OpenRC"

    def supervise(self, setting, commands):
        harness.need_root("for a mount namespace")
        if (trial := harness.run("unshare", "--mount", "true", status=None)).status != 0:
            self.skipTest(f"this host makes no namespaces: {trial.text}")
        home = self.a.home
        shutil.copytree(UNPACKED / "usr", home / "usr", symlinks=True)
        for folder in {"bin", "sbin", "lib"} & {each.name for each in UNPACKED.iterdir()}:
            shutil.copytree(UNPACKED / folder, home / "usr" / folder, symlinks=True, dirs_exist_ok=True)
        (home / "etc/init.d").mkdir(parents=True)
        for name in "passwd", "group":
            shutil.copy(f"/etc/{name}", home / "etc")
        for name, command in commands.items():
            program, arguments = command.split(maxsplit=1)
            script = home / "etc/init.d" / name
            script.write_text(f"#!/sbin/openrc-run\nsupervisor=supervise-daemon\ndirectory={home}\ncommand={program}\n"
                              f"command_args={shlex.quote(arguments)}\nerror_log={home}/{name}.log\n{setting}\n")
            script.chmod(0o755)
        self.namespace = self.a.spawn("unshare", "--mount", "--propagation", "private", "sh", "-ec", OPENRC_HOST)
        self.namespace.until_says("ready")
        for name in commands:
            self.rc_service(name, "start")
            self.addCleanup(self.rc_service, name, "stop", status=None)

    def rc_service(self, *words, status=0):
        return harness.run("nsenter", "--mount", "--target", self.namespace.pid, "rc-service", *words, status=status)

    def restart(self, program):
        self.rc_service(program, "restart")

    def test_without_the_setting_the_node_stays_down(self):
        self.start_host("")
        self.restart("bellwetherd")
        until(lambda: "step ends" in self.notes(), "the old daemon has waited for the step")
        until(lambda: self.a.cli("status", status=None).status == 4, "no daemon answers")
        self.assertNotIn("started", self.rc_service("bellwetherd", "status", status=None).text)


class Logrotate(_Tool):
    def new_logs_after_rotation(self, config):
        """Starts both programs with the redirections of the page, and lets each write after a rotation."""
        mesh = self.mesh("a", start=False)
        a = mesh["a"]
        logs = [a.home / name for name in re.findall(r">>/var/log/(\S+) 2>&1 &", PAGE)]
        daemon, service = (("sh", "-c", f'exec "$@" >>{log} 2>&1', "-") for log in logs)
        a.start(through=daemon)
        a.spawn(*service, "bellwether", "run", "--election", "indexer", "--restart", "--",
                "sh", "-c", "while :; do ls; sleep 0.1; done")
        until(lambda: logs[1].exists() and "mesh.toml" in logs[1].read_text(), "the service writes")
        (a.home / "rotate.conf").write_text(config.replace("/var/log", str(a.home)))
        a.run(UNPACKED / "usr/sbin/logrotate", "--force", "--state", "rotate.state", "rotate.conf")
        (a.home / "afterwards").touch()
        a.cli("run", "--election", "afterwards", "--", "true")

        def has_news(file):
            return file.exists() and "afterwards" in file.read_text()

        until(lambda: all(has_news(log) or has_news(log.with_suffix(".log.1")) for log in logs), "both have written")
        self.assertFalse(any(b"\0" in log.read_bytes() for log in logs), "a log has a hole")
        return [log.name for log in logs if has_news(log)]

    def test_both_programs_write_into_the_new_files_only_with_copytruncate(self):
        config, = manual.blocks("docs/platforms.md", "logrotate")
        self.assertEqual(self.new_logs_after_rotation(config), ["bellwetherd.log", "indexer.log"])
        self.assertEqual(self.new_logs_after_rotation(config.replace("copytruncate", "create")), [])


if __name__ == "__main__":
    harness.main()
