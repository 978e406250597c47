"""Rows of the drill: a service under `bellwether run` that fails, freezes or is missing."""

import os
import re
import signal

import harness
from harness import until
from harness.clock import NOON
from system.drill.hardware import little_memory
from system.drill.table import fault, quoted

DECLARED = '[elections.indexer]\ncandidate = "session"\n'
REQUIRED = DECLARED + "required = true"
CHECKED = ("--restart", "--check", "test ! -e broken", "--check-interval", "1s")
OUTPUT = ("the output of the work", "WorkInterrupted")


class Stopped(harness.TestCase):
    @fault(cause="a leads", work="")
    def test_one_ends_with_an_error_when_it_is_told_to_stop(stage, a, b, c):
        run = a.spawn("bellwether", "run", "--election", "jobs", "--", "sh", "-c",
                      "sleep 3600 & trap 'exit 1' TERM; echo serving; wait")
        run.until_says("serving")
        run.stop()
        yield

    @fault(cause="indexer .* no candidate", config=DECLARED, work="service", flags=())
    def test_one_is_neither_required_nor_restarted(stage, a, b, c):
        stage.stop_service(c, b, a)
        yield
        stage.start_service(a, b, c)

    @fault("service_stopped", 'the service "indexer" runs nowhere: its last process was stopped', "start it again")
    def test_all_replicas_are_stopped(stage, a, b, c):
        stage.stop_service(c, b, a)
        yield
        stage.start_service(a, b, c)

    @fault("no_process", '"indexer" has no leader: it is required', "start the service", "NoLeader", "critical",
           config=REQUIRED, work="service")
    def test_all_replicas_of_a_required_one_are_killed(stage, a, b, c):
        stage.stop_service(c, b, a, by=signal.SIGKILL)
        yield
        stage.start_service(a, b, c)


class Gone(harness.TestCase):
    @fault("no_process", '"indexer" has no leader: it is required', "start the service", "NoLeader", "critical",
           config=REQUIRED)
    def test_all_replicas_of_a_required_one_are_stopped(stage, a, b, c):
        stage.stop_service(c, b, a)
        yield
        stage.start_service(a, b, c)

    @fault("service_gone", 'the service "indexer" runs nowhere', "start it again", "ServiceGone")
    def test_all_replicas_are_killed(stage, a, b, c):
        stage.stop_service(c, b, a, by=signal.SIGKILL)
        why = b.run(*quoted((yield), "bellwether why").split()).text
        assert "the process that led through a" in " ".join(why.split()), why
        stage.start_service(a, b, c)

    @fault("no_successor", 'only a may lead "indexer"', "start the work there", "NextFailureMayStopIt")
    def test_the_standbys_lack_its_program(stage, a, b, c):
        for node in (b, c):
            stage.stop_service(node)
            (node.home / "indexer").unlink()
            stage.start_service(node)
            assert stage.service.runs[node.name].wait() == 127
        yield
        stage.install("indexer")
        stage.start_service(b, c)


class Obstacles(harness.TestCase):
    @fault("no_successor", 'only a may lead "indexer"', "start the work there", "NextFailureMayStopIt",
           why="^a leads: ",
           election="indexer")
    def test_the_standbys_do_not_run_it(stage, a, b, c):
        stage.stop_service(b, c)
        yield
        stage.start_service(b, c)

    @fault("job_check_fails", 'the work of "indexer" does not pass its check on c', "repair what the check of the work",
           "CheckFails", work="service", flags=CHECKED)
    def test_the_check_of_a_replica_fails(stage, a, b, c):
        (c.home / "broken").touch()
        yield
        (c.home / "broken").unlink()

    @fault("no_candidate", '"indexer" has no leader, as no node may lead: c is drained; a and b are without a',
           "`bellwether undrain` ends a drain", "NoLeader", "critical", work="")
    def test_the_only_replica_is_on_a_drained_host(stage, a, b, c):
        c.cli("drain")
        stage.start_service(c)
        c.run(*(yield)[0].split())
        stage.service.working(on=c)
        stage.start_service(a, b)

    @fault("no_candidate", "no node may lead: a, b and c are failing the check of the work", "remove the obstacle",
           "NoLeader", "critical", work="", flags=("--check", "test -e ../mounted", "--check-interval", "1s"))
    def test_its_check_has_never_passed(stage, a, b, c):
        stage.start_service(a, b, c)
        yield
        (stage.mesh.folder / "mounted").touch()
        stage.service.working()


class UsersText(harness.TestCase):
    @fault("job_check_fails", r"does not pass its check on c: no.{1,8}disk", "repair what the check", "CheckFails",
           asked="c", work="service", flags=("--restart", "--check", "! cat broken 2>&-", "--check-interval", "1s"))
    def test_it_reorders_and_colours_lines(stage, a, b, c):
        text = "no\u202edisk\x1b[2J\nforged"
        (c.home / "broken").write_text("no\u202edisk")
        yield
        assert "no\u202edisk" in str(c.findings()[0]["sentence"])
        assert b.cli("run", "--election", "echo", "--", "echo", text).out == text + "\n"
        b.cli("run", "--election", "report", "--once-per", "1d", "--", text, env=NOON, status=127)
        a.until_finding("job_missed")
        said = [c.cli(*words.split(), status=None) for words in ("status --verbose", "status --check", "forecast")]
        said += [c.cli(*words, status=None) for words in (
            ["run", "--election", "x", "--", text], ["check", text], ["status", "--run-dir", text],
            ["init", "--cluster", text, "a"], ["keygen", "--out", text], ["member", "add", text], ["transfer", text])]
        said += [c.run("bellwetherd", *words, status=None) for words in ([text], [c.file, "--node", text])]
        for each in [*(result.text for result in said), stage.service.runs["c"].output()]:
            assert not re.search("\u202e|\x1b|\nforged", each), ascii(each)
        assert "no\\u{202e}disk" in said[0].text and "no\\u{202e}disk\\x1b[2J\\nforged" in said[3].text, said
        assert not any(re.search("\u202e|\x1b", node.log()) for node in stage.mesh)
        (c.home / "broken").unlink()
        b.cli("run", "--election", "report", "--once-per", "1d", "--", "true", env=NOON)


