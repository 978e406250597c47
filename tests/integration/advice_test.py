"""Follows the remedies that are printed for a host's users, names, disks and runtimes, with the real tools."""

import re
import shutil
import subprocess

import harness
from harness import ROOT, until
from harness.places import environment
from integration.clients.fake import Node

USERS = {"root": 0, "web": 61001, "nagios": 61002}


class _OwnEtc(harness.TestCase):
    def give_etc(self, node, **files):
        """The programs of that node see an /etc with only these files."""
        harness.need_root("for a mount namespace")
        if (trial := harness.run("unshare", "--mount", "true", status=None)).status != 0:
            self.skipTest(f"this host has no mount namespaces: {trial.text}")
        etc = self.folder()
        etc.chmod(0o755)
        for name, text in files.items():
            (etc / name).write_text(text)
            (etc / name).chmod(0o644)
        node.confine("unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc; exec "$@"', etc)


class PermissionDenied(_OwnEtc):
    """The user `web` runs a service, and must stay in. The user `nagios` wants to come in."""

    def boot(self, local, **members):
        harness.need("setpriv", "usermod")
        self.hosts = self.mesh("a", f"[local]\n{local}", lease=2, start=False)
        self.a = self.hosts["a"]
        self.give_etc(self.a, passwd="".join(f"{name}:x:{uid}:{uid}::/:/bin/sh\n" for name, uid in USERS.items()),
                      group="".join(f"{name}:x:{gid}:{members.get(name, '')}\n"
                                    for name, gid in (USERS | {"bellwether": 61003}).items()))
        self.program = shutil.copy(harness.BIN / "bellwether", self.hosts.folder)  # The checkout may be closed.
        self.hosts.boot()

    def restart_with(self, local):
        self.hosts.config = f"[local]\n{local}"
        self.a.restart(file=self.hosts.file())

    def call(self, user, *words, status=0):
        return self.a.run("setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups", self.program, *words,
                          status=status).text

    def lead(self, user, status=0):
        return self.call(user, "run", "--election", user, "--", "true", status=status)

    def test_the_printed_command_adds_the_user_to_the_group(self):
        self.boot('group = "bellwether"', bellwether="web")
        said = self.call("nagios", "status", "--check", status=3)
        self.assertNotIn("group in [local]", said)
        self.a.run(*re.search("`(usermod .*?)`", said)[1].split())
        self.lead("nagios")
        self.lead("web")

    def test_the_printed_setting_lets_the_user_ask_and_the_next_refusal_names_the_group(self):
        self.boot('group = "bellwether"', bellwether="web")
        setting = re.search(r'(watch = "\w+") in \[local\]', self.call("nagios", "leader", status=4))[1]
        self.restart_with(f'group = "bellwether"\n{setting}')
        self.call("nagios", "leader", "--wait", "60s")
        self.lead("web")
        self.assertRegex(self.lead("nagios", status=125), "the group bellwether: .* add this user to that group")
        self.a.run("usermod", "-aG", "bellwether", "nagios")
        self.lead("nagios")

    def test_nobody_is_told_to_join_the_group_of_root(self):
        self.boot("", root="web")
        said = self.call("nagios", "leader", status=4)
        self.assertNotIn("usermod", said)
        self.assertIn("set group in [local] of the configuration to a group with this user and all present users", said)
        for user in "web", "nagios":
            self.a.run("usermod", "-aG", "bellwether", user)
        self.restart_with('group = "bellwether"')
        self.lead("web")
        self.lead("nagios")


class Ipv6Names(_OwnEtc):
    """Each host has an IPv4 address, too. The names and `bind` are those of `init`."""

    def prepare(self, hosts):
        mesh = self.mesh("a b", lease=2, lan=True, start=False, synced=False)
        self.example = harness.run("bellwether", "init", "--hosts", "a,b").out
        for node in mesh:
            if node.run("ip", "address", "add", f"fd00:77::{node.number}/64", "dev", "eth0", "nodad",
                        status=None).status != 0:
                self.skipTest("this host has no IPv6")
            node.settings |= {"heartbeat": f"tcp://{node}:7101", "vote": f"tcp://{node}:7102",
                              "bind": re.search('(?m)^bind = "(.*?)"', self.example)[1]}
            self.give_etc(node, hosts=hosts(node, mesh), **{"host.conf": "multi on\n"})
        mesh.give(mesh.file())
        return mesh

    def test_a_name_that_its_own_host_lists_under_both_loopback_addresses_gets_no_warning(self):
        a, _ = mesh = self.prepare(lambda own, mesh: f"127.0.0.1 {own}\n::1 {own}\n" + "".join(
            f"fd00:77::9 {other}\n10.77.0.9 {other}\n" for other in mesh if other is not own))
        self.assertNotIn("IPv6", "".join(a.cli("check", node.file).text for node in mesh))

    def test_check_and_the_daemon_name_the_bind_with_which_the_mesh_elects(self):
        a, b = mesh = self.prepare(lambda own, _: f"127.0.1.1 {own}\nfd00:77::1 a\nfd00:77::2 b\n")
        warning = r'the name "{}" has only IPv6 addresses.*write bind = "(.*?)"'
        for node in mesh:
            node.start()
            bind = re.search(warning.format(node), a.cli("check", a.file).err)[1]
            self.assertEqual(until(lambda: re.search(warning.format(node), node.log()), "its daemon warns")[1], bind)
            self.assertIn(f'If its name has only IPv6 ones, write "{bind}"', self.example)
            node.settings["bind"] = bind
        mesh.stop()
        mesh.start(file=mesh.file())
        mesh.leader()
        self.assertNotIn("IPv6", a.cli("check", a.file).text)
        self.assertNotIn("IPv6", b.daemon.output())

    def test_a_name_with_both_kinds_of_addresses_is_no_reason_to_warn(self):
        a, _ = mesh = self.prepare(lambda _, mesh: "".join(f"fd00:77::{node.number} {node}\n{node.address} {node}\n"
                                                           for node in mesh))
        mesh.start()
        mesh.leader()
        self.assertNotIn("IPv6", a.cli("check", a.file).text + a.log())


class FailedSync(harness.TestCase):
    def test_keygen_leaves_a_file_and_secrets_that_fit_whichever_folder_fails(self):
        harness.need("strace")
        if harness.run("strace", "true", status=None).status != 0:
            self.skipTest("strace may not trace processes here")
        example = harness.run("bellwether", "init", "--hosts", "a=192.0.2.1").out
        for failing, status, words in ((".", 0, "a power failure may bring the old file back"), ("keys", 1, "sync")):
            home = self.folder().resolve()
            (home / "mesh.toml").write_text(example)
            (home / "keys").mkdir(mode=0o700)
            keygen = "bellwether", "keygen", "--mesh", home / "mesh.toml"
            first = harness.run("strace", "-o", home / "trace", "-P", home / failing, "-e", "inject=fsync:error=EIO",
                                *keygen, status=status, env=environment() | {"ASAN_OPTIONS": "detect_leaks=0"})
            self.assertIn(words, first.err)
            self.assertEqual(len(list((home / "keys").iterdir())), 1 - status)
            harness.run(*keygen)
            harness.run("bellwether", "check", home / "mesh.toml", "--node", "a")


class NodeJsPermissions(harness.TestCase):
    def test_the_package_names_the_flags_with_which_it_leads(self):
        harness.need("node")
        node, package = self.enterContext(Node()), ROOT / "client/node"
        flags = ["--permission", f"--allow-fs-read={package}"]
        code = "require(process.argv[1]).lead('jobs', (lead) => console.log('leads', lead.mayAct()))"
        while not node.sessions:
            service = harness.Process(["node", *flags, "-e", code, package], self.folder() / "service.log",
                                      env=environment() | {"BELLWETHER_RUN_DIR": str(node.run_dir)},
                                      stdin=subprocess.DEVNULL)
            self.addCleanup(service.close)
            until(lambda: node.sessions or service.poll() is not None, "it asks or ends")
            if not node.sessions:
                flag = re.search(r"start node with (--\S+)", service.output())[1]
                self.assertNotIn(flag, flags)
                flags.append(flag)
        node.grant(600)
        service.until_says("leads true")


if __name__ == "__main__":
    harness.main()
