"""Leads through the daemon of this host."""

from __future__ import annotations

import asyncio
import concurrent.futures
import json
import logging
import math
import os
import socket
import threading
import time
from collections.abc import Mapping
from types import TracebackType
from typing import Any
from urllib.parse import quote, urlencode

from bellwether._node import Error, Folder, Timeout, find
from bellwether._session import Session

RETRY_AFTER = 0.2  # Seconds.
FINAL = {"node_stands", "observer", "forbidden", "exists", "bad_request", "clock"}  # Another attempt would not help.

log = logging.getLogger("bellwether")


def lead(election: str, *, metadata: Mapping[str, object] | None = None, priority: int | None = None,
         forks: bool = False, run_dir: Folder = None, timeout: float | None = None,
         stuck_after: float | None = None) -> Lead:
    """Leads while the `with` block runs. Entering it waits until this process leads, or raises Timeout.

    All hosts see `metadata` meanwhile. `priority` can only lower that of the node. Set `forks` if child processes do
    the work: if this process dies, the next one then waits until the last deadline has passed. With `stuck_after`, the
    leadership lapses if the program does not call may_act() for so many seconds.
    """
    return Lead(*request(election, metadata, priority=priority, forks=int(forks)), run_dir, timeout, stuck_after)


def request(election: str, metadata: Mapping[str, object] | None, **wishes: object) -> tuple[str, str, str]:
    """The path, the query and the body that open a session."""
    query = urlencode({name: wish for name, wish in wishes.items() if wish is not None})
    return f"/lead/{quote(election, safe='')}", query, json.dumps(dict(metadata or {}))


