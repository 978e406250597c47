"""A call that waits: it is told to stop, gives up, or sits in an event loop that is blocked."""

import asyncio
import threading
import unittest
from unittest import mock

import bellwether
from bellwether import _lead, _platform
from bellwether._cause import Cause
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually


class Node(FakeNode):
    """It keeps each `stopped`."""

    def __init__(self):
        self.stops = []
        super().__init__()

    def _stop(self, request, query):
        self.stops.append({name: value for name, value in query.items() if name != "secret"})
        super()._stop(request, query)


UNUSED, CLEAN = {"unused": "1"}, {"unused": "1", "status": "143"}


class _Case(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.node = Node()
        self.addCleanup(self.node.__exit__)

    def lead(self, **wishes):
        return bellwether.lead("jobs", run_dir=self.node.run_dir, **wishes)

    def once(self, **wishes):
        return bellwether.once("report", per="1d", run_dir=self.node.run_dir, **wishes)

    def patch(self, *what):
        patch = mock.patch.object(*what)
        patch.start()
        self.addCleanup(patch.stop)

    def when_it_waits(self, action):
        threading.Thread(target=lambda: eventually(lambda: self.node._candidates) and action()).start()

    async def begin(self, call):
        """Returns a task that waits in the call. Its result is the token of the block."""
        async def enter():
            async with call as lead:
                self.assertTrue(lead.may_act())
                return lead.token

        task = asyncio.create_task(enter())
        while not self.node._candidates:
            await asyncio.sleep(0.005)
        return task


class StopTest(_Case):
    def test_an_event_that_is_set_already_keeps_the_call_from_asking(self):
        stop = threading.Event()
        stop.set()
        self.patch(self.node, "_lead")
        for call in self.lead, self.once:
            with self.assertRaises(bellwether.Stopped) as caught, call(stop=stop):
                self.fail("the block does not run")
        self.assertIsInstance(caught.exception, bellwether.Error)
        self.assertNotIsInstance(caught.exception, TimeoutError)
        self.node._lead.assert_not_called()

    def test_it_ends_the_wait_of_a_thread_with_a_clean_stop(self):
        stop, raised = threading.Event(), []

        def serve():
            try:
                with self.lead(stop=stop):
                    pass
            except bellwether.Stopped as error:
                raised.append(error)

        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        eventually(lambda: self.node._candidates)
        stop.set()
        thread.join(PATIENCE)
        self.assertEqual((len(raised), self.node.stops), (1, [CLEAN]))

    def test_it_ends_the_wait_for_a_daemon(self):
        self.node.vanish()
        stop = threading.Event()
        self.patch(_lead.log, "warning", lambda *_: stop.set())
        with self.assertRaises(bellwether.Stopped), self.lead(stop=stop):
            self.fail("the block does not run")

    def test_it_ends_no_work_that_has_begun(self):
        for call in self.lead, self.once:
            stop = threading.Event()
            self.when_it_waits(self.node.grant)
            with call(stop=stop) as lead:
                stop.set()
                self.assertIsNone(lead.wait(0.5))
                self.assertTrue(lead.may_act())
            eventually(lambda: not self.node._candidates)

    def test_a_wrong_event_is_refused(self):
        with self.assertRaisesRegex(TypeError, "threading.Event"):
            self.lead(stop=True)
        with self.assertRaisesRegex(TypeError, "needs `async with`"), self.lead(stop=mock.Mock(asyncio.Event)):
            self.fail("the block does not run")

    async def test_both_kinds_of_event_end_the_wait_of_a_task_even_beside_a_grant(self):
        for event in threading.Event, asyncio.Event:
            for call, report in (self.lead, CLEAN), (self.once, UNUSED):
                stop = event()
                task = await self.begin(call(stop=stop))
                token = self.node.grant()
                stop.set()
                with self.assertRaises(bellwether.Stopped):
                    await task
                self.assertEqual((self.node.stops.pop(), self.node.has_started(token)), (report, False))
                eventually(lambda: not self.node._candidates)


class BlockedLoopTest(_Case):
    """Whatever these tests do without `await` blocks the loop."""

    def setUp(self):
        super().setUp()
        self.patch(_lead, "LONGEST_OFFER", 0)

    async def test_the_grant_goes_back_and_the_call_stands_again_when_the_loop_runs(self):
        call = self.lead(stuck_after=PATIENCE)
        task = await self.begin(call)
        with self.assertLogs("bellwether") as logs:
            first = self.node.grant()
            self.node.await_stopped(first)
            eventually(lambda: logs.output and not self.node._candidates)
        self.assertIn("event loop", logs.output[0])
        threading.Event().wait(0.6)
        self.assertEqual((self.node.stops, self.node._candidates, call.may_act()), ([UNUSED], [], False))
        self.patch(_lead, "LONGEST_OFFER", PATIENCE)
        self.when_it_waits(self.node.grant)
        self.assertEqual(await task, first + 1)

    async def test_no_other_thread_may_act_with_a_grant_that_was_not_taken_up(self):
        self.patch(_lead, "LONGEST_OFFER", PATIENCE)
        call = self.lead()
        task = await self.begin(call)
        token = self.node.grant()
        eventually(lambda: call._offer)
        self.assertEqual((call.may_act(), call.seconds_left(), call.token), (False, 0, 0))
        self.assertEqual(await task, token)

    async def test_a_job_keeps_its_grant(self):
        call = self.once()
        task = await self.begin(call)
        token = self.node.grant()
        eventually(lambda: call._job._offer)
        threading.Event().wait(0.6)
        self.assertEqual((self.node.stops, self.node.has_started(token)), ([], False))
        self.assertEqual((await task, self.node.status(token)), (token, 0))

    async def test_a_job_that_is_cancelled_beside_its_grant_gives_the_slot_back(self):
        call = self.once()
        task = await self.begin(call)
        token = self.node.grant()
        eventually(lambda: call._job._offer)
        threading.Event().wait(0.6)
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        self.assertEqual((self.node.stops, self.node.has_started(token)), ([UNUSED], False))


class CauseTest(_Case):
    def test_a_timeout_gives_the_last_cause_and_guesses_none(self):
        self.now = 0
        self.patch(_platform, "now", lambda: self.now)
        heard, hear = [], Cause.hear
        self.patch(Cause, "hear", lambda cause, line: (hear(cause, line), heard.append(line["event"])))
        for reasons, end in ([], "s$"), (["of_a_later_version"], "s: why$"), (["drained", "not_leading"], "s$"):
            call = self.lead(timeout=0.01)
            heard.clear()

            def tell():
                for reason in reasons:
                    self.node._say("pending", reason=reason, text="why")
                eventually(lambda: "joined" in heard and heard.count("pending") == len(reasons))
                self.now += 1

            self.when_it_waits(tell)
            with self.assertRaisesRegex(bellwether.Timeout, f"within 0.01 {end}"), call:
                self.fail("the block does not run")
            eventually(lambda: not self.node._candidates)
        self.assertEqual(self.node.stops, 3 * [UNUSED])

    def test_it_is_logged_after_a_minute_and_when_it_changes_but_not_by_a_job(self):
        story = [(0, "joined", ""), (1, "pending", "no_majority"), (2, "pending", "drained"), (59, "alive", ""),
                 (60, "alive", ""), (61, "alive", ""), (62, "pending", "paused"), (63, "pending", "not_leading"),
                 (64, "pending", "drained"), (65, "granted", "")]
        ended = "the cause of the wait has ended"
        of_service = [(60, "waiting to lead: drained"), (62, "waiting to lead: paused"), (63, ended),
                      (64, "waiting to lead: drained"), (65, ended)]
        self.patch(_platform, "now", lambda: self.now)
        self.patch(_lead.log, "warning", lambda _, election, text: logged.append((self.now, text)))
        for is_job, wanted in (False, of_service), (True, []):
            cause, logged = Cause("jobs", is_job, 0), []
            for self.now, event, reason in story:
                cause.hear({"event": event, "reason": reason, "text": reason})
            self.assertEqual(logged, wanted)

    def test_none_is_logged_in_the_first_five_seconds_of_a_stream(self):
        story = [(100, "joined", ""), (100, "pending", "no_majority"), (104, "pending", "drained"), (105, "alive", "")]
        self.patch(_platform, "now", lambda: self.now)
        self.patch(_lead.log, "warning", lambda _, election, text: logged.append((self.now, text)))
        cause, logged = Cause("jobs", False, 0), []
        for self.now, event, reason in story:
            cause.hear({"event": event, "reason": reason, "text": reason})
        self.assertEqual(logged, [(105, "waiting to lead: drained")])


if __name__ == "__main__":
    unittest.main()
