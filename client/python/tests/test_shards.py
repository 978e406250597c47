import asyncio
import queue
import threading
import unittest

import bellwether
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually


class ShardsTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)

    def start(self, work, **options):
        stop = threading.Event()
        call = threading.Thread(target=bellwether.lead_shards, args=("orders", 240, work),
                                kwargs={"run_dir": self.node.run_dir, "stop": stop, "metadata": {"at": "here"},
                                        **options})
        call.start()
        self.addCleanup(call.join, PATIENCE)
        self.addCleanup(stop.set)
        return stop, call

    def test_only_an_owned_shard_has_a_thread_and_the_event_ends_all(self):
        leads = queue.SimpleQueue()
        stop, call = self.start(lambda lead: (leads.put(lead), lead.wait()))
        token = self.node.grant(shard=7)
        lead = leads.get(timeout=PATIENCE)
        self.assertEqual((lead.shard, lead.shards, lead.token, lead.may_act()), (7, 240, token, True))
        self.assertEqual([each.name for each in threading.enumerate() if "orders" in each.name], ["orders-7"])
        self.node.extend(600)
        eventually(lambda: lead.seconds_left() > 60)
        stop.set()
        call.join(PATIENCE)
        self.assertEqual((lead.reason, lead.seconds_left(), self.node.has_stopped(token)), ("left", 0, True))

    def test_work_that_returns_at_the_event_is_stopped_and_has_not_ended_by_itself(self):
        stop, _ = self.start(lambda lead: stop.set())
        token = self.node.grant(shard=7)
        self.node.await_stopped(token)
        self.assertIsNone(self.node.status(token))

    def test_after_an_exception_the_shard_is_not_given_back_before_its_deadline(self):
        stop, call = self.start(lambda lead: 1 / 0)
        with self.assertLogs("bellwether", "ERROR") as logs:
            token = self.node.grant(600, shard=0)
            eventually(lambda: logs.output)
        stop.set()
        call.join(PATIENCE)
        self.assertFalse(self.node.has_stopped(token))

    def test_the_fake_plays_a_shard_that_fails_and_one_that_hangs(self):
        hang = threading.Event()
        self.addCleanup(hang.set)
        stop, call = self.start(lambda lead: hang.wait() if lead.shard else 1 / 0, stuck_after=1)
        with self.assertLogs("bellwether", "WARNING"):
            for shard, is_stuck in ((0, False), (1, True)):
                token = self.node.grant(shard=shard)
                self.node.await_stopped(token)
                self.assertEqual((self.node.status(token), self.node.was_stuck(token)), (1, is_stuck))
        stop.set()
        call.join(PATIENCE)
        self.assertFalse(call.is_alive())

    def test_the_owner_can_be_awaited_with_its_metadata(self):
        self.node.announce("b", shard=3)
        self.assertEqual(bellwether.owner("orders", 3, run_dir=self.node.run_dir).metadata, {})
        threading.Timer(0.05, self.node.announce, ["b"], {"shard": 3, "metadata": {"at": "there"}}).start()
        self.assertEqual(bellwether.owner("orders", 3, wait=PATIENCE, run_dir=self.node.run_dir).metadata,
                         {"at": "there"})
        self.assertIsNone(bellwether.owner("orders", 4, wait=0.01, run_dir=self.node.run_dir).leader)

    def test_mistakes_are_named(self):
        with self.assertRaisesRegex(TypeError, "lead_shards_async"):
            bellwether.lead_shards("orders", 12, asyncio.sleep)
        self.start(print)
        with self.assertRaisesRegex(ValueError, "stands for 240 shards"):
            self.node.grant()

    async def test_each_kind_of_event_ends_the_async_call_after_its_tasks(self):
        async def work(lead):
            stop.set()
            reasons.append(await lead.ended())

        for event in asyncio.Event, threading.Event:
            stop, reasons = event(), []
            call = asyncio.create_task(
                bellwether.lead_shards_async("orders", 12, work, run_dir=self.node.run_dir, stop=stop))
            token = await asyncio.to_thread(self.node.grant, shard=3)
            await asyncio.wait_for(call, PATIENCE)
            self.assertEqual((reasons, self.node.has_stopped(token)), (["left"], True))
            await asyncio.to_thread(eventually, lambda: not self.node._candidates)

    async def test_a_task_that_returns_at_the_event_is_stopped_and_has_not_ended_by_itself(self):
        async def work(lead):
            stop.set()

        stop = asyncio.Event()
        call = asyncio.create_task(
            bellwether.lead_shards_async("orders", 12, work, run_dir=self.node.run_dir, stop=stop))
        token = await asyncio.to_thread(self.node.grant, shard=3)
        await asyncio.wait_for(call, PATIENCE)
        self.assertEqual((self.node.has_stopped(token), self.node.status(token)), (True, None))

    async def test_a_cancelled_call_waits_for_its_tasks(self):
        leads, may_return = asyncio.Queue(), asyncio.Event()

        async def work(lead):
            leads.put_nowait(lead)
            await lead.ended()
            await may_return.wait()

        call = asyncio.create_task(bellwether.lead_shards_async("orders", 12, work, run_dir=self.node.run_dir))
        token = await asyncio.to_thread(self.node.grant, shard=3)
        lead = await leads.get()
        call.cancel()
        self.assertEqual(await lead.ended(), "left")
        self.assertEqual((call.done(), self.node.has_stopped(token)), (False, False))
        may_return.set()
        with self.assertRaises(asyncio.CancelledError):
            await call
        self.assertTrue(self.node.has_stopped(token))


if __name__ == "__main__":
    unittest.main()
