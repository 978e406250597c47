"""lead_service() and lead_service_async(), with a fake node."""

from __future__ import annotations

import asyncio
import concurrent.futures
import queue
import threading
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import bellwether
from bellwether import _leadership, _service, _threads
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually


class Node(FakeNode):
    """It keeps each report as its name and its status."""

    def __init__(self) -> None:
        self.reports: list[tuple[str, str | None]] = []
        super().__init__()

    def _stop(self, request: Any, query: Any) -> None:
        self.reports.append(("stopped", query.get("status")))
        super()._stop(request, query)

    def _note(self, request: Any) -> None:
        self.reports.append(("ended", request.path.partition("status=")[2].partition("&")[0]))
        super()._note(request)


class SyncTest(unittest.TestCase):
    """The test plays the work: the work ends when the test hands it a last step."""

    def setUp(self) -> None:
        self.node = Node()
        self.addCleanup(self.node.__exit__)
        self.stop = threading.Event()
        self.leads: queue.SimpleQueue[bellwether.Lead] = queue.SimpleQueue()
        self.last_steps: queue.SimpleQueue[Callable[[], object]] = queue.SimpleQueue()
        self.addCleanup(self.last_steps.put, int)
        self.addCleanup(self.stop.set)
        self.warning, self.exception = self.patch(_leadership.log, "warning"), self.patch(_leadership.log, "exception")

    def patch(self, *what: Any) -> Any:
        patch = mock.patch.object(*what)
        self.addCleanup(patch.stop)
        return patch.start()

    def work(self, lead: bellwether.Lead) -> None:
        self.leads.put(lead)
        self.last_steps.get()()

    def call(self, **options: Any) -> None:
        bellwether.lead_service("jobs", self.work, **options)

    def start(self, **options: Any) -> concurrent.futures.Future[None]:
        return _threads.start(lambda: self.call(**{"run_dir": self.node.run_dir, "stop": self.stop, **options}), "call")

    def grant(self) -> bellwether.Lead:
        token = self.node.grant(3600)
        lead = self.leads.get(timeout=PATIENCE)
        self.assertEqual((lead.token, lead.may_act()), (token, True))
        return lead

    def end_work(self, last_step: Callable[[], object] = int) -> None:
        """Waits for the end of the session, so that the next grant goes to a new one."""
        sessions = list(self.node._candidates)
        self.last_steps.put(last_step)
        eventually(lambda: not any(each in self.node._candidates for each in sessions))

    def test_the_work_runs_again_after_a_revoke_a_loss_and_a_restart(self) -> None:
        self.start(metadata={"by": "me"})
        for end in self.node.revoke, self.node.lose, lambda: (self.node.extend(0.01), self.node.vanish()):
            lead = self.grant()
            end()
            self.assertIsNotNone(lead.wait(PATIENCE))
            self.end_work()
        self.node.appear()
        self.grant()
        self.assertEqual(self.node.metadata, {"by": "me"})

    def test_stop_wakes_the_work_and_the_clean_stop_waits_for_its_step(self) -> None:
        call, lead = self.start(), self.grant()
        self.stop.set()
        self.assertEqual(lead.wait(PATIENCE), "left")
        self.node.extend(7200)
        eventually(lambda: lead.seconds_left() > 3600)
        self.assertEqual((call.done(), self.node.reports), (False, []))
        self.end_work()
        call.result(PATIENCE)
        self.assertEqual(self.node.reports, [("stopped", "143")])

    def test_no_step_begins_after_stop(self) -> None:
        self.patch(_service._Term, "_follow_stop")
        _, lead = self.start(), self.grant()
        self.stop.set()
        self.assertFalse(lead.may_act())

    def test_work_that_looks_only_at_the_event_stops_cleanly(self) -> None:
        self.patch(_service._Term, "_follow_stop")
        call, _ = self.start(), self.grant()
        self.end_work(self.stop.set)
        call.result(PATIENCE)
        self.assertEqual(self.node.reports, [("stopped", "143")])

    def test_stop_during_the_last_step_of_a_hand_over_is_a_clean_stop_too(self) -> None:
        call, lead = self.start(), self.grant()
        self.node.revoke()
        lead.wait(PATIENCE)
        self.end_work(self.stop.set)
        call.result(PATIENCE)
        self.assertEqual(self.node.reports, [("stopped", "143")])

    def test_a_standby_returns_with_a_clean_stop(self) -> None:
        call = self.start()
        eventually(lambda: self.node._candidates)
        self.stop.set()
        call.result(PATIENCE)
        eventually(lambda: self.node.reports == [("stopped", "143")])

    def test_work_that_returns_as_the_leader_ends_the_call(self) -> None:
        call, _ = self.start(stop=None), self.grant()
        self.end_work()
        call.result(PATIENCE)
        self.assertEqual(self.node.reports, [("stopped", None)])

    def test_an_error_of_the_leader_is_reported_logged_and_raised(self) -> None:
        for releases, report in (False, "ended"), (True, "stopped"):
            call, _ = self.start(release_on_error=releases), self.grant()
            self.end_work(lambda: 1 / 0)
            self.assertRaises(ZeroDivisionError, call.result, PATIENCE)
            self.assertEqual(self.node.reports.pop(), (report, "1"))
        self.assertEqual(self.exception.call_count, 2)

    def test_a_stopped_of_the_work_is_not_taken_for_that_of_the_call(self) -> None:
        other = threading.Event()
        other.set()
        call, _ = self.start(), self.grant()
        self.end_work(bellwether.lock("inner", stop=other).__enter__)
        self.assertRaises(bellwether.Stopped, call.result, PATIENCE)
        self.exception.assert_called_once()

    def test_an_error_after_the_end_is_only_logged_and_frees_no_token(self) -> None:
        call = self.start()
        for end in self.node.revoke, self.stop.set:
            lead = self.grant()
            end()
            lead.wait(PATIENCE)
            self.end_work(lambda: 1 / 0)
        call.result(PATIENCE)
        self.assertEqual((self.exception.call_count, self.node.reports), (2, [("ended", "143")]))

    def test_release_on_error_does_not_cover_an_error_after_stop(self) -> None:
        call, _ = self.start(release_on_error=True), self.grant()
        self.stop.set()
        self.end_work(lambda: 1 / 0)
        call.result(PATIENCE)
        self.assertEqual(self.node.reports, [("ended", "143")])

    def test_the_grace_begins_with_stop(self) -> None:
        _, lead = self.start(grace=7200, stuck_after=3600), self.grant()
        self.stop.set()
        lead.wait(PATIENCE)
        self.assertGreater(lead._stuck_at(), lead._asked_at + 7000)

    def test_a_timeout_and_a_final_refusal_reach_the_caller(self) -> None:
        call = self.start()
        self.node.lose("forbidden", "this user may not lead")
        self.assertRaisesRegex(bellwether.Error, "may not lead", call.result, PATIENCE)
        self.assertRaises(bellwether.Timeout, self.start(timeout=0.01).result, PATIENCE)
        self.exception.assert_not_called()


