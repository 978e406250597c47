import asyncio
import concurrent.futures
import os
import threading
import time
import unittest
from datetime import timedelta
from unittest import mock

import bellwether
from bellwether import _platform
from bellwether._session import refusal as refusal_of
from bellwether.testing import FakeNode
from tests import PATIENCE


class Worker(threading.Thread):
    """Leads once, and stays in the block until it is told to leave."""

    def __init__(self, node, **wishes):
        super().__init__(daemon=True)
        self.lead = bellwether.lead("jobs", run_dir=node.run_dir, **wishes)
        self.entered, self.leave = threading.Event(), threading.Event()
        self.start()

    def run(self):
        with self.lead:
            self.entered.set()
            self.leave.wait()


def eventually(condition):
    """Returns the first true value of `condition`. Raises if there is none, so that no caller can miss that."""
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        if time.monotonic() >= end:
            raise AssertionError(f"the condition did not hold within {PATIENCE} s")
        time.sleep(0.005)
    return result


class LeadTest(unittest.TestCase):
    def setUp(self):
        self.node = self.enter(FakeNode())

    def enter(self, context):
        entered = context.__enter__()
        self.addCleanup(context.__exit__, None, None, None)
        return entered

    def start(self, **wishes):
        worker = Worker(self.node, **wishes)
        self.addCleanup(worker.join, PATIENCE)
        self.addCleanup(worker.leave.set)
        return worker

    def begin(self, seconds=600.0):
        worker = self.start()
        token = self.node.grant(seconds)
        self.assertTrue(worker.entered.wait(PATIENCE))
        return worker, token

    def let_pass(self, seconds):
        """Moves the clock of the package, but not that of the node."""
        before = _platform.now
        self.enter(mock.patch.object(_platform, "now", lambda: before() + seconds))

    def test_leads_from_the_grant_to_the_end_of_the_block(self):
        worker = self.start(metadata={"api": "http://here"}, priority=3, forks=True)
        self.assertFalse(worker.entered.wait(0.05))
        self.assertFalse(worker.lead.may_act())
        token = self.node.grant()
        self.assertTrue(worker.entered.wait(PATIENCE))
        self.assertTrue(worker.lead.may_act())
        self.assertEqual(worker.lead.token, token)
        self.assertEqual(self.node.metadata, {"api": "http://here"})
        worker.leave.set()
        self.node.await_stopped(token)
        self.assertFalse(worker.lead.may_act())
        self.assertEqual(worker.lead.seconds_left(), 0)

    def test_a_revoke_is_confirmed_only_when_the_work_has_stopped(self):
        worker, token = self.begin()
        self.node.revoke()
        eventually(lambda: not worker.lead.may_act())
        self.assertGreater(worker.lead.seconds_left(), 1, "what was begun may be finished")
        time.sleep(0.1)
        self.assertFalse(self.node.has_stopped(token))
        worker.leave.set()
        self.node.await_stopped(token)

    def test_acts_until_the_last_deadline_alone(self):
        worker, _ = self.begin(seconds=600)
        self.node.extend(1200)
        eventually(lambda: worker.lead.seconds_left() > 600)
        self.let_pass(700)
        self.assertTrue(worker.lead.may_act())
        self.node.vanish()
        self.assertIsNone(worker.lead.wait(0.05))
        self.assertTrue(worker.lead.may_act(), "the deadline holds without a daemon")
        self.let_pass(500)
        self.assertFalse(worker.lead.may_act())
        self.assertEqual(worker.lead.reason, "expired")

    def test_after_a_pause_it_waits_for_the_next_deadline(self):
        worker, _ = self.begin()
        with worker.lead._changed:  # Pauses the reader in the first line, so that the second one waits.
            self.node.extend(600)
            self.node.extend(600)
            self.let_pass(700)
        self.assertEqual(worker.lead.seconds_left(), 0)
        threading.Timer(0.05, self.node.extend, [1400]).start()
        self.assertTrue(worker.lead.may_act())

    def test_an_expired_leadership_does_not_come_back(self):
        worker, _ = self.begin()
        self.node.extend(0.01)
        self.assertEqual(worker.lead.wait(PATIENCE), "expired")
        self.node.extend()
        eventually(worker.lead.seconds_left)
        self.assertFalse(worker.lead.may_act())

    def test_a_stuck_program_is_reported_only_after_its_last_deadline(self):
        worker = self.start(stuck_after=1000)
        token = self.node.grant(9000)
        self.assertTrue(worker.entered.wait(PATIENCE))
        for _ in range(3):
            self.let_pass(600)
            self.node.extend(9000)
            self.assertIsNone(worker.lead.wait(0.02))
            self.assertTrue(worker.lead.may_act())
        with self.assertLogs("bellwether", "WARNING"):
            self.let_pass(1001)
            self.assertEqual(worker.lead.wait(PATIENCE), "stuck")
            self.node.extend(90000)
            worker.leave.set()
            worker.join(PATIENCE)
        self.assertEqual((worker.lead.may_act(), self.node.has_stopped(token)), (False, False))
        self.let_pass(9000)
        self.node.await_stopped(token)
        self.assertEqual((self.node.was_stuck(token), self.node.status(token)), (True, 1))

    def test_gives_up_after_the_timeout(self):
        with self.assertRaisesRegex(bellwether.Timeout, "within 0.05 s($|: .*does not answer|: no daemon answers)"):
            self.enter(bellwether.lead("jobs", run_dir=self.node.run_dir, timeout=0.05))
        eventually(lambda: not self.node._candidates)

    def test_limits_must_be_positive(self):
        for limit in ({"timeout": 0}, {"stuck_after": -1}, {"timeout": float("nan")}):
            with self.assertRaisesRegex(ValueError, "positive number of seconds"):
                bellwether.lead("jobs", **limit)

    def test_a_grace_is_seconds_or_a_timedelta(self):
        for grace, sent in ((0.07, 70), (timedelta(minutes=1), 60000), (1e-5, 1), (0, None), (None, None)):
            self.assertEqual(bellwether.lead("jobs", grace=grace)._request.wishes.get("grace_ms"), sent)
        for grace in ("30s", True, float("nan"), float("inf"), timedelta(seconds=-1)):
            with self.assertRaisesRegex((TypeError, ValueError), "grace must be .*number of seconds"):
                bellwether.lead("jobs", grace=grace)

    def test_stops_at_once_when_the_session_is_lost(self):
        worker, _ = self.begin()
        self.node.lose()
        eventually(lambda: not worker.lead.may_act())
        self.assertEqual(worker.lead.seconds_left(), 0)

    def test_waits_for_a_daemon_that_is_not_there_yet(self):
        self.node.vanish()
        with self.assertLogs("bellwether", "WARNING") as logs:
            worker = self.start()
            eventually(lambda: logs.output)
        self.assertIn("start bellwetherd", logs.output[0])
        self.node.appear()
        self.node.grant()
        self.assertTrue(worker.entered.wait(PATIENCE))

    def test_does_not_begin_with_a_grant_that_came_too_late(self):
        worker = self.start()
        self.node.grant(seconds=-1)
        self.assertFalse(worker.entered.wait(0.05))
        self.node.extend()
        self.assertTrue(worker.entered.wait(PATIENCE))

    def test_stands_again_after_a_revoke_that_came_before_it_began(self):
        worker = self.start()
        self.node.grant(seconds=-1)
        with self.assertLogs("bellwether", "WARNING"):
            first = self.node._candidates[0]
            self.node.revoke()
            eventually(lambda: first not in self.node._candidates)
            token = self.node.grant()
        self.assertTrue(worker.entered.wait(PATIENCE))
        self.assertTrue(worker.lead.may_act())
        self.assertEqual(worker.lead.token, token)

    def test_a_final_refusal_is_an_error(self):
        refusal = ("observer", "this node has no vote, so it cannot lead")
        threading.Thread(target=self.node.lose, args=refusal).start()
        with self.assertRaisesRegex(bellwether.Error, "has no vote"):
            with bellwether.lead("jobs", run_dir=self.node.run_dir):
                self.fail("it does not lead")

    def test_the_daemon_says_which_refusal_is_final(self):
        self.assertIsInstance(refusal_of({"reason": "of_a_later_version", "text": "", "final": True}), bellwether.Error)
        self.assertIsInstance(refusal_of({"reason": "observer", "text": "", "final": False}), ConnectionError)

    def test_an_exception_ends_the_leadership_without_a_word_that_the_work_has_stopped(self):
        threading.Thread(target=self.node.grant).start()
        with self.assertRaises(ZeroDivisionError):
            with bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
                raise ZeroDivisionError
        self.assertFalse(lead.may_act())
        eventually(lambda: not self.node._candidates)
        self.assertFalse(self.node.has_stopped(lead.token))

    def test_an_orderly_end_says_stopped_only_when_the_last_deadline_has_passed(self):
        threading.Thread(target=self.node.grant, args=[600]).start()
        with self.assertRaises(SystemExit), bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
            raise SystemExit
        self.node.extend(9000)
        self.assertEqual((lead.may_act(), lead.seconds_left()), (False, 0))
        time.sleep(0.05)
        self.assertFalse(self.node.has_stopped(lead.token))
        self.let_pass(601)
        self.node.extend(9000)
        self.node.await_stopped(lead.token)

    def test_a_forked_child_neither_acts_nor_says_that_the_work_has_stopped(self):
        threading.Thread(target=self.node.grant).start()
        with bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
            child = os.fork()
            if child == 0:
                may_act = lead.may_act()
                lead.__exit__(None, None, None)
                os._exit(may_act)
            self.assertEqual(os.waitpid(child, 0)[1], 0)
            time.sleep(0.05)
            self.assertTrue(lead.may_act())
            self.assertFalse(self.node.has_stopped(lead.token))
        self.node.await_stopped(lead.token)

    def test_serves_one_block(self):
        worker, _ = self.begin()
        worker.leave.set()
        worker.join(PATIENCE)
        with self.assertRaisesRegex(bellwether.Error, "for each `with`"):
            worker.lead.__enter__()

    def test_a_lead_is_true_only_once_it_is_entered(self):
        worker = self.start()
        self.node.grant()
        self.assertTrue(worker.entered.wait(PATIENCE))
        self.assertTrue(worker.lead)
        self.assertRaises(TypeError, bool, bellwether.lead("one"))


class AsyncLeadTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)

    async def test_leads_while_the_block_runs(self):
        threading.Thread(target=self.node.grant).start()
        async with bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
            self.assertTrue(lead.may_act())
            self.node.revoke()
            while lead.may_act():
                await asyncio.sleep(0.005)
            self.assertFalse(self.node.has_stopped(lead.token))
        self.assertTrue(self.node.has_stopped(lead.token))

    async def test_the_end_can_be_awaited_also_after_a_cancelled_wait(self):
        threading.Thread(target=self.node.grant).start()
        async with bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(lead.ended(), 0.01)
            self.node.revoke(reason="drain")
            self.assertEqual(await lead.ended(), "drain")

    async def test_it_does_not_need_the_executor_of_the_loop(self):
        loop, is_free = asyncio.get_running_loop(), threading.Event()
        loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(1))
        busy = loop.run_in_executor(None, is_free.wait, PATIENCE)
        threading.Thread(target=self.node.grant).start()
        async with bellwether.lead("jobs", run_dir=self.node.run_dir) as lead:
            pass
        is_free.set()
        self.assertTrue(self.node.has_stopped(lead.token))
        self.assertTrue(await busy)

    async def test_a_cancelled_task_stands_no_more(self):
        async def work():
            async with bellwether.lead("jobs", run_dir=self.node.run_dir):
                self.fail("it does not lead")

        task = asyncio.create_task(work())
        while not self.node._candidates:
            await asyncio.sleep(0.005)
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        while self.node._candidates:
            await asyncio.sleep(0.005)


if __name__ == "__main__":
    unittest.main()