class Interruptions(harness.TestCase):
    @fault("job_killed", 'the work of "indexer" was killed', "take load off the host", "WorkInterrupted",
           work="service")
    def test_its_lease_comes_late(stage, a, b, c):
        first = stage.service.working()
        stage.service.runs["a"].send_signal(signal.SIGSTOP)
        until(lambda: not os.path.exists(f"/proc/{first.pid}/cwd"), "the job is killed")
        stage.service.runs["a"].send_signal(signal.SIGCONT)
        yield

    @fault("job_froze", 'the work of "indexer" froze', "find out what has stopped", "WorkInterrupted",
           why="the process .* a froze", election="indexer", config='[local]\nsession_timeout = "4s"', work="service")
    def test_its_process_freezes(stage, a, b, c):
        stage.service.runs["a"].send_signal(signal.SIGSTOP)
        yield
        stage.service.runs["a"].send_signal(signal.SIGCONT)

    @fault("job_died", 'the work of "indexer" died 3 times', "the log of that process", "WorkInterrupted",
           work="service")
    def test_the_process_that_leads_is_killed_again_and_again(stage, a, b, c):
        for node in (a, b, c):
            stage.service.working(on=node)
            if node == b:
                stage.why(b, "^b took over.*the process that led through a has died", "indexer")
            stage.stop_service(node, by=signal.SIGKILL)
        stage.start_service(a, b, c)
        yield

    @fault("grace_too_short", 'the work of "indexer" overran its grace', "raise --grace", "WorkInterrupted",
           why="the work on a had not stopped within 1 s", election="indexer", work="service",
           flags=("--restart", "--grace", "1s", "--stop-signal", "WINCH"))
    def test_its_grace_is_too_short(stage, a, b, c):
        a.cli("transfer", "b", "--election", "indexer")
        yield

    @fault("cut_short", 'cut the work of "stock" short', "see on a whether that work is done", "WorkInterrupted",
           work="")
    def test_a_stop_cuts_a_command_under_a_lock_short(stage, a, b, c):
        holder = a.spawn("bellwether", "run", "--election", "stock", "--lock", "--", "sh", "-c", "echo held; sleep 1h")
        holder.until_says("held")
        a.stop()
        a.start()
        yield


class Failures(harness.TestCase):
    @fault("job_failed", 'the work of "indexer" failed .*the work on a ended with status 137', OUTPUT[0],
           severity="info")
    def test_it_is_killed_and_runs_again(stage, a, b, c):
        stage.service.working(after=stage.kill_indexer())
        yield
        stage.service.runs["a"].until_says("status 137")

    @fault("job_failed", 'the work of "jobs" failed .*the work on b ended with status 3', *OUTPUT,
           why="the work on b ended with status 3", election="jobs", work="")
    def test_the_only_replica_gives_up(stage, a, b, c):
        b.cli("run", "--election", "jobs", "--", "sh", "-c", "exit 3", status=3)
        yield

    @fault("job_failed", 'the work of "jobs" failed', *OUTPUT, work="",
           config="".join(f"[elections.e{number}]\n" for number in range(110)))
    def test_many_other_changes_follow(stage, a, b, c):
        b.cli("run", "--election", "jobs", "--", "false", status=1)
        for node in stage.mesh:
            node.until_finding("job_failed")
        a.cli("drain")
        until(lambda: b.http("/mesh").json["changes"][-1]["cause"] == "drain", "these changes fill the list")
        a.cli("undrain")
        yield


class BadPrograms(harness.TestCase):
    @fault("job_failed", r'the work of "indexer" failed \d+ times .*status 3', *OUTPUT)
    def test_one_crashes_at_each_start(stage, a, b, c):
        stage.install("indexer", "echo no database; exit 3")
        stage.kill_indexer()
        yield
        assert "no database" in stage.service.runs["a"].output()
        stage.install("indexer")

    @fault("job_failed", 'the work of "indexer" failed .*status 0', "foreground", "WorkInterrupted")
    def test_one_goes_into_the_background(stage, a, b, c):
        stage.install("indexer", "sleep 3600 &")
        stage.stop_service(a)
        stage.start_service(a)
        yield
        stage.install("indexer")

    @fault("job_failed", "the kernel killed the work on a, as memory had run out", "give it more memory",
           "WorkInterrupted")
    def test_one_runs_out_of_memory(stage, a, b, c):
        with little_memory() as entrance:
            stage.install("indexer", f"echo $$ >{entrance} && exec tail /dev/zero", on=[a])
            stage.stop_service(a)
            stage.start_service(a)
            yield
            stage.install("indexer")


if __name__ == "__main__":
    harness.main()
