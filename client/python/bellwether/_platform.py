"""What differs between Linux and the systems on which only a FakeNode can run."""

from __future__ import annotations

import sys
import time

IS_LINUX = sys.platform.startswith("linux")
CLOCK_BOOTTIME = 7  # A Python that was built with old system headers lacks time.CLOCK_BOOTTIME.
PORT_FILE = "fake.port"  # In the run directory of a FakeNode on other systems. Python on Windows has no Unix sockets.


def now_ns() -> int:
    """The clock of deadlines. It goes on while the host sleeps."""
    return time.clock_gettime_ns(CLOCK_BOOTTIME) if IS_LINUX else time.time_ns()


def now() -> float:
    return now_ns() / 1e9
