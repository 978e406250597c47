"""Leads through the daemon of this host."""

from __future__ import annotations

import asyncio
import atexit
import concurrent.futures
import contextlib
import functools
import os
import socket
import sys
import threading
from collections.abc import Mapping
from datetime import timedelta
from types import TracebackType
from typing import Any

from bellwether import _platform, _threads
from bellwether._leadership import Leadership, log
from bellwether._node import Error, Folder, Timeout, find
from bellwether._outcome import CLEAN_STOP, STUCK, UNASKED, Outcome, is_orderly, outcome_of
from bellwether._pace import Pace, limit, pace_of
from bellwether._reports import Reports
from bellwether._session import LONGEST_PARTING, RETRY_AFTER, Request, Session, pause_after, refusal, request


def lead(election: str, *, metadata: Mapping[str, object] | None = None, priority: int | None = None,
         forks: bool = False, run_dir: Folder = None, timeout: float | None = None,
         stuck_after: float | None = None, exit_when_stuck: bool = False,
         grace: float | timedelta | None = None, release_on_error: bool = False) -> Lead:
    """Leads while the `with` block runs. Entering it waits until this process leads, or raises Timeout.

    All hosts see `metadata` meanwhile. `priority` can only lower that of the node. Set `forks` if child processes do
    the work: if this process dies, the next one then waits until the last deadline has passed.

    `grace` is how many seconds the work may need to stop; a hand-over waits so long. With `stuck_after`, the leadership
    lapses if the program does not call may_act() for so many seconds. A step that is only slow then goes on beside the
    next leader, unless `exit_when_stuck` ends the process first, with status 121 and without any clean-up.

    After an exception, the next leader waits for the last deadline. With `release_on_error` it begins at once: set that
    only if an exception leaves no thread, task or request running. It covers no cancellation, exit or stuck work.
    """
    pace = pace_of(stuck_after, exit_when_stuck, grace, release_on_error, forks)
    asked = request(election, metadata, priority=priority, forks=int(forks), grace_ms=pace.grace_ms, **pace.promises)
    return Lead(asked, run_dir, timeout, pace)


