"""After the death of the daemon, a leadership ends a tenth of the remaining time before its deadline."""

import queue
import threading
import unittest
from unittest import mock

import bellwether
from bellwether import _leadership, _platform, _threads
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually

LEASE = 10_000  # Seconds. The tests move the clock of the package.


class _Kind(unittest.TestCase):
    shard = None

    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)
        self.skipped, now = 0, _platform.now
        for patch in (mock.patch.object(_platform, "now", lambda: now() + self.skipped),
                      mock.patch.object(_leadership.log, "warning")):
            patch.start()
            self.addCleanup(patch.stop)
        leads, self.may_return, self.stop = queue.SimpleQueue(), threading.Event(), threading.Event()
        self.result = _threads.start(lambda: self.call(lambda lead: (leads.put(lead), self.may_return.wait())))
        self.addCleanup(self.result.exception, PATIENCE)
        self.addCleanup(self.may_return.set)
        self.addCleanup(self.stop.set)
        self.node.grant(LEASE, shard=self.shard)
        self.lead = leads.get(timeout=PATIENCE)

    def test_the_last_tenth_counts_while_the_daemon_lives(self):
        self.skipped = 0.95 * LEASE
        self.assertEqual((self.lead.wait(0.3), self.lead.may_act()), (None, True))


class _EndsEarly(_Kind):
    def kill_daemon_at_half_time(self):
        self.skipped = 0.5 * LEASE
        self.node.vanish()
        eventually(lambda: self.lead._margin)

    def test_no_step_begins_in_the_last_tenth_of_the_remaining_time(self):
        self.kill_daemon_at_half_time()
        self.skipped = 0.92 * LEASE
        self.assertEqual((self.lead.wait(0.3), self.lead.may_act()), (None, True))
        self.skipped = 0.96 * LEASE
        self.assertEqual((self.lead.may_act(), self.lead.reason), (False, "expired"))

    def test_the_end_wakes_the_work_and_leaves_the_deadline_to_its_step(self):
        self.kill_daemon_at_half_time()
        self.skipped = 0.96 * LEASE
        self.assertEqual(self.lead.wait(PATIENCE), "expired")
        self.assertGreater(self.lead.seconds_left(), 0.02 * LEASE)


class ServiceTest(_EndsEarly):
    def call(self, work):
        bellwether.lead_service("jobs", work, run_dir=self.node.run_dir, stop=self.stop)


class ShardTest(_EndsEarly):
    shard = 3

    def call(self, work):
        bellwether.lead_shards("orders", 12, work, run_dir=self.node.run_dir, stop=self.stop)


class LockTest(_EndsEarly):
    def call(self, work):
        with bellwether.lock("migrate", run_dir=self.node.run_dir) as held:
            work(held)

    def test_a_block_that_ends_in_the_last_tenth_succeeds_while_the_daemon_lives(self):
        self.skipped = 0.95 * LEASE
        self.may_return.set()
        self.result.result(PATIENCE)


class JobTest(_Kind):
    def call(self, work):
        with bellwether.once("report", per="1d", run_dir=self.node.run_dir) as job:
            work(job)

    def test_a_job_keeps_all_its_time(self):
        self.node.vanish()
        self.assertTrue(self.lead._has_hung_up.wait(PATIENCE))
        self.assertIsNone(self.lead.wait(0.1))
        self.skipped = 0.95 * LEASE
        self.assertEqual((self.lead.wait(0.3), self.lead.may_act()), (None, True))


del _Kind, _EndsEarly  # They have no call of their own.

if __name__ == "__main__":
    unittest.main()
