"""Rows of the drill: firewalls, keys, names, files, and hosts that were set up wrongly."""

import os
import shutil
import socket

import harness
from harness import holds, until
from system.drill.hosts_test import STAYING
from system.drill.stakes import commands_in, restart_as_told
from system.drill.table import fault, quoted, status_text

USER = 61234
AS_USER = {"work": "", "start": "", "keys": False, "lease": 2}


def as_user(groups="--clear-groups"):
    return "setpriv", f"--reuid={USER}", f"--regid={USER}", groups


def start_with_c_as_user(stage, c):
    harness.need_root("to run a daemon as another user")
    c.bin = shutil.copytree(c.bin, c.home / "bin", ignore=lambda _, names: set(names) - {"bellwether", "bellwetherd"})
    for folder in (c.state_dir, c.run_dir):
        folder.mkdir(parents=True)
        os.chown(folder, USER, USER)
    stage.mesh.start("a b")
    c.start(through=as_user())
    stage.mesh.settle()


def reload_all(stage, commands):
    stage.mesh.give(stage.mesh.file())
    for node in stage.mesh:
        node.run(*quoted(commands, "bellwether reload").split())


def start_anew(node, file, *flags):
    node.stop()
    node.wipe()
    node.start(*flags, file=file)


class PartialCuts(harness.TestCase):
    @fault("partial_cut", 'e cannot tell whether a leads "default": c still supports a, but the link between a and e',
           "repair that link, and start no work by hand", "LinkDown", asked="e", nodes="a b c d e", work="", lan=True,
           synced=False)
    def test_only_one_host_hears_both_sides(stage, a, b, c, d, e):
        stage.mesh.lan.cut_links(["ad", "ae", "bd", "be"])
        commands = yield
        assert "a leads" in c.run(*commands[0].split()).text
        stage.mesh.lan.heal()


class Firewalls(harness.TestCase):
    @fault("node_silent", "c has been silent .*no answer", "no firewall closes its two ports", "LinkDown", asked="a b",
           lan=True, names=True)
    def test_one_closes_both_ports_of_a_host(stage, a, b, c):
        c.block("heartbeat")
        c.block("vote")
        yield
        c.unblock("heartbeat")
        c.unblock("vote")

    @fault("connection_fails", r"a connection fails to a: cannot reach \S+ \(votes",
           "the firewall for both of its ports", "NextFailureMayStopIt", asked="b c", lan=True, names=True)
    def test_one_closes_all_vote_ports(stage, a, b, c):
        for node in stage.mesh:
            node.block("vote")
        yield
        assert b.cli("status", "--ready", status=None).status == 1, "--ready promises a failover"
        assert "failure tolerance 0" in b.cli("status", "--check", status=None).text
        for node in stage.mesh:
            node.unblock("vote")


class KeysAndNames(harness.TestCase):
    @fault("node_silent", "c runs, and is not heard: .*key", "the present file, give c the secret key",
           "LinkDown", asked="a b")
    def test_a_host_has_a_key_that_the_others_lack(stage, a, b, c):
        c.stop()
        c.new_key()
        c.start(file=stage.mesh.file())
        reload_all(stage, (yield))

    @fault("node_silent", "c runs, and is not heard: .*key", "the present file, give b the secret key",
           "LinkDown", asked="b")
    def test_a_host_has_a_wrong_key_for_another(stage, a, b, c):
        c.restart(file=stage.mesh.file(b={"public_key": stage.mesh["stranger"].settings["public_key"]}))
        until(lambda: "the key of this node cannot decrypt" in b.log(), "the log of b names the key")
        reload_all(stage, (yield))

    @fault("node_silent", "c runs, and is not heard", "give all hosts the same security.mode", "LinkDown", asked="a b",
           work="")
    def test_a_host_runs_without_keys(stage, a, b, c):
        def remedies_on_c():
            return [each["remedy"] for each in c.findings() if each["code"] == "node_silent"]

        c.restart(file=stage.mesh.file().replace('mode = "enforce"', 'mode = "off"'))
        commands = yield
        until(lambda: len(remedies_on_c()) == 2, "c misses a and b")
        holds(lambda: all("security.mode" in each for each in remedies_on_c()), "c names the mode, too", 3)
        stage.mesh.give(stage.mesh.file())
        restart_as_told(stage, commands, c)

    @fault("node_silent", "the host name host-c cannot be resolved", "make that name resolve again", "LinkDown",
           asked="b", lan=True, names=True)
    def test_a_name_is_gone_from_dns(stage, a, b, c):
        stage.resolve(a, b)
        b.restart()  # A daemon keeps the addresses that it has found.
        until(lambda: b.status()["linked"] == 2, "b is linked to a")
        yield
        stage.resolve(a, b, c)


class BrokenFiles(harness.TestCase):
    @fault("reload_refused", "c .*would not start again.*mesh.toml", "correct that .*and reload", "Misconfigured")
    def test_a_key_is_misspelt(stage, a, b, c):
        c.file.write_text(stage.mesh.file().replace("lease =", "leese ="))
        yield
        c.reload(stage.mesh.file())

    @fault("reload_refused", "c .*would not start again.*c.secret", "correct that .*and reload", "Misconfigured")
    def test_a_secret_key_is_deleted(stage, a, b, c):
        secret = c.home / "keys/c.secret"
        secret.rename(c.home / "copy")
        yield
        (c.home / "copy").rename(secret)
        c.cli("reload")


