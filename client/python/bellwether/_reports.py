"""What a session tells the daemon in the background."""

from __future__ import annotations

import contextlib
import queue
import threading

from bellwether import _threads
from bellwether._session import REPORT_TIMEOUT, RETRY_AFTER, Session


class Reports:
    """Sends one at a time, as a drain revokes all shards at once. The daemon extends a token until it has heard."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._unsent: queue.SimpleQueue[tuple[str, dict[str, object]] | None] = queue.SimpleQueue()
        self._is_closed = threading.Event()
        self._sending = _threads.start(self._send_all)

    def add(self, suffix: str, **fields: object) -> None:
        self._unsent.put((suffix, fields))

    def close(self, after_all: bool = False) -> None:
        self._unsent.put(None)
        if after_all:
            with contextlib.suppress(Exception):
                self._sending.result(REPORT_TIMEOUT)
        self._is_closed.set()

    def _send_all(self) -> None:
        while report := self._unsent.get():
            while not self._is_closed.is_set():
                try:
                    self._session.post(report[0], **report[1])
                    break
                except OSError:
                    self._is_closed.wait(RETRY_AFTER)
