"""The shards of this process: docs/http.md, "Shards"."""

from __future__ import annotations

import math
import os
import socket
import threading
from collections.abc import Callable, Iterable
from typing import Any

from bellwether import _platform
from bellwether._leadership import Leadership, warn_of_slow_stop
from bellwether._log import log
from bellwether._outcome import CLEAN_STOP, FAILED, RETURNED, STUCK, Outcome, is_from_signal
from bellwether._pace import Pace
from bellwether._reports import Reports
from bellwether._session import LONGEST_PARTING, RETRY_AFTER, Later, Session, refusal


class Shard(Leadership):
    """The leadership of one shard."""

    def __init__(self, shard: int, shards: int, token: int, election: str = "", pace: Pace = Pace()) -> None:
        super().__init__(f"{election}-{shard}", pace)
        self.shard = shard  # From 0.
        self.shards = shards
        self.token = token
        self._pid = os.getpid()
        self._has_returned = False


class Share:
    """One thread calls serve() for one stream after the other. Any thread may call the other functions."""

    def __init__(self, election: str, shards: int, forks: bool, pace: Pace, begin: Callable[[Shard], None]) -> None:
        self._election = election
        self._shards = shards
        self._forks = forks
        self._pace = pace
        self._begin = begin
        self._changed = threading.Condition()
        self._stream: tuple[Session, Reports] | None = None
        self._held: dict[int, Shard] = {}  # With the newest token, until it is given back.
        self._working: dict[int, Shard] = {}  # Its deadline counts. It may be slow to stop, and have an older token.
        self._lingering: dict[int, Shard] = {}  # The function runs on, and has lost its shard.
        self._declined: set[int] = set()  # The daemon was told that their functions linger.
        self._check_at = math.inf  # Nothing is due before.
        self._has_worked = False
        self._is_leaving = False
        self._has_failed = False  # It leaves without a clean stop, after which the daemon would forget its failures.

    def serve(self, session: Session) -> None:
        """Raises why the stream has ended, when no function may act any more."""
        with self._changed:
            if not (is_too_late := self._is_leaving):
                reports = Reports(session)
                self._stream = session, reports
        if is_too_late:
            session.decline(not self._has_failed)
            return
        try:
            self._read(session)
        finally:
            reports.close()
            session.stream.hang_up()
            self._outlast_deadlines()

    def ask_to_stop(self, has_failed: bool) -> None:
        """Ends all work. Each shard goes when its own has ended."""
        with self._changed:
            if self._is_leaving:
                return
            self._is_leaving, self._has_failed = True, has_failed
            if not has_failed:
                self._report("/leaving")
            for lead in list(self._held.values()):
                if lead.shard not in self._working:
                    self._give_back(lead.shard)
            for lead in self._working.values():
                if has_failed and lead.reason is None:
                    lead._outcome = FAILED
                lead._ask_to_stop("left")

    def leave(self) -> bool:
        """Waits for the work after ask_to_stop(), and ends the stream. Returns whether there was one."""
        with self._changed:
            warn_at = _platform.now() + self._pace.time_to_stop
            while not self._changed.wait_for(self.is_idle, RETRY_AFTER):
                if _platform.now() >= warn_at and (busy := self._busy()):
                    warn_at = math.inf
                    warn_of_slow_stop(", ".join(lead._name for lead in busy), self._pace.time_to_stop)
            self._changed.wait_for(lambda: not self._working or self._last_deadline() > LONGEST_PARTING,
                                   LONGEST_PARTING)
            has_stopped, stream = not self._last_deadline(), self._stream
        if stream:
            session, reports = stream
            try:
                reports.close(after_all=True)
                if not self._has_worked:
                    session.decline(not self._has_failed)
                elif has_stopped and not self._has_failed:
                    session.withdraw()
            finally:
                session.stream.hang_up()
        return bool(stream)

    def finish(self, lead: Shard, error: BaseException | None) -> None:
        """The function has ended. After an exception or with forks, parts of the work may go on until the deadline."""
        lead._note_return()
        with self._changed:
            if lead.reason is None:
                lead._outcome = _outcome_of_function(error)
            lead._end("left")
            lead._has_returned = lead._is_frozen = True
            is_cancelled = error is not None and self._is_leaving
            may_go_on = lead._may_go_on_after(error) or is_cancelled or self._forks or lead._outcome is STUCK
            if self._lingering.pop(lead.shard, None):
                if lead.shard in self._declined:
                    self._declined.remove(lead.shard)
                    self._report(f"-{lead.shard}/ready")
            elif not (may_go_on and self._stream and lead.seconds_left()) or lead._is_nominal:
                self._release(lead)
            elif lead.reason == "left":  # Otherwise the daemon knows why the run has ended.
                self._report_end(lead, lead._outcome or CLEAN_STOP)
            self._changed.notify_all()

    def is_idle(self) -> bool:
        """Whether each function has returned or is stuck."""
        with self._changed:
            return not self._busy()

    def _busy(self) -> list[Shard]:
        leads = [*self._working.values(), *self._lingering.values()]
        return [lead for lead in leads if not lead._has_returned and not self._is_stuck(lead)]

    def _is_stuck(self, lead: Shard) -> bool:
        if lead._outcome is not STUCK and not lead._has_returned and _platform.now() >= lead._give_up_at():
            lead._get_stuck()
            self._report_end(lead, STUCK)
            log.warning("giving up %s: may_act() was not called for %g s", lead._name, self._pace.stuck_after)
            self._changed.notify_all()
        return lead._outcome is STUCK

    def _last_deadline(self) -> float:
        return max((lead.seconds_left() for lead in self._working.values() if not lead._is_nominal), default=0.0)

    def _read(self, session: Session) -> None:
        while True:
            try:
                heard = session.next_event(self._check_at - _platform.now())
            except socket.timeout:  # Only now: lines that have waited for a paused process come first.
                with self._changed:
                    self._check()
            else:
                with self._changed:
                    self._hear(session, heard)

    def _outlast_deadlines(self) -> None:
        """They stay valid, even if the daemon has died."""
        with self._changed:
            self._stream = None
            self._held.clear()
            self._declined.clear()
            for lead in list(self._working.values()):
                lead._is_frozen = True
                lead._note_last_deadline()
                if lead._has_returned:
                    self._release(lead)
            self._check()
            while self._working:
                self._changed.wait(min(RETRY_AFTER, self._check_at - _platform.now()))
                self._check()

    def _hear(self, session: Session, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event == "extended":
            self._extend(heard["shards"], *session.deadlines(heard))
            self._tell_older_work(heard["shards"], heard)
        elif event == "granted":
            self._take(heard["shard"], heard["token"], heard.get("nominal", False))
            self._extend([heard["shard"]], *session.deadlines(heard))
            self._tell_older_work([heard["shard"]], heard)
        elif event == "revoke":
            lead = self._held.get(heard["shard"])
            if lead and lead.token == heard["token"]:
                lead._ask_to_stop(heard["reason"])
                if lead.shard not in self._working:
                    self._give_back(lead.shard)
        elif event == "lost":
            for lead in self._working.values():
                lead._valid_until = 0
                lead._end(heard["reason"])
            raise Later(heard["text"]) if heard["reason"] == "limit" else refusal(heard)

    def _take(self, shard: int, token: int, is_nominal: bool) -> None:
        if before := self._held.get(shard):
            before._end("expired")
        self._held[shard] = Shard(shard, self._shards, token, self._election, self._pace)
        self._held[shard]._is_nominal = is_nominal
        if lingering := self._lingering.get(shard):
            self._give_back(shard, STUCK if self._is_stuck(lingering) else {})
        elif self._is_leaving and shard not in self._working:
            self._give_back(shard)

    def _extend(self, shards: Iterable[int], valid_until: float, due: float) -> None:
        self._check_at = min(self._check_at, due)
        for shard in shards:
            if lead := self._held.get(shard):
                lead._extend(valid_until, due)
                if shard not in self._working and lead.seconds_left():
                    lead._has_begun, lead._asked_at = True, _platform.now()
                    self._check_at = min(self._check_at, lead._give_up_at())
                    self._working[shard], self._has_worked = lead, True
                    self._await_first_sign(lead)
                    self._begin(lead)

    def _tell_older_work(self, shards: Iterable[int], heard: dict[str, Any]) -> None:
        for shard in shards:
            if (lead := self._working.get(shard)) and self._held.get(shard, lead) is not lead:
                lead._note_newer_token(heard)

    def _await_first_sign(self, lead: Shard) -> None:
        if self._stream and self._stream[0].reports_start:
            reports = self._stream[1]
            lead._on_first_sign = lambda: reports.add(f"-{lead.shard}/started", token=lead.token)

    def _check(self) -> None:
        now, self._check_at = _platform.now(), math.inf
        for lead in list(self._working.values()):
            is_stuck = self._is_stuck(lead)
            if lead._margin and lead.reason is None:  # The shard stays in `_working` until the deadline itself.
                if now >= (ends_at := lead._valid_until - lead._margin):
                    lead._end("expired")
                else:
                    self._check_at = min(self._check_at, ends_at)
            due = lead._valid_until if lead._is_frozen else lead._extension_due
            if now >= due or is_stuck and lead._is_nominal:
                lead._end("expired")
                if lead._is_frozen:
                    self._release(lead)
                    continue
            else:
                self._check_at = min(self._check_at, due)
            if not is_stuck and not lead._has_returned:
                self._check_at = min(self._check_at, lead._give_up_at())

    def _release(self, lead: Shard) -> None:
        lead._is_over = True
        del self._working[lead.shard]
        if not lead._has_returned:
            self._lingering[lead.shard] = lead
        self._changed.notify_all()
        newest = self._held.get(lead.shard)
        if newest and (newest.reason or lead._outcome or self._is_leaving):
            self._give_back(lead.shard, lead._outcome)
        elif newest:  # That newer token begins with its next deadline.
            self._report(f"-{lead.shard}/ready")

    def _give_back(self, shard: int, outcome: Outcome | None = None) -> None:
        fields: dict[str, object] = {"token": self._held.pop(shard).token, **(outcome or {})}
        if shard in self._lingering:
            self._declined.add(shard)
            fields["busy"] = 1
        self._report(f"-{shard}/stopped", **fields)

    def _report_end(self, lead: Shard, outcome: Outcome) -> None:
        """Says how the run has ended, and keeps the token."""
        self._report(f"-{lead.shard}/ended", token=lead.token, **outcome)

    def _report(self, suffix: str, **fields: object) -> None:
        if self._stream and (self._has_worked or not self._is_leaving):  # Otherwise leave() declines all tokens.
            self._stream[1].add(suffix, **fields)


def _outcome_of_function(error: BaseException | None) -> Outcome:
    """An exit or a cancellation of one shard alone is a failure. But under asyncio, a signal can strike in its task."""
    if error is None:
        return RETURNED
    return CLEAN_STOP if is_from_signal(error) else FAILED
