"""Planned steps against work that ends by itself. Each class is a step, and each test of `_Table` a kind of work."""

import os
import re
import signal
import sqlite3
from contextlib import closing

import harness
from harness import holds, until
from harness.clock import NOON
from harness.manual import blocks

PATIENT = '[local]\nsession_timeout = "1h"'
LOCK_LINE = blocks("docs/locks.md", "sh")[0]
LOCK = LOCK_LINE.split()[:-1]
# It commits two halves, and between them waits for the test. Like many programs, it exits with 0 at a stop signal.
MIGRATION = """
import os, signal, sqlite3, sys, time
folder, name = sys.argv[1:]
for stop in signal.SIGTERM, signal.SIGINT, signal.SIGQUIT:
    signal.signal(stop, lambda *_: sys.exit(0))
signal.signal(signal.SIGHUP, lambda *_: os.write(1, b"reloaded"))
database = sqlite3.connect(f"{folder}/shop.sqlite3", timeout=60, isolation_level=None)
database.execute("insert into steps values (?, ?)", (f"{name} begins", os.getpid()))
while not os.path.exists(f"{folder}/{name}"):
    time.sleep(0.05)
database.execute("insert into steps values (?, ?)", (f"{name} ends", os.getpid()))
"""


def job(name, *options):
    return ["bellwether", "run", "--election", name, "--once-per", "1d", *options, "--"]


def result_of(host, name):
    return next((each["result"] for each in host.status()["jobs"] if each["election"] == name), None)


class _Migrations(harness.TestCase):
    def setUp(self):
        self.shop = self.folder()
        self.query("create table steps (step, pid)")

    def query(self, sql):
        with closing(sqlite3.connect(self.shop / "shop.sqlite3", timeout=60, isolation_level=None)) as database:
            return [row[0] for row in database.execute(sql)]

    def steps(self):
        return self.query("select step from steps order by rowid")

    def migration(self, name):
        return [harness.PYTHON, "-c", MIGRATION, self.shop, name]

    def until_begun(self, name):
        until(lambda: f"{name} begins" in self.steps(), f"{name} has begun")

    def begin(self, host, name, *line):
        run = host.spawn(*line, *self.migration(name), env=NOON)
        self.until_begun(name)
        return run

    def queue_up(self, host, name, *line):
        before = host.election("migrate").get("sessions", 0)
        run = host.spawn(*line, *self.migration(name), env=NOON)
        until(lambda: host.election("migrate").get("sessions", 0) > before, f"{name} waits for the lock")
        return run

    def let_end(self, name):
        (self.shop / name).touch()

    def assert_in_turn(self, **runs):
        """Each has run once, to its end, and in this order."""
        for name, run in runs.items():
            self.let_end(name)
            self.assertEqual(run.wait(), 0, run.output())
        self.assertEqual(self.steps(), [f"{name} {half}" for name in runs for half in ("begins", "ends")])


