"""Consumers of a set of shards that can be made to fail, and cost no processor time while they work.

Each shard has a partition of a database: a file on which the test holds a lock. A consumer works until it is told to
stop, or until its partition goes. That of a bad release fails after so many seconds, without having worked.
"""

import fcntl
from collections import Counter
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple, TextIO

from .node import Node
from .places import PYTHON, ROOT
from .process import Process, Word
from .waiting import PATIENCE, now, until

SCRIPT = """
cd "$0"
note() { read at _ </proc/uptime; echo $1 $at $BELLWETHER_SHARD $HOST >>journal; }
if [ -n "$FAILS_AFTER" ]; then note bad; sleep $FAILS_AFTER; exit 1; fi
[ -e $BELLWETHER_SHARD ] || { note refused; exit 2; }
trap 'note stop; exit' TERM
note work
flock -s 9 9<$BELLWETHER_SHARD & wait
note lost; exit 2
"""
PROGRAM = """
import os, sys, time, bellwether
os.chdir(sys.argv[1])
def consume(lead):
    def note(word):
        with open("journal", "a") as journal:
            journal.write(f"{word} {time.clock_gettime(time.CLOCK_BOOTTIME):.2f} {lead.shard} {os.environ['HOST']}\\n")
    if os.environ["FAILS_AFTER"]:
        note("bad")
        time.sleep(float(os.environ["FAILS_AFTER"]))
        raise RuntimeError("a bad release")
    if not os.path.exists(str(lead.shard)):
        note("refused")
        raise ConnectionError("no partition")
    note("work")
    while lead.may_act():
        if not os.path.exists(str(lead.shard)):
            note("lost")
            raise ConnectionError("no partition")
        lead.wait(0.5)
    note("stop")
bellwether.lead_shards(sys.argv[2], int(sys.argv[3]), consume)
"""


class Entry(NamedTuple):
    word: str  # A run begins with work, bad or refused. Work ends with stop or lost.
    at: float
    shard: int
    host: str


def seconds() -> float:
    """The clock of the journal."""
    return now() / 1e9


class Consumers:
    """They run under `run`, that of the host or of `programs`, or else through the Python package in `package`."""

    PACKAGE = ROOT / "client/python"

    def __init__(self, name: str, count: int, folder: Path, *, programs: Path | None = None,
                 package: Path | None = None) -> None:
        self.name, self.count, self._folder = name, count, folder
        self._programs, self._package = programs, package
        self._partitions: dict[int, TextIO] = {}
        self.processes: dict[Node, Process] = {}
        (folder / "journal").touch()
        self.mend()

    def start(self, *hosts: Node, fails_after: float | None = None) -> None:
        env = {"FAILS_AFTER": "" if fails_after is None else str(fails_after)}
        for host in hosts:
            line: list[Word] = [(self._programs or host.bin) / "bellwether", "run", "--election", self.name, "--shards",
                                self.count, "--restart", "--", "sh", "-c", SCRIPT, self._folder]
            if self._package:
                line = [PYTHON, "-c", PROGRAM, self._folder, self.name, self.count]
                env["PYTHONPATH"] = str(self._package)
            self.processes[host] = host.spawn(*line, env=env)

    # --- The database ---

    def spoil(self, shards: Iterable[int] | None = None) -> None:
        """These shards fail on each host. With all, it is an outage."""
        for shard in list(self._partitions if shards is None else shards):
            (self._folder / str(shard)).unlink()
            self._partitions.pop(shard).close()

    def mend(self) -> None:
        for shard in set(range(self.count)) - set(self._partitions):
            self._partitions[shard] = (self._folder / "new").open("w")
            fcntl.flock(self._partitions[shard], fcntl.LOCK_EX)
            (self._folder / "new").rename(self._folder / str(shard))

    # --- The journal ---

    def entries(self, word: str = "", since: float = 0) -> list[Entry]:
        lines = map(str.split, (self._folder / "journal").read_text().split("\n")[:-1])
        return [Entry(said, float(at), int(shard), host) for said, at, shard, host in lines
                if word in ("", said) and float(at) >= since]

    def shares(self) -> Counter[str]:
        """On how many shards each host works now."""
        last = {each.shard: each for each in self.entries()}
        return Counter(each.host for each in last.values() if each.word == "work")

    def until_even(self, *hosts: Node, patience: float = PATIENCE) -> None:
        def is_even() -> bool:
            counts = self.shares()
            shares = [counts[host.name] for host in hosts]
            return sum(shares) == self.count and max(shares) - min(shares) <= 1

        until(is_even, f"{list(hosts)} have even shares of {self.name}", patience, pause=0.25)

    def longest_rest(self, since: float) -> float:
        """The longest time without work of any shard. All must have worked at that moment."""
        resting: dict[int, float] = {}
        longest = 0.0
        for each in self.entries(since=since):
            if each.word == "work":
                longest = max(longest, each.at - resting.pop(each.shard, each.at))
            else:
                resting.setdefault(each.shard, each.at)
        return max([longest, *(seconds() - at for at in resting.values())])
