"""The tests of clients_test.py for a grace, and for a step that is slow.

The drivers pass $GRACE, in seconds, and $EXIT_WHEN_STUCK. A step of `work` and `share` goes on writing while the file
JOURNAL.slow-on-HOST exists. For packages_together_test.py, these two lead $ELECTION if that is set, and need $STOPS_IN
seconds to stop; if their lease has lasted so long, they write `stop`.
"""

import os
from contextlib import suppress
from pathlib import Path

import harness
from harness import holds, until

from .fake import Node, order
from .shards import until_shares
from .stuck import job_on

# The command of a driver, and the shard to grant. Each of them waits for its input, and never asks whether it may act.
KINDS = ((("lead", "jobs"), None), (("once", 60), None), (("shards", 12), 2))
EXITS = {"STUCK_AFTER": "1", "EXIT_WHEN_STUCK": "1"}


def pause_during_a_step(test, voter, names, journals, host, seconds):
    """`pause NAME && migrate`, while each journal has a step on that host that lasts so many seconds more."""
    steps = [Path(f"{job.journal}.slow-on-{host}") for job in journals]
    for step, job in zip(steps, journals):
        step.touch()
        job.working(on=host)
        job.working(on=host)  # The second line is from within the step.
    migration = voter.spawn("sh", "-c", 'bellwether pause "$@" && cat ../*.journal >seen', "sh", *names)
    migration.until_says(f"waiting for {names[0]} on {host} to stop")
    holds(migration.is_running, "pause waits for the steps", seconds - 1)
    hasty = voter.cli("pause", names[-1], "--timeout", "1ms", status=1)
    test.assertIn(f"still_runs: {names[-1]} has not stopped yet on {host}", hasty.text)
    for step in steps:
        step.unlink()
    test.assertEqual(migration.wait(), 0, migration.output())
    seen = (voter.home / "seen").stat().st_size
    holds(lambda: sum(each.stat().st_size for each in voter.home.parent.glob("*.journal")) == seen,
          "the migration sees no write", 0.3)


