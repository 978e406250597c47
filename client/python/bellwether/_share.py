"""The shards that one stream brings to this process: docs/http.md, "Shards"."""

from __future__ import annotations

import math
import os
import queue
import socket
import threading
from collections.abc import Callable, Iterable
from typing import Any

from bellwether import _platform, _threads
from bellwether._leadership import Leadership
from bellwether._session import LONGEST_PARTING, RETRY_AFTER, Session, refusal


class Shard(Leadership):
    """The leadership of one shard."""

    def __init__(self, shard: int, shards: int, token: int) -> None:
        super().__init__()
        self.shard = shard  # From 0.
        self.shards = shards
        self.token = token
        self._pid = os.getpid()
        self._status: int | None = None  # What `stopped` says, if the work has ended by itself.


class Share:
    """One thread calls serve(). It has the work begun, and any thread may call finish() and leave()."""

    def __init__(self, session: Session, shards: int, begin: Callable[[Share, Shard], None]) -> None:
        self._session = session
        self._shards = shards
        self._begin = begin
        self._changed = threading.Condition()
        self._held: dict[int, Shard] = {}  # With the newest token, until it is given back.
        self._working: dict[int, Shard] = {}  # The work may be slow to stop, and have an older token.
        self._given_back: dict[int, int] = {}
        self._reports: queue.SimpleQueue[Shard | None] = queue.SimpleQueue()
        self._check_at = math.inf  # No deadline passes before.
        self._is_leaving = False
        self._is_closed = threading.Event()

    def serve(self) -> None:
        """Returns after leave(), or raises why the stream has ended. In both cases all work has ended."""
        _threads.start(self._send_reports)
        try:
            self._read()
        except Exception:
            if self._is_closed.is_set():
                return
            self._outlast_work()
            raise
        finally:
            self._is_closed.set()
            self._reports.put(None)

    def leave(self) -> None:
        """Ends all work, waits for it, and gives up all shards."""
        with self._changed:
            self._is_leaving = True
            for lead in self._working.values():
                lead._end("left")
            self._changed.wait_for(self._is_idle)
            self._changed.wait_for(lambda: not self._working or self._last_deadline() > LONGEST_PARTING,
                                   LONGEST_PARTING)
            has_stopped = not self._last_deadline()
        self._is_closed.set()
        try:
            if has_stopped:
                self._session.give_up_shards()
        finally:
            self._session.stream.hang_up()

    def finish(self, lead: Shard, error: BaseException | None) -> None:
        """The function has ended. After an exception, parts of the work may go on until the deadline."""
        with self._changed:
            if lead.reason is None:
                lead._status = int(error is not None)
            lead._end("left")
            lead._is_frozen = True
            if error is None or not lead.seconds_left():
                self._release(lead)
            self._changed.notify_all()

    def _is_idle(self) -> bool:
        return all(lead._is_frozen for lead in self._working.values())

    def _last_deadline(self) -> float:
        return max((lead.seconds_left() for lead in self._working.values()), default=0.0)

    def _read(self) -> None:
        while True:
            try:
                heard = self._session.next_event(self._check_at - _platform.now())
            except socket.timeout:  # Only now: lines that have waited for a paused process come first.
                with self._changed:
                    self._check()
            else:
                with self._changed:
                    self._hear(heard)

    def _outlast_work(self) -> None:
        """The deadlines stay valid, even if the daemon has died."""
        with self._changed:
            for lead in self._working.values():
                lead._extension_due = lead._valid_until
            self._check()
            while not self._is_idle():
                self._changed.wait(min(RETRY_AFTER, self._check_at - _platform.now()))
                self._check()
            if not self._last_deadline() and not self._session.is_lost:
                self._session.give_up_shards()

    def _hear(self, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event == "extended":
            self._extend(heard["shards"], heard)
        elif event == "granted":
            self._take(heard["shard"], heard["token"])
            self._extend([heard["shard"]], heard)
        elif event == "revoke":
            lead = self._held.get(heard["shard"])
            if lead and lead.token == heard["token"]:
                lead._end(heard["reason"])
                if lead.shard not in self._working:
                    self._give_back(lead)
        elif event == "lost":
            for lead in self._working.values():
                lead._valid_until = 0
                lead._end(heard["reason"])
            raise refusal(heard)

    def _take(self, shard: int, token: int) -> None:
        """After a hand-over that has failed, the daemon grants the same token again, which may cross our `stopped`."""
        before = self._held.get(shard)
        if before and before.token == token:
            return
        if before:
            before._end("expired")
        lead = self._held[shard] = Shard(shard, self._shards, token)
        if token == self._given_back.get(shard):
            self._give_back(lead)

    def _extend(self, shards: Iterable[int], heard: dict[str, Any]) -> None:
        valid_until, due = self._session.deadlines(heard)
        self._check_at = min(self._check_at, due)
        for shard in shards:
            if lead := self._held.get(shard):
                lead._extend(valid_until, due)
                if shard not in self._working and not self._is_leaving and lead.seconds_left():
                    lead._has_begun = True
                    self._working[shard] = lead
                    self._begin(self, lead)

    def _check(self) -> None:
        now, self._check_at = _platform.now(), math.inf
        for lead in list(self._working.values()):
            due = lead._valid_until if lead._is_frozen else lead._extension_due
            if now < due:
                self._check_at = min(self._check_at, due)
            elif lead._is_frozen:
                self._release(lead)
            else:
                lead._end("expired")

    def _release(self, lead: Shard) -> None:
        lead._is_over = True
        del self._working[lead.shard]
        self._changed.notify_all()
        newest = self._held.get(lead.shard)
        # A newer token begins with its next deadline. A shard that left alone would return here within a second.
        if newest and newest.reason and not (self._is_leaving and newest.reason == "left"):
            self._give_back(newest)
        elif newest is lead:
            del self._held[lead.shard]

    def _give_back(self, lead: Shard) -> None:
        del self._held[lead.shard]
        self._given_back[lead.shard] = lead.token
        self._reports.put(lead)

    def _send_reports(self) -> None:
        """One at a time, as a drain revokes all shards at once. The daemon extends a token until it has heard."""
        while lead := self._reports.get():
            status = {} if lead._status is None else {"status": lead._status}
            while not self._is_closed.is_set():
                try:
                    self._session.post(f"-{lead.shard}/stopped", token=lead.token, **status)
                    break
                except OSError:
                    self._is_closed.wait(RETRY_AFTER)
