"""How long the work may take for a step, and to stop."""

from __future__ import annotations

import concurrent.futures
import math
import os
from datetime import timedelta
from typing import NamedTuple, NoReturn

from bellwether import _threads

STATUS_OF_STUCK = 121  # As of `bellwether run`.
LAST_WORD = 0.5  # Seconds. A standard error that blocks holds up the exit so long.
USUAL_GRACE = 10.0  # Seconds. The daemon waits so long for work that names no grace.


class Pace(NamedTuple):
    """The options of that name. Times are seconds."""

    stuck_after: float = math.inf
    exit_when_stuck: bool = False
    grace: float = 0.0
    release_on_error: bool = False

    @property
    def grace_ms(self) -> int | None:
        return math.ceil(round(1000 * self.grace, 6)) or None

    @property
    def time_to_stop(self) -> float:
        return self.grace or USUAL_GRACE

    @property
    def promises(self) -> dict[str, int]:
        """The parameters with which a service or a set says what it reports of each run."""
        return {"reports_end": 1, **({"reports_start": 1} if self.stuck_after < math.inf else {})}


def pace_of(stuck_after: float | None, exit_when_stuck: bool, grace: float | timedelta | None,
            release_on_error: bool = False, forks: bool = False) -> Pace:
    if release_on_error and forks:
        raise ValueError("release_on_error cannot be used with forks, because child processes outlive an exception: "
                         "leave release_on_error out")
    if exit_when_stuck and stuck_after is None:
        raise ValueError("exit_when_stuck needs stuck_after, which says when the work is stuck")
    seconds = grace.total_seconds() if isinstance(grace, timedelta) else 0.0 if grace is None else grace
    if isinstance(seconds, bool) or not isinstance(seconds, (int, float)):
        raise TypeError(f"grace must be a number of seconds or a timedelta, not {grace!r}")
    if not 0 <= seconds < math.inf:
        raise ValueError(f"grace must be a finite number of seconds, 0 or more, not {seconds}")
    return Pace(limit("stuck_after", stuck_after), exit_when_stuck, seconds, release_on_error)


def limit(name: str, seconds: float | None) -> float:
    if seconds is not None and not seconds > 0:
        raise ValueError(f"{name} must be a positive number of seconds, or None for no limit")
    return seconds or math.inf


def exit_as_stuck(line: str) -> NoReturn:
    """Uses neither logging nor sys.stderr, as the work may hold their locks."""
    try:
        concurrent.futures.wait([_threads.start(lambda: os.write(2, f"{line}\n".encode()))], LAST_WORD)
    finally:
        os._exit(STATUS_OF_STUCK)
