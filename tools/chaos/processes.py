"""Child processes that do not outlive the script."""

import contextlib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, TypeVar

T = TypeVar("T")
Command = Sequence[str | Path]
Process = subprocess.Popen[str]
GRACE_S = 5
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Failure(Exception):
    """The run cannot go on. The text is for the user."""


def call(command: Command, text: str = "") -> str:
    done = subprocess.run(command, input=text, text=True, capture_output=True, start_new_session=True)
    if done.returncode != 0:
        raise Failure(done.stderr.strip() or f"{command[0]} ended with status {done.returncode}")
    return done.stdout


@contextlib.contextmanager
def running(command: Command, **streams: Any) -> Iterator[Process]:
    """Ctrl-C does not reach the process, so all end in order. If this thread dies, the kernel ends the process."""
    streams.setdefault("stdin", subprocess.DEVNULL)
    with subprocess.Popen(["setpriv", "--pdeathsig", "TERM", *command], text=True, start_new_session=True,
                          **streams) as process:
        try:
            with contextlib.suppress(OSError):  # Where sessions are scheduled as groups, `nice` needs this.
                Path(f"/proc/{process.pid}/autogroup").write_text(str(os.nice(0)))
            yield process
        finally:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(GRACE_S)
            process.kill()


def wait_for(condition: Callable[[], T | None], seconds: float) -> T | None:
    deadline = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < deadline:
        time.sleep(0.02)
    return result


@contextlib.contextmanager
def cleaning_up() -> Iterator[contextlib.ExitStack]:
    """A stack that a stop signal unwinds, and that no signal interrupts while it unwinds."""
    def ignore_signals() -> None:
        for each in STOP_SIGNALS:
            signal.signal(each, lambda *_: None)

    def stop(number: int, _: object) -> None:
        ignore_signals()
        sys.exit(128 + number)

    for each in STOP_SIGNALS:
        signal.signal(each, stop)
    with contextlib.ExitStack() as stack:
        try:
            yield stack
        finally:
            ignore_signals()
