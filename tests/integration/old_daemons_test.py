"""install.sh and dpkg refuse to replace a file while the mesh runs a daemon that the new one would ignore.

The release before the last one plays the one that is too old. It is itself the floor until the next version is set, so
the installers of these tests have `oldest_peer` raised to the last release.
"""

import re
import shutil
import tempfile
from pathlib import Path

import harness
from harness import BIN, ROOT, run
from harness.places import RELEASES
from integration.box import BUSYBOX, SYSTEMD, Box

SHARED = (ROOT / "packaging/old_daemons.sh").read_text()
FLOOR = re.search("(?m)^oldest_peer=(.*)", SHARED)[1]
FILES = r"""
mkdir -p /etc/bellwether/keys /var/lib/bellwether; cd /etc/bellwether
bellwether init --hosts localhost,localhost,localhost --cluster box |
    awk '/^name = / { $0 = "name = \"" substr("abc", ++n, 1) "\"" } 1' >mesh.toml
printf '[timing]\nlease = "3s"\n' >>mesh.toml
bellwether keygen --mesh mesh.toml
bellwether keygen --mesh mesh.toml --workers
cp -R /etc/bellwether /root/far
"""


def standalone(script):
    return run("packaging/standalone.sh", f"packaging/{script}", cwd=ROOT).out


def version_of(programs):
    return re.search(r"[\d.]+", run(programs / "bellwether", "--version").out)[0]


class Floor(harness.TestCase):
    def test_the_installers_have_that_of_the_daemon(self):
        headers = "".join(path.read_text() for path in ROOT.glob("protocol/**/*.hpp"))
        self.assertEqual(re.findall('oldest_peer = "(.*)"', headers), [FLOOR])

    def test_versions_are_compared_as_numbers(self):
        old, new = ["unknown a", "0.2.0 b", "0.9.0 c", "0.14.9 d"], [f"{FLOOR} e", "0.100.0 f", "1.0.0 g"]
        said = run("sh", "-euc", SHARED + "too_old", input="".join(f"{line}\n" for line in new + old * 2))
        self.assertEqual(said.out.splitlines(), old)


class _Host(harness.TestCase):
    """The box is the host of the voter a. Daemons of other hosts run in it, too, but under another name."""

    OLD = RELEASES[0]

    @classmethod
    def setUpClass(cls):
        programs = {"old": harness.release(cls.OLD), "last": harness.release(RELEASES[-1]), "new": BIN}
        cls.old, cls.last, _ = map(version_of, programs.values())
        cls.files = Path(tempfile.mkdtemp())
        for name, folder in programs.items():
            (cls.files / name).mkdir()
            for program in "bellwether", "bellwetherd":
                shutil.copy(folder / program, cls.files / name)
            (cls.files / name / "far").symlink_to("bellwetherd")

    @classmethod
    def raised(cls, script):
        assert f"\noldest_peer={FLOOR}\n" in script
        return script.replace(f"\noldest_peer={FLOOR}\n", f"\noldest_peer={cls.last}\n")

    def start_far(self, release, *names):
        for name in names:
            file = "workers" if name == "w" else "mesh"
            self.box.sh(f"""/archive/{release}/far far/{file}.toml --node {name} --state-dir /root/state \\
                --run-dir /run/far >>{name}.log 2>&1 & echo $! >{name}.pid""")

    def stop_far(self, *names, signal="TERM"):
        for name in names:
            self.box.sh(f"kill -{signal} $(cat {name}.pid)")
            self.box.until(f"! test -e /proc/$(cat {name}.pid)/exe")

    def until_a_hears(self, release, *names):
        version = getattr(self, release)
        for name in names:
            listing = "workers" if name == "w" else "status"
            self.box.until(f"""bellwether {listing} --json --node a | sed 's/{{"name"/\\n/g' |
                grep '^:"{name}".*"version":"{version}"'""")

    def assert_refused(self, *names):
        state = "md5sum /usr/bin/bellwether*; pidof bellwetherd"
        before = self.box.sh(state)
        said = self.box.sh(self.INSTALL, status=1)
        self.assertCountEqual(re.findall("(?m)^    (.*): version (.*)", said), [(name, self.old) for name in names])
        self.assertRegex(said, f"(?s)nothing was changed.* to {self.last} first.*stop all daemons on all hosts")
        self.assertEqual(self.box.sh(state), before)
        return said

    def assert_installed(self):
        said = self.box.sh(self.INSTALL)
        self.box.sh("cmp /usr/bin/bellwetherd /archive/new/bellwetherd")
        return said


