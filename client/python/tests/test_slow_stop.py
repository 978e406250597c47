"""The one warning that the work has not returned a grace after it was asked to stop."""

import asyncio
import queue
import threading
import time
import unittest
from unittest import mock

import bellwether
from bellwether import _leadership, _pace, _threads
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually

GRACE = 0.05  # Seconds.
QUIET = 0.5  # Seconds in which a wrong warning would come.


class ServiceTest(unittest.TestCase):
    name, shard = "jobs", None

    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)
        patch = mock.patch.object(_leadership.log, "warning")
        self.warning = patch.start()
        self.addCleanup(patch.stop)
        self.leads, self.may_return, self.stop = queue.SimpleQueue(), threading.Event(), threading.Event()

    def work(self, lead):
        self.leads.put(lead)
        self.may_return.wait()

    def call(self, **options):
        bellwether.lead_service("jobs", self.work, stop=self.stop, **options)

    def ask_to_stop(self):
        self.stop.set()

    def begin(self, **options):
        self.result = _threads.start(lambda: self.call(run_dir=self.node.run_dir, **options))
        self.token = self.node.grant(3600, shard=self.shard)
        self.addCleanup(self.end)
        return self.leads.get(timeout=PATIENCE)

    def end(self):
        if not self.result.done():
            self.ask_to_stop()
        self.may_return.set()
        self.result.exception(PATIENCE)

    def warnings(self):
        return [text % tuple(values) for (text, *values), _ in self.warning.call_args_list]

    def test_it_warns_once_and_keeps_the_lead(self):
        lead = self.begin(grace=GRACE)
        self.ask_to_stop()
        eventually(self.warnings)
        self.ask_to_stop()
        time.sleep(QUIET)
        self.assertEqual((lead.seconds_left() > 0, self.node.has_stopped(self.token)), (True, False))
        self.end()
        self.node.await_stopped(self.token)
        warning, = self.warnings()
        self.assertIn(f"the work of {self.name} has not returned 0.05 s after it was asked to stop", warning)

    def test_the_time_counts_from_stop_and_not_from_an_earlier_hand_over(self):
        lead = self.begin(grace=GRACE)
        self.node.revoke(shard=self.shard)
        lead.wait(PATIENCE)
        time.sleep(QUIET)
        self.assertEqual(self.warnings(), [])
        self.ask_to_stop()
        eventually(self.warnings)

    def test_a_step_within_its_grace_is_not_warned_of(self):
        with mock.patch.object(_pace, "USUAL_GRACE", GRACE):
            self.begin(grace=3600)
            self.ask_to_stop()
            time.sleep(QUIET)
            self.end()
        self.assertEqual(self.warnings(), [])

    def test_work_without_a_grace_gets_the_usual_one(self):
        with mock.patch.object(_pace, "USUAL_GRACE", 0.07):
            self.begin()
            self.ask_to_stop()
            self.assertIn("0.07 s", eventually(self.warnings)[0])


class AsyncServiceTest(ServiceTest):
    def call(self, **options):
        asyncio.run(bellwether.lead_service_async("jobs", lambda lead: asyncio.to_thread(self.work, lead),
                                                  stop=self.stop, **options))


class CancelledServiceTest(ServiceTest):
    def call(self, **options):
        async def main():
            self.loop, self.task = asyncio.get_running_loop(), asyncio.current_task()
            await bellwether.lead_service_async("jobs", lambda lead: asyncio.to_thread(self.work, lead), **options)

        asyncio.run(main())

    def ask_to_stop(self):
        self.loop.call_soon_threadsafe(self.task.cancel)


class ShardTest(ServiceTest):
    name, shard = "orders-3", 3

    def call(self, **options):
        bellwether.lead_shards("orders", 12, self.work, stop=self.stop, **options)


class AsyncShardTest(ShardTest):
    def call(self, **options):
        asyncio.run(bellwether.lead_shards_async("orders", 12, lambda lead: asyncio.to_thread(self.work, lead),
                                                 stop=self.stop, **options))


if __name__ == "__main__":
    unittest.main()
