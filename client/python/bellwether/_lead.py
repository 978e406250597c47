"""Leads through the daemon of this host."""

from __future__ import annotations

import asyncio
import atexit
import contextlib
import functools
import os
import socket
import sys
import threading
from collections.abc import Callable, Mapping
from datetime import timedelta
from types import TracebackType
from typing import Any, NamedTuple, TypeVar, Union

from bellwether import _platform, _threads
from bellwether._leadership import Leadership
from bellwether._log import log
from bellwether._node import Error, Folder, Stopped, Timeout, find
from bellwether._outcome import CLEAN_STOP, STUCK, UNASKED, Outcome, is_orderly, outcome_of
from bellwether._pace import Pace, limit, pace_of
from bellwether._reports import Reports
from bellwether._session import LONGEST_JOIN, LONGEST_PARTING, RETRY_AFTER, Request, Session, Setback, refusal, request
from bellwether._wait import Limited, TimeIsUp, Wait

Stop = Union[threading.Event, asyncio.Event, None]
Self = TypeVar("Self", bound="Lead")  # Python 3.9 lacks typing.Self.

LONGEST_OFFER = 5.0  # Seconds for which a grant waits for an event loop that is blocked.


def lead(election: str, *, metadata: Mapping[str, object] | None = None, priority: int | None = None,
         forks: bool = False, run_dir: Folder = None, timeout: float | None = None,
         stuck_after: float | None = None, exit_when_stuck: bool = False,
         grace: float | timedelta | None = None, release_on_error: bool = False, stop: Stop = None) -> Lead:
    """Leads while the `with` block runs. Entering it waits until this process leads, or raises Timeout.

    If the event `stop` is set before or during that wait, entering raises Stopped. It does not end a block that runs.

    All hosts see `metadata` meanwhile. `priority` can only lower that of the node. Set `forks` if child processes do
    the work: if this process dies, the next one then waits until the last deadline has passed.

    `grace` is how many seconds the work may need to stop; a hand-over waits so long. With `stuck_after`, the leadership
    lapses if the program does not call may_act() for so many seconds. A step that is only slow then goes on beside the
    next leader, unless `exit_when_stuck` ends the process first, with status 121 and without any clean-up.

    After an exception, the next leader waits for the last deadline. With `release_on_error` it begins at once: set that
    only if an exception leaves no thread, task or request running. It covers no cancellation, exit or stuck work.

    A standby whose event loop is blocked gives its grant back after 5 s, and stands again when the loop runs.
    """
    pace = pace_of(stuck_after, exit_when_stuck, grace, release_on_error, forks)
    return Lead(request_to_lead(election, metadata, priority, forks, pace), run_dir, timeout, pace, stop)


def request_to_lead(election: str, metadata: Mapping[str, object] | None, priority: int | None, forks: bool,
                    pace: Pace) -> Request:
    return request(election, metadata, priority=priority, forks=int(forks), grace_ms=pace.grace_ms, **pace.promises)


def check_event(stop: Stop) -> None:
    if stop is not None and not callable(getattr(stop, "is_set", None)):
        raise TypeError(f"stop must be a threading.Event, or in async code an asyncio.Event, not {stop!r}")


class Offer(NamedTuple):
    """A grant that the program has not taken up yet. Nothing may act with it, so it can go back as unused."""

    token: int
    is_nominal: bool
    valid_until: float
    extension_due: float


class _Blocked(Setback):
    """The program has not taken up its grant."""


