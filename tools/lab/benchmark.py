"""What the scripts that measure share: options, a place for processes, processor time, and figures with limits."""

import argparse
import math
import shutil
import statistics
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from .network import Namespace, require_namespaces
from .process import Command, Failure, Process, T, cpu_seconds, temporary_folder, wait_for

ROOT = Path(__file__).resolve().parents[2]
OWNERS = ROOT / "tools/lab/shard_owners"
VOTERS = ["alpha", "bravo", "charlie"]
PATIENCE_S = 100  # The first boot with `patient` takes 72 s.


def argument_parser(description: str | None, epilog: str | None = None) -> argparse.ArgumentParser:
    """It has the option --bellwether, which takes a file or a name in PATH, and gives an absolute path."""
    def program(word: str) -> Path:
        return Path(word if Path(word).is_file() else shutil.which(word) or word).absolute()

    parser = argparse.ArgumentParser(description=description, epilog=epilog,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bellwether", type=program, default=ROOT / "build/release/bin/bellwether", metavar="PATH")
    return parser


def until(condition: Callable[[], T | None], what: str, pause: float = 0.2) -> T:
    if value := wait_for(condition, PATIENCE_S, pause):
        return value
    raise Failure(f"waited {PATIENCE_S} s in vain until {what}")


def percent_of_a_core(groups: list[list[Process]], seconds: float) -> list[float]:
    """For each group, the mean of its processes."""
    before, begin = [cpu_seconds(group) for group in groups], time.monotonic()
    time.sleep(seconds)
    after, span = [cpu_seconds(group) for group in groups], time.monotonic() - begin
    return [100 * (last - first) / span / len(group) for first, last, group in zip(before, after, groups)]


def median_and_worst(times_ms: Sequence[float]) -> str:
    return f"median {statistics.median(times_ms):.0f} ms, worst {max(times_ms):.0f} ms"


class Site:
    """A network namespace and a folder, which end with the stack."""

    def __init__(self, stack: ExitStack) -> None:
        require_namespaces()
        self._stack, self._network = stack, Namespace(stack)
        self.folder = temporary_folder(stack)

    def start(self, name: str, command: Command, **options: Any) -> Process:
        process = Process([*self._network.enter, *command], self.folder / f"{name}.log", cwd=self.folder, **options)
        return self._stack.enter_context(closing(process))

    def sent_bytes(self) -> int:
        return int(Path(f"/proc/{self._network.pid}/net/dev").read_text().partition(" lo:")[2].split()[8])


class Report:
    def __init__(self) -> None:
        self.misses = 0

    def line(self, what: str, figure: str, holds: bool = True, limit: str = "") -> None:
        self.misses += not holds
        print(f"{what:64}{figure}{'' if holds else f'  MISSES {limit}'}", flush=True)

    def times(self, what: str, times_ms: Sequence[float], limit_ms: int) -> None:
        self.line(what, median_and_worst(times_ms), max(times_ms) <= limit_ms, f"{limit_ms} ms")

    def load(self, what: str, percent: float, holds: bool = True, limit: str = "") -> None:
        self.line(what, f"{percent:.2f} % of a core", holds, limit)

    def loads(self, what: str, percents: Sequence[float]) -> None:
        self.line(what, f"{min(percents):.2f} to {max(percents):.2f} % of a core, "
                        f"median {statistics.median(percents):.2f}")

    def ratio(self, what: str, ratio: float, limit: float = math.inf) -> None:
        self.line(what, f"{ratio:.2f} times as much", ratio <= limit, f"{limit} times")
