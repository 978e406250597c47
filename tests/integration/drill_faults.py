"""The table of the drill: ordinary faults of production, and what an operator must be told of each.

A row makes its fault, yields, and then does what the remedy says. The yield returns the commands that the remedy
quotes. At first a leads all elections.
"""

import errno
import os
import resource
import signal
from collections.abc import Callable
from dataclasses import dataclass

import faults
from harness import until
from stage import PERIOD

DRILL = []


@dataclass(frozen=True)
class Fault:
    steps: Callable
    code: str  # Of the finding; empty if no daemon is left to have one.
    cause: str  # A pattern for its sentence, and for the line of `status --check`.
    remedy: str  # A pattern.
    alert: str | None  # Without "Bellwether"; None if no alert may fire.
    is_named: bool = True  # False if the finding is only `info`, so that `status --check` says OK.
    stops_work: bool = False
    asked: str = "b"  # The host on which the operator asks.
    alert_minutes: int = 20  # The alert fires within this time.
    config: str = ""
    job_has_run: bool = True
    in_ci: bool = False

    @property
    def name(self):
        return self.steps.__name__


def fault(*columns, table=DRILL, **more):
    return lambda steps: table.append(Fault(steps, *columns, **more))


def quoted(commands, start):
    return next(command for command in commands if command.startswith(start))


def make_up_for_the_job(node, commands):
    """It exits with 124 while cron's own call runs the job."""
    line = quoted(commands, "bellwether run").replace("COMMAND", "./backup")
    until(lambda: node.run("sh", "-c", line, status=None).status == 0, f"`{line}` succeeds")


def reload_all(stage, commands):
    stage.mesh.give(stage.mesh.file())
    for node in stage.mesh:
        node.run(*quoted(commands, "bellwether reload").split())


# --- Hosts and the network ---

@fault("node_silent", "a has been silent .*cannot reach", "see that the host of a is up", "LinkDown")
def a_host_is_down(stage, a, b, c):
    a.unplug()
    faults.kill(a)
    yield
    a.plug()
    a.start()
    stage.start_work(a)


@fault("", "CRITICAL - no daemon", "", "AllNodesDown", stops_work=True)
def all_daemons_are_dead(stage, a, b, c):
    stage.mesh.kill()
    yield
    stage.mesh.start()


@fault("node_silent", "c has been silent .*no answer", "no firewall closes its two ports", "LinkDown")
def a_firewall_closes_both_ports_of_a_host(stage, a, b, c):
    c.block("heartbeat")
    c.block("vote")
    yield
    c.unblock("heartbeat")
    c.unblock("vote")


@fault("connection_fails", r"a connection fails to a: cannot reach \S+ \(votes\)", "the firewall for both of its ports",
       "NextFailureMayStopIt", in_ci=True)
def a_firewall_closes_all_vote_ports(stage, a, b, c):
    for node in stage.mesh:
        node.block("vote")
    yield
    assert b.cli("status", "--ready", status=None).status == 1, "--ready promises a failover"
    assert "none may fail" in b.cli("status", "--check", status=None).text
    for node in stage.mesh:
        node.unblock("vote")


@fault("node_silent", "c runs, and is not heard: .*key", "write the present public_key of c into the file", "LinkDown")
def a_host_has_a_key_that_the_others_lack(stage, a, b, c):
    c.stop()
    c.new_key()
    c.start(file=stage.mesh.file())
    reload_all(stage, (yield))


@fault("node_silent", "c runs, and is not heard: .*key", "write the present public_key of b into the file", "LinkDown")
def a_host_has_a_wrong_key_for_another(stage, a, b, c):
    c.restart(file=stage.mesh.file(b={"public_key": stage.mesh["stranger"].settings["public_key"]}))
    reload_all(stage, (yield))


@fault("node_silent", "the host name host-c cannot be resolved", "make that name resolve again", "LinkDown")
def a_name_is_gone_from_dns(stage, a, b, c):
    stage.resolve(a, b)
    b.restart()  # A daemon keeps the addresses that it has found.
    until(lambda: b.status()["linked"] == 2, "b is linked to a")
    yield
    stage.resolve(a, b, c)


