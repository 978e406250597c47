"""Tests wait for conditions, not for times."""

import time
from collections.abc import Callable
from typing import TypeVar

PATIENCE = 60.0  # Seconds. Only a test that fails waits so long, so it can be generous to a busy host.
_PAUSE = 0.05

T = TypeVar("T")


def now() -> int:
    """The clock of deadlines and journals, in nanoseconds."""
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def until(condition: Callable[[], T | None], what: str = "the condition holds", seconds: float = PATIENCE) -> T:
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, f"waited {seconds:g} s in vain until {what}"
        time.sleep(_PAUSE)
    return value


def holds(condition: Callable[[], object], what: str, seconds: float) -> None:
    """For what must not happen: `condition` is true now, and stays true for so long."""
    deadline = time.monotonic() + seconds
    while condition():
        if time.monotonic() > deadline:
            return
        time.sleep(_PAUSE)
    raise AssertionError(f"it did not hold for {seconds:g} s that {what}")
