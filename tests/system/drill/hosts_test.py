"""Rows of the drill: hosts and daemons that stop, and planned work on them."""

import os
import resource
import signal
import time

import harness
from harness import until
from system.drill.hardware import little_memory
from system.drill.stakes import restart_as_told
from system.drill.table import fault, quoted

CHECKED = '[health]\ncommand = "test ! -e broken"\ninterval = "1s"\nfall = 1\nrise = 1'
STAYING = "[election]\npreempt = false"
TOOK_OVER = r"^[bc] took over from a after .*s without a leader: "


def lose_power(node):
    node.unplug()
    node.kill()
    for process in node.processes:
        process.close()


def just_booted(node):
    """The words before a daemon whose clock has begun anew, and whose boot has another id."""
    (boot_id := node.home / "boot_id").write_text("00000000-0000-4000-8000-000000000000\n")
    return ["unshare", "--mount", "--time", f"--boottime=-{harness.now() // 10**9}", "--fork", "sh", "-c",
            'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"', boot_id]


def next_after_a(stage):
    """How `why` begins. On a busy host the next leader need not be the best one."""
    leader = stage.mesh.leader().node.name
    return "^a leads again after " if leader == "a" else f"^{leader} took over from a after "


class Planned(harness.TestCase):
    @fault(cause='a leads "default" and "indexer"', config=CHECKED, work="service",
           flags=("--restart", "--check", "test ! -e broken", "--check-interval", "1s"))
    def test_checks_pass(stage, a, b, c):
        yield

    @fault(cause="a leads", why="a has the higher priority", work="")
    def test_the_leader_is_restarted(stage, a, b, c):
        a.stop()
        successor = stage.mesh.leader().node
        stage.why(b, "the daemon of a was told to stop")
        until(lambda: f" info {successor} took over from a" in c.log(), "c logs the change")
        a.start()
        yield

    @fault(cause="b leads", why="^b took over.*a was drained", config=STAYING, work="")
    def test_people_move_the_lead(stage, a, b, c):
        stage.why(b, "^a ")
        lines_before = b.cli("history").out.count("\n")
        for node, words, why in ((a, "transfer c", "^c took over.*a person or a script asked for this transfer"),
                                 (c, "stepdown --for 2s", "^a took over.*asked c to step down"),
                                 (a, "drain", "^b took over")):
            stage.mesh.until_leads(node)
            node.cli(*words.split())
            stage.why(b, why)
        a.cli("undrain")
        yield
        history = b.cli("history").out
        assert " c  " in history and history.count("\n") == lines_before + 3, history


class Followers(harness.TestCase):
    @fault("node_silent", "c has been silent .*connection refused", "start the daemon of c", "LinkDown", work="")
    def test_one_is_killed(stage, a, b, c):
        c.kill()
        yield
        assert f"cannot reach {c.settings['heartbeat']} (heartbeats, connection refused)" in a.cli(
            "status", status=None).text
        c.start()

    @fault("node_silent", "c was shut down", "start the daemon of c", "LinkDown", work="")
    def test_one_is_stopped(stage, a, b, c):
        c.stop()
        yield
        c.start()

    @fault("drained", "c is drained", "run `bellwether undrain` on c", "DrainedForLong", minutes=26 * 60)
    def test_a_drain_is_forgotten(stage, a, b, c):
        c.cli("drain")
        c.run(*quoted((yield), "bellwether").split())

    @fault("host_check_fails", "c does not pass its check", "repair what the command of .health. tests on c",
           "CheckFails", config=CHECKED, work="")
    def test_the_check_of_one_fails(stage, a, b, c):
        (c.home / "broken").touch()
        yield
        (c.home / "broken").unlink()