class AsyncTest(SyncTest):
    """The same stories, with the work in a thread."""

    def call(self, **options: Any) -> None:
        async def main() -> None:
            self.loop, self.task = asyncio.get_running_loop(), asyncio.current_task()
            await bellwether.lead_service_async("jobs", lambda lead: asyncio.to_thread(self.work, lead), **options)

        asyncio.run(main())

    def cancel_call(self) -> None:
        self.loop.call_soon_threadsafe(self.task.cancel)

    def test_an_event_of_asyncio_ends_the_call(self) -> None:
        async def work(lead: bellwether.Lead) -> None:
            stops[0].set()
            self.assertEqual(await lead.ended(), "left")

        async def main() -> None:
            stops.append(asyncio.Event())
            await bellwether.lead_service_async("jobs", work, stop=stops[0], run_dir=self.node.run_dir)

        stops: list[asyncio.Event] = []
        _threads.start(self.node.grant)
        asyncio.run(asyncio.wait_for(main(), PATIENCE))
        self.exception.assert_not_called()
        self.assertEqual(self.node.reports, [("stopped", "143")])

    def test_a_call_that_is_cancelled_again_and_again_waits_for_the_work(self) -> None:
        call, lead = self.start(stop=None), self.grant()
        for _ in range(3):
            self.cancel_call()
            self.assertEqual(lead.wait(PATIENCE), "left")
            asyncio.run_coroutine_threadsafe(asyncio.sleep(0.01), self.loop).result(PATIENCE)
        self.assertEqual((call.done(), self.node.reports), (False, []))
        self.end_work()
        self.assertIsInstance(call.exception(PATIENCE), asyncio.CancelledError)
        self.assertEqual(self.node.reports, [("stopped", "143")])

    def test_a_cancelled_standby_stops_cleanly(self) -> None:
        call = self.start(stop=None)
        eventually(lambda: self.node._candidates)
        self.cancel_call()
        self.assertIsInstance(call.exception(PATIENCE), asyncio.CancelledError)
        eventually(lambda: self.node.reports == [("stopped", "143")])

    def test_the_token_stays_if_the_loop_cancels_the_work(self) -> None:
        call, _ = self.start(release_on_error=True), self.grant()
        self.loop.call_soon_threadsafe(lambda: [task.cancel() for task in asyncio.all_tasks()])
        eventually(lambda: self.node.reports)
        self.last_steps.put(int)
        self.assertIsInstance(call.exception(PATIENCE), asyncio.CancelledError)
        self.assertEqual(self.node.reports, [("ended", "143")])

    def test_work_that_obeys_a_revoke_with_a_cancellation_runs_again(self) -> None:
        async def work(lead: bellwether.Lead) -> None:
            self.leads.put(lead)
            await lead.ended()
            raise asyncio.CancelledError

        _threads.start(lambda: asyncio.run(
            bellwether.lead_service_async("jobs", work, stop=self.stop, run_dir=self.node.run_dir)))
        self.grant()
        self.node.revoke()
        eventually(lambda: len(self.node._candidates) == 2)  # The first session keeps its token until the deadline.
        self.grant()