class _Table(_Migrations):
    """The step is taken on `host`. `other` stays at work, and `voter` stays a voter."""

    def assert_step_waits(self):
        steps = self.steps()
        holds(lambda: not self.is_step_over() and self.steps() == steps, "the step waits for the work", 2)

    def until_succeeded(self, *names):
        until(lambda: all(result_of(self.voter, name) == "succeeded" for name in names), "the jobs have succeeded")

    def test_a_held_lock_without_a_waiter(self):
        first = self.begin(self.host, "first", *LOCK)
        until(lambda: self.voter.election("migrate").get("lock"), "a voter knows of the lock")
        self.assertNotIn("no_successor", [finding["code"] for finding in self.voter.findings()])
        self.voter.cli("forecast")
        self.begin_step(f'a command on {self.host} holds the lock "migrate"')
        self.assert_step_waits()
        self.assert_in_turn(first=first)
        self.end_step()

    def test_a_held_lock_with_a_waiter(self):
        first = self.begin(self.host, "first", *LOCK)
        second = self.queue_up(self.other, "second", *LOCK)
        self.begin_step(f'a command on {self.host} holds the lock "migrate"')
        self.assert_step_waits()
        self.let_end("first")
        self.end_step()
        self.assert_in_turn(first=first, second=second)

    def test_a_job_whose_inner_lock_is_free(self):
        dump = ["sh", "-c", 'echo dumping; until test -e "$0"; do sleep 0.1; done; "$@"', self.shop / "dump"]
        first = self.host.spawn(*job("backup"), *dump, *LOCK, *self.migration("first"), env=NOON)
        first.until_says("dumping")
        self.begin_step(f'the scheduled job "backup" runs on {self.host}')
        self.let_end("dump")
        self.until_begun("first")
        self.assert_step_waits()
        self.assert_in_turn(first=first)
        self.end_step()
        self.until_succeeded("backup")

    def test_a_job_whose_inner_lock_is_held(self):
        first = self.begin(self.host, "first", *job("backup"), *LOCK)
        second = self.queue_up(self.other, "second", *job("reindex"), *LOCK)
        self.begin_step(f'the scheduled job "backup" runs on {self.host}')
        self.assert_step_waits()
        self.assert_in_turn(first=first, second=second)
        self.end_step()
        self.until_succeeded("backup", "reindex")

    def test_a_job_whose_inner_lock_is_awaited(self):
        first = self.begin(self.other, "first", *job("reindex"), *LOCK)
        second = self.queue_up(self.host, "second", *job("backup"), *LOCK)
        self.begin_step(f'the scheduled job "backup" runs on {self.host}')
        self.assert_step_waits()
        self.assert_in_turn(first=first, second=second)
        self.end_step()
        self.until_succeeded("backup", "reindex")


class _Drain(_Table):
    def begin_step(self, reason):
        self.drain = self.spawn_drain()
        self.drain.until_says(f"{reason}; waiting for its end")
        self.drain.until_says("must not drain its own host or pause its own lock")
        if "holds the lock" in reason:
            self.drain.until_says("a lock inside a service ends with that service")

    def is_step_over(self):
        return self.drain.poll() is not None

    def end_step(self):
        self.assertEqual(self.drain.wait(), 0, self.drain.output())
        self.assertIn("leads nothing", self.drain.output())
        self.assertEqual([each["name"] for each in self.host.status()["elections"] if each["session"]], [])
        refused = self.host.cli("run", "--election", "other", "--lock", "--wait", "1s", "--", "true", status=124)
        self.assertIn("this host is drained", refused.err)


class DrainOfVoter(_Drain):
    def setUp(self):
        super().setUp()
        self.host, self.other, self.voter = self.mesh(config=PATIENT)

    def spawn_drain(self):
        return self.host.spawn("bellwether", "drain", "--keep")


class DrainOfWorker(_Drain):
    def setUp(self):
        super().setUp()
        mesh = self.mesh(config=PATIENT, workers=4)
        self.host, self.other, self.voter = mesh.worker("one"), mesh.worker("two"), mesh["c"]
        for worker in self.host, self.other:
            worker.start()

    def spawn_drain(self):
        return self.voter.spawn("bellwether", "drain", self.host.name)


class RemovalOfVoter(_Table):
    def setUp(self):
        super().setUp()
        self.host, self.other, self.voter = self.hosts = self.mesh(config=PATIENT, lease=3)

    def begin_step(self, reason):
        self.hosts.reload(self.hosts.file("b c", observers="a"))
        self.hosts.until_leads("b")
        self.assertIn("until a job or lock there has ended", self.voter.status()["change"])
        holds(lambda: not self.is_step_over(), "the voter stays beyond the lease that a removal takes", 4)

    def is_step_over(self):
        return "a" not in self.voter.status()["voter_list"]

    def end_step(self):
        self.hosts.until_voters("b c", among="b c")


