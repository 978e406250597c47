"""Tests wait for conditions, not for times."""

import time
from collections.abc import Callable

from lab.process import T, wait_for

PATIENCE = 60.0  # Seconds. Only a test that fails waits so long, so it can be generous to a busy host.


def now() -> int:
    """The clock of deadlines and journals, in nanoseconds."""
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def until(condition: Callable[[], T | None], what: str = "the condition holds", seconds: float = PATIENCE) -> T:
    """Returns the first true value of `condition`."""
    value = wait_for(condition, seconds)
    assert value, f"waited {seconds:g} s in vain until {what}"
    return value


def holds(condition: Callable[[], object], what: str, seconds: float, pause: float = 0.05) -> None:
    """For what must not happen: `condition` is true now, and stays true for so long."""
    assert not wait_for(lambda: not condition(), seconds, pause), f"it did not hold for {seconds:g} s that {what}"
