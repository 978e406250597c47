"""Knows inside which locks a call is made. The daemon serves an inner lock even at a drain, and finds a deadlock."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import os
import sys
import threading
import traceback
from types import FrameType

MOST_OUTER_LOCKS = 32  # The daemon takes no more names.
ENTER = {"__enter__", "__aenter__"}
GENERATOR = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR


class Nest:
    """The place of one call among the locks of its thread or task.

    A task inherits the locks of the code that has begun it, but only the outermost one counts. Otherwise tasks that
    begin each other under locks would hold up a drain for ever.
    """

    def __init__(self, name: str, is_async: bool) -> None:
        self._name = str.__str__(name)  # A member of an Enum would be formatted as its own name.
        self._token = 0
        self._thread = threading.current_thread()
        self._block: FrameType | None = None  # The frame of the `with`, while the lock is held.
        self._caller = _caller()
        self._blocked = self._locks_blocked_by_call(is_async)
        self._inherited = [each for each in _chain.get() if each._is_held()]
        self._holding_pid = 0  # A child made by fork() would never see the end of the lock.
        self._outermost: Nest | None = None  # Of the whole context.
        self._own: Nest | None = None  # The outermost lock that the calling thread or task has taken itself.
        if around := _around.get():
            outermost = around._outermost or around
            self._outermost = outermost if outermost._is_held() else None
            self._own = around if around._is_held() and around._caller is self._caller else None

    def is_inner(self) -> bool:
        return any(outer and outer._is_held() for outer in (self._outermost, self._own))

    def locks_around(self) -> list[str]:
        """The words of the header Lock-Call."""
        named = [("inside", each) for each in self._inherited if each not in self._blocked]
        named += [("blocks", each) for each in self._blocked]
        return [f"{kind}={each._name}:{each._token}" for kind, each in named if each._is_held()][-MOST_OUTER_LOCKS:]

    def enter(self, token: int, frame: FrameType) -> None:
        """`frame` has called __enter__ or __aenter__."""
        self._holding_pid, self._token, self._block = os.getpid(), token, _frame_of_block(frame)
        _held[self] = None
        _chain.set((*self._inherited, self))
        self._inherited, self._blocked = [], []
        if not (self._own and self._own._is_held()):
            self._own = None  # A context must not keep a chain of past locks alive.
            _around.set(self)

    def leave(self) -> None:
        """Any thread may call it, so it does not touch the context."""
        self._holding_pid, self._caller, self._block = 0, None, None
        _held.pop(self, None)

    def _is_held(self) -> bool:
        return self._holding_pid == os.getpid()

    def _locks_blocked_by_call(self, is_async: bool) -> list[Nest]:
        """Their holders certainly stand still while the present call waits.

        The same thread or task is not enough, because it may have passed its lock on, as with an ExitStack. So the
        `with` must be on the stack. An `async with` blocks only its task, and a plain one all coroutines of its thread.
        """
        held = [(each, each._block) for each in _held.copy()
                if (each._caller is self._caller if is_async else each._thread is self._thread)]
        # Without this frame: it would hold itself, and so keep the files and memory of all callers after their return.
        stack = {frame for frame, _ in traceback.walk_stack(sys._getframe(1))} if held else ()
        return [each for each, block in held if block and (block in stack or _is_coroutine(block) and not is_async)]


def _is_coroutine(frame: FrameType) -> bool:
    return bool(frame.f_code.co_flags & inspect.CO_COROUTINE)


def _frame_of_block(frame: FrameType) -> FrameType | None:
    """Looks through the program's own context managers. None if the lock was entered by hand, and not by `with`."""
    while (by := frame.f_back) and (frame.f_code.co_name in ENTER
                                    or frame.f_code.co_flags & GENERATOR and by.f_code.co_name in ENTER):
        frame = by
    return frame if ENTER.isdisjoint(frame.f_code.co_names) else None


def _caller() -> object:
    try:
        return asyncio.current_task() or threading.current_thread()
    except RuntimeError:  # No event loop runs in this thread.
        return threading.current_thread()


_held: dict[Nest, None] = {}  # In the order of their grants.
_chain: contextvars.ContextVar[tuple[Nest, ...]] = contextvars.ContextVar("bellwether.locks", default=())
_around: contextvars.ContextVar[Nest | None] = contextvars.ContextVar("bellwether.lock", default=None)
