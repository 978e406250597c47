"""Tests wait for conditions, not for times."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from lab.process import T, wait_for

PATIENCE = 60.0  # Seconds. Only a test that fails waits so long, so it can be generous to a busy host.


def now() -> int:
    """The clock of deadlines and journals, in nanoseconds."""
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class _Waits(threading.local):
    """For the barrier: whether this thread polls now, and how many waits it has finished."""

    depth = ended = 0


waits = _Waits()


@contextmanager
def polling() -> Iterator[None]:
    """In here hosts are asked at once, without the barrier, and may answer with what was true a second ago."""
    waits.depth += 1
    try:
        yield
    finally:
        waits.depth -= 1


def poll(condition: Callable[[], T | None], seconds: float = PATIENCE, pause: float = 0.05) -> T | None:
    """Returns the first true value of `condition`, or its last false one after that time."""
    with polling():
        value = wait_for(condition, seconds, pause)
    waits.ended += waits.depth == 0
    return value


def until(condition: Callable[[], T | None], what: str = "the condition holds", seconds: float = PATIENCE,
          pause: float = 0.05) -> T:
    """Returns the first true value of `condition`."""
    value = poll(condition, seconds, pause)
    assert value, f"waited {seconds:g} s in vain until {what}"
    return value


def holds(condition: Callable[[], object], what: str, seconds: float, pause: float = 0.05) -> None:
    """For what must not happen: `condition` is true now, and stays true for so long."""
    assert not poll(lambda: not condition(), seconds, pause), f"it did not hold for {seconds:g} s that {what}"