@fault("node_crashes", "the daemon of c keeps crashing", "restart its daemon", "HostAtRisk")
def a_follower_keeps_crashing(stage, a, b, c):
    for _ in range(3):
        c.kill()
        c.start()
        stage.mesh.until_linked()
    yield
    c.restart()


@fault("time_differs", "the clock of c is 60 min ahead", "set the clock", "HostAtRisk", in_ci=True)
def a_clock_is_an_hour_ahead(stage, a, b, c):
    stage.dials[c].move_clock(3600)
    yield
    until(lambda: c.status()["jobs"][0]["missed_slot"], "a call of c has failed")
    until(lambda: "--again" not in c.cli("status", status=None).text, "c has no run repeated that has succeeded")
    stage.dials[c].move_clock(-3600)


@fault("limit_near", "c is near a limit: .*descriptors", "raise that limit on c, and restart", "HostAtRisk", in_ci=True)
def a_daemon_is_at_its_limit_of_descriptors(stage, a, b, c):
    in_use = len(os.listdir(f"/proc/{c.daemon.pid}/fd"))
    resource.prlimit(c.daemon.pid, resource.RLIMIT_NOFILE, (in_use, in_use))
    yield
    c.restart()


# --- What an operator has left behind ---

@fault("settings_differ", "c has other settings .*lease", "give all hosts the same file", "Misconfigured")
def a_host_has_other_settings(stage, a, b, c):
    c.restart(file=stage.mesh.file().replace('lease = "2000ms"', 'lease = "3s"'))
    reload_all(stage, (yield))
    assert "restart" in c.until_finding("restart_needed")["sentence"]
    c.restart()


@fault("drained", "c is drained", "run `bellwether undrain` on c", "DrainedForLong", alert_minutes=26 * 60)
def a_drain_is_forgotten(stage, a, b, c):
    c.cli("drain")
    c.run(*quoted((yield), "bellwether").split())


@fault("reload_refused", "c .*would not start again.*mesh.toml", "correct that .*and reload", "Misconfigured",
       in_ci=True)
def a_file_is_broken(stage, a, b, c):
    c.file.write_text(stage.mesh.file().replace("lease =", "leese ="))
    yield
    c.reload(stage.mesh.file())


# --- Disks ---

@fault("disk_full", "the disk of c is full", "make room .* of c", "HostAtRisk")
def a_disk_is_full(stage, a, b, c):
    stage.disks[c].use_up_room()
    yield
    stage.until_work_is_done()
    stage.disks[c].make_room()


@fault("disk_full", "the disk of c is full", "make room .* of c", "HostAtRisk", stops_work=True, asked="a", in_ci=True)
def two_disks_are_full(stage, a, b, c):
    for node in (b, c):
        stage.disks[node].use_up_room()
    yield
    for node in (b, c):
        stage.disks[node].make_room()


@fault("node_silent", "c .*its disk cannot be written", "make the state directory of c writable again, and start",
       "LinkDown", in_ci=True)
def a_disk_is_read_only(stage, a, b, c):
    stage.disks[c].set_read_only(True)
    stage.dials[c].set(sync_errno=errno.EROFS)
    c.until_exit(1)  # At its next vote.
    yield
    stage.dials[c].set(sync_errno=0)
    stage.disks[c].set_read_only(False)
    c.start()


@fault("slow_disk", "the disk of c is too slow", "use a faster one", "HostAtRisk")
def a_disk_is_slow(stage, a, b, c):
    stage.dials[c].set(sync_seconds=stage.mesh.lease + 1)
    yield
    stage.dials[c].set(sync_seconds=0)


# --- The service ---

@fault("job_failed", "the job of indexer failed .*status 137", "the output of the job", "WorkInterrupted")
def the_service_is_killed(stage, a, b, c):
    stage.kill_indexer()
    yield
    stage.services[a].until_says("status 137")


@fault("job_failed", r"the job of indexer failed \d+ times .*status 3", "the output of the job", "WorkInterrupted",
       stops_work=True)
