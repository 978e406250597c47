"""Rows of the drill: disks that are full, slow or broken."""

import errno
import resource

import harness
from harness import until
from harness.clock import NOON
from system.drill.stakes import renew_state_as_told
from system.drill.table import fault

FULL = ("disk_full", "the disk of c is full", "make room .* of c", "HostAtRisk")


def vote_and_start_again(mesh, a, b, c):
    """In the first run of a daemon, all its votes are still in the log of its database."""
    for _ in ("in its first run", "after a start on that disk"):
        before = mesh.leader()
        b.stop()
        a.restart()
        mesh.leader(above=before.token)  # With the vote of c.
        b.start()
        c.restart()
        mesh.settle()
    b.until_finding("disk_full")


def forbid_growth(node):
    """The log of its database is beyond the limit. What the daemon tells people is shorter, and goes on."""
    resource.prlimit(node.daemon.pid, resource.RLIMIT_FSIZE, (12_000, 12_000))


def ends_at_its_next_vote(mesh, a, b, c):
    """A voter whose vote cannot be written must not have cast it, so the daemon ends, loudly."""
    before = mesh.leader()
    a.kill()
    b.until_exit(1)
    assert f" error {b.state_dir}" in (log := b.processes[-1].output()).splitlines()[-1], log
    assert mesh.until_leads(c).token > before.token
    a.start()
    mesh.until_leads(a)


class FullDisks(harness.TestCase):
    @fault(*FULL, disks=True, start="first", lease=2)
    def test_one_has_no_room(stage, a, b, c):
        stage.disks[c].use_up_room()
        yield
        stage.until_work_is_done()
        vote_and_start_again(stage.mesh, a, b, c)
        stage.disks[c].make_room()

    @fault(*FULL, disks=True, start="first", lease=2, work="")
    def test_one_has_no_inode(stage, a, b, c):
        stage.disks[c].use_up_inodes()
        yield
        c.cli("drain", "--keep")
        vote_and_start_again(stage.mesh, a, b, c)
        c.cli("undrain")
        stage.disks[c].make_room()

    @fault("disk_full", "the disk of a is full", "make room .* of a", "HostAtRisk", disks=True, work="service")
    def test_the_leader_has_no_inode_for_the_first_job(stage, a, b, c):
        before = stage.mesh.leader("indexer")
        stage.disks[a].use_up_inodes()
        stage.call_job_on(a, b, c)
        yield
        stage.until_work_is_done()
        assert stage.mesh.leader("indexer") == before, "the service was interrupted"
        stage.disks[a].make_room()


class DisksThatStayFull(harness.TestCase):
    @fault(*FULL, disks=True, work="")
    def test_the_node_votes_again_and_again(stage, a, b, c):
        """Another program takes each byte that becomes free."""
        stage.disks[c].use_up_room()
        yield
        a.cli("run", "--election", "x" * 60, "--shards", 48, "--", "true")  # Their votes need new pages.
        for node in (b, a) * 70:  # Their votes need more pages than the log has.
            until(lambda: a.cli("transfer", node.name, "--for", "1m", status=None).status == 0, f"{node} takes over")
        for end in (c.stop, c.kill):
            end()
            stage.disks[c].use_up_room()
            c.start()
        b.stop()  # So an election needs c.
        a.cli("run", "--election", "again", "--", "true")
        b.start()
        stage.disks[c].make_room()

    @fault("node_silent", "c was shut down", "make room .* of c, and start its daemon", "LinkDown", disks=True, work="")
    def test_one_copies_on_write(stage, a, b, c):
        """Btrfs and ZFS need new room for each write, so what the node has set aside is of no use."""
        stage.disks[c].use_up_room()
        stage.dials(c).set(sync_errno=errno.ENOSPC)
        a.until_finding("disk_full")
        a.cli("run", "--election", "next", "--", "true")
        c.until_exit(1)
        yield
        stage.dials(c).set(sync_errno=0)
        stage.disks[c].make_room()
        c.start()


