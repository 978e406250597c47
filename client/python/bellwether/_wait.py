"""When a call gives up its wait, and what it says then."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from bellwether import _platform
from bellwether._cause import Cause
from bellwether._node import Timeout
from bellwether._session import RETRY_AFTER, Setback, pause_after

NO_DAEMON = "no_daemon"

# Seconds.
LATE_NEWS = 0.2  # A host may hear so late that another host has released a lock.
LEAST_WAIT = 1.0  # A free lock may need an election.
TRY_WAIT = 5.0  # The same for a try-lock.
LONGEST_PAUSE = 2.0
DEFAULT_WAIT = float("60")  # Of a job. No other number is this object, so a caller's own 60 can be told from it.


class Limited(Setback):
    """The daemon takes no further lock at the moment. Thousands of calls may wait for that reason."""


class TimeIsUp(Setback):
    """The time of the wait has ended during a session. The text and the reason are the daemon's present cause."""

    def __init__(self, cause: Cause) -> None:
        super().__init__(cause.text, NO_DAEMON if cause.is_out_of_date() else cause.reason)


class Wait:
    """The wait of lead() or once(), through all its sessions."""

    goal = "to lead"

    def __init__(self, timeout: float) -> None:
        self.timeout = timeout
        self.since = 0.0

    def ends_at(self) -> float:
        return self.since + self.timeout

    def hear(self, heard: Mapping[str, Any]) -> None:
        """Takes each line that arrives before the work begins."""
        if longest := heard.get("wait_up_to_s"):  # The daemon stops, so the default wait begins anew.
            self.timeout = max(DEFAULT_WAIT, min(longest, round(_platform.now() - self.since) + DEFAULT_WAIT))

    def seconds_left(self) -> float:
        return self.ends_at() - _platform.now()

    def pause_after(self, error: OSError) -> float:
        return pause_after(error)

    def failure(self, error: OSError) -> Timeout:
        """`error` has ended the last session."""
        return _timeout(f"this process did not lead within {self.timeout:g} s: {error}", error)


class LockWait(Wait):
    """A short timeout holds only while the daemon names an obstacle, so that a call does not miss a free lock.

    A limit of the daemon is no such obstacle, because the daemon also refuses a free lock for a limit.
    """

    goal = "for the lock"

    def __init__(self, timeout: float | None) -> None:
        if timeout is not None and not timeout >= 0:
            raise ValueError("timeout must be a number of seconds, 0 for a try-lock, or None for no limit")
        super().__init__(math.inf if timeout is None else timeout)
        self._obstacle: str | None = None  # The text of the daemon, while the obstacle lasts.
        self._last_obstacle = ""
        self._first_hindered_at = math.inf

    def ends_at(self) -> float:
        if self._obstacle is not None:
            return max(self.since + self.timeout, self._first_hindered_at + LATE_NEWS)
        return self.since + (max(self.timeout, LEAST_WAIT) if self.timeout else TRY_WAIT)

    def hear(self, heard: Mapping[str, Any]) -> None:
        event, reason = heard["event"], heard.get("reason")
        if event == "pending" and reason != "not_leading":
            self._obstacle = self._last_obstacle = heard["text"]
            self._first_hindered_at = min(self._first_hindered_at, _platform.now())
        elif event in ("joined", "pending", "granted") or event == "lost" and reason == "limit":
            self._obstacle = None

    def pause_after(self, error: OSError) -> float:
        if isinstance(error, Limited):
            return min(max((_platform.now() - self.since) / 2, RETRY_AFTER), LONGEST_PAUSE)
        return pause_after(error)

    def failure(self, error: OSError) -> Timeout:
        when = f"within {self.timeout:g} s" if self.timeout else "at this try"
        cause = str(error)
        if isinstance(error, TimeIsUp):  # The reason "held" outlasts its obstacle.
            cause = self._last_obstacle if error.reason == "held" else self._obstacle or ""
        return _timeout(f"this call did not get the lock {when}: {cause}", error)


def _timeout(text: str, error: OSError) -> Timeout:
    timeout = Timeout(text.removesuffix(": "))
    if isinstance(error, Setback):
        timeout.reason = error.reason
    elif isinstance(error, (ConnectionError, FileNotFoundError, PermissionError)):  # Not a lack of descriptors.
        timeout.reason = NO_DAEMON
    return timeout