class Lead(Leadership):
    """The leadership of this process. Any thread may ask it; it serves one `with` block.

    Only the end of the block tells the node that the work has stopped, and then another process may begin at once. So
    leave the block only when all threads and processes that work for it have stopped. If an exception ends the block,
    that is not sure: a cancelled task may have left a thread behind, for example. Then the next process begins when
    the last deadline has passed or this process ends, unless `release_on_error` is set.
    """

    def __init__(self, asked: Request, run_dir: Folder, timeout: float | None = None, pace: Pace = Pace(),
                 stop: Stop = None) -> None:
        super().__init__(asked.election, pace)
        check_event(stop)
        self._request = asked
        self._run_dir = run_dir
        self._wait = Wait(limit("timeout", timeout))
        self._stop = stop
        self._session: Session | None = None
        self._offer: Offer | None = None  # Guarded by `_changed`, like `_has_begun`.
        self._failure: BaseException | None = None  # Why the wait has ended without a grant.
        self._wake: Callable[[], object] = lambda: None  # Makes the program look at these two.
        self._has_looked = threading.Event()
        self._is_clean_stop = False
        self._is_parting = False
        self._has_left = threading.Event()
        self._has_hung_up = threading.Event()

    def __bool__(self) -> bool:
        """`if lead(...):` would be true on every host."""
        if not self._pid:
            raise TypeError("lead() leads only in a block: write `with bellwether.lead(...) as lead:`")
        return True

    def __enter__(self: Self) -> Self:
        if isinstance(self._stop, asyncio.Event):
            raise TypeError("an asyncio.Event needs `async with`: give a plain `with` a threading.Event as stop")
        news = threading.Event()
        self._start(news.set)
        try:
            while not self._take_up():
                _threads.wait(news.wait, None if self._stop is None else _threads.LOOK_EVERY)
                news.clear()
            self._prepare()
        except BaseException as error:
            if self._stop_waiting(error):
                self._decline()
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        outcome = self._outcome_after(error)
        if error is not None and is_orderly(error):
            self._part(outcome)
        else:
            self._leave(not self._may_go_on_after(error), **outcome)

    async def __aenter__(self: Self) -> Self:
        loop, news = asyncio.get_running_loop(), asyncio.Event()
        self._start(functools.partial(loop.call_soon_threadsafe, news.set))
        try:
            with _threads.waking_loop(news.set):
                while not self._take_up():
                    await news.wait()
                    news.clear()
            await self._prepare_aside()
        except BaseException as error:
            if self._stop_waiting(error):
                await _threads.clean_up(self._decline)
            raise
        return self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        await _threads.clean_up(lambda: self.__exit__(kind, error, trace))

    async def ended(self) -> str:
        """Returns the reason when the leadership ends."""
        with _threads.waking_loop():
            return await super().ended()

    def _outcome_after(self, error: BaseException | None) -> Outcome:
        return {} if error is None or self.reason else outcome_of(error)  # Work that had to stop has not failed.

    def _catch_up(self) -> None:
        """Makes `reason` true. After a stall, the thread that reads may not have heard of the end yet."""
        if not self.seconds_left():
            self.may_act()

    def _start(self, wake: Callable[[], object]) -> None:
        self._claim()
        self._wake, self._wait.since = wake, _platform.now()
        _connected.add(self)
        try:
            _threads.start(self._run)
        except _threads.NoThread:
            _connected.discard(self)
            raise

    def _claim(self) -> None:
        if self._pid:
            raise Error("this leadership is over: call bellwether.lead() or once() for each `with`")
        self._check_stop()
        self._pid = os.getpid()

    def _check_stop(self) -> None:
        if self._stop is not None and self._stop.is_set():
            raise Stopped("this process was told to stop before it led")

    def _take_up(self) -> bool:
        """Returns whether the block may begin now. Raises why it never will."""
        self._has_looked.set()
        with self._changed:
            self._check_stop()
            if self._failure:
                raise self._failure
            if self.reason or not (offer := self._offer) or _platform.now() >= offer.valid_until:
                return False
            self._asked_at = _platform.now()
            self._start_watchdog()
            self.token, self._is_nominal, self._has_begun = offer.token, offer.is_nominal, True
            self._extend(offer.valid_until, offer.extension_due)
            self._changed.notify_all()
            return True

    def _prepare(self) -> None:
        """The last step before the block."""

    async def _prepare_aside(self) -> None:
        """The same for `async with`."""

    def _stop_waiting(self, error: BaseException) -> bool:
        """After this, the block cannot begin. Returns whether _decline() must follow."""
        self._is_clean_stop = _is_told_to_stop(error)
        return self._close()

    def _decline(self) -> None:
        if not self._session:  # The thread that reads may be about to join. Then it declines by itself.
            self._has_hung_up.wait(LONGEST_JOIN)
        if session := self._session:
            try:
                session.decline(self._is_clean_stop and session.reports_end)
            finally:
                session.stream.hang_up()

    def _close(self) -> bool:
        """Returns False in a child made by fork(). Its parent may still work in the block."""
        if os.getpid() != self._pid:
            return False
        self._note_return()
        self._end("left")
        self._is_over = True
        self._has_left.set()
        return True

    def _leave(self, has_stopped: bool, **outcome: object) -> bool:
        """Returns False if the daemon was to be told, and has not accepted it."""
        if not self._close():
            return True
        if not (session := self._session):
            return False
        try:
            if has_stopped:
                return session.report("stopped", **outcome)
            session.report_end(outcome)
            return True
        finally:
            session.stream.hang_up()

    def _part(self, outcome: Outcome) -> None:
        """The program was told to end. Work may be left, so `stopped` waits for the last deadline or for the exit."""
        if not self._close():
            return
        session = self._session
        if session and session.reports_end:
            self._outcome = outcome
        self._is_frozen = self._is_parting = True
        if session:
            session.report_end(outcome)

    def _at_exit(self) -> None:
        if os.getpid() != self._pid:
            return
        uncaught = getattr(sys, "last_value", None)  # The status of a sys.exit() cannot be seen from here.
        if self._is_parting:
            self._part_at_exit()
        elif self.reason:  # The daemon has been told, or has asked for the end.
            return
        elif self._stop_other_thread(uncaught or SystemExit()):
            self._decline()
            self._end_wait(SystemExit())  # That ends the thread, which a later handler may join.
        elif session := self._session:  # Another thread still works.
            session.report_end(outcome_of(uncaught) if uncaught else UNASKED)

    def _stop_other_thread(self, error: BaseException) -> bool:
        with self._changed:
            return not self._has_begun and self._stop_waiting(error)

    def _end_wait(self, failure: BaseException) -> bool:
        """Makes entering raise that. Returns False if the block has begun."""
        with self._changed:
            if self._has_begun:
                return False
            self._failure = self._failure or failure
        self._tell_program()
        return True

    def _tell_program(self) -> None:
        with contextlib.suppress(RuntimeError):  # Its event loop is closed.
            self._wake()

    def _part_at_exit(self) -> None:
        if _threads.are_alone() and not self._request.wishes["forks"]:
            self._leave(True, **self._outcome)
        elif self._valid_until - _platform.now() < LONGEST_PARTING:
            self._has_hung_up.wait(2 * LONGEST_PARTING)

    # The thread that reads the stream. It cannot know when the work has stopped.

    def _run(self) -> None:
        try:
            self._campaign()
        except Exception as error:
            if not self._end_wait(error):
                log.error("the session has failed: %s", error)
        self._has_hung_up.set()
        _connected.discard(self)
        self._note_last_deadline()
        while (left := self.seconds_left() - self._margin) > 0:  # The deadline stays valid after the daemon's death.
            self._has_left.wait(min(left, RETRY_AFTER))  # In steps, as a wait does not count the sleep of the host.
        self._end("expired")

    def _campaign(self) -> None:
        """Opens one session after the other, until one has led."""
        said = ""
        while True:
            try:
                return self._take_part()
            except Timeout:  # The daemon has ended the wait.
                raise
            except OSError as error:
                obstacle = error
            if self._has_begun or self.reason:
                return
            if not isinstance(obstacle, (TimeIsUp, socket.timeout)):
                if str(obstacle) != said and not isinstance(obstacle, Limited):
                    said = str(obstacle)
                    log.warning("waiting %s: %s", self._wait.goal, said)
                if isinstance(obstacle, _Blocked):
                    self._await_program()
                if self._has_left.wait(min(self._wait.pause_after(obstacle), self._wait.seconds_left())):
                    return
            if self._wait.seconds_left() <= 0:
                raise self._wait.failure(obstacle)

    def _await_program(self) -> None:
        """A process whose event loop is still blocked would only delay the other hosts again."""
        self._has_looked.clear()
        self._tell_program()
        while not self._has_looked.wait(RETRY_AFTER) and not self._has_left.is_set():
            pass

    def _next_request(self) -> Request:
        return self._request

    def _take_part(self) -> None:
        session = Session(find(self._run_dir), self._next_request(), self._wait.seconds_left(), self._wait.since)
        with session.stream, contextlib.ExitStack() as at_end:
            self._session = session
            try:
                try:
                    offer = self._await_grant(session)
                    if session.reports_start:
                        reports = at_end.enter_context(contextlib.closing(Reports(session)))
                        self._on_first_sign = lambda: reports.add("/started", token=self.token)
                    self._make_offer(session, offer)
                except Exception as error:  # Also if there is no thread for the reports.
                    self._give_back(session, error)
                    raise
                self._hold(session)
            finally:
                self._session = None

    def _await_grant(self, session: Session) -> Offer:
        is_silent = False
        while True:
            self._check_wait()
            if (is_silent or session.token) and self._wait.seconds_left() <= 0:  # Late deadlines may keep coming.
                raise TimeIsUp(session.cause)
            try:
                heard = session.next_event(self._wait.seconds_left())
            except socket.timeout:
                is_silent = True
                continue
            offer = self._hear_as_candidate(session, heard)
            if offer and _platform.now() < offer.valid_until:
                return offer

    def _make_offer(self, session: Session, offer: Offer) -> None:
        """Returns when the program has taken up the grant. Keeps the session alive meanwhile."""
        blocked_at = _platform.now() + LONGEST_OFFER
        with self._changed:
            try:
                while True:
                    self._offer = offer
                    self._tell_program()
                    read_in = min(max((offer.valid_until - _platform.now()) / 4, 0.01), 0.5)
                    self._changed.wait_for(lambda: self._has_begun or self.reason, read_in)
                    if self._has_begun:
                        return
                    self._check_wait()
                    with contextlib.suppress(socket.timeout):
                        while True:
                            offer = self._hear_as_candidate(session, session.next_event(0)) or offer
                    if _platform.now() >= blocked_at:
                        self._miss_program()
            finally:
                self._offer = None

    def _miss_program(self) -> None:
        raise _Blocked(f"this process has not taken up its grant within {LONGEST_OFFER:g} s, and gives it back: its "
                       "event loop may be blocked")

    def _check_wait(self) -> None:
        self._check_stop()
        if self.reason:
            raise ConnectionError("the call has ended")

    def _give_back(self, session: Session, cause: Exception) -> bool:
        """The work has not begun, so the next process need not wait. Returns whether the token is free."""
        return session.decline((self._is_clean_stop or _is_told_to_stop(cause)) and session.reports_end)

    def _hear_as_candidate(self, session: Session, heard: dict[str, Any]) -> Offer | None:
        self._wait.hear(heard)
        event = heard["event"]
        if event in ("granted", "extended"):
            return Offer(heard["token"], heard.get("nominal", False), *session.deadlines(heard))
        if event == "revoke":
            raise Setback("the leadership was revoked before the work could begin")
        if event == "lost":
            raise refusal(heard)
        return None

    def _hold(self, session: Session) -> None:
        """Goes on reading after the end of the leadership, so that the node waits for the work to stop."""
        while True:
            now = _platform.now()
            if not self._is_frozen and now >= self._give_up_at():
                self._session = None  # The end of the block says nothing now.
                self._get_stuck()
                log.warning("giving up the leadership: may_act() was not called for %g s", self._pace.stuck_after)
                session.report_end(STUCK)
            if not self._is_frozen:
                wake_at = self._give_up_at() if self.reason else min(self._give_up_at(), self._extension_due)
            elif now >= (wake_at := self._valid_until) or self._outcome is STUCK and self._is_nominal:
                session.report("stopped", **self._outcome)
                return
            try:
                self._hear_as_leader(session, session.next_event(wake_at - now))
            except socket.timeout:
                if wake_at == self._extension_due:
                    self._end("expired")

    def _hear_as_leader(self, session: Session, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event == "extended" and heard["token"] == self.token:
            self._extend(*session.deadlines(heard, has_begun=True))
        elif event == "alive":
            self._extension_due = session.due_after_alive(self._extension_due)
        elif event in ("granted", "extended"):
            self._note_newer_token(heard)
        elif event == "revoke":
            self._ask_to_stop(heard["reason"])
        elif event == "lost":
            self._valid_until = 0
            self._end(heard["reason"])


def _is_told_to_stop(error: BaseException) -> bool:
    return isinstance(error, Stopped) or outcome_of(error) is CLEAN_STOP


_connected: set[Lead] = set()


@atexit.register
def _at_exit() -> None:
    for each in list(_connected):
        each._at_exit()
