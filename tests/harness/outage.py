"""A mesh with a timing of `init --network`, on a network that can fail, and all kinds of work on it."""

import time
import tomllib
from collections import Counter
from collections.abc import Callable
from typing import NamedTuple

from .case import TestCase
from .node import Node
from .places import BIN, PYTHON, need
from .process import run
from .waiting import now, until

SHARDS = 2
# Both need two seconds to stop.
SCRIPT = """
note() { read at _ </proc/uptime; echo $1 $at $BELLWETHER_ELECTION $HOST >>"$0"; }
trap 'note asked; sleep 2; note stopped; exit' TERM
note start
sleep 3000 & wait
"""
PROGRAM = """
import os, sys, threading, time, bellwether
journal, prefix, shards, calls_job = sys.argv[1:]
def work(lead, name):
    def note(word):
        with open(journal, "a") as file:
            file.write(f"{word} {time.clock_gettime(time.CLOCK_BOOTTIME):.2f} {name} {os.environ['HOST']}\\n")
    note("start")
    lead.wait()
    note("asked")
    time.sleep(2)
    note("stopped" if lead.seconds_left() > 0 else "late")
def serve():
    while True:
        with bellwether.lead(f"{prefix}-service") as lead:
            work(lead, f"{prefix}-service")
def call():
    with bellwether.once(f"{prefix}-job", per="1d") as job:
        work(job, f"{prefix}-job")
for target in (serve, call)[:1 + int(calls_job)]:
    threading.Thread(target=target, daemon=True).start()
bellwether.lead_shards(f"{prefix}-set", int(shards), lambda lead: work(lead, f"{prefix}-set-{lead.shard}"))
"""


class Entry(NamedTuple):
    word: str  # start, asked, and then stopped or late.
    at: float
    election: str
    host: str


class Outages:
    """A service, a set and a scheduled job run on voters and on workers, each through `run` and through a package."""

    def __init__(self, case: TestCase, network: str) -> None:
        need("nft")
        self.mesh = case.mesh("a b c", workers=4, lan=True, synced=False, start=False)
        text = run(BIN / "bellwether", "init", "--hosts", "localhost", "--network", network).out
        self.mesh.timing = tomllib.loads(text)["timing"]
        self.mesh.give(self.mesh.file())
        self.mesh.boot()
        self.voters = list(self.mesh)
        self.workers: list[Node] = [self.mesh.worker(name) for name in ("w1", "w2")]
        self._journal = self.mesh.folder / "journal"
        self._journal.touch()
        for worker in self.workers:
            worker.start()
        for kind, hosts in (("voters", self.voters[:2]), ("workers", self.workers)):
            for host in hosts:
                self._start_work(kind, host, calls_job=host is hosts[0])
        self.until_at_rest(jobs=True)

    def _start_work(self, kind: str, host: Node, calls_job: bool) -> None:
        kinds = {"service": ["--restart"], "set": ["--restart", "--shards", str(SHARDS)], "job": ["--once-per", "1d"]}
        for name, options in kinds.items():
            if name != "job" or calls_job:
                host.spawn(BIN / "bellwether", "run", "--election", f"run-{kind}-{name}", *options, "--",
                           "sh", "-c", SCRIPT, self._journal)
        host.spawn(PYTHON, "-c", PROGRAM, self._journal, f"package-{kind}", SHARDS, int(calls_job))

    def entries(self, since: float = 0) -> list[Entry]:
        lines = map(str.split, self._journal.read_text().split("\n")[:-1])
        return [Entry(word, float(at), election, host) for word, at, election, host in lines if float(at) >= since]

    def until_at_rest(self, jobs: bool) -> None:
        """All works, and nothing has moved for longer than `preempt_delay`."""
        def rests() -> bool:
            words = Counter({each.election: each.word for each in self.entries()}.values())
            return words["start"] == 4 * (1 + SHARDS + jobs) and not self.entries(since=now() / 1e9 - 4)

        until(rests, "all work runs", pause=0.25)

    def faults(self) -> dict[str, Callable[[float], None]]:
        """Each lasts for so many seconds."""
        return {"two voters frozen": lambda seconds: self._freeze(self.voters[1:], seconds),
                "the owners frozen": lambda seconds: self._freeze([self.voters[0], self.workers[0]], seconds),
                "a blackout": self.black_out,
                "a NAT that forgets": self.forget_connections}

    def black_out(self, seconds: float) -> None:
        self.mesh.lan.cut(self.mesh.lan.hosts, seconds)
        time.sleep(seconds)

    def forget_connections(self, seconds: float) -> None:
        self.mesh.lan.forget_connections()
        time.sleep(seconds)

    def kill_voters(self, seconds: float) -> None:
        self.mesh.kill(self.voters)
        time.sleep(seconds)
        self.mesh.start(self.voters)

    @staticmethod
    def _freeze(hosts: list[Node], seconds: float) -> None:
        for host in hosts:
            host.pause()
        time.sleep(seconds)
        for host in hosts:
            host.resume()