class Lead:
    """The leadership of this process. Any thread may ask it; it serves one `with` block.

    Only the end of the block tells the node that the work has stopped, and then another process may begin at once. So
    leave the block only when all threads and processes that work for it have stopped. If an exception ends the block,
    that is not sure: a cancelled task may have left a thread behind, for example. Then the node is told nothing, and
    the next process begins when the last deadline has passed or this process has ended.
    """

    def __init__(self, path: str, wishes: str, metadata: str, run_dir: Folder, timeout: float | None = None,
                 stuck_after: float | None = None) -> None:
        self.token = 0
        self.reason: str | None = None  # Why the leadership has ended.
        self._request = (path, wishes, metadata)
        self._run_dir = run_dir
        self._timeout = _limit("timeout", timeout)
        self._stuck_after = _limit("stuck_after", stuck_after)
        self._pid = 0
        self._session: Session | None = None
        self._obstacle = ""  # Why this process does not lead yet.
        self._valid_until = 0.0
        self._extension_due = 0.0
        self._asked_at = 0.0
        self._changed = threading.Condition()
        self._is_over = threading.Event()
        self._leads: concurrent.futures.Future[None] = concurrent.futures.Future()
        self._ends: concurrent.futures.Future[str] = concurrent.futures.Future()
        self._leads.set_running_or_notify_cancel()  # So that a cancelled task does not cancel them.
        self._ends.set_running_or_notify_cancel()

    def may_act(self) -> bool:
        """Ask this right before each act. It takes about a microsecond, and once false in the block it stays false.

        If this process was paused beyond its deadline, the call waits for the next one, for one lease at most.
        """
        self._asked_at = _now()
        if self.reason is None and self.seconds_left() > 0:
            return True
        if os.getpid() != self._pid or not self._leads.done():
            return False
        with self._changed:
            self._changed.wait_for(lambda: self.reason or self.seconds_left() > 0)
            return self.reason is None

    def seconds_left(self) -> float:
        """How long an act that has begun may go on. The node moves the deadline on while it can."""
        if self._is_over.is_set() or os.getpid() != self._pid:  # The node does not watch a child made by fork().
            return 0.0
        valid_until = self._valid_until  # Before the clock: a pause between the two must not lead to a late yes.
        return max(0.0, valid_until - _now())

    def wait(self, timeout: float | None = None) -> str | None:
        """Sleeps until the leadership ends, and returns the reason; or None after `timeout` seconds."""
        with self._changed:
            return self._changed.wait_for(lambda: self.reason, timeout)

    async def ended(self) -> str:
        """Returns the reason when the leadership ends."""
        return await asyncio.wrap_future(self._ends)

    def __enter__(self) -> Lead:
        self._start()
        try:
            self._leads.result()
        except BaseException:
            self._leave(has_stopped=True)
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self._leave(has_stopped=kind is None)

    async def __aenter__(self) -> Lead:
        self._start()
        try:
            await asyncio.wrap_future(self._leads)
        except BaseException:
            await asyncio.shield(asyncio.get_running_loop().run_in_executor(None, self._leave, True))
            raise
        return self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        leaving = asyncio.get_running_loop().run_in_executor(None, self.__exit__, kind, error, trace)
        await asyncio.shield(leaving)  # If the task is cancelled now, the node must still hear of it.

    def _start(self) -> None:
        if self._pid:
            raise Error("this leadership is over: call bellwether.lead() or once() for each `with`")
        self._pid = os.getpid()
        threading.Thread(target=self._run, name="bellwether", daemon=True).start()

    def _leave(self, has_stopped: bool, **outcome: int) -> None:
        if os.getpid() != self._pid:
            return  # A child made by fork() left the block. The parent may still work in it.
        self._end("left")
        self._is_over.set()
        if session := self._session:
            try:
                if has_stopped:
                    session.report("stopped", **outcome)
            finally:
                session.stream.hang_up()

    def _end(self, reason: str) -> None:
        with self._changed:
            if self.reason is None:
                self.reason = reason
                self._ends.set_result(reason)
                self._changed.notify_all()

    # The thread that reads the stream. It never says that the work has stopped, because it cannot know.

    def _run(self) -> None:
        try:
            self._campaign(_now() + self._timeout)
        except Exception as error:
            if self._leads.done():
                log.error("the session has failed: %s", error)
            else:
                self._leads.set_exception(error)
        while left := self.seconds_left():  # The deadline stays valid, even if the daemon has died.
            self._is_over.wait(min(left, RETRY_AFTER))  # In steps, as a wait does not count the sleep of the host.
        self._end("expired")

    def _campaign(self, give_up_at: float) -> None:
        """Opens one session after the other, until one has led."""
        said = ""
        while not self._obstacle or _now() < give_up_at:
            try:
                self._take_part(give_up_at)
            except socket.timeout:
                continue
            except OSError as error:
                self._obstacle = str(error)
            if self._leads.done() or self._is_over.is_set():
                return
            if self._obstacle != said:
                said = self._obstacle
                log.warning("waiting to lead: %s", said)
            if self._is_over.wait(min(RETRY_AFTER, give_up_at - _now())):
                return
        raise Timeout(f"this process did not lead within {self._timeout:g} s: {self._obstacle}")

    def _take_part(self, give_up_at: float) -> None:
        session = Session(find(self._run_dir), *self._request, timeout=give_up_at - _now())
        with session.stream:
            self._session = session
            try:
                if self._is_over.is_set():
                    return  # _leave() may not have seen the session. Otherwise it hangs up, after its last word.
                self._await_grant(session, give_up_at)
                self._asked_at = _now()
                self._leads.set_result(None)
                self._hold(session)
            finally:
                self._session = None

    def _await_grant(self, session: Session, give_up_at: float) -> None:
        self._obstacle = "another process leads, or this host reaches no majority"
        while _now() >= self._valid_until:
            self._hear_as_candidate(session.next_event(give_up_at - _now()))

    def _hear_as_candidate(self, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event in ("granted", "extended"):
            self.token = heard["token"]
            self._extend(heard)
        elif event == "revoke":
            raise ConnectionError("the leadership was revoked before the work could begin")
        elif event == "lost":
            raise Error(heard["text"]) if heard["reason"] in FINAL else ConnectionError(heard["text"])

    def _hold(self, session: Session) -> None:
        """Goes on reading after the end of the leadership, so that the node waits for the work to stop."""
        while _now() < (stuck_at := self._asked_at + self._stuck_after):
            wake_at = stuck_at if self.reason else min(stuck_at, self._extension_due)
            try:
                self._hear_as_leader(session.next_event(wake_at - _now()))
            except socket.timeout:
                if wake_at == self._extension_due:
                    self._end("expired")
        self._session = None  # Not even the end of the block says `stopped` now.
        self._end("stuck")
        log.warning("giving up the leadership: may_act() was not called for %g s", self._stuck_after)

    def _hear_as_leader(self, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event == "extended" and heard["token"] == self.token:
            self._extend(heard)
        elif event == "revoke":
            self._end(heard["reason"])
        elif event == "lost":
            self._valid_until = 0
            self._end(heard["reason"])

    def _extend(self, heard: dict[str, Any]) -> None:
        sent_at, valid_until = heard["clock_ns"] / 1e9, heard["valid_until_ns"] / 1e9
        if _now() < sent_at:
            raise Error("the clock of the daemon is ahead of that of this process, so its deadlines mean nothing here: "
                        "run both on one kernel and in one time namespace")
        # This is the deadline, unless the line has waited for a paused process. The daemon holds newer deadlines back
        # until that line is read, so its time to send the next one counts from now.
        self._extension_due = _now() + valid_until - sent_at
        with self._changed:
            self._valid_until = valid_until
            self._changed.notify_all()


def _limit(name: str, seconds: float | None) -> float:
    if seconds is not None and not seconds > 0:
        raise ValueError(f"{name} must be a positive number of seconds, or None for no limit")
    return seconds or math.inf


def _now() -> float:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME) / 1e9
