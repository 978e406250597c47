"""The headers with which a call says what only the program knows."""

import asyncio
import concurrent.futures
import contextlib
import enum
import gc
import os
import threading
import unittest
import weakref
from unittest import mock

import bellwether
from bellwether import _nesting
from bellwether.testing import FakeNode
from tests.test_lead import eventually


class _Case(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.pool = concurrent.futures.ThreadPoolExecutor(20)
        self.addCleanup(self.pool.shutdown)
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)
        self.requests = []
        lead = self.node._lead

        def note(request, *more):
            self.requests.append((request.name, request.headers))
            lead(request, *more)

        self.node._lead = note

    def marked(self, header):
        return [name for name, headers in self.requests if headers.get(header) == "1"]

    def lock(self, name):
        self.pool.submit(self.node.grant)
        return bellwether.lock(name, run_dir=self.node.run_dir)


class LockCallTest(_Case):
    def words_of(self, name):
        """Without the tokens."""
        with self.lock(name):
            return [word.split(":")[0] for word in self.requests[-1][1]["Lock-Call"].split()]

    def test_a_with_on_the_stack_is_blocked_also_through_context_managers_of_the_program(self):
        @contextlib.contextmanager
        def generated():
            with self.lock("generated"):
                yield

        class Wrapped:
            def __enter__(wrapper):
                wrapper.held = self.lock("wrapped").__enter__()

            def __exit__(wrapper, *error):
                wrapper.held.__exit__(*error)

        with self.lock("plain"), generated(), Wrapped():
            self.assertEqual(self.words_of("inner"), ["blocks=plain", "blocks=generated", "blocks=wrapped", "endless"])

    def test_a_lock_that_another_thread_could_leave_is_not_blocked(self):
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.lock("stacked"))
            stack.push(self.lock("by-hand").__enter__())
            self.assertEqual(self.words_of("inner"), ["inside=stacked", "inside=by-hand", "endless"])

    def test_a_task_does_not_block_the_with_around_its_loop(self):
        async def take():
            async with self.lock("own"), self.lock("inner"):
                return self.requests[-1][1]["Lock-Call"]

        with self.lock("around"):
            self.assertRegex(asyncio.run(take()), r"^inside=around:\d+ blocks=own:\d+ endless$")

    def test_a_member_of_an_enum_is_named_by_its_value(self):
        class Locks(str, enum.Enum):
            STOCK = "stock"

        with self.lock(Locks.STOCK):
            self.assertEqual(self.words_of("inner"), ["blocks=stock", "endless"])

    def test_a_nested_call_keeps_no_variable_of_its_caller_alive(self):
        def export():
            local = threading.Event()
            with self.lock("source"), self.lock("target"):
                return weakref.ref(local)

        gc.disable()
        self.addCleanup(gc.enable)
        self.assertIsNone(export()())

    def test_only_the_innermost_32_locks_are_named(self):
        with contextlib.ExitStack() as stack:
            for number in range(34):
                stack.enter_context(self.lock(f"n{number}"))
            self.assertEqual(self.words_of("inner")[:-1], [f"inside=n{number}" for number in range(2, 34)])


class InnerLockTest(_Case):
    def take(self, name):
        with self.lock(name):
            pass

    def test_only_a_call_inside_a_lock_of_its_own_thread_is_marked(self):
        with self.lock("outer"):
            with self.lock("inner"):
                self.take("innermost")
            self.take("second")
            self.pool.submit(self.take, "other-thread").result()
        self.take("afterwards")
        self.assertEqual(self.marked("Inner-Lock"), ["inner", "innermost", "second"])

    def test_a_lock_that_has_ended_with_an_error_or_was_never_granted_marks_nothing(self):
        with contextlib.suppress(ZeroDivisionError), self.lock("fails"):
            raise ZeroDivisionError
        self.take("after-error")
        self.node.announce("b")
        with self.assertRaises(bellwether.Timeout), bellwether.lock("busy", timeout=0, run_dir=self.node.run_dir):
            pass
        self.take("after-timeout")
        self.assertEqual(self.marked("Inner-Lock"), [])

    async def test_a_task_and_a_thread_inherit_the_lock_that_has_begun_them(self):
        async def take():
            async with self.lock("task"):
                pass

        async with self.lock("outer"):
            await asyncio.create_task(take())
            await asyncio.to_thread(self.take, "thread")
        self.assertEqual(self.marked("Inner-Lock"), ["task", "thread"])

    async def crawl(self, pages):
        """Each task holds a lock until the next task has its own, and then takes one more inside."""
        async def visit(page, has_lock, before):
            async with self.lock(f"page-{page}"):
                has_lock.set()
                await before
                async with self.lock(f"store-{page}"):
                    pass
                if page + 1 < pages:
                    next_has_lock = asyncio.Event()
                    tasks.append(asyncio.create_task(visit(page + 1, next_has_lock, asyncio.current_task())))
                    await next_has_lock.wait()

        tasks = [asyncio.create_task(visit(0, asyncio.Event(), asyncio.sleep(0)))]
        for task in tasks:
            await task
        return tasks[-1]

    async def test_a_chain_of_tasks_is_marked_only_under_its_outermost_lock_but_each_may_nest_its_own(self):
        await self.crawl(4)
        self.assertEqual(self.marked("Inner-Lock"), ["store-0", "page-1", "store-1", "store-2", "page-3", "store-3"])

    async def test_a_chain_of_tasks_keeps_no_past_locks_alive(self):
        def count():
            gc.collect()
            return sum(isinstance(each, _nesting.Nest) for each in gc.get_objects())

        before = count()
        last = await self.crawl(20)
        await asyncio.to_thread(eventually, lambda: count() <= before + 4)
        self.assertTrue(last.done())

    async def test_a_call_that_asks_again_after_the_end_of_the_outer_lock_is_marked_no_more(self):
        async def take():
            async with bellwether.lock("late", run_dir=self.node.run_dir):
                pass

        async with self.lock("outer"):
            late = asyncio.create_task(take())
            await asyncio.to_thread(eventually, lambda: self.marked("Inner-Lock"))
        await asyncio.to_thread(self.node.lose)
        await asyncio.to_thread(self.node.grant)
        await late
        self.assertEqual(([name for name, _ in self.requests], self.marked("Inner-Lock")),
                         (["outer", "late", "late"], ["late"]))

    def test_a_forked_child_is_not_inside_the_lock_of_its_parent(self):
        with self.lock("outer"), mock.patch.object(os, "getpid", return_value=os.getpid() + 1):
            self.assertFalse(_nesting.Nest("inner", is_async=False).is_inner())


class ServiceTest(_Case):
    async def test_only_the_calls_for_a_service_say_that_they_are_one(self):
        def granted():
            self.pool.submit(self.node.grant)
            return {"run_dir": self.node.run_dir}

        bellwether.lead_service("service", lambda _: None, stop=threading.Event(), **granted())
        await bellwether.lead_service_async("async", lambda _: asyncio.sleep(0), **granted())
        async with bellwether.lead("one-off", **granted()):
            pass
        async with self.lock("lock"):
            pass
        self.assertEqual((len(self.requests), self.marked("Service")), (4, ["service", "async"]))