class Lead(Leadership):
    """The leadership of this process. Any thread may ask it; it serves one `with` block.

    Only the end of the block tells the node that the work has stopped, and then another process may begin at once. So
    leave the block only when all threads and processes that work for it have stopped. If an exception ends the block,
    that is not sure: a cancelled task may have left a thread behind, for example. Then the next process begins when
    the last deadline has passed or this process ends, unless `release_on_error` is set.
    """

    _NOT_BEGUN: Mapping[str, int] = {}  # What `stopped` says if the block was not entered.

    def __init__(self, asked: Request, run_dir: Folder, timeout: float | None = None, pace: Pace = Pace()) -> None:
        super().__init__(asked.election, pace)
        self._request = asked
        self._run_dir = run_dir
        self._timeout = limit("timeout", timeout)
        self._session: Session | None = None
        self._obstacle = ""  # Why this process does not lead yet.
        self._is_parting = False
        self._has_left = threading.Event()
        self._has_hung_up = threading.Event()
        self._leads: concurrent.futures.Future[None] = concurrent.futures.Future()
        self._leads.set_running_or_notify_cancel()  # So that a cancelled task does not cancel it.

    def __bool__(self) -> bool:
        """Always true, so that `with maybe_lead or nullcontext():` works."""
        if not self._pid:
            _warn_once_of_missing_with()
        return True

    def __enter__(self) -> Lead:
        self._start()
        try:
            _threads.wait(lambda seconds: concurrent.futures.wait([self._leads], seconds).done)
            self._leads.result()
        except BaseException as error:
            self._stop_waiting(error)
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        outcome = {} if error is None or self.reason else outcome_of(error)  # Work that had to stop has not failed.
        if error is not None and is_orderly(error):
            self._part(outcome)
        else:
            self._leave(not self._may_go_on_after(error), **outcome)

    async def __aenter__(self) -> Lead:
        self._start()
        try:
            with _threads.waking_loop():
                await asyncio.wrap_future(self._leads)
        except BaseException as error:
            await _threads.clean_up(functools.partial(self._stop_waiting, error))
            raise
        return self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        await _threads.clean_up(lambda: self.__exit__(kind, error, trace))

    async def ended(self) -> str:
        """Returns the reason when the leadership ends."""
        with _threads.waking_loop():
            return await super().ended()

    def _start(self) -> None:
        if self._pid:
            raise Error("this leadership is over: call bellwether.lead() or once() for each `with`")
        self._pid = os.getpid()
        _connected.add(self)
        try:
            _threads.start(self._run)
        except _threads.NoThread:
            _connected.discard(self)
            raise

    def _stop_waiting(self, error: BaseException) -> None:
        session = self._session
        if session and session.reports_end and outcome_of(error) is CLEAN_STOP and self._close():
            session.withdraw()
            session.stream.hang_up()
        else:
            self._leave(True, **self._NOT_BEGUN)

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
        elif not self.token:  # Another thread waits to lead.
            self._is_frozen = True  # Before the second look, so that no grant can let the work begin after it.
            if not self.token:
                self._stop_waiting(uncaught or SystemExit())
                with contextlib.suppress(concurrent.futures.InvalidStateError):
                    self._leads.set_exception(SystemExit())  # That ends the thread, which a later handler may join.
        elif session := self._session:  # Another thread still works.
            session.report_end(outcome_of(uncaught) if uncaught else UNASKED)

    def _part_at_exit(self) -> None:
        if _threads.are_alone() and not self._request.wishes["forks"]:
            self._leave(True, **self._outcome)
        elif self._valid_until - _platform.now() < LONGEST_PARTING:
            self._has_hung_up.wait(2 * LONGEST_PARTING)

    # The thread that reads the stream. It cannot know when the work has stopped.

    def _run(self) -> None:
        try:
            self._campaign(_platform.now() + self._timeout)
        except Exception as error:
            if self._leads.done():
                log.error("the session has failed: %s", error)
            else:
                self._leads.set_exception(error)
        self._has_hung_up.set()
        _connected.discard(self)
        while left := self.seconds_left():  # The deadline stays valid, even if the daemon has died.
            self._has_left.wait(min(left, RETRY_AFTER))  # In steps, as a wait does not count the sleep of the host.
        self._end("expired")

    def _campaign(self, give_up_at: float) -> None:
        """Opens one session after the other, until one has led."""
        said = ""
        while not self._obstacle or _platform.now() < give_up_at:
            pause = RETRY_AFTER
            try:
                self._take_part(give_up_at)
            except socket.timeout:
                continue
            except OSError as error:
                self._obstacle, pause = str(error), pause_after(error)
            if self._leads.done() or self._has_left.is_set():
                return
            if self._obstacle != said:
                said = self._obstacle
                log.warning("waiting to lead: %s", said)
            if self._has_left.wait(min(pause, give_up_at - _platform.now())):
                return
        raise Timeout(f"this process did not lead within {self._timeout:g} s: {self._obstacle}")

    def _take_part(self, give_up_at: float) -> None:
        session = Session(find(self._run_dir), self._request, timeout=give_up_at - _platform.now())
        with session.stream, contextlib.ExitStack() as at_end:
            self._session = session
            try:
                if self._has_left.is_set():
                    return  # _leave() may not have seen the session. Otherwise it hangs up, after its last word.
                try:
                    self._await_grant(session, give_up_at)
                    if session.reports_start:
                        reports = at_end.enter_context(contextlib.closing(Reports(session)))
                        self._on_first_sign = lambda: reports.add("/started", token=self.token)
                    self._asked_at = _platform.now()
                    self._start_watchdog()
                except Exception as error:  # Also if there is no thread for the reports or the watchdog.
                    self._give_back(session, error)
                    raise
                self._has_begun = True
                self._leads.set_result(None)
                self._hold(session)
            finally:
                self._session = None

    def _await_grant(self, session: Session, give_up_at: float) -> None:
        self._obstacle = "another process leads, or this host reaches no majority"
        while (now := _platform.now()) >= self._valid_until:
            if session.token and now >= give_up_at:
                raise socket.timeout  # Late deadlines may keep coming.
            self._hear_as_candidate(session, session.next_event(give_up_at - now))

    def _give_back(self, session: Session, cause: Exception) -> bool:
        """The work has not begun, so the next process need not wait. Returns whether the daemon has accepted that."""
        self.token, self._valid_until = 0, 0.0
        return not session.is_lost and session.report("stopped", **self._NOT_BEGUN)

    def _hear_as_candidate(self, session: Session, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event in ("granted", "extended"):
            self.token = heard["token"]
            self._is_nominal = heard.get("nominal", False)
            self._extend(*session.deadlines(heard))
        elif event == "revoke":
            raise ConnectionError("the leadership was revoked before the work could begin")
        elif event == "lost":
            raise refusal(heard)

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
            self._extend(*session.deadlines(heard))
        elif event == "revoke":
            self._ask_to_stop(heard["reason"])
        elif event == "lost":
            self._valid_until = 0
            self._end(heard["reason"])


@functools.cache
def _warn_once_of_missing_with() -> None:
    log.warning("`if bellwether.lead(...):` is true on every host, and leads nothing: "
                "write `with bellwether.lead(...) as lead:`")


_connected: set[Lead] = set()


@atexit.register
def _at_exit() -> None:
    for each in list(_connected):
        each._at_exit()