class OtherSteps(_Migrations):
    def test_a_pause_and_a_transfer_wait_for_the_holder_of_a_lock(self):
        a, b, c = self.mesh(config=PATIENT)
        first = self.begin(a, "first", *LOCK)
        second = self.queue_up(b, "second", *LOCK)
        refusal = c.cli("transfer", "b", "--election", "migrate", "--timeout", "2s", "--json", status=1).json
        self.assertEqual(refusal["reason"], "job_runs")
        pause = c.spawn("bellwether", "pause", "migrate")
        pause.until_says('the command on a that holds the lock "migrate"')
        pause.until_says("pause its own lock")
        self.let_end("first")
        self.assertEqual((pause.wait(), self.steps()), (0, ["first begins", "first ends"]))
        c.cli("resume", "migrate")
        self.assert_in_turn(first=first, second=second)

    def test_jobs_that_share_a_lock_finish_if_the_lock_is_paused_last(self):
        a, = self.mesh("a", PATIENT)
        first = self.begin(a, "first", *job("vacuum"), *LOCK)
        second = self.queue_up(a, "second", *job("reindex"), *LOCK)
        pauses = a.spawn("sh", "-c", "bellwether pause vacuum reindex && bellwether pause migrate")
        pauses.until_says("waiting for")
        self.assert_in_turn(first=first, second=second)
        self.assertEqual(pauses.wait(), 0)

    def test_a_stop_of_the_daemon_ends_the_holder(self):
        a, _, _ = self.mesh(config=PATIENT)
        first = self.begin(a, "first", *LOCK)
        a.stop()
        self.assertEqual((first.wait(), self.steps()), (123, ["first begins"]))

    def test_a_service_without_restart_moves_at_a_drain_also_with_priority_1(self):
        a, b, _ = mesh = self.mesh(config=PATIENT)
        services = {mesh.job("plain"): (), mesh.job("lowest"): ("--priority", 1)}
        for service, options in services.items():
            service.run_on(a, options=options).working(on=a)
            service.run_on(b, options=options)
        until(lambda: all("b" in a.election(name)["candidates"] for name in ("plain", "lowest")), "b could take over")
        a.cli("drain")
        for service in services:
            service.working(on=b)
            self.assertEqual(service.runs["a"].wait(), 123)

    def test_a_lock_is_refused_beside_options_that_contradict_it(self):
        for option in ["--restart"], ["--shards", "2"], ["--once-per", "1d"], ["--priority", "1"]:
            refusal = harness.run(*LOCK[:-1], *option, "--", "true", status=125).err
            self.assertTrue("--lock" in refusal and option[0] in refusal, refusal)


class JobsThatAreCutShort(_Migrations):
    def setUp(self):
        super().setUp()
        self.host, self.other = self.mesh("a b", PATIENT)

    def until_result(self, name, result):
        until(lambda: result_of(self.other, name) == result, f"the result of {name} is {result}")

    def test_status_0_after_a_stop_signal_is_interrupted_and_the_printed_options_finish_the_work(self):
        for stop in signal.SIGTERM, signal.SIGINT, signal.SIGQUIT:
            name = stop.name
            run = self.begin(self.host, name, "env", "--default-signal", *job(name))
            self.assertEqual(run.stop(stop), 0)
            self.until_result(name, "interrupted")
            self.other.until_finding("last_run_failed")
            options = re.search(r"recorded as interrupted.* (--slot \S+ --again)", run.output())[1].split()
            self.let_end(name)
            self.other.run(*job(name, *options[:-1]), *self.migration(name), env=NOON, status=124)
            self.other.run(*job(name, *options), *self.migration(name), env=NOON)
            self.assertEqual(self.steps().count(f"{name} ends"), 1)
            self.until_result(name, "succeeded")

    def test_that_holds_if_all_processes_get_the_signal_and_the_command_is_quicker(self):
        run = self.begin(self.host, "first", *job("invoices"))
        (command,) = self.query("select pid from steps")
        run.send_signal(signal.SIGSTOP)
        until(lambda: not run.is_running(), "`run` stands still")
        run.terminate()
        os.kill(command, signal.SIGTERM)
        until(lambda: not os.path.exists(f"/proc/{command}"), "the command has ended")
        run.send_signal(signal.SIGCONT)
        self.until_result("invoices", "interrupted")

    def test_a_reload_is_no_stop(self):
        run = self.begin(self.host, "first", *job("invoices"))
        run.send_signal(signal.SIGHUP)
        run.until_says("reloaded")
        self.assert_in_turn(first=run)
        self.until_result("invoices", "succeeded")

    def test_another_status_is_recorded_as_it_is(self):
        run = self.host.spawn(*job("invoices"), "sh", "-c", "trap 'exit 3' TERM; echo begun; sleep 600 & wait")
        run.until_says("begun")
        self.assertEqual(run.stop(), 3)
        self.until_result("invoices", "failed")


if __name__ == "__main__":
    harness.main()