class NextStarts(harness.TestCase):
    @fault("reload_refused", 'c .*would not start again.*local.group: the user 61234 .*is not in the group "61235"',
           "correct that before the daemon restarts", "Misconfigured", **AS_USER)
    def test_the_daemon_is_not_in_its_new_group(stage, a, b, c):
        start_with_c_as_user(stage, c)
        c.file.write_text(stage.mesh.file() + "\n[local]\ngroup = 61235\n")
        yield
        check = ("bellwether", "check", c.file, "--node", "c", "--state-dir", c.state_dir.parents[1])
        assert "SupplementaryGroups=61235" in c.run(*as_user(), *check, status=2).err
        assert "warning: local.group" in c.run(*check).err
        c.run(*as_user("--groups=61235"), *check)
        c.stop()
        c.start(through=as_user("--groups=61235"))
        c.file.write_text(stage.mesh.file())

    @fault("reload_refused", "c .*would not start again: its user may not write .*state.sqlite3",
           "correct that before the daemon restarts", "Misconfigured", **AS_USER)
    def test_root_has_taken_a_file_of_the_state(stage, a, b, c):
        start_with_c_as_user(stage, c)
        os.chown(c.state_dir / "state.sqlite3", 0, 0)
        yield
        os.chown(c.state_dir / "state.sqlite3", USER, USER)

    @fault("reload_refused", "c .*would not start again: another process listens on .*the leader topic",
           "correct that before the daemon restarts", "Misconfigured", work="")
    def test_a_new_port_is_taken(stage, a, b, c):
        with socket.create_server(("127.0.0.1", port := harness.free_port())):
            c.file.write_text(stage.mesh.file() + f'\n[local]\ntcp = "tcp://127.0.0.1:{port}"\n')
            yield
        until(lambda: c.cli("status", "--check", status=None).status == 0, "the finding ends")
        c.restart()


class Settings(harness.TestCase):
    @fault("settings_differ", "other settings .*lease .*4s on c", "the same file.*needs a restart", "Misconfigured",
           busy="c")
    def test_one_host_has_another_lease(stage, a, b, c):
        c.restart(file=stage.mesh.file().replace('lease = "3000ms"', 'lease = "4s"'))
        commands = yield
        assert "c has other settings than a: lease (3s on a, 4s on c)" in status_text(a)
        assert "a has other settings than c: lease (4s on c, 3s on a)" in status_text(c)
        reload_all(stage, commands)
        restart_as_told(stage, commands_in(c.cli("reload").text), c)

    @fault("clone", r"two daemons run as c, on \S+\.3 and \S+\.4", "stop the one that is not meant", "Misconfigured",
           lan=True, keys=False, work="")
    def test_a_host_was_cloned(stage, a, b, c):
        host = stage.mesh["d"]
        host.file.write_text(stage.mesh.file(c={"bind": "0.0.0.0"}))
        clone = host.spawn("bellwetherd", host.file, "--node", "c", "--state-dir", "state", "--run-dir",
                           host.home / "run")
        yield
        until(lambda: f"two daemons run as c, on {c.address} and {host.address}" in host.cli(
            "status", "--run-dir", host.home / "run/demo/c", status=None).text, "the clone says so, too")
        clone.stop()


class Deployment(harness.TestCase):
    @fault("first_boot_waits", "first start of the mesh waits for c", "start them with this file", "NoMajority",
           "critical", config='first_boot = "all"', start="", work="")
    def test_a_host_is_missing_at_the_first_start(stage, a, b, c):
        stage.mesh.start("a b")
        yield
        c.start()

    @fault("other_mesh", "the state of another mesh", "no work has run on .*delete the state directory", "InDanger",
           "critical", work="")
    def test_a_host_has_the_disk_of_a_trial(stage, a, b, c):
        trial = harness.Mesh("a b c d")
        trial.boot()
        trial.stop()
        trial.close()
        c.stop()
        c.wipe()
        shutil.copytree(trial["c"].state_dir, c.state_dir)
        c.start()
        yield
        start_anew(c, stage.mesh.file())


class Reinstalls(harness.TestCase):
    @fault("rival_voters", "a has a rival list of voters", "delete their state directories, and start them with the "
           "present file", "InDanger", "critical", asked="b c", lease=2, start="", judged=False, keys=False,
           work="", busy="b")
    def test_the_founder_gets_its_first_file(stage, a, b, c):
        mesh = stage.mesh
        a.start(file=mesh.file("a"))
        mesh.leader()
        mesh.start("b c", file=mesh.file(top="established = true"))
        a.reload(b.file.read_text())
        mesh.until_voters("a b c")
        start_anew(a, mesh.file("a"))
        commands = yield
        start_anew(a, b.file.read_text(), "--tokens-above", stage.stakes.token)
        a.until_ready()
        restart_as_told(stage, commands, b, c)

    @fault("token_fell", 'the token of "default" has fallen', "run `bellwether stepdown", "InDanger", "critical",
           config=STAYING, judged=False, work="")
    def test_a_token_falls_with_two_new_disks(stage, a, b, c):
        mesh = stage.mesh
        a.cli("stepdown")
        token = mesh.leader().token
        until(lambda: "a script asked" in c.log(), "c has written that into its history")
        mesh.kill()
        a.wipe()
        b.wipe()
        mesh.start("a b")
        leader = mesh.leader().node
        c.start()
        leader.run(*(yield)[0].split())
        mesh.leader(above=token)


if __name__ == "__main__":
    harness.main()
