"""One verdict: in each situation, `status`, `status --check`, /mesh and the metric agree and name the true cause.

Every node that runs is asked, so the leader and the followers. The test classes are the table: each row makes one
situation, and its decorator has what must be found.
"""

import os
import re
import shutil
import signal
from dataclasses import dataclass

import harness
from harness import holds, until

CHECKED = '[health]\ncommand = "test ! -e broken"\ninterval = "1s"\nfall = 1\nrise = 1'
DECLARED = '[elections.jobs]\ncandidate = "session"\n'
CHECKED_JOB = ("--restart", "--check", "test ! -e broken", "--check-interval", "1s")
EXIT_STATUS = {"info": 0, "warning": 1, "critical": 2}
HEADLINES = ["demo is well", "demo is degraded", "demo (lacks a leader|is in danger)"]


@dataclass(frozen=True)
class Expected:
    severity: str  # Of this finding, and no other is worse.
    code: str
    cause: str  # A pattern for its sentence.


def kinds(findings):
    return {(finding["code"], finding["severity"]) for finding in findings}


def compare(node, expected):
    """Asserts what each surface says; the cheap ones first. Without a code, there must be no finding."""
    found = node.http("/mesh").json["findings"]
    named = [each for each in found if each["code"] == expected.code and re.search(expected.cause, each["sentence"])]
    assert kinds(named) == {(expected.code, expected.severity)} if expected.code else not found, found
    assert all(each["remedy"] for each in found if each["severity"] != "info"), found

    samples = re.findall(r'(?m)^bellwether_finding{code="(\w+)",severity="(\w+)".*} 1$', node.http("/metrics").text)
    assert set(samples) == kinds(found), samples
    printed = node.cli("status", "--json", status=None).json["findings"]
    assert kinds(printed) == kinds(found), printed

    exit_status = EXIT_STATUS[expected.severity]
    text = node.cli("status", status=None).text
    assert re.match(HEADLINES[exit_status], text) and re.search(expected.cause, text), text
    assert text.count("\n- ") == len(found) and all(each["remedy"] in text for each in named), text
    line = node.cli("status", "--check", status=exit_status).text
    if exit_status:
        for said in (line, node.cli("forecast", status=None).text):
            assert re.search(expected.cause, said), said


def until_agreed(node, expected):
    """The surfaces are asked one after the other, while the mesh may still be on its way."""
    objections = []

    def agreed():
        try:
            compare(node, expected)
        except AssertionError as objection:
            objections[:] = [objection]
            return False
        return True

    try:
        until(agreed, f"all surfaces of {node} say {expected}")
    except AssertionError as failure:
        raise failure from objections[0]


def finds(severity, code, cause, config="", **options):
    """The function gets a mesh, which a leads. If not all nodes can know, it returns those that can."""
    def make_test(situation):
        def test(self):
            mesh = self.mesh("a b c", config, **options)
            for node in situation(mesh, *mesh) or mesh.running():
                until_agreed(node, Expected(severity, code, cause))
        return test
    return make_test


def working_on_a(mesh, options=("--restart",)):
    job = mesh.job().run_on(*mesh, options=options)
    until(lambda: all(len(node.election("jobs").get("candidates", [])) == 3 for node in mesh), "all are candidates")
    return job, job.working(on=mesh["a"])


class Healthy(harness.TestCase):
    @finds("info", "", "a leads both elections", CHECKED)
    def test_with_checks_and_a_job(mesh, a, b, c):
        working_on_a(mesh, CHECKED_JOB)

    @finds("info", "", "a leads")
    def test_after_an_orderly_restart_of_the_leader(mesh, a, b, c):
        a.restart()

    @finds("info", "", "a leads")
    def test_after_a_service_was_told_to_stop(mesh, a, b, c):
        service = "trap 'exit 1' TERM; echo serving; sleep 3600 & wait"
        run = a.spawn("bellwether", "run", "--election", "jobs", "--", "sh", "-c", service)
        run.until_says("serving")
        run.terminate()
        run.wait()

    @finds("info", "", "jobs .* no candidate", DECLARED)
    def test_without_a_process_that_is_not_required(mesh, a, b, c):
        job, _ = working_on_a(mesh, options=())
        for run in job.runs.values():
            run.terminate()


class Hosts(harness.TestCase):
    @finds("warning", "node_silent", "c has been silent .*connection refused")
    def test_a_follower_is_killed(mesh, a, b, c):
        c.kill()

    @finds("warning", "node_silent", "c was shut down")
    def test_a_follower_is_stopped(mesh, a, b, c):
        c.stop()

    @finds("warning", "drained", "c is drained")
    def test_a_follower_is_drained(mesh, a, b, c):
        c.cli("drain")

    @finds("warning", "host_check_fails", "c does not pass its check", CHECKED)
    def test_the_check_of_a_host_fails(mesh, a, b, c):
        (c.home / "broken").touch()