class Pace:
    slow_step, handover_timeout = 3, "500ms"  # tests/integration/programs/long_pause_test.py has the usual times.

    def test_pause_waits_for_a_step_of_a_service_and_of_a_shard_that_outlasts_its_grace(self):
        tables = "".join(f'[elections.{name}]\ncandidate = "session"\nhandover_timeout = "{self.handover_timeout}"\n'
                         for name in ("jobs", "orders"))
        a, = mesh = self.mesh("a", tables, lease=1.5, workers=2)
        worker, service, shard = mesh.worker("w"), mesh.job("jobs"), mesh.job("orders-0")
        worker.start()
        self.start(worker, "work", service.journal)
        self.start(worker, "share", mesh.folder, SHARDS="1")
        for job in (service, shard):
            job.working()
        pause_during_a_step(self, a, ["jobs", "orders"], [service, shard], worker, self.slow_step)
        a.cli("resume", "jobs", "orders")
        for job in (service, shard):
            job.working()

    def start_each_kind(self, **variables):
        nodes = [self.enterContext(Node()) for _ in KINDS]
        calls = [(node, self.start(node, *words, **variables), shard) for node, (words, shard) in zip(nodes, KINDS)]
        until(lambda: all(node.sessions for node in nodes), "all want to lead")
        return calls

    def test_a_grace_must_fit_the_file(self):
        tables = "".join(f'[elections.{name}]\ncandidate = "session"\nhandover_timeout = "20s"\n'
                         for name in ("jobs", "report", "orders"))
        a, = self.mesh("a", tables, lease=1)
        for call in [self.start(a, *words, GRACE="19") for words, _ in KINDS]:
            self.assert_ends(call, 1, "more than 1 s below handover_timeout, which is 20000 ms")
        self.assert_ends(self.start(a, "lead", "undeclared", GRACE="3601"), 1, "at most 1 h")
        for call in [self.start(a, *words, GRACE="18.9") for words, _ in KINDS]:
            call.until_says("leads ")

    def test_bad_options_are_named(self):
        node = self.enterContext(Node())
        for words, _ in KINDS:
            self.assert_ends(self.start(node, *words, GRACE="-1"), 1, "(?i)grace must be")
        self.assert_ends(self.start(node, "lead", "jobs", EXIT_WHEN_STUCK="1"), 1, "(?i)needs stuck_?after")
        self.assertEqual(node.sessions, [])

    def test_work_that_stops_is_stuck_only_after_its_grace(self):
        calls, revoked = self.start_each_kind(GRACE="5", STUCK_AFTER="3"), []
        for node, driver, shard in calls:
            self.assertEqual(node.sessions[0]["grace_ms"], "5000")
            token = node.grant(shard=shard)
            driver.until_says("leads ")
            revoked.append((node, token, harness.now()))
            node.revoke(shard=shard)
        stopping, leaving, _ = self.sharing(2, GRACE="600", STUCK_AFTER="3")
        leaving.terminate()

        def all_have_stopped():
            stopped = [at for node, token, at in revoked if node.has_stopped(token)]
            self.assertEqual([at for at in stopped if harness.now() < at + 5 * 10**9], [])
            return len(stopped) == len(revoked)

        until(all_have_stopped, "the grace is over")
        self.assertTrue(all(node.was_stuck(token) for node, token, _ in revoked))
        self.assertNotIn("was not called", leaving.output())
        order(leaving, "return")
        self.assert_ends(leaving, self.after_sigterm)

    def test_a_late_return_is_logged(self):
        calls = self.start_each_kind(STUCK_AFTER="1")
        for node, token in [(node, node.grant(3, shard=shard)) for node, _, shard in calls]:
            node.await_stopped(token)
        holds(lambda: not any("returned" in driver.output() for _, driver, _ in calls), "the work goes on", 0.3)
        for _, driver, _ in calls:
            order(driver, "return")
            driver.until_says("beside the next leader")
            self.assertRegex(driver.output(), r"has returned (?!0\.[01])\d+\.\d s after its last deadline")

    def test_a_slow_step_ends_with_its_process_before_the_next_leader_begins(self):
        mesh = self.mesh("a b", lease=2)
        a, b = mesh
        exits = EXITS | {"STUCK_AFTER": "4"}
        service = mesh.job("jobs")
        workers = [self.start(node, "work", service.journal, **exits) for node in mesh]
        jobs, sharers = self.share_among(mesh, 2, **exits)
        until_shares(jobs, a=1, b=1)
        service.working(on=a)
        slow = {service: workers[0], job_on(a, jobs): sharers[0]}
        for job in slow:
            Path(f"{job.journal}.slow-on-a").touch()
        for job, process in slow.items():
            job.working(on=b)  # The journal must show one leader at a time.
            self.assert_ends(process, 121, f"bellwether: {job.election[:4]}.*ending the process.* 4")

    def test_the_exit_needs_no_daemon(self):
        calls = self.start_each_kind(**EXITS | {"STUCK_AFTER": "3"})
        for node, driver, shard in calls:
            node.grant(2, shard=shard)
            driver.until_says("leads ")
            node.vanish()
        for node, driver, _ in calls:
            self.assert_ends(driver, 121, "ending the process")

    def test_the_exit_does_not_wait_for_a_standard_error_that_is_full(self):
        node, pipe = self.enterContext(Node()), self.folder() / "pipe"
        os.mkfifo(pipe)
        unread = os.open(pipe, os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, unread)
        with suppress(BlockingIOError):
            while True:
                os.write(unread, bytes(4096))
        driver = self.start(node, "lead", "jobs", program=["sh", "-c", 'exec "$@" 2>"$0"', pipe, *self.driver], **EXITS)
        node.grant()
        self.assert_ends(driver, 121)
        self.assertEqual(node.stops, [])