class AilingFollowers(harness.TestCase):
    @fault("node_crashes", "the daemon of c keeps crashing", "the system log", "HostAtRisk", asked="a b")
    def test_one_keeps_crashing(stage, a, b, c):
        for _ in range(3):
            c.kill()
            c.start()
            stage.mesh.until_linked()
        yield
        c.restart()  # Otherwise the finding lasts for ten minutes.

    @fault("node_silent", "c runs, and is not heard: takes connections and does not answer",
           "let the daemon of c go on", "LinkDown")
    def test_one_is_frozen(stage, a, b, c):
        c.pause()
        yield
        c.resume()

    @fault("limit_near", "c is near a limit: .*descriptors", "raise that limit on c.*restart", "HostAtRisk",
           asked="a b", busy="b")
    def test_one_is_at_its_limit_of_descriptors(stage, a, b, c):
        in_use = len(os.listdir(f"/proc/{c.daemon.pid}/fd"))
        limits = resource.prlimit(c.daemon.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(c.daemon.pid, resource.RLIMIT_NOFILE, (in_use, limits[1]))
        commands = yield
        resource.prlimit(c.daemon.pid, resource.RLIMIT_NOFILE, limits)
        restart_as_told(stage, commands, c)


class DeadLeaders(harness.TestCase):
    @fault("leader_died", '"default" and "indexer" lost their leader .*the daemon of a was killed or crashed',
           "the system log of a", "WorkInterrupted",
           why="the daemon of a was killed or crashed, while its host stayed up", config=STAYING, work="service")
    def test_a_daemon_takes_its_service_along(stage, a, b, c):
        first = stage.service.working()
        a.kill()
        stage.service.working(after=first)
        successor = stage.mesh.leader().node
        stage.why(b, f"^{successor} took over from a after .*s without a leader: the daemon of a ended without handing")
        a.start()
        yield
        a.kill()  # Once it is known, it needs no a.
        assert "the daemon of a was killed or crashed, while its host stayed up" in c.cli("why").text
        assert f" warn more is known about an earlier change: {successor} took over from a" in c.log()
        a.start()

    @fault("preemption_waits", "a has lost the lead before, so it waits", "`bellwether transfer a", severity="info",
           config='[election]\npreempt_delay = "1m"', start="", work="")
    def test_one_that_died_right_after_its_win_need_not_wait(stage, a, b, c):
        stage.mesh.start()
        stage.mesh.until_linked()
        stage.mesh.leader().node.cli("transfer", "a", "--for", "1s")
        a.kill()
        leader = stage.mesh.leader().node
        a.start()
        leader.run(*(yield)[0].split())
        stage.mesh.until_leads(a)

    @fault("leader_died", '"default" lost its leader', severity="info", why="a has the higher priority", work="")
    def test_a_crash_that_heals_at_once_pages_no_one(stage, a, b, c):
        a.kill()
        stage.mesh.until_leads(b)
        a.start()
        stage.mesh.until_leads(a)
        yield

    @fault("leader_died", '"default" lost its leader', severity="info", config=STAYING, work="",
           why="the kernel killed the daemon of a, as memory had run out")
    def test_the_kernel_kills_a_daemon_for_its_memory(stage, a, b, c):
        with little_memory() as entrance:
            with open(f"/proc/{a.daemon.pid}/oom_score_adj", "w") as score:
                score.write("1000")  # The kernel takes it first.
            entrance.write_text(str(a.daemon.pid))
            a.spawn("sh", "-c", f"echo $$ >{entrance} && exec tail /dev/zero").wait()
            a.until_exit(-signal.SIGKILL)
        a.start()
        yield


class SilentLeaders(harness.TestCase):
    @fault("lease_lost", "lost its lease .*a signal had stopped the daemon of a", "take load off the host",
           "WorkInterrupted", why="a signal had stopped the daemon of a for ", config=STAYING, work="")
    def test_one_was_paused(stage, a, b, c):
        a.pause()
        stage.why(b, TOOK_OVER + "a fell silent; a may tell more when it is back")
        a.resume()
        yield

    @fault("node_silent", "a has been silent .*cannot reach", "see that the host of a is up", "LinkDown",
           why="a fell silent; a may tell more when it is back", config=STAYING, lan=True, names=True)
    def test_a_host_loses_power(stage, a, b, c):
        time.sleep(1)  # The next boot, which is up to a second old, must be younger than the daemon.
        lose_power(a)
        yield
        a.plug()
        a.start(through=just_booted(a))
        stage.why(b, "the host of a went down without stopping the daemon")
        a.daemon.signal_all(signal.SIGTERM)  # The harness compares the announcements of all nodes by one clock.
        a.until_exit(0)
        a.start()
        stage.start_work(a)

    @fault("node_silent", "a has been silent .*no answer", "see that the host of a is up", "LinkDown",
           why=TOOK_OVER + "a fell silent", asked="b c", config=STAYING, lan=True, work="")
    def test_a_cable_is_pulled(stage, a, b, c):
        a.unplug()
        yield
        assert f"cannot reach {a.settings['heartbeat']} (heartbeats, no answer)" in b.cli("status", status=None).text
        stage.why(a, ": a lost its majority, because b fell silent and c fell silent")
        a.plug()
        stage.why(b, "a was cut off from b and c, and all of them stayed up")


class NoLeader(harness.TestCase):
    @fault("no_majority", "a reaches no majority", "start the missing voters", "NoMajority", "critical",
           why="^a has known no leader for .*: a lost its majority, because the daemon of b ended without handing",
           config=STAYING, work="")
    def test_two_daemons_are_killed(stage, a, b, c):
        stage.mesh.kill("b c")
        yield
        assert "no majority" in a.cli("history").out
        c.start()
        stage.why(a, "the daemon of c was killed or crashed")
        stage.why(c, next_after_a(stage))
        b.start()

    @fault(alert="AllNodesDown", config=STAYING)
    def test_all_daemons_are_killed(stage, a, b, c):
        stage.mesh.kill()
        yield
        assert b.cli("status", "--check", status=2).text.startswith("CRITICAL - no daemon")
        time.sleep(1)  # So that `why` counts in seconds.
        stage.mesh.start()
        stage.why(b, next_after_a(stage) + ".* s without a leader: the daemon of a was killed or crashed")

    @fault("no_candidate", "no node may lead: a is down; b and c are drained", "`bellwether undrain` ends a drain",
           "NoLeader", "critical", work="")
    def test_the_leader_dies_while_the_others_are_drained(stage, a, b, c):
        for node in (b, c):
            node.cli("drain", "--keep")
        a.kill()
        undrain, = yield
        b.run(*undrain.split())
        stage.mesh.until_leads(b)
        c.run(*undrain.split())
        a.start()

    @fault("no_candidate", "no node may lead: b and c are at priority 0; a is down", "remove the obstacle", "NoLeader",
           "critical", work="")
    def test_only_witnesses_are_left(stage, a, b, c):
        stage.mesh.reload(stage.mesh.file(b={"priority": 0}, c={"priority": 0}))
        a.kill()
        yield
        stage.mesh.reload(stage.mesh.file())
        a.start(file=stage.mesh.file())


class Clocks(harness.TestCase):
    @fault("time_differs", "the clock of c is 60 min ahead", "set the clock", "HostAtRisk", asked="a b")
    def test_one_is_an_hour_ahead(stage, a, b, c):
        stage.dials(c).move_clock(3600)
        yield
        until(lambda: c.status()["jobs"][0]["missed_slot"], "a call of c has failed")
        until(lambda: "make up for it" not in c.cli("status", status=None).text,
              "c has no run repeated that has succeeded")
        stage.dials(c).move_clock(-3600)

    @fault("time_differs", "the clock of a is 10 min behind", "set the clock", "HostAtRisk", asked="b c")
    def test_that_of_the_leader_is_minutes_behind(stage, a, b, c):
        stage.dials(a).move_clock(-600)
        yield
        stage.until_work_is_done()
        stage.dials(a).move_clock(600)


if __name__ == "__main__":
    harness.main()
