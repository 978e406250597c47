"""The campaign: it draws faults for a real mesh, while some work runs there and is judged.

    mesh = self.mesh("a b c", lease=3, synced=False)
    Campaign(Services(mesh, "indexer"), [
        *each(kill_daemon, pause_daemon, of=the_leader, until_it_shows=True),
        *each(kill_daemon, stop_daemon, of=a_majority)]).play(12)

faults.py has the faults and their targets, and works/ the kinds of work. A work asserts what must never be, and waits
for what must come at last. It asserts no speed.

BELLWETHER_SEED=N draws other faults, and BELLWETHER_FAULTS=N sets their number.
"""

import os
import random
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack
from typing import NamedTuple

from .mesh import Mesh
from .node import Node
from .process import Process
from .waiting import PATIENCE, now

SEED = int(os.environ.get("BELLWETHER_SEED", 1))
# Seconds. A host that has failed again and again waits for up to ten minutes before it preempts a leader (rule 11.13).
AT_LAST = 600 + PATIENCE

Injection = Callable[["Campaign", Node], AbstractContextManager[None]]  # Its exit repairs the host.
Target = Callable[["Campaign"], Sequence[Node]]


class Fault(NamedTuple):
    inject: Injection
    of: Target
    until_it_shows: bool  # It lasts until the work shows its effect. Otherwise it lasts for a random time.


class Strike(NamedTuple):
    """A fault that has happened, and is repaired."""

    fault: Fault
    victims: Sequence[Node]
    begin: int
    end: int


class Work:
    """What runs on the hosts during a campaign, and its judge. The campaign calls the methods in this order."""

    def __init__(self, mesh: Mesh, workers: Sequence[Node] = ()) -> None:
        self.mesh, self.workers = mesh, list(workers)
        self.dice = random.Random(SEED)
        self.processes: dict[Node, list[Process]] = defaultdict(list)  # Those that faults of the work strike.

    def start_daemon(self, host: Node) -> None:
        host.start()

    def start_on(self, host: Node) -> None:
        """Starts the processes of the work, also after a fault has ended them."""

    def before(self, fault: Fault) -> None:
        """Waits for the moment of the next fault."""

    def leader(self) -> Node:
        """Waits for work, and returns a host that does it. Only a campaign that aims at the leader needs this."""
        raise NotImplementedError

    def during(self) -> None:
        """Acts while the fault lasts."""

    def until_it_shows(self, victims: Sequence[Node]) -> None:
        """Waits for the effect of a fault that lasts."""
        raise NotImplementedError

    def after(self, strike: Strike) -> None:
        """Judges what the fault has done."""

    def has_seen_enough(self, faults: int) -> bool:
        """The campaign goes on beyond that number of faults until the work has had enough cases to judge."""
        return True

    def finish(self) -> None:
        """The faults have stopped: waits for what must come at last, and judges all that has happened."""
        raise NotImplementedError


class Campaign:
    def __init__(self, work: Work, faults: Sequence[Fault], longest: float = 4) -> None:
        """A fault that is listed twice comes twice as often. `longest` limits its random time, in leases."""
        self.work, self.mesh = work, work.mesh
        self.dice = random.Random(SEED)
        self.strikes: list[Strike] = []
        self._faults, self._longest = self._deal(list(faults)), longest
        print(f"\nBELLWETHER_SEED={SEED}")

    def play(self, faults: int) -> None:
        faults = int(os.environ.get("BELLWETHER_FAULTS", faults))
        while len(self.strikes) < faults or not self.work.has_seen_enough(faults):
            assert len(self.strikes) < 10 * faults + 50, "the work has too few cases to judge"
            self.strike()
        self.work.finish()
        print(dict(Counter(strike.fault.inject.__name__ for strike in self.strikes)))

    def strike(self) -> None:
        """Injects the next fault, and repairs it."""
        fault = next(self._faults)
        time.sleep(self.dice.choice([0, 0.1, 0.3]))
        self.work.before(fault)
        victims, begin = fault.of(self), now()
        print(f"{begin} fault {len(self.strikes) + 1}: {fault.inject.__name__} of {victims}", flush=True)
        repairs = [ExitStack() for _ in victims]
        for repair, victim in zip(repairs, victims):
            repair.enter_context(fault.inject(self, victim))
        self.work.during()
        if fault.until_it_shows:
            self.work.until_it_shows(victims)
        else:
            time.sleep(self.mesh.lease * self.dice.uniform(0, self._longest) * self.dice.choice([0.1, 0.5, 1]))
        for repair in self.dice.sample(repairs, len(repairs)):
            repair.close()
        self.strikes.append(Strike(fault, victims, begin, now()))
        self.work.after(self.strikes[-1])

    @staticmethod
    def _deal(deck: list[Fault]) -> Iterator[Fault]:
        """Like cards: each fault comes once before any comes again. The first one shows its effect, if any does."""
        dice = random.Random(SEED)
        dice.shuffle(deck)
        deck.insert(0, deck.pop(next((place for place, fault in enumerate(deck) if fault.until_it_shows), 0)))
        while True:
            yield from deck
            dice.shuffle(deck)
