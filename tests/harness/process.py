"""Commands in the foreground and in the background."""

import json
import os
import shlex
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from .places import environment
from .waiting import PATIENCE, until

Word = str | int | Path


class Result(NamedTuple):
    status: int
    out: str
    err: str

    @property
    def text(self) -> str:
        return (self.out + self.err).strip()

    @property
    def json(self) -> Any:
        return json.loads(self.out)


def run(*command: Word, status: int | None = 0, **options: Any) -> Result:
    """Runs a command, which must end with `status`; None accepts all but a crash. Options as in subprocess.run."""
    words = [str(word) for word in command]
    options = {"env": environment(), "input": "", "timeout": PATIENCE, **options}
    done = subprocess.run(words, capture_output=True, errors="replace", check=False, **options)
    result = Result(done.returncode, done.stdout, done.stderr)
    expected = result.status >= 0 if status is None else result.status == status
    assert expected, f"{shlex.join(words)} ended with status {result.status}:\n{result.text}"
    return result


class Listed(NamedTuple):
    pid: int
    parent: int
    session: int


def living_processes() -> Iterator[Listed]:
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):  # It has just ended.
            state, parent, _, session = Path("/proc", pid, "stat").read_bytes().rpartition(b")")[2].split()[:4]
            if state != b"Z":
                yield Listed(int(pid), int(parent), int(session))


class Process(subprocess.Popen[str]):
    """A command in the background, in a session of its own. It prints to `log`, unless the options say otherwise."""

    def __init__(self, command: Sequence[Word], log: Path, **options: Any) -> None:
        self.log = log
        with log.open("a") as file:
            options = {"env": environment(), "stdin": subprocess.DEVNULL, "stdout": file, "stderr": file, **options}
            super().__init__([str(word) for word in command], text=True, start_new_session=True, **options)

    def output(self) -> str:
        return self.log.read_text(errors="replace")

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

    def signal_all(self, number: signal.Signals) -> None:
        """Signals this process and all that it has started."""
        for pid in self._session():
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def close(self) -> None:
        """Kills this process and all that it has started."""
        if self.poll() is None:
            os.killpg(self.pid, signal.SIGKILL)
            self.wait()
            self.signal_all(signal.SIGCONT)
            deadline = time.monotonic() + 2  # For the guardian of `bellwether run`, which removes its cgroup.
            while self._session() and time.monotonic() < deadline:
                time.sleep(0.01)
            self.signal_all(signal.SIGKILL)
        for pipe in filter(None, (self.stdin, self.stdout, self.stderr)):
            with suppress(BrokenPipeError):
                pipe.close()

    def _session(self) -> list[int]:
        return [each.pid for each in living_processes() if each.session == self.pid]
