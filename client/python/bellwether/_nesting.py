"""Knows whether a call for a lock comes from inside another lock. The daemon serves such a call even at a drain."""

from __future__ import annotations

import asyncio
import contextvars
import os
import threading


class Nest:
    """The place of one call among the locks of its thread or task.

    A task inherits the locks of the code that has begun it, but only the outermost one counts. Otherwise tasks that
    begin each other under locks would hold up a drain for ever.
    """

    def __init__(self) -> None:
        self._caller = _caller()
        self._holding_pid = 0  # A child made by fork() would never see the end of the lock.
        self._outermost: Nest | None = None  # Of the whole context.
        self._own: Nest | None = None  # The outermost lock that the calling thread or task has taken itself.
        if around := _around.get():
            outermost = around._outermost or around
            self._outermost = outermost if outermost._is_held() else None
            self._own = around if around._is_held() and around._caller is self._caller else None

    def is_inner(self) -> bool:
        return any(outer and outer._is_held() for outer in (self._outermost, self._own))

    def enter(self) -> None:
        self._holding_pid = os.getpid()
        if not (self._own and self._own._is_held()):
            self._own = None  # A context must not keep a chain of past locks alive.
            _around.set(self)

    def leave(self) -> None:
        """Any thread may call it, so it does not touch the context."""
        self._holding_pid, self._caller = 0, None

    def _is_held(self) -> bool:
        return self._holding_pid == os.getpid()


def _caller() -> object:
    try:
        return asyncio.current_task() or threading.current_thread()
    except RuntimeError:  # No event loop runs in this thread.
        return threading.current_thread()


_around: contextvars.ContextVar[Nest | None] = contextvars.ContextVar("bellwether.lock", default=None)
