"""Rows of the drill: a scheduled job that fails, hangs or is not called."""

import os
import signal

import harness
from harness import until
from system.drill.hardware import little_memory
from system.drill.stage import PERIOD
from system.drill.table import fault, quoted

HANGS = "echo $$ >../hangs.pid; exec sleep 3600"
STILL_RUNS = ("job_missed", "the run of backups .* was missed: .*still runs on a", "end the run on a if it hangs",
              "JobOverdue")


def make_up_for_the_job(node, commands):
    """It exits with 124 while cron's own call runs the job."""
    line = quoted(commands, "bellwether run").replace("COMMAND", "./backup")
    until(lambda: node.run("sh", "-c", line, status=None).status == 0, f"`{line}` succeeds")


def end_the_run_that_hangs(stage, node, commands):
    def missed_slot():
        return max(job["missed_slot"] for job in node.status()["jobs"])

    # A slot is missed when the first host gives up. A call that still waits on another host would run that slot before
    # the remedy does. All those calls have given up when the next slot is missed.
    reported = missed_slot()
    until(lambda: missed_slot() > reported, "the next slot is missed")
    stage.install("backup")
    os.kill(int((stage.mesh.folder / "hangs.pid").read_text()), signal.SIGTERM)
    make_up_for_the_job(node, commands)


class FailedRuns(harness.TestCase):
    @fault("last_run_failed", "the run of backups for .* ended with status 1 on [abc]", "its output says why.*--slot",
           "WorkInterrupted")
    def test_each_run_fails(stage, a, b, c):
        stage.install("backup", "exit 1")
        commands = yield
        stage.install("backup")
        make_up_for_the_job(b, commands)

    @fault("last_run_failed", "the run of backups for .* ended with status 1 on b", "its output says why.*--slot",
           "WorkInterrupted", work="")
    def test_the_only_run_fails(stage, a, b, c):
        b.cli("run", "--election", "backups", "--once-per", "24h", "--", "false", status=1)
        make_up_for_the_job(c, (yield))


class RunsThatDoNotEnd(harness.TestCase):
    @fault(*STILL_RUNS)
    def test_one_hangs(stage, a, b, c):
        stage.install("backup", HANGS, on=[a])
        end_the_run_that_hangs(stage, b, (yield))

    @fault(*STILL_RUNS, work="service")
    def test_the_first_hangs(stage, a, b, c):
        stage.install("backup", HANGS, on=[a])
        stage.call_job_on(a)
        until((stage.mesh.folder / "hangs.pid").exists, "the job starts")
        stage.call_job_on(a, b, c)
        end_the_run_that_hangs(stage, b, (yield))

    @fault("last_run_failed", "the run of backups .* was killed for lack of memory", "give it more memory",
           "WorkInterrupted")
    def test_one_runs_out_of_memory(stage, a, b, c):
        with little_memory() as entrance:
            stage.install("backup", f"echo $$ >{entrance} && exec tail /dev/zero")
            commands = yield
            stage.install("backup")
            make_up_for_the_job(b, commands)


class Calls(harness.TestCase):
    @fault("job_overdue", 'the job "backups" is overdue: it last succeeded', "see that cron or the timer runs",
           "JobOverdue", config=f'[elections.backups]\ncandidate = "session"\noverdue_after = "{3 * PERIOD}s"')
    def test_cron_is_dead(stage, a, b, c):
        stage.call_job_on()
        make_up_for_the_job(b, (yield))
        stage.call_job_on(a, b, c)

    @fault("job_on_one_host", 'only a calls the job "backups"', "the crontab of the other hosts", severity="info")
    def test_the_cron_line_is_on_one_host(stage, a, b, c):
        stage.call_job_on(a)
        yield
        stage.call_job_on(a, b, c)

    @fault("job_check_fails", 'the job "backups" cannot start on c: ./backup', "install the command there",
           "CheckFails")
    def test_a_host_lacks_the_program(stage, a, b, c):
        (c.home / "backup").unlink()
        yield
        stage.install("backup")


if __name__ == "__main__":
    harness.main()
