"""The work in the shards of "orders": one journal for each shard, as in job.py."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from .job import Job
from .judge import Act
from .node import Node
from .process import Process, Word
from .waiting import now, until


class ShardSet:
    def __init__(self, count: int, folder: Path) -> None:
        self.folder = folder
        self.jobs = [Job(f"orders-{shard}", folder / f"orders-{shard}.journal") for shard in range(count)]
        self.command: list[Word] = ["sh", "-c", f'exec "$@" {folder}/$BELLWETHER_ELECTION.journal', "sh",
                                    *self.jobs[0].command[:-1]]
        self.runs: dict[str, Process] = {}  # The newest `bellwether run` of each host.

    def run_on(self, *hosts: Node, programs: Path | None = None) -> None:
        for host in hosts:
            self.runs[host.name] = host.spawn((programs or host.bin) / "bellwether", "run", "--election", "orders",
                                              "--shards", len(self.jobs), "--restart", "--", *self.command)

    def acts(self) -> list[list[Act]]:
        return [job.acts() for job in self.jobs]

    def owners(self, since: int) -> list[str]:
        """For each shard the host that has worked since then and has not stopped, or "". Cheap enough to poll."""
        def owner(job: Job) -> str:
            for line in job.journal.read_bytes()[-200:].decode().split("\n")[-2:-1]:
                word, at, _, _, host = line.split()
                if word != "stop" and int(at) > since:
                    return host
            return ""

        return list(map(owner, self.jobs))

    def until_even(self, *hosts: Node) -> list[str]:
        """Waits until these hosts own all shards, with shares that differ by at most 1. Returns the owners."""
        since = now()

        def even() -> list[str] | None:
            owners = self.owners(since)
            counts = Counter(owners)
            shares = [counts[host.name] for host in hosts]
            return owners if sum(shares) == len(owners) and max(shares) - min(shares) <= 1 else None

        return until(even, f"{list(hosts)} have even shares")

    @contextmanager
    def moving(self, among: Sequence[Node], to: Node | None = None, away_from: Node | None = None) -> Iterator[None]:
        """Around a join or a leave: the shares are even before and after, and only that host's shards move, once."""
        before = self.until_even(*among)
        starts = list(map(len, self.acts()))
        yield
        after = self.until_even(*(host for host in (*among, to) if host and host != away_from))
        must = [int(new == str(to) or old == str(away_from)) for old, new in zip(before, after)]
        again = [len(acts) - count for acts, count in zip(self.acts(), starts)]
        assert again == must, f"from {before} to {after}, the shards started {again} times, not {must}"

    def judge(self) -> None:
        for job in self.jobs:
            job.judge()
