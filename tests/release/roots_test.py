"""The static programs on hosts that are not Debian, and in an old sandbox. See run.sh."""

import re
import shutil
import signal
from pathlib import Path

import harness
from harness.older_kernel import AFTER_5_0, without_calls_from
from harness.places import RELEASES

HERE = Path(__file__).parent
OLD_GLIBC = harness.BIN.with_name("old-glibc") / "x86_64-conda-linux-gnu/sysroot"
# A static glibc would load these modules, where they exist.
NSSWITCH = "passwd: compat files systemd\ngroup: compat files systemd\nhosts: myhostname nis files dns\n"


def add_busybox(root):
    for folder in "bin", "dev", "proc":
        (root / folder).mkdir()
    shutil.copy(shutil.which("busybox"), root / "bin")
    harness.run("chroot", root, "/bin/busybox", "--install", "-s", "/bin")
    harness.run("cp", "-a", "/dev/null", root / "dev")


class TheGuide(harness.TestCase):
    def test_its_lines_install_the_archive_with_busybox_alone(self):
        root = self.folder()
        add_busybox(root)
        shutil.copytree(harness.ROOT / "build/archives", root / "new")
        lines = re.search(r"(?s)```\n(sha256sum .*?)```", (harness.ROOT / "docs/install.md").read_text())[1]
        script = "cd /new\n" + lines.replace("sudo ", "") + "bellwetherd --version"
        said = harness.run("chroot", root, "/bin/env", "PATH=/usr/bin:/bin", "sh", "-ec", script).out
        self.assertRegex(said, r"(?s)is in /usr/bin.*\nbellwetherd \d")


class Roots(harness.TestCase):
    def setUp(self):
        self.hosts = self.mesh("empty busybox oldglibc earlier", keys=True, lan=True, start=False)
        empty, busybox, old_glibc, earlier = self.hosts
        names = {f"{node}.test": node.address for node in self.hosts}
        hosts_file = "".join(f"{address} {name}\n" for name, address in names.items())
        for node in self.hosts:
            for key in "heartbeat", "vote":
                node.settings[key] = node.settings[key].replace(node.address, f"{node}.test")
            node.settings["bind"] = "0.0.0.0"
        self.hosts.give(self.hosts.file())

        empty.spawn(harness.PYTHON, HERE / "name_server.py", empty.address, *map("=".join, names.items()))
        self.move(empty, {"etc/resolv.conf": f"nameserver {empty.address}\n"})
        add_busybox(self.move(busybox, {"etc/hosts": hosts_file}))
        root = self.move(old_glibc, {"etc/hosts": hosts_file, "etc/nsswitch.conf": NSSWITCH})
        add_busybox(root)
        shutil.copytree(OLD_GLIBC / "lib64", root / "lib64", symlinks=True)
        self.assertTrue((root / "lib64/libnss_compat-2.17.so").exists())
        earlier.bin = harness.release(RELEASES[-1])
        (earlier.home / "hosts").write_text(hosts_file)
        earlier.confine("unshare", "--mount", "sh", "-c", 'mount --bind hosts /etc/hosts && exec "$@"', "-")

    def move(self, node, files):
        """Gives the node a root with only these files, its programs and the folder of the mesh."""
        root = self.folder()
        (root / "etc").mkdir()
        for name, text in files.items():
            (root / name).write_text(text)
        node.confine("unshare", "--mount", HERE / "enter.sh", root, harness.BIN, self.hosts.folder, "--")
        return root

    def test_one_mesh_elects_runs_a_job_and_survives_kills(self):
        mesh = self.hosts
        mesh.boot()
        job = mesh.job()
        job.command = [harness.BIN / "only-one", mesh.folder / "lock", job.journal]
        job.run_on(*mesh)

        def started(on=None, after=0):
            return harness.until(lambda: [act for act in job.acts()[-1:] if act.token > after
                                          and (not on or act.node == on.name)], f"the job starts on {on}")[0]

        for node in mesh:
            harness.until(lambda: node.cli("transfer", node.name, "--election", job.election, status=None).status == 0,
                          f"{node} takes the job")
            act = started(on=node)
            node.kill()
            self.assertNotEqual(started(after=act.token).node, node.name)
            node.start()
            mesh.until_linked()
        act = started()
        job.runs[act.node].stop(signal.SIGKILL)
        started(after=act.token)

        calls = [node.spawn("bellwether", "run", "--election", "daily", "--once-per", "7d", "--", "bellwether",
                            "--version") for node in mesh]
        self.assertEqual([call.wait() for call in calls], [0] * 4)
        said = "".join(call.output() for call in calls)  # `run` may also warn that the empty root has no /proc.
        self.assertEqual(len(re.findall(r"(?m)^bellwether \d", said)), 1, said)

    def test_a_check_runs_with_busybox_and_an_empty_root_names_what_it_lacks(self):
        empty, busybox, *_ = self.hosts
        self.hosts.boot()
        line = ["run", "--election", "checked", "--check", "test -d /proc/self"]
        busybox.cli(*line, "--wait", "30s", "--", "true")
        self.assertIn("cannot start /bin/sh", empty.cli(*line, "--wait", "3s", "--", "bellwether", status=124).err)
        refused = empty.cli("run", "--election", "daily", "--once-per", "1d", "--", "bellwether",
                            env={"TZ": "Asia/Tokyo"}, status=125)
        self.assertIn("no zone file /usr/share/zoneinfo/Asia/Tokyo", refused.err)

    def test_a_missing_name_loads_no_module_of_the_host(self):
        node = self.hosts["oldglibc"]
        self.hosts.config = '[local]\ngroup = "missing"'
        self.assertIn('no group "missing"', node.refused_start(file=self.hosts.file()))


class AnOldSandbox(harness.TestCase):
    def test_a_mesh_elects_though_clone3_is_forbidden(self):
        mesh = self.mesh(start=False)
        for node in mesh:
            node.confine(*without_calls_from(AFTER_5_0, "EPERM"))
        leader = mesh.boot()
        self.assertEqual(mesh["b"].cli("leader").text, leader.node.name)


if __name__ == "__main__":
    harness.main()