class InstallScript(_Host):
    """Of the archive, it has only the programs. archive_test.py installs a whole one."""

    INSTALL = "sh /archive/new/raised.sh"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.files / "new/raised.sh").write_text(cls.raised(standalone("static/install.sh")))

    def host_with(self, release):
        self.box = Box(self, BUSYBOX, self.files)
        self.box.sh(f"cp /archive/{release}/bellwether* /usr/bin\n{FILES}")

    def start(self, name, file="mesh", options=""):
        return self.box.sh(f"bellwetherd /etc/bellwether/{file}.toml --node {name} {options} >>log 2>&1 & echo $!")

    def test_an_old_peer_or_worker_counts_until_it_is_upgraded_or_gone(self):
        self.host_with("last")
        self.start("a")
        self.start_far("old", "b", "c", "w")
        self.until_a_hears("old", "b", "c", "w")
        self.assert_refused("b", "c", "the worker w")
        self.stop_far("b")
        self.start_far("last", "b")
        self.until_a_hears("last", "b")
        self.assert_refused("c", "the worker w")
        self.stop_far("c", "w", signal="KILL")
        self.box.until(self.INSTALL)
        self.box.sh("cmp /usr/bin/bellwetherd /archive/new/bellwetherd")

    def test_a_mesh_of_the_oldest_peers_is_upgraded(self):
        self.host_with("last")
        self.start("a")
        self.start_far("last", "b", "c", "w")
        self.until_a_hears("last", "b", "c", "w")
        self.assertNotIn("does not answer", self.assert_installed())

    def test_an_installed_command_that_cannot_start_makes_no_daemon_too_old(self):
        self.host_with("last")
        self.start("a")
        self.box.until("bellwether status --json | grep lease_ms")
        self.box.sh(r"rm /usr/bin/bellwether; printf '#!/bin/sh\nexit 127\n' >/usr/bin/bellwether")
        self.box.sh("chmod +x /usr/bin/bellwether")
        self.assert_installed()

    def test_each_daemon_of_the_host_is_asked_wherever_its_sockets_are(self):
        self.host_with("old")
        # Neither can hear the other, so each must be asked.
        self.box.sh("cd /etc/bellwether; bellwether init --hosts localhost --cluster other | "
                    "sed 's/^name = .*/name = \"x\"/; s/:7\\([0-9]*\"\\)/:8\\1/' >other.toml; "
                    "bellwether keygen --mesh other.toml")
        pids = self.start("a"), self.start("x", "other", "--run-dir '/tmp/own sockets'")
        for options in "--node a", "--run-dir '/tmp/own sockets'":
            self.box.until(f"bellwether status --json {options} | grep lease_ms")
        self.assertCountEqual(re.search(r"pids: (.*)\)", self.assert_refused("a", "x"))[1].split(), pids)

    def test_a_host_with_only_a_worker_knows_the_voters_and_itself(self):
        self.host_with("old")
        self.start_far("last", "a", "b")
        self.start_far("old", "c")
        pid = self.start("w", "workers")
        self.box.until("bellwether status --json | grep '\"linked\":3'")
        self.assert_refused("w", "c")
        self.box.sh(f"kill {pid}")
        self.box.until(f"! test -e /proc/{pid}/exe")
        self.assert_installed()

    def test_a_daemon_that_hangs_has_the_version_that_is_installed(self):
        for release in "old", "last":
            self.host_with(release)
            pid = self.start("a")
            self.box.until("bellwether status --json | grep lease_ms")
            self.box.sh(f"kill -STOP {pid}")
            name = f"the daemon with the pid {pid}"
            said = self.assert_refused(name) if release == "old" else self.assert_installed()
            self.assertIn(f"{name} does not answer", said)


