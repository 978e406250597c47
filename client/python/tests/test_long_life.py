"""What a program meets that runs for months: many waits, and moments without a free thread."""

import asyncio
import concurrent.futures
import gc
import math
import threading
import unittest
from unittest import mock

import bellwether
from bellwether import _threads
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually


def without_threads():
    """The fake node still gets its own."""
    start = threading.Thread.start

    def start_or_fail(thread):
        if thread.name == _threads.NAME:
            raise RuntimeError("can't start new thread")
        start(thread)

    return mock.patch.object(threading.Thread, "start", start_or_fail)


class LongLifeTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)

    def granted(self):
        threading.Thread(target=self.node.grant).start()
        return bellwether.lead("jobs", run_dir=self.node.run_dir)

    async def until_candidates(self, count):
        await asyncio.to_thread(eventually, lambda: len(self.node._candidates) == count)

    async def test_a_cancelled_wait_for_the_end_keeps_no_memory_and_disturbs_no_other(self):
        def futures():
            gc.collect()
            return sum(type(each) in (asyncio.Future, concurrent.futures.Future) for each in gc.get_objects())

        async with self.granted() as lead:
            other, before = asyncio.create_task(lead.ended()), futures()
            for _ in range(100):
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(lead.ended(), 0.001)
            self.assertLess(futures() - before, 20)
            self.node.revoke()
            self.assertEqual(await asyncio.wait_for(other, PATIENCE), await lead.ended())

    async def test_any_thread_may_wait_without_end(self):
        async with self.granted() as lead:
            asyncio.get_running_loop().call_later(0.1, self.node.revoke)
            self.assertEqual(await asyncio.to_thread(lead.wait, math.inf), "stepdown")

    async def test_a_block_that_ends_without_a_free_thread_gives_up_the_lead(self):
        lead = await self.granted().__aenter__()
        with without_threads():
            await lead.__aexit__(None, None, None)
        self.assertTrue(self.node.has_stopped(lead.token))

    async def test_a_wait_that_is_cancelled_without_a_free_thread_stands_no_more(self):
        waiting = asyncio.create_task(bellwether.lead("jobs", run_dir=self.node.run_dir).__aenter__())
        await self.until_candidates(1)
        with without_threads(), self.assertRaises(asyncio.CancelledError):
            waiting.cancel()
            await waiting
        await self.until_candidates(0)

    async def test_a_grant_goes_back_if_the_watchdog_gets_no_thread(self):
        lead = bellwether.lead("jobs", run_dir=self.node.run_dir, stuck_after=3600, exit_when_stuck=True)
        waiting = asyncio.create_task(lead.__aenter__())
        await self.until_candidates(1)
        with without_threads(), self.assertRaisesRegex(RuntimeError, "new thread"):
            token = self.node.grant()
            await waiting
        self.assertTrue(self.node.has_stopped(token))

    async def test_shards_that_are_cancelled_without_a_free_thread_finish_and_leave(self):
        has_begun = asyncio.Event()

        async def work(lead):
            has_begun.set()
            await lead.ended()
            await asyncio.sleep(0.1)

        call = asyncio.create_task(bellwether.lead_shards_async("orders", 2, work, run_dir=self.node.run_dir))
        token = await asyncio.to_thread(self.node.grant, shard=1)
        await has_begun.wait()
        with without_threads(), self.assertRaises(asyncio.CancelledError):
            call.cancel()
            await call
        self.assertTrue(self.node.has_stopped(token))
        await self.until_candidates(0)


if __name__ == "__main__":
    unittest.main()