class NoRoomForJobs(harness.TestCase):
    @fault(*FULL, disks=True, asked="a", follows="the disk of b is full")
    def test_two_disks_are_full(stage, a, b, c):
        before = stage.mesh.leader()
        for node in (b, c):
            stage.disks[node].use_up_room()
        call = b.spawn("bellwether", "run", "--election", "report", "--once-per", "1d", "--wait", "10m", "--",
                       "echo", "ran", env=NOON)
        yield
        b.daemon.until_says("does not count for scheduled jobs until there is room")
        assert (call.poll(), call.output(), stage.mesh.leader()) == (None, "", before), call.output()
        for node in (b, c):
            stage.disks[node].make_room()
        assert (call.wait(), call.output()) == (0, "ran\n"), call.output()


class VotesThatCannotBeWritten(harness.TestCase):
    @fault("node_silent", "b was shut down", "start (the|its) daemon", "LinkDown", asked="c d e", nodes="a b c d e",
           work="")
    def test_a_file_may_not_grow(stage, a, b, c, *_):
        forbid_growth(b)
        ends_at_its_next_vote(stage.mesh, a, b, c)
        yield
        b.start()

    @fault("node_silent", "b was shut down", "start (the|its) daemon", "LinkDown", asked="c d e", nodes="a b c d e",
           work="", disks=True, start="")
    def test_a_disk_never_had_room_for_a_reserve(stage, a, b, c, *_):
        stage.disks[b].resize("256k")
        stage.mesh.boot()
        stage.disks[b].use_up_room()
        ends_at_its_next_vote(stage.mesh, a, b, c)
        yield
        stage.disks[b].resize("16m")
        b.start()

    @fault("node_silent", "a was shut down", "start (the|its) daemon", "LinkDown", work="")
    def test_a_leader_hands_over_before_it_ends(stage, a, b, c):
        before = stage.mesh.leader()
        forbid_growth(a)
        for election in ("one", "two", "three"):  # Each vote needs a page.
            c.cli("run", "--election", election, "--", "true")
        a.until_exit(1)
        assert stage.mesh.until_leads(b).token > before.token
        assert c.http("/elections/default").json["reason"] == "health"
        yield
        a.start(file=stage.mesh.file(a={"priority": 1}))  # So that this change stays the newest.
        stage.why(b, f"a found itself unfit to lead .{a.state_dir}.*disk I/O error")
        a.reload(stage.mesh.file())


class BrokenDisks(harness.TestCase):
    @fault("node_silent", "c .*its disk cannot be written", "make the state directory of c writable again, and start",
           "LinkDown", disks=True)
    def test_one_is_read_only(stage, a, b, c):
        stage.disks[c].set_read_only(True)
        stage.dials(c).set(sync_errno=errno.EROFS)
        c.until_exit(1)  # At its next vote.
        yield
        stage.dials(c).set(sync_errno=0)
        stage.disks[c].set_read_only(False)
        c.start()

    @fault("disk_fails", "the disk of c cannot be written.*Read-only", "make the state directory of c writable",
           "HostAtRisk", disks=True, work="service")
    def test_one_is_read_only_before_the_next_vote(stage, a, b, c):
        stage.disks[c].set_read_only(True)
        yield
        assert "failure tolerance 0" in b.cli("status", "--check", status=None).text
        stage.disks[c].set_read_only(False)
        stage.call_job_on(a, b, c)


class OtherDisks(harness.TestCase):
    @fault("slow_disk", "the disk of c is too slow", "use a faster one", "HostAtRisk", lease=2)
    def test_one_is_slow(stage, a, b, c):
        stage.dials(c).set(sync_seconds=stage.mesh.lease + 1)
        yield
        stage.dials(c).set(sync_seconds=0)

    @fault("state_deleted", "the state of c was deleted", "`bellwether drain` on c", "HostAtRisk", busy="c", lease=2)
    def test_the_state_is_deleted(stage, a, b, c):
        stage.stakes.lay(c)
        for file in c.state_dir.glob("*.sqlite3*"):
            file.unlink()
        renew_state_as_told(stage, (yield), c)


if __name__ == "__main__":
    harness.main()
