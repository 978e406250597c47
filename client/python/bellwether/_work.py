"""Notices a call of the work that has done nothing."""

from __future__ import annotations

import inspect


class NotRun(TypeError):
    """The work has returned an object whose code never ran."""


def check_result(result: object) -> None:
    """A lambda or a decorator can hide an `async def` or a `yield`, so only the result shows the mistake."""
    if inspect.iscoroutine(result) and inspect.getcoroutinestate(result) == inspect.CORO_CREATED:
        result.close()
        raise NotRun(f"the work has returned the coroutine {result.__qualname__}() without running it: for an `async "
                     "def`, call lead_service_async() or lead_shards_async(), and let each async wrapper await it")
    if inspect.isasyncgen(result) or (inspect.isgenerator(result)
                                      and inspect.getgeneratorstate(result) == inspect.GEN_CREATED):
        raise NotRun(f"the work has returned the generator {result.__qualname__}() without running it: write a "
                     "function without `yield`")