def the_service_crashes_at_each_start(stage, a, b, c):
    stage.install("indexer", "echo no database; exit 3")
    stage.kill_indexer()
    yield
    assert "no database" in stage.services[a].output()
    stage.install("indexer")


@fault("job_failed", "the job of indexer failed .*status 0", "foreground", "WorkInterrupted", stops_work=True,
       in_ci=True)
def the_service_goes_into_the_background(stage, a, b, c):
    stage.install("indexer", "sleep 3600 &")
    stage.services[a].stop()
    stage.start_service(a)
    yield
    stage.install("indexer")


@fault("service_gone", "the service indexer runs nowhere", "start it again", "ServiceGone", stops_work=True, in_ci=True)
def no_replica_is_left(stage, a, b, c):
    for node in (c, b, a):
        stage.services[node].stop(signal.SIGKILL)
    why = b.run(*quoted((yield), "bellwether why").split()).text
    assert "the process that led through a" in " ".join(why.split()), why
    stage.start_service(a, b, c)


@fault("no_successor", "only a may lead indexer", "start the job there", "NextFailureMayStopIt", asked="a")
def the_standbys_do_not_run_the_service(stage, a, b, c):
    for node in (b, c):
        stage.services[node].stop()
    yield
    stage.start_service(b, c)


@fault("no_successor", "only a may lead indexer", "start the job there", "NextFailureMayStopIt", asked="a")
def the_standbys_lack_its_program(stage, a, b, c):
    for node in (b, c):
        stage.services[node].stop()
        (node.home / "indexer").unlink()
        stage.start_service(node)
        assert stage.services[node].wait() == 127
    yield
    stage.install("indexer")
    stage.start_service(b, c)


# --- The scheduled job ---

HANGS = "echo $$ >../hangs.pid; exec sleep 3600"


def end_the_run_that_hangs(stage, node, commands):
    stage.install("backup")
    os.kill(int((stage.mesh.folder / "hangs.pid").read_text()), signal.SIGTERM)
    make_up_for_the_job(node, commands)


@fault("last_run_failed", "the run of backups .* ended with status 1", "its output says why.*--again",
       "WorkInterrupted", stops_work=True)
def the_job_fails(stage, a, b, c):
    stage.install("backup", "exit 1")
    commands = yield
    stage.install("backup")
    make_up_for_the_job(b, commands)


@fault("job_missed", "the run of backups .* was missed: .*still runs on a", "end the run on a if it hangs",
       "JobOverdue", stops_work=True)
def a_run_hangs(stage, a, b, c):
    stage.install("backup", HANGS, on=[a])
    end_the_run_that_hangs(stage, b, (yield))


@fault("job_missed", "the run of backups .* was missed: .*still runs on a", "end the run on a if it hangs",
       "JobOverdue", stops_work=True, job_has_run=False)
def the_first_run_hangs(stage, a, b, c):
    stage.install("backup", HANGS, on=[a])
    stage.call_job_on(a)
    until((stage.mesh.folder / "hangs.pid").exists, "the job starts")
    stage.call_job_on(a, b, c)
    end_the_run_that_hangs(stage, b, (yield))


@fault("job_overdue", "the job backups is overdue: it last succeeded", "see that cron or the timer runs", "JobOverdue",
       stops_work=True, config=f'[elections.backups]\ncandidate = "session"\noverdue_after = "{3 * PERIOD}s"')
def cron_is_dead(stage, a, b, c):
    stage.call_job_on()
    make_up_for_the_job(b, (yield))
    stage.call_job_on(a, b, c)


@fault("job_on_one_host", "only a calls the job backups", "the crontab of the other hosts", None,
       is_named=False)
def the_cron_line_is_on_one_host(stage, a, b, c):
    stage.call_job_on(a)
    yield
    stage.call_job_on(a, b, c)


@fault("job_check_fails", "the job backups cannot start on c: ./backup", "install the command there", "CheckFails")
def a_host_lacks_the_program_of_the_job(stage, a, b, c):
    (c.home / "backup").unlink()
    yield
    stage.install("backup")
