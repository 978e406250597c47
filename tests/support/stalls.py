"""Stops all processes below one process again and again, as a host does that stalls. tests/run.py --stalls uses it."""

import os
import re
import signal
import subprocess
import time
from contextlib import ExitStack, suppress
from pathlib import Path

RUNS, STANDS = 3, 4  # Seconds.
_SIGSTOP_BIT = 1 << (signal.SIGSTOP - 1)


def _children(parents: set[int]) -> dict[int, bool]:
    """For each child of these processes, whether it is stopped, or that signal is on its way."""
    found = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):  # The process has just ended.
            status = dict(re.findall(r"(?m)^(\w+):\t(\w+)", Path("/proc", pid, "status").read_text(errors="replace")))
            if int(status["PPid"]) in parents:
                found[int(pid)] = status["State"] == "T" or bool(int(status["ShdPnd"], 16) & _SIGSTOP_BIT)
    return found


def _send(pid: int, number: signal.Signals) -> None:
    with suppress(ProcessLookupError):
        os.kill(pid, number)


def _stall(root: int) -> None:
    """A parent stops before its children and goes on after them, so that it does not see them stopped."""
    generation = {root: False}
    with ExitStack() as at_the_end:
        while generation := _children(set(generation)):
            for pid, is_stopped in generation.items():
                if not is_stopped:  # A process that its test has stopped must stay so.
                    at_the_end.callback(_send, pid, signal.SIGCONT)
                    _send(pid, signal.SIGSTOP)
        time.sleep(STANDS)


def stall_until_end(process: subprocess.Popen[str]) -> None:
    while process.returncode is None:
        try:
            process.wait(RUNS)
        except subprocess.TimeoutExpired:
            _stall(process.pid)
