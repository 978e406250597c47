"""What the scripts that compare share: a place for processes, their processor time, and figures with limits."""

import time
from collections.abc import Callable
from contextlib import ExitStack, closing

from .network import Namespace
from .process import Command, Failure, Process, T, cpu_seconds, temporary_folder, wait_for

VOTERS = ["alpha", "bravo", "charlie"]
PATIENCE_S = 60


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


class Site:
    """A network namespace and a folder, which end with the stack."""

    def __init__(self, stack: ExitStack) -> None:
        self._stack, self._network = stack, Namespace(stack)
        self.folder = temporary_folder(stack)

    def start(self, name: str, command: Command, nice: int = 0) -> Process:
        process = Process([*self._network.enter, *command], self.folder / f"{name}.log", nice=nice, cwd=self.folder)
        return self._stack.enter_context(closing(process))


class Report:
    def __init__(self) -> None:
        self.misses = 0

    def line(self, what: str, figure: str, holds: bool = True, limit: str = "") -> None:
        self.misses += not holds
        print(f"{what:64}{figure}{'' if holds else f'  MISSES {limit}'}", flush=True)
