"""More rows for the drill: other faults of the kinds that drill_faults.py has."""

import functools

import drill_faults
from drill_faults import make_up_for_the_job
from hardware import little_memory

FURTHER = []
fault = functools.partial(drill_faults.fault, table=FURTHER)
REQUIRED = '[elections.indexer]\ncandidate = "session"\nrequired = true'


@fault("disk_full", "the disk of a is full", "make room .* of a", "HostAtRisk", job_has_run=False)
def the_leader_has_no_inode_for_the_first_job(stage, a, b, c):
    before = stage.mesh.leader("indexer")
    stage.disks[a].use_up_inodes()
    stage.call_job_on(a, b, c)
    yield
    stage.until_work_is_done()
    assert stage.mesh.leader("indexer") == before, "the service was interrupted"
    stage.disks[a].make_room()


@fault("disk_fails", "the disk of c cannot be written.*Read-only", "make the state directory of c writable",
       "HostAtRisk", job_has_run=False)
def a_disk_is_read_only_before_the_next_vote(stage, a, b, c):
    stage.disks[c].set_read_only(True)
    yield
    assert "none may fail" in b.cli("status", "--check", status=None).text
    stage.disks[c].set_read_only(False)
    stage.call_job_on(a, b, c)


@fault("last_run_failed", "the run of backups .* was killed for lack of memory", "give it more memory",
       "WorkInterrupted", stops_work=True, in_ci=True)
def the_job_runs_out_of_memory(stage, a, b, c):
    with little_memory() as entrance:
        stage.install("backup", f"echo $$ >{entrance} && exec tail /dev/zero")
        commands = yield
        stage.install("backup")
        make_up_for_the_job(b, commands)


@fault("job_failed", "the kernel killed the job on a, as memory had run out", "give it more memory", "WorkInterrupted")
def the_service_runs_out_of_memory(stage, a, b, c):
    with little_memory() as entrance:
        stage.install("indexer", f"echo $$ >{entrance} && exec tail /dev/zero", on=[a])
        stage.services[a].stop()
        stage.start_service(a)
        yield
        stage.install("indexer")


@fault("service_stopped", "the service indexer runs nowhere: .*stopped in order", "start it again", None,
       stops_work=True, in_ci=True)
def the_service_is_stopped_in_order(stage, a, b, c):
    for node in (c, b, a):
        stage.services[node].stop()
    yield
    stage.start_service(a, b, c)


@fault("no_process", "indexer has no leader: it is required", "start the service", "NoLeader", stops_work=True,
       config=REQUIRED)
def a_required_service_is_stopped_in_order(stage, a, b, c):
    for node in (c, b, a):
        stage.services[node].stop()
    yield
    stage.start_service(a, b, c)


@fault("time_differs", "the clock of a is 10 min behind", "set the clock", "HostAtRisk")
def the_clock_of_the_leader_is_minutes_behind(stage, a, b, c):
    stage.dials[a].move_clock(-600)
    yield
    stage.until_work_is_done()
    stage.dials[a].move_clock(600)


@fault("reload_refused", "c .*would not start again.*c.secret", "correct that .*and reload", "Misconfigured")
def a_secret_key_is_deleted(stage, a, b, c):
    secret = c.home / "keys/c.secret"
    secret.rename(c.home / "copy")
    yield
    (c.home / "copy").rename(secret)
    c.cli("reload")


@fault("state_deleted", "the state of c was deleted", "restart the daemon of c", "HostAtRisk")
def the_state_is_deleted(stage, a, b, c):
    for file in c.state_dir.glob("*.sqlite3*"):
        file.unlink()
    yield
    c.restart()


@fault("node_silent", "c runs, and is not heard: takes connections and does not answer", "let the daemon of c go on",
       "LinkDown")
def a_daemon_is_frozen(stage, a, b, c):
    c.pause()
    yield
    c.resume()
