"""Runs a function each time that this process leads, until the program is told to stop."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import os
import threading
from collections.abc import Awaitable, Callable, Iterator, Mapping
from datetime import timedelta
from types import TracebackType

from bellwether import _threads
from bellwether._lead import Lead, Stop, request_to_lead
from bellwether._leadership import warn_of_slow_stop
from bellwether._log import log
from bellwether._node import Folder, Stopped
from bellwether._outcome import CLEAN_STOP, Outcome, is_from_signal
from bellwether._pace import pace_of
from bellwether._work import check_not_imported_by_pool, check_result


def lead_service(election: str, work: Callable[[Lead], object], *, stop: threading.Event | None = None,
                 metadata: Mapping[str, object] | None = None, priority: int | None = None, forks: bool = False,
                 run_dir: Folder = None, timeout: float | None = None, stuck_after: float | None = None,
                 exit_when_stuck: bool = False, grace: float | timedelta | None = None,
                 release_on_error: bool = False) -> None:
    """Calls `work` in this thread each time that this process leads, also after a restart of the daemon.

    `work` must return when its leadership has ended, and only when all that it began has stopped.

    The event `stop` ends the leadership: may_act() turns false, and wait() wakes. The call returns when `work` has
    returned, or at once on a standby, and the mesh sees a clean stop. If `work` has not returned after `grace`, the
    process logs a warning, and keeps the lead.

    The call also ends if `work` returns or raises while it still leads. Such an error counts as in the block of lead(),
    is logged, and reaches the caller. An error after the end of the leadership is only logged. The other arguments are
    those of lead(), and `timeout` limits each wait.
    """
    if inspect.iscoroutinefunction(work):
        raise TypeError("for an `async def`, write `await bellwether.lead_service_async(...)`")
    _check_work(work)
    pace = pace_of(stuck_after, exit_when_stuck, grace, release_on_error, forks)
    asked = request_to_lead(election, metadata, priority, forks, pace)._replace(is_service=True)
    while True:
        term = _Term(asked, run_dir, timeout, pace, stop)
        with term.judging_errors(), term:
            check_result(work(term))
        if not term.ended_before_work:
            return


async def lead_service_async(election: str, work: Callable[[Lead], Awaitable[object]], *, stop: Stop = None,
                             metadata: Mapping[str, object] | None = None, priority: int | None = None,
                             forks: bool = False, run_dir: Folder = None, timeout: float | None = None,
                             stuck_after: float | None = None, exit_when_stuck: bool = False,
                             grace: float | timedelta | None = None, release_on_error: bool = False) -> None:
    """Like lead_service(), for an `async def`. `stop` may be a threading.Event or an asyncio.Event.

    A cancellation of the call does not cancel `work`. It ends the leadership like `stop`, and the call raises
    CancelledError when `work` has returned. If the event loop cancels `work` itself, as at the end of asyncio.run(), a
    step may go on in its thread, so the next leader waits for the last deadline.
    """
    _check_work(work)
    pace = pace_of(stuck_after, exit_when_stuck, grace, release_on_error, forks)
    asked = request_to_lead(election, metadata, priority, forks, pace)._replace(is_service=True)
    term = _Term(asked, run_dir, timeout, pace, stop)

    async def serve() -> None:
        nonlocal term
        while True:
            with term.judging_errors():
                async with term:
                    check_result(await work(term))
            if term.is_cancelled or not term.ended_before_work:
                return
            term = _Term(asked, run_dir, timeout, pace, stop)

    serving = asyncio.create_task(serve())  # A task of its own, which a cancellation of the call does not reach.
    cancellation: asyncio.CancelledError | None = None
    with _threads.waking_loop():
        while not serving.done():
            try:
                await asyncio.wait([serving])
            except asyncio.CancelledError as error:
                cancellation = error
                term.cancel()
    try:
        serving.result()
    finally:
        if cancellation:
            raise cancellation


def _check_work(work: object) -> None:
    """A standby would otherwise show this mistake only at a failover."""
    check_not_imported_by_pool()
    if not callable(work):
        raise TypeError(f"work must be a function that takes the leadership, not {work!r}")


class _StoppedAsStandby(Stopped):
    """It ends the call. A Stopped of the work, as from an inner lock, must not be taken for it."""


class _Term(Lead):
    """One leadership of a service. Unlike a plain Lead, it ends when `stop` is set."""

    is_cancelled = False  # The async call was cancelled, which counts like `stop`.
    ended_before_work = False  # The work had to stop, so its end does not end the call.
    _is_stopped = False  # `stop` came before the work ended, even if a hand-over had already ended the leadership.

    def may_act(self) -> bool:
        self._obey_stop()  # The thread that follows `stop` may not have run yet.
        return super().may_act()

    def cancel(self) -> None:
        was_cancelled, self.is_cancelled = self.is_cancelled, True
        self._obey_stop()
        self._tell_program()
        if self._stop is None and self._has_begun and not was_cancelled:  # Otherwise a thread follows `stop` already.
            with contextlib.suppress(_threads.NoThread):
                _threads.start(self._await_return)

    @contextlib.contextmanager
    def judging_errors(self) -> Iterator[None]:
        """Lets only those exceptions of the `with` block pass that the caller of the service must get."""
        try:
            yield
        except _StoppedAsStandby:
            pass
        except asyncio.CancelledError:  # Work that has to stop may obey in this way.
            if not self.ended_before_work:
                raise
        except Exception as error:
            if not self._has_begun or is_from_signal(error):
                raise
            if not self.ended_before_work:
                log.exception("the work of %s has failed", self._name)
                raise
            if not isinstance(error, Stopped):  # An inner call obeys `stop` in this way.
                log.exception("the work of %s has failed after its leadership had ended (%s)", self._name, self.reason)

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        try:
            self._obey_stop()
            self._catch_up()
            self.ended_before_work = self.reason is not None
        finally:
            super().__exit__(kind, error, trace)

    def _outcome_after(self, error: BaseException | None) -> Outcome:
        return CLEAN_STOP if self._is_stopped else super()._outcome_after(error)

    def _may_go_on_after(self, error: BaseException | None) -> bool:
        """After `stop`, an error may stem from a cancelled step, which `release_on_error` does not cover."""
        return error is not None if self._is_stopped else super()._may_go_on_after(error)

    def _must_stop(self) -> bool:
        return self.is_cancelled or self._stop is not None and self._stop.is_set()

    def _check_stop(self) -> None:
        if self._must_stop():
            raise _StoppedAsStandby

    def _obey_stop(self) -> None:
        if self._must_stop() and self._has_begun and os.getpid() == self._pid:
            with self._changed:
                self._is_stopped = True
                self._ask_to_stop("left")

    def _prepare(self) -> None:
        if self._stop is not None:
            _threads.start(self._follow_stop)

    async def _prepare_aside(self) -> None:
        self._prepare()

    def _follow_stop(self) -> None:
        """A thread cannot wait for an asyncio.Event, so it looks at one from time to time."""
        alarm = self._stop if isinstance(self._stop, threading.Event) else self._has_left
        while self.reason is None:
            alarm.wait(_threads.LOOK_EVERY)
            self._obey_stop()
        while not self._must_stop():  # A hand-over has ended the leadership, and `stop` may still follow.
            if self._has_left.wait(_threads.LOOK_EVERY):
                return
        self._await_return()

    def _await_return(self) -> None:
        """The daemon does not know of `stop`, so only this process can say that the work ignores the event."""
        if not self._has_left.wait(self._pace.time_to_stop):
            warn_of_slow_stop(self._name, self._pace.time_to_stop)