class MistakesTest(unittest.TestCase):
    def test_they_are_named_before_the_process_leads(self) -> None:
        with self.assertRaisesRegex(TypeError, "lead_service_async"):
            bellwether.lead_service("jobs", asyncio.sleep)
        with self.assertRaisesRegex(TypeError, "work must be a function"):
            bellwether.lead_service("jobs", None)
        with self.assertRaisesRegex(TypeError, "work must be a function"):
            asyncio.run(bellwether.lead_service_async("jobs", None))
        with self.assertRaisesRegex(TypeError, "threading.Event"):
            bellwether.lead_service("jobs", print, stop=bellwether.stop_at_signals)
        with self.assertRaisesRegex(TypeError, "threading.Event"):
            asyncio.run(bellwether.lead_shards_async("orders", 2, asyncio.sleep, stop=True))


class FakeNodeTest(unittest.TestCase):
    def test_a_service_has_started_no_job_and_its_clean_stop_has_no_status(self) -> None:
        stop = threading.Event()

        def work(lead: bellwether.Lead) -> None:
            lead.may_act()
            eventually(lambda: start.called)
            stop.set()

        with concurrent.futures.ThreadPoolExecutor() as pool, FakeNode() as node:
            with mock.patch.object(node, "_start", wraps=node._start) as start:
                token = pool.submit(node.grant)
                bellwether.lead_service("jobs", work, stop=stop, stuck_after=3600, run_dir=node.run_dir)
            node.await_stopped(token.result())
            self.assertEqual((node.has_started(token.result()), node.status(token.result())), (False, None))


if __name__ == "__main__":
    unittest.main()
