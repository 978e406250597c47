"""Runs a scheduled job on one host only."""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import timedelta
from types import TracebackType
from typing import Any

from bellwether._lead import Lead, log, request
from bellwether._node import Error, Folder
from bellwether._session import Session

OLD_REFUSAL = "?forks=1, both or none"  # How a daemon without jobs ends its answer to `once_per`.
TOO_OLD = "this daemon cannot run a job once per slot: upgrade bellwetherd"


def once(election: str, *, per: str | float | timedelta, metadata: Mapping[str, object] | None = None,
         priority: int | None = None, forks: bool = False, run_dir: Folder = None, timeout: float | None = 60,
         stuck_after: float | None = None) -> Once:
    """Of all calls in one slot of time, on all hosts, at most one gets a Job. The others get None.

        with bellwether.once("report", per="1d") as job:
            if job:
                send_report()

    `per` is a text such as "5m", a number of seconds or a timedelta. Entering the block raises Timeout if the job is
    not known to have started anywhere after `timeout` seconds. The other arguments are those of lead().
    """
    if isinstance(per, timedelta):
        per = per.total_seconds()
    now = int(time.time())  # Read once, so that a second connection asks for the same slot.
    asked = request(election, metadata, once_per=per if isinstance(per, str) else f"{per:.15g}", time=now,
                    utc_offset=time.localtime(now).tm_gmtoff, priority=priority, forks=int(forks))
    return Once(Job(*asked, run_dir, timeout, stuck_after))


class Interrupted(Error):
    """The leadership ended while the job ran. No host repeats the job in this slot."""


class _Taken(Exception):
    """Another call has started the job of this slot."""


class Job(Lead):
    """The leadership for the job of one slot. The mesh records an exception in the block as a failure."""

    slot = 0  # When the slot began, in seconds since 1970.

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        if reason := self.reason:
            self._leave(has_stopped=kind is None)
            if kind is None:
                raise Interrupted(f"the leadership ended while the job ran: {reason}")
        elif isinstance(error, SystemExit):
            self._leave(has_stopped=True, status=0 if error.code in (None, 0) else 1)
        else:  # A job that was cancelled has neither succeeded nor failed.
            self._leave(has_stopped=kind is None or issubclass(kind, Exception), status=0 if kind is None else 1)

    def _await_grant(self, session: Session, give_up_at: float) -> None:
        try:
            super()._await_grant(session, give_up_at)
            if not self._is_over.is_set():
                session.report("started")
                super()._await_grant(session, give_up_at)  # The report may have outlasted the deadline.
        except OSError as error:
            if self.token:
                raise Interrupted(f"this process has claimed the slot, but could not begin: {error}") from error
            raise
        except Error as error:
            if str(error).endswith(OLD_REFUSAL):
                raise Error(TOO_OLD) from None
            raise

    def _hear_as_candidate(self, heard: dict[str, Any]) -> None:
        event = heard["event"]
        if event == "joined":
            if "slot" not in heard:
                raise Error(TOO_OLD)
            self.slot = heard["slot"]
        elif event == "pending":
            self._obstacle = heard["text"]
        elif event == "lost" and heard["reason"] in ("done", "overlap"):
            if heard["reason"] == "overlap":
                log.warning("skipping the job: %s", heard["text"])
            raise _Taken
        else:
            super()._hear_as_candidate(heard)


class Once:
    """What once() returns, for one `with` or `async with`."""

    def __init__(self, job: Job) -> None:
        self._job = job

    def __bool__(self) -> bool:
        """`if once(...):` would be true on every host."""
        raise TypeError("once() decides only in a block: write `with bellwether.once(...) as job:` and then `if job:`")

    def __enter__(self) -> Job | None:
        try:
            self._job.__enter__()
        except _Taken:
            return None
        return self._job

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        if self._job.token:
            self._job.__exit__(kind, error, trace)

    async def __aenter__(self) -> Job | None:
        try:
            await self._job.__aenter__()
        except _Taken:
            return None
        return self._job

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        if self._job.token:
            await self._job.__aexit__(kind, error, trace)