class Settings(harness.TestCase):
    @finds("warning", "settings_differ", "other settings .*lease .*4s on c")
    def test_one_host_has_another_lease(mesh, a, b, c):
        mesh.timing["lease"] = "4s"
        c.restart(file=mesh.file())

    @finds("warning", "restart_needed", "must be restarted for new settings: timing.lease")
    def test_a_new_lease_was_only_reloaded(mesh, a, b, c):
        mesh.timing["lease"] = "4s"
        mesh.reload(mesh.file())

    @finds("warning", "clone", "two daemons run as c", lan=True)
    def test_a_host_was_cloned(mesh, a, b, c):
        clone = mesh["d"]
        clone.file.write_text(mesh.file(c={"bind": "0.0.0.0"}))
        clone.spawn("bellwetherd", clone.file, "--node", "c", "--state-dir", "state", "--run-dir", clone.home / "run")


class NoLeader(harness.TestCase):
    @finds("critical", "no_majority", "a is linked to no majority")
    def test_two_hosts_are_killed(mesh, a, b, c):
        mesh.kill("b c")

    @finds("critical", "no_candidate", "no node may lead: a is down; b and c are drained")
    def test_the_leader_dies_while_the_others_are_drained(mesh, a, b, c):
        b.cli("drain", "--keep")
        c.cli("drain", "--keep")
        a.kill()

    @finds("critical", "no_candidate", "no node may lead: b and c are at priority 0; a is down")
    def test_only_witnesses_are_left(mesh, a, b, c):
        mesh.reload(mesh.file(b={"priority": 0}, c={"priority": 0}))
        a.kill()


class Jobs(harness.TestCase):
    @finds("warning", "no_successor", "only b may lead jobs")
    def test_a_job_has_one_replica(mesh, a, b, c):
        mesh.job().run_on(b)

    @finds("warning", "service_stopped", "the service jobs runs nowhere: its last process was stopped in order")
    def test_all_replicas_of_a_service_are_stopped(mesh, a, b, c):
        job, _ = working_on_a(mesh)
        for run in job.runs.values():
            run.terminate()

    @finds("warning", "job_check_fails", "the job jobs does not pass its check on c")
    def test_the_check_of_a_replica_fails(mesh, a, b, c):
        working_on_a(mesh, CHECKED_JOB)
        (c.home / "broken").touch()

    @finds("critical", "no_process", "jobs has no leader: it is required", DECLARED + "required = true")
    def test_all_replicas_of_a_required_job_are_killed(mesh, a, b, c):
        job, _ = working_on_a(mesh)
        for run in job.runs.values():
            run.kill()

    @finds("critical", "no_candidate", "jobs has no leader, as no node may lead: c is drained; a and b are without a")
    def test_the_only_replica_is_on_a_drained_host(mesh, a, b, c):
        c.cli("drain")
        mesh.job().run_on(c)

    @finds("critical", "no_candidate", "no node may lead: a, b and c are failing the check of the job")
    def test_the_check_of_a_job_has_never_passed(mesh, a, b, c):
        mesh.job().run_on(*mesh, options=("--check", "false"))


class Losses(harness.TestCase):
    @finds("warning", "lease_lost", "lost its lease .*a signal had stopped the daemon of a")
    def test_the_leader_was_paused(mesh, a, b, c):
        a.pause()
        mesh.leader()
        a.resume()

    @finds("warning", "leader_died", "default and jobs died .*the daemon of a was killed or crashed")
    def test_a_daemon_took_its_job_along(mesh, a, b, c):
        job, first = working_on_a(mesh)
        a.kill()
        job.working(after=first)
        mesh.leader()
        a.start()


class Interruptions(harness.TestCase):
    @finds("warning", "job_killed", "the job of jobs was killed")
    def test_the_lease_of_a_job_came_late(mesh, a, b, c):
        job, first = working_on_a(mesh)
        job.runs["a"].send_signal(signal.SIGSTOP)
        until(lambda: not os.path.exists(f"/proc/{first.pid}/cwd"), "the job is killed")
        job.runs["a"].send_signal(signal.SIGCONT)

    @finds("warning", "job_froze", "the job of jobs froze", '[local]\nsession_timeout = "4s"')
    def test_a_process_froze(mesh, a, b, c):
        job, _ = working_on_a(mesh)
        job.runs["a"].send_signal(signal.SIGSTOP)


class Failures(harness.TestCase):
    @finds("warning", "job_failed", "the job of jobs failed .*the job on a ended with status 137")
    def test_a_service_was_killed_and_runs_again(mesh, a, b, c):
        job, first = working_on_a(mesh)
        os.kill(first.pid, signal.SIGKILL)
        job.working(after=first)

    @finds("warning", "job_died", "the job of jobs died 3 times")
    def test_the_process_that_leads_is_killed_again_and_again(mesh, a, b, c):
        job, _ = working_on_a(mesh)
        for node in mesh:
            job.working(on=node)
            job.runs[node.name].stop(signal.SIGKILL)

    @finds("warning", "job_failed", "the job of jobs failed .*the job on b ended with status 3")
    def test_the_only_replica_gave_up(mesh, a, b, c):
        b.cli("run", "--election", "jobs", "--", "sh", "-c", "exit 3", status=3)

    @finds("warning", "job_failed", "the job of jobs failed", "".join(f"[elections.e{i}]\n" for i in range(110)))
    def test_many_other_changes_have_followed(mesh, a, b, c):
        b.cli("run", "--election", "jobs", "--", "false", status=1)
        for node in mesh:
            node.until_finding("job_failed")
        a.cli("drain")
        until(lambda: b.http("/mesh").json["changes"][-1]["cause"] == "drain", "these changes fill the list")
        a.cli("undrain")

    @finds("warning", "last_run_failed", "the run of backup for .* ended with status 1 on b")
    def test_a_scheduled_job_failed(mesh, a, b, c):
        b.cli("run", "--election", "backup", "--once-per", "24h", "--", "false", status=1)


