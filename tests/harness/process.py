"""The commands of tools/lab, with the environment and the patience of a test.

They are not tied to the thread that starts them, which may end first. The supervisor ends them.
"""

import signal
from contextlib import suppress
from pathlib import Path
from typing import Any

from lab import process
from lab.process import Command, Result, Word, living_processes

from .places import environment
from .waiting import PATIENCE, until

__all__ = ["Process", "Result", "Word", "living_processes", "run"]


def run(*command: Word, **options: Any) -> Result:
    options = {"env": environment(), "timeout": PATIENCE, **options}
    return process.run(*command, tied=False, **options)


class Process(process.Process):
    def __init__(self, command: Command, log: Path, **options: Any) -> None:
        options = {"env": environment(), **options}
        super().__init__(command, log, tied=False, **options)

    def is_running(self) -> bool:
        """It has neither ended nor been stopped."""
        with suppress(OSError):
            return self.poll() is None and ") T " not in Path(f"/proc/{self.pid}/stat").read_text(errors="replace")
        return False

    def has_crashed(self) -> bool:
        return -(self.poll() or 0) in (signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV)

    def until_says(self, text: str) -> None:
        until(lambda: text in self.output(), f"{self.log.name} has {text!r}")

    def wait(self, timeout: float | None = PATIENCE) -> int:
        return super().wait(timeout)

    def stop(self, by: signal.Signals = signal.SIGTERM) -> int:
        """Signals this process alone, and returns its exit status."""
        self.send_signal(by)
        return self.wait()
