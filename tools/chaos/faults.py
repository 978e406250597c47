"""The faults that --fault names, and what they do to the job of a Cluster."""

import argparse
import random
import re
import signal
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from lab.process import wait_for

from .cluster import Cluster, Run
from .durations import seconds

HELP = """faults, which commas combine:
  partition       again and again, cuts off the host of the job until another one runs it
  blackout=150ms  again and again, all links lose all packets for so long
  pause=500ms     again and again, stops the daemon on the host of the job for so long
  loss=5          all links lose so many percent of the packets, in each direction
  delay=80ms      a round trip takes so long, give or take a fifth
"""
SETTLING_S = 3  # TCP learns the round trip, and the best host takes over.


def percent(text: str) -> float:
    match = re.fullmatch(r"([0-9]+(\.[0-9]+)?)%?", text)
    if not match or not 0.01 <= float(match[1]) <= 100:
        raise argparse.ArgumentTypeError(f"{text!r} is not a percentage from 0.01 to 100, as in loss=5")
    return float(match[1])


@dataclass
class Faults:
    text: str
    partition: bool = False
    blackout: float = 0
    pause: float = 0
    loss: float = 0
    delay: float = 0


def parse(text: str) -> Faults:
    faults = Faults(text)
    for word in text.split(","):
        match word.split("="):
            case ["partition"]:
                faults.partition = True
            case ["blackout" | "pause" | "delay" as name, value]:
                setattr(faults, name, seconds(value))
            case ["loss", value]:
                faults.loss = percent(value)
            case _:
                raise argparse.ArgumentTypeError(f"{word!r} is not one of the {HELP.rstrip()}")
    return faults


class AddFaults(argparse.Action):
    """A second --fault adds to the first."""

    def __call__(self, parser: argparse.ArgumentParser, options: argparse.Namespace, value: object,
                 option: str | None = None) -> None:
        try:
            options.fault = parse(f"{options.fault.text},{value}" if options.fault else str(value))
        except argparse.ArgumentTypeError as error:
            parser.error(f"--fault: {error}")


@dataclass
class Outcome:
    strikes: int = 0
    kills: int = 0
    needless_kills: int = 0  # No partition had cut off the host.
    running_percent: float = 0
    failovers: list[float] = field(default_factory=list)  # Seconds from a partition to the next run.


class Trial:
    def __init__(self, cluster: Cluster, faults: Faults, mark: Callable[[str], None] = lambda _: None) -> None:
        """`mark` gets each fault in the words of bellwether-observe."""
        self.cancelled = threading.Event()
        self._cluster, self._faults, self._mark = cluster, faults, mark
        self._outcome = Outcome()
        self._cut_off: list[Run] = []

    def run(self, length: float, every: float) -> Outcome:
        faults = self._faults
        strikes = [strike for wanted, strike in ((faults.partition, self._partition), (faults.blackout, self._blackout),
                                                 (faults.pause, self._pause)) if wanted]
        self._cluster.await_run()
        self.cancelled.wait(SETTLING_S)
        if faults.loss:
            self._cluster.lan.lose(faults.loss)
        begin = time.monotonic()
        while (left := begin + length - time.monotonic()) > 0 and not self.cancelled.is_set():
            if strikes:
                strikes[self._outcome.strikes % len(strikes)](self._cluster.await_run())
                self._outcome.strikes += 1
            self.cancelled.wait(every * random.uniform(0.9, 1.1) if strikes else left)  # Out of step with heartbeats.
        self._cluster.require_daemons()
        return self._count(begin, time.monotonic())

    def _partition(self, run: Run) -> None:
        cluster = self._cluster
        self._cut_off.append(run)
        cluster.lan.cut([run.host])
        began = time.monotonic()
        self._mark(f"cut {run.host}")
        if wait_for(lambda: cluster.runs[-1].host != run.host, cluster.patience):
            self._outcome.failovers.append(cluster.runs[-1].began - began)
        cluster.lan.heal()
        self._mark(f"heal {run.host}")

    def _blackout(self, _: Run) -> None:
        self._cluster.lan.cut(self._cluster.lan.hosts, self._faults.blackout)
        self._mark("blackout")
        self.cancelled.wait(self._faults.blackout)
        self._mark("heal")

    def _pause(self, run: Run) -> None:
        daemon = self._cluster.daemons[run.host]
        self._mark(f"pause {run.host}")
        try:
            daemon.send_signal(signal.SIGSTOP)
            self.cancelled.wait(self._faults.pause)
        finally:
            daemon.send_signal(signal.SIGCONT)
        self._mark(f"cont {run.host}")

    def _count(self, begin: float, end: float) -> Outcome:
        outcome, counted_until = self._outcome, begin
        for run in self._cluster.runs:
            ended = run.ended or end
            if run.killed and ended > begin:
                outcome.kills += 1
                outcome.needless_kills += run not in self._cut_off
            outcome.running_percent += 100 * max(0, ended - max(run.began, counted_until)) / (end - begin)
            counted_until = max(counted_until, ended)
        return outcome
