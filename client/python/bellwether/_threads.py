"""The threads of this package."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import math
import threading
import time
from collections.abc import Callable, Iterator

NAME = "bellwether"
# Seconds. The kernel may give a signal to any thread, and Python runs its handler only when the main thread wakes. So
# that thread never sleeps for longer than this.
LOOK_EVERY = 0.2


class NoThread(RuntimeError):
    """The process cannot start a further thread now."""


def start(function: Callable[[], object], name: str = NAME) -> concurrent.futures.Future[None]:
    """Calls it in a new thread. The future cannot be cancelled."""
    done: concurrent.futures.Future[None] = concurrent.futures.Future()
    done.set_running_or_notify_cancel()

    def run() -> None:
        try:
            function()
        except BaseException as error:
            done.set_exception(error)
        else:
            done.set_result(None)

    try:
        threading.Thread(target=run, name=name, daemon=True).start()
    except RuntimeError as error:
        raise NoThread(*error.args) from None
    return done


async def aside(function: Callable[[], object]) -> None:
    """Neither blocks the event loop nor waits for its executor. It is done even if the task is cancelled."""
    with waking_loop():
        await asyncio.wrap_future(start(function))


async def clean_up(function: Callable[[], object], may_block: Callable[[], bool] = lambda: True) -> None:
    """Like aside(), for the call that gives up a lead. If that were left out, the process would lead for ever.

    So without a further thread, the call blocks the event loop, as soon as `may_block` says that it needs no task.
    """
    try:
        return await aside(function)
    except NoThread:
        while not may_block():
            await asyncio.sleep(LOOK_EVERY)
    function()


def wait(until: Callable[[float | None], object], timeout: float | None = None) -> None:
    """Calls `until` with a time limit, until it returns a true value or `timeout` has passed."""
    if threading.current_thread() is not threading.main_thread():
        until(None if timeout is None or timeout >= threading.TIMEOUT_MAX else timeout)
        return
    end = time.monotonic() + (math.inf if timeout is None else timeout)
    while not until(min(LOOK_EVERY, end - time.monotonic())) and time.monotonic() < end:
        pass


@contextlib.contextmanager
def waking_loop(look: Callable[[], object] = lambda: None) -> Iterator[None]:
    """A signal wakes the event loop by itself only if its handler was set with add_signal_handler()."""
    loop = asyncio.get_running_loop()
    timer: asyncio.TimerHandle

    def wake() -> None:
        nonlocal timer
        look()
        timer = loop.call_later(LOOK_EVERY, wake)

    timer = loop.call_later(LOOK_EVERY, wake)
    try:
        yield
    finally:
        timer.cancel()


def are_alone() -> bool:
    """Whether the program has no threads but this one and those that serve sessions."""
    return all(thread is threading.current_thread() or thread.name == NAME for thread in threading.enumerate())
