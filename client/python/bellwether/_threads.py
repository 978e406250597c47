"""The threads of this package."""

from __future__ import annotations

import asyncio
import concurrent.futures
import threading
from collections.abc import Callable

NAME = "bellwether"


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

    threading.Thread(target=run, name=name, daemon=True).start()
    return done


async def aside(function: Callable[[], object]) -> None:
    """Neither blocks the event loop nor waits for its executor. It is done even if the task is cancelled."""
    await asyncio.wrap_future(start(function))


def are_alone() -> bool:
    """Whether the program has no threads but this one and those that serve sessions."""
    return all(thread is threading.current_thread() or thread.name == NAME for thread in threading.enumerate())
