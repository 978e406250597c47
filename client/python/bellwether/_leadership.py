"""The right to act under one token."""

from __future__ import annotations

import asyncio
import concurrent.futures
import math
import os
import threading
from collections.abc import Callable, Mapping
from typing import Any

from bellwether import _platform, _threads
from bellwether._log import log
from bellwether._outcome import STUCK, Outcome, is_plain_error
from bellwether._pace import Pace, exit_as_stuck

LATE = 0.1  # Seconds after the last deadline. Work that waits for the end of its leadership returns sooner.


def warn_of_slow_stop(name: str, seconds: float) -> None:
    log.warning("the work of %s has not returned %g s after it was asked to stop, and no other host takes over while "
                "this process leads: give each wait in the work a timeout, or raise `grace` for a slow step",
                name, seconds)


class Leadership:
    """What lead(), lead_service(), once() and lead_shards() give to the work. Any thread may ask it."""

    def __init__(self, name: str = "", pace: Pace = Pace()) -> None:
        self.token = 0
        self.reason: str | None = None  # Why the leadership has ended.
        self._name = name  # Of the election or the shard.
        self._pace = pace
        self._pid = 0
        self._has_begun = False
        self._is_watched = True  # Until the work has returned.
        self._valid_until = 0.0
        self._margin = 0.0  # The leadership ends so many seconds before the deadline.
        self._last_shown = 0.0  # The same, but it stays when the session is lost.
        self._host_leads_until = -math.inf  # By the deadlines of newer tokens, if those have followed without a gap.
        self._extension_due = 0.0
        self._asked_at = 0.0
        self._grace_ends_at = 0.0
        self._outcome: Outcome = {}  # What `stopped` says of the work.
        self._on_first_sign: Callable[[], None] | None = None  # It must not block.
        self._is_nominal = False  # A fake node has granted it, and no test is to wait for the deadline.
        self._is_frozen = False  # The deadline moves no more.
        self._is_over = False  # The deadline counts no more.
        self._awaiting = 0  # Threads that wait for a deadline. Others are not woken by one.
        self._changed = threading.Condition()
        # One for each task in ended(). A shared future would keep the callback of each wait that was cancelled.
        self._ends: set[concurrent.futures.Future[str]] = set()

    def may_act(self) -> bool:
        """Ask this right before each act. It takes about a microsecond, and once false in the work it stays false.

        If this process was paused beyond its deadline, the call waits for the next one, for one lease at most.
        """
        self._asked_at = _platform.now()
        if report := self._on_first_sign:
            self._on_first_sign = None
            report()
        if self.reason is None and self.seconds_left() > self._margin:
            return True
        if os.getpid() != self._pid or not self._has_begun:
            return False
        with self._changed:
            self._awaiting += 1
            try:
                self._wait_for(lambda: self.reason or self.seconds_left() > self._margin)
            finally:
                self._awaiting -= 1
            return self.reason is None

    def seconds_left(self) -> float:
        """How long an act that has begun may go on. The node moves the deadline on while it can."""
        if self._is_over or os.getpid() != self._pid:  # The node does not watch a child made by fork().
            return 0.0
        valid_until = self._valid_until  # Before the clock: a pause between the two must not lead to a late yes.
        return max(0.0, valid_until - _platform.now())

    def wait(self, timeout: float | None = None) -> str | None:
        """Sleeps until the leadership ends, and returns the reason; or None after `timeout` seconds."""
        with self._changed:
            self._wait_for(lambda: self.reason, timeout)
            return self.reason

    async def ended(self) -> str:
        """Returns the reason when the leadership ends."""
        end: concurrent.futures.Future[str] = concurrent.futures.Future()
        end.set_running_or_notify_cancel()  # So that _end() can set the result even while the task is cancelled.
        self._ends.add(end)  # Before the reason is read, so that no end falls between the two.
        try:
            return await asyncio.wrap_future(end) if self.reason is None else self.reason
        finally:
            self._ends.discard(end)

    def _wait_for(self, condition: Callable[[], object], timeout: float | None = None) -> None:
        _threads.wait(lambda seconds: self._changed.wait_for(condition, seconds), timeout)

    def _extend(self, valid_until: float, extension_due: float) -> None:
        if self._is_frozen:
            return
        self._extension_due = extension_due
        self._valid_until = self._last_shown = valid_until
        if self._awaiting:
            with self._changed:
                self._changed.notify_all()

    def _note_last_deadline(self) -> None:
        """The stream has ended, so no further deadline can come. The last step needs some of the time that is left."""
        self._margin = self.seconds_left() / 10

    def _note_newer_token(self, heard: Mapping[str, Any]) -> None:
        """If a hand-over is called off, the daemon grants this process a new token, while the old work may still run.

        No other leader can begin as long as each deadline is sent before the last one has passed.
        """
        if heard["clock_ns"] / 1e9 < max(self._last_shown, self._host_leads_until):
            self._host_leads_until = heard["valid_until_ns"] / 1e9

    def _may_go_on_after(self, error: BaseException | None) -> bool:
        """Whether parts of the work may still run, now that its block or function has ended."""
        return error is not None and not (self._pace.release_on_error and is_plain_error(error))

    def _stuck_at(self) -> float:
        """Work that stops has no reason to ask any more, so it is not stuck within its grace."""
        return max(self._asked_at + self._pace.stuck_after, self._grace_ends_at)

    def _give_up_at(self) -> float:
        """Work that has returned is not stuck, however long the report of its end takes."""
        return math.inf if self._pace.exit_when_stuck or not self._is_watched else self._stuck_at()

    def _start_watchdog(self) -> None:
        """It has a thread of its own, so that it depends on no daemon, and on no lock that the work can hold."""
        if self._pace.exit_when_stuck:
            _threads.start(self._exit_if_stuck)

    def _exit_if_stuck(self) -> None:
        with self._changed:
            while self._is_watched:
                if (left := self._stuck_at() - _platform.now()) <= 0:
                    exit_as_stuck(f"bellwether: {self._name}: ending the process: may_act() was not called for "
                                  f"{self._pace.stuck_after:g} s")
                self._changed.wait(min(left, threading.TIMEOUT_MAX))

    def _note_return(self) -> None:
        with self._changed:
            was_watched, self._is_watched = self._is_watched, False
            self._changed.notify_all()
        late = _platform.now() - self._last_shown
        # Stuck work gives its newest token back, whatever the deadline of that token is.
        is_alone = self._outcome is not STUCK and _platform.now() - self._host_leads_until <= LATE
        if self._has_begun and was_watched and self.reason and late > LATE and not is_alone:
            log.warning("the work of %s has returned %.1f s after its last deadline (%s), so it may have run beside "
                        "the next leader", self._name, late, self.reason)

    def _ask_to_stop(self, reason: str) -> None:
        """A planned end, with which the grace begins."""
        if self.reason is None:
            self._grace_ends_at = _platform.now() + self._pace.grace
        self._end(reason)

    def _get_stuck(self) -> None:
        """The work may go on at any moment, so the daemon is told only when this deadline has passed."""
        self._is_frozen = True
        self._outcome = STUCK
        self._end("stuck")

    def _end(self, reason: str) -> None:
        with self._changed:
            if self.reason is None:
                self.reason = reason
                for end in self._ends.copy():
                    end.set_result(reason)
                self._changed.notify_all()