class Deployment(harness.TestCase):
    @finds("critical", "first_boot_waits", "first start of the mesh waits for c", 'first_boot = "all"', start=False)
    def test_a_host_is_missing_at_the_first_start(mesh, a, b, c):
        mesh.start("a b")

    @finds("critical", "other_mesh", "has the state of another mesh")
    def test_a_host_has_the_disk_of_a_trial(mesh, a, b, c):
        trial = harness.Mesh("a b c d")
        trial.boot()
        trial.stop()
        trial.close()
        c.stop()
        c.wipe()
        shutil.copytree(trial["c"].state_dir, c.state_dir)
        c.start()

    @finds("critical", "rival_voters", "a has a rival list of voters", lease=1, start=False, judged=False)
    def test_the_founder_is_reinstalled_with_its_first_file(mesh, a, b, c):
        a.start(file=mesh.file("a"))
        mesh.leader()
        mesh.start("b c", file=mesh.file(top="established = true"))
        a.reload(b.file.read_text())
        mesh.until_voters("a b c")
        a.stop()
        a.wipe()
        a.start(file=mesh.file("a"))
        return b, c


class Remedies(harness.TestCase):
    def repair(self, mesh, expected):
        """Runs the command of the remedy on the leader."""
        def remedies(node):
            return [each["remedy"] for each in node.http("/mesh").json["findings"] if each["code"] == expected.code]

        for node in mesh:
            until_agreed(node, expected)
        leader = mesh.leader().node
        leader.run(*remedies(leader)[0].split("`")[1].split())
        until(lambda: not any(map(remedies, mesh)), "the finding is gone")

    def test_a_token_that_fell_with_two_new_disks_rises_again(self):
        a, b, c = mesh = self.mesh("a b c", "[election]\npreempt = false", judged=False)
        mesh.leader().node.cli("stepdown")
        token = mesh.leader().token
        until(lambda: "to step down" in c.log(), "c has written that into its history")
        mesh.kill()
        a.wipe()
        b.wipe()
        mesh.start("a b")
        mesh.leader()
        c.start()
        self.repair(mesh, Expected("critical", "token_fell", "the token of default has fallen"))
        mesh.leader(above=token)

    def test_a_node_that_died_right_after_its_win_need_not_wait(self):
        mesh = self.mesh("a b c", '[election]\npreempt_delay = "1m"', start=False)
        mesh.start()
        mesh.until_linked()
        mesh.leader().node.cli("transfer", "a", "--for", "1s")
        mesh["a"].kill()
        mesh.leader()
        mesh["a"].start()
        mesh.until_linked()
        self.repair(mesh, Expected("info", "preemption_waits", "a has lost the lead before, so it waits"))
        mesh.until_leads("a")


class _Probes(harness.TestCase):
    def until_ready(self, node, why=""):
        until(lambda: why in (said := node.http("/ready")).json["why"] and said.status == (503 if why else 200),
              f"/ready of {node} says '{why}'")
        until(lambda: node.cli("status", "--ready", status=None).status == (1 if why else 0), "--ready says the same")
        until(lambda: node.http("/live").status == 200, f"{node} is live")


class Readiness(_Probes):
    def test_it_lasts_while_the_leader_is_down_and_ends_with_the_majority(self):
        mesh = self.mesh("a b c")
        a, b, c = mesh
        observer = mesh["d"]
        mesh.reload(mesh.file(observers="d"))
        observer.start(file=mesh.file(observers="d"))
        for node in mesh.running():
            self.until_ready(node)
        a.kill()
        holds(lambda: all(node.http("/ready").status == 200 for node in mesh.running()), "all are ready", 5)
        a.cli("status", "--ready", status=4)
        b.kill()
        for node in (c, observer):
            self.until_ready(node, "hears no majority")


class RollingRestart(_Probes):
    def test_readiness_paces_restarts_with_empty_disks(self):
        mesh = self.mesh("a b c")
        before = mesh.leader()
        for node in mesh.nodes("c b"):
            node.stop()
            node.wipe()
            node.start()
            self.until_ready(node)
        self.assertEqual(mesh.leader(), before)

    def test_a_node_that_the_others_seek_at_its_old_address_is_not_ready(self):
        mesh = self.mesh("a b c")
        a, _, c = mesh
        c.new_endpoints()
        c.restart(file=mesh.file())
        self.until_ready(c, "not heard by a and b")
        self.until_ready(a)


if __name__ == "__main__":
    harness.main()
