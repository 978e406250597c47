"""Notices work that would do nothing."""

from __future__ import annotations

import inspect
import sys
import threading

from bellwether._node import Error


class NotRun(TypeError):
    """The work has returned an object whose code never ran."""


def check_not_imported_by_pool() -> None:
    """A process of a pool would wait as a standby during its start, and the leader would wait for that process."""
    process = sys.modules.get("multiprocessing.process")
    is_starting = process is not None and getattr(process.current_process(), "_inheriting", False)
    if is_starting and threading.current_thread() is threading.main_thread():
        raise Error('a process of a pool imports this file, and would never get to its tasks: put the call below '
                    '`if __name__ == "__main__":`')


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