class DebianPackage(_Host):
    INSTALL = "dpkg --install /archive/new.deb"

    @classmethod
    def setUpClass(cls):
        harness.need("dpkg-deb", "git")
        super().setUpClass()
        for name, commit in ("old", cls.OLD), ("last", RELEASES[-1]):
            folder = cls.files / name
            run("git", "-C", ROOT, "archive", "--output", folder / "packaging.tar", commit, "packaging")
            run("tar", "-xf", "packaging.tar", cwd=folder)
            cls.build(name, getattr(cls, name), folder, folder / "packaging")
        cls.build("new", "99", cls.files / "new", ROOT / "packaging", cls.raised(standalone("debian/preinst")))

    @classmethod
    def build(cls, name, version, programs, packaging, preinst=""):
        """The programs, with the units and the scripts of their release."""
        run("sh", "-ec", r"""
            umask 022; mkdir "$0.root"; cd "$0.root"
            install -D -t usr/bin "$2/bellwether" "$2/bellwetherd"
            install -D -m 644 -t usr/lib/systemd/system "$3"/*.service
            install -D -m 644 "$3/bellwether.sysusers" usr/lib/sysusers.d/bellwether.conf
            install -D -t usr/share/bellwether "$3"/*.sh
            install -D -t DEBIAN "$3/debian/prerm" "$3/debian/postinst" "$3/debian/postrm"
            [ -z "$4" ] || { printf %s "$4" >DEBIAN/preinst; chmod 755 DEBIAN/preinst; }
            printf 'Package: bellwether\nVersion: %s\nArchitecture: all\nMaintainer: -\nDescription: -\n' "$1" \
                >DEBIAN/control
            dpkg-deb -Znone --build . "../$0.deb"
            """, name, version, programs, packaging, preinst, cwd=cls.files)

    def setUp(self):
        self.box = Box(self, SYSTEMD, self.files)
        self.box.sh("mkdir /var/lib/dpkg; rm -f /usr/sbin/policy-rc.d")

    def start_old_mesh(self):
        self.box.sh(f"dpkg --install /archive/old.deb\n{FILES}systemctl enable --now bellwetherd@a")
        self.start_far("old", "b", "c", "w")
        self.until_a_hears("old", "b", "c", "w")
        self.assert_refused("a", "b", "c", "the worker w")
        self.assertEqual(self.box.sh("dpkg --audit; dpkg --verify; dpkg-query -Wf '${Status} ${Version}' bellwether"),
                         f"install ok installed {self.old}")
        return self.token()

    def token(self):
        return int(self.box.sh("bellwether run --election job --wait 1m -- sh -c 'echo $BELLWETHER_TOKEN' 2>/dev/null"))

    def assert_new_daemon_works(self, token):
        self.box.sh("cmp /proc/$(pidof bellwetherd)/exe /archive/new/bellwetherd")
        self.assertGreater(self.token(), token)

    def test_a_first_installation_goes_through(self):
        self.assert_installed()

    def test_it_goes_through_after_all_hosts_have_the_last_release(self):
        token = self.start_old_mesh()
        self.box.sh("dpkg --install /archive/last.deb")
        self.until_a_hears("old", "b", "c", "w")
        self.assert_refused("b", "c", "the worker w")
        for name in "bcw":
            self.stop_far(name)
            self.start_far("last", name)
            self.until_a_hears("last", name)
        self.assert_installed()
        self.assert_new_daemon_works(token)

    def test_it_goes_through_after_a_full_stop(self):
        token = self.start_old_mesh()
        self.stop_far("w", "b", "c")
        self.box.sh("systemctl stop bellwetherd@a")
        self.assert_installed()
        self.start_far("new", "b", "c")
        self.box.sh("systemctl start bellwetherd@a")
        self.assert_new_daemon_works(token)


if __name__ == "__main__":
    harness.main()
