"""Rows of the drill: remedies that stop, restart or force something, where the obvious step would lose work."""

import re
import shutil

import harness
from harness import until
from system.drill.stakes import commands_in, renew_state_as_told, restart_as_reload_says
from system.drill.table import fault, quoted

ASK_RELOAD = "restore the file and reload; otherwise `bellwether reload` says how", "Misconfigured"


def section_named_in(message):
    """A message names the start of a heading. Its section ends at the next heading that is not below it."""
    heading, page = re.search(r'"([\w ]+)" in (docs/\S+\.md)', message).groups()
    _, marks, rest = re.split(rf"(?m)^(#+) {heading}(?::.*)?\n", (harness.ROOT / page).read_text())
    return re.split(rf"(?m)^#{{1,{len(marks)}}} ", rest)[0]


def reload_as_told(node, commands):
    return node.run(*quoted(commands, "bellwether reload").split()).text


def renamed(mesh):
    return mesh.file().replace('"demo"', '"shop"')


class NewNames(harness.TestCase):
    @fault("restart_needed", "c has new settings .*: cluster", *ASK_RELOAD, asked="c", busy="c", work="")
    def test_one_host_gets_the_file_of_another_cluster(stage, a, b, c):
        c.reload(renamed(stage.mesh))
        said = reload_as_told(c, (yield))
        assert 'if "demo" is the name of your mesh, restore it' in said, said
        c.reload(stage.mesh.file())

    @fault("restart_needed", "wait for a restart: cluster", *ASK_RELOAD, work="", lease=2, judged=False)
    def test_the_cluster_is_renamed(stage, a, b, c):
        stage.mesh.reload(renamed(stage.mesh))
        said = reload_as_told(a, (yield))
        move = quoted(commands_in(section_named_in(said)), "mv ")
        stage.stakes.wait_with(a, "bellwether pause long")
        stage.mesh.stop()
        a.run(*move.replace("/var/lib/bellwether", str(a.state_dir.parents[1])).split())
        for node in stage.mesh:
            node.run_dir = node.run_dir.parents[1] / "shop" / node.name
            node.state_dir = node.state_dir.parents[1] / "shop" / node.name
        stage.mesh.start()
        stage.mesh.settle()


class MissingVoters(harness.TestCase):
    @fault("no_majority", "a reaches no majority", "If those hosts still exist, restore the old file",
           "InDanger", "critical", asked="a", work="")
    def test_the_file_of_one_host_names_only_itself(stage, a, b, c):
        stage.stakes.lay(a)
        assert "restore the file" in a.reload(stage.mesh.file("a"), status=1)
        a.restart()
        stage.stakes.begin_job(b)
        commands = yield
        stage.mesh.give(stage.mesh.file())
        reload_as_told(a, commands)

    @fault("no_majority", "a reaches no majority", "start the missing voters", "NoMajority", "critical", work="",
           lease=2, judged=False)
    def test_the_survivor_has_missed_the_last_work(stage, a, b, c):
        a.stop()
        stage.stakes.lay(b)
        stage.mesh.kill()
        a.start()
        yield
        warning, *_, start = a.cli("member", "remove", "--lost", "b", "c", "--json").json["next"]
        assert "only down or cut off, restore the old file" in warning, warning
        stage.stakes.give_up("record pause", warning)
        a.restart(*re.findall(r"--[\w-]+", start), stage.stakes.token)


class Restarts(harness.TestCase):
    @fault("restart_needed", "wait for a restart: timing.lease", *ASK_RELOAD, work="service")
    def test_a_new_lease_was_only_reloaded(stage, a, b, c):
        stage.mesh.timing["lease"] = "4s"
        stage.mesh.reload(stage.mesh.file())
        restart_as_reload_says(stage, reload_as_told(a, (yield)))

    @fault("restart_needed", "wait for a restart: timing.lease", *ASK_RELOAD, nodes="a", work="")
    def test_a_mesh_of_one_cannot_be_drained(stage, a):
        stage.mesh.timing["lease"] = "4s"
        a.reload(stage.mesh.file())
        assert "first pause the work" in reload_as_told(a, (yield))
        assert "[pause]" in section_named_in(a.cli("drain", status=1).text)
        stage.stakes.wait_with(a, "bellwether pause long")
        a.restart()
        a.until_ready()
        a.cli("resume", "long")


class NoVoterToSpare(harness.TestCase):
    @fault("state_deleted", "the state of b was deleted", "only if the drain succeeds without a warning", "HostAtRisk",
           nodes="a b", work="", lease=2)
    def test_one_of_two_must_restart(stage, a, b):
        stage.stakes.lay(a)
        for file in b.state_dir.glob("*.sqlite3*"):
            file.unlink()
        assert "warning" in b.run(*quoted((yield), "bellwether drain").split()).text
        stage.stakes.wait_with(a, "bellwether pause long")
        b.stop()
        b.wipe()
        b.start()
        b.until_ready()
        a.cli("resume", "long")


class NewKeys(harness.TestCase):
    @fault("restart_needed", "wait for a restart: security.mode", *ASK_RELOAD, keys=False, work="service")
    def test_a_mesh_that_runs_gets_keys(stage, a, b, c):
        assert '"Modes"' in a.cli("keygen", "--mesh", "mesh.toml").text
        for node in (b, c):
            shutil.copytree(a.home / "keys", node.home / "keys")
        stage.mesh.reload(a.file.read_text())
        keygen = quoted(commands_in(section_named_in(reload_as_told(a, (yield)))), "bellwether keygen")
        for mode in ("accept", "serve", "enforce"):
            a.run(*keygen.replace("accept", mode).split())
            restart_as_reload_says(stage, stage.mesh.reload(a.file.read_text()))
        assert not {"lease_lost", "job_killed"} & {each["code"] for each in b.findings()}, b.findings()


class DeletedStates(harness.TestCase):
    @fault("state_deleted", "the state of . was deleted", "on all other voters", "HostAtRisk", work="", lease=2)
    def test_on_all_hosts(stage, a, b, c):
        stage.stakes.lay(a)
        for node in stage.mesh:
            until((node.state_dir / "jobs.sqlite3").exists, f"{node} has the records")
            node.wipe()
        for node in stage.mesh:
            until(lambda: node.http("/ready").status != 200, f"{node} has tried to write")
            assert "otherwise create it again" in node.until_finding("disk_fails")["remedy"]
            node.state_dir.mkdir()
        a.cli("status", "--wait", "1m")
        renew_state_as_told(stage, (yield), a, b, c)

    @fault("state_deleted", "the state of a was deleted", "move it back.* loses the tokens", "HostAtRisk", nodes="a",
           work="")
    def test_that_of_the_only_voter_was_only_moved(stage, a):
        stage.stakes.lay(a)
        moved = a.state_dir.rename(a.home / "moved")
        yield
        moved.rename(a.state_dir)


def move_to_other_disk_and_back(node):
    """Between two file systems, `mv` copies and deletes."""
    copy = shutil.copytree(node.state_dir, node.home / "copy")
    moved = node.state_dir.rename(node.home / "moved")
    copy.rename(node.state_dir)
    shutil.rmtree(moved)


class ReplacedStates(harness.TestCase):
    @fault("state_deleted", "a copy has taken its place", "within one file system.* one host at a time", "HostAtRisk",
           work="", lease=2)
    def test_on_all_hosts(stage, a, b, c):
        a.cli("run", "--election", "earlier", "--once-per", "1d", "--", "true")
        for node in stage.mesh:
            move_to_other_disk_and_back(node)
        stage.stakes.lay(a)
        renew_state_as_told(stage, (yield), a, b, c)
        c.until_ready()
        stage.mesh.kill()  # Only what is on the new disks counts.
        stage.mesh.start()

    @fault("state_deleted", "a copy has taken its place", "within one file system.* delete the state directory",
           "HostAtRisk", nodes="a", work="", lease=2)
    def test_that_of_the_only_voter(stage, a):
        move_to_other_disk_and_back(a)
        stage.stakes.lay(a)
        option = quoted((yield), "--tokens-above")
        stage.stakes.give_up("record pause", a.until_finding("state_deleted")["remedy"])
        stage.stakes.wait_with(a, "bellwether pause long")
        a.stop()
        a.wipe()
        a.start(option, stage.stakes.token)

    @fault("state_deleted", "a copy has taken its place", "only files named state.sqlite3.* keep the others",
           "HostAtRisk", nodes="a", work="", lease=2)
    def test_the_only_voter_keeps_its_records_and_pauses_if_only_its_votes_were_replaced(stage, a):
        votes = a.state_dir / "state.sqlite3"
        shutil.copy(votes, a.home / "copy").replace(votes)
        stage.stakes.lay(a)
        option = quoted((yield), "--tokens-above")
        stage.stakes.wait_with(a, "bellwether pause long")
        a.stop()
        for file in a.state_dir.glob("state.sqlite3*"):
            file.unlink()
        a.start(option, stage.stakes.token)
        a.until_ready()
        a.cli("resume", "long")


if __name__ == "__main__":
    harness.main()
