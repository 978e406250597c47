#!/usr/bin/python3 -B
"""Three voters serve workers, which share a set of shards through the Python package. Measures:

- how soon all shards have owners when the workers start at once;
- how soon all shards of a worker have owners after kill -9 of its daemon and its client;
- the longest time for which a shard rests when its worker gets SIGTERM, and when a worker joins;
- how soon a new worker has its share, how many shards move for it, and whether any of these steps stops a shard that
  need not move;
- the processor time of a worker and of a voter. Beside it stands that of an etcd server with as many clients, which
  all campaign for each shard. With `patient` and up to 20 workers, a voter may take no more than that server.
  The time of etcd varies, so the script takes several samples of both, prints their ranges and compares their medians.

Before that, it measures three idle voters with `cloud` beside three idle etcd servers. A voter may take half as much.

With --heartbeats, it measures only the processor times with workers: for each of these heartbeats with a lease of 2 s,
which etcd's clients have, too, and then for etcd. These figures have no limit.

Ends with status 1 if a figure misses its limit. Needs root, for a network namespace, and a quiet host. etcd is left out
without Debian's packages etcd-server, golang-go and golang-etcd-server-dev.
"""

import argparse
import math
import signal
import sys
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import ExitStack
from statistics import median
from typing import NamedTuple

from lab import etcd
from lab.benchmark import OWNERS, VOTERS, Report, Site, argument_parser, median_and_worst, percent_of_a_core, until
from lab.fleet import LEASES_MS, Fleet, Timing
from lab.process import Failure, Process, cleaning_up

CALM_S = 3  # Longer than `preempt_delay`.
MOST_SHARDS = 256
USUAL_WORKERS = 20
LEASE_OF_ETCD_MS = 2000  # As in lab/shard_owners/etcd.go.
LIMIT_OF_THE_START_S = 15
LIMIT_BEYOND_THE_LEASE_MS = 1000  # After a lost lease, a package's shard waits for half of this.
LIMIT_OF_A_GAP_MS = 1000
LIMIT_BESIDE_ETCD = 1
LIMIT_BESIDE_IDLE_ETCD = 0.5


class Change(NamedTuple):
    at: float
    begins: bool
    shard: int
    host: str


class Step(NamedTuple):
    moved: int
    longest_gap_ms: float
    needless_starts: int
    took_ms: float


class Owners:
    """The clients of one set, and what they have printed."""

    def __init__(self, fleet: Fleet, shards: int) -> None:
        self._fleet, self._shards = fleet, shards
        self.clients: dict[str, Process] = {}  # Of the hosts that take part, the oldest first.
        self.daemons: dict[str, Process] = {}
        self._all_clients: dict[str, Process] = {}

    def start_worker(self) -> str:
        name, self.daemons[name] = self._fleet.start_worker()
        command = self._fleet.python_owner(name, self._shards)
        self.clients[name] = self._all_clients[name] = self._fleet.start(f"{name}.client", command)
        return name

    def changes(self, since: float = 0) -> list[Change]:
        lines = [(host, line.split()) for host, client in self._all_clients.items()
                 for line in client.output().split("\n")[:-1] if line.startswith(("+", "-"))]
        return sorted(Change(float(at), word[0] == "+", int(word[1:]), host)
                      for host, (word, at) in lines if float(at) > since)

    def present(self) -> dict[int, str]:
        owners = {}
        for change in self.changes():
            if change.begins:
                owners[change.shard] = change.host
            elif owners.get(change.shard) == change.host:
                del owners[change.shard]
        return {shard: host for shard, host in owners.items() if host in self.clients}

    def until_at_rest(self) -> dict[int, str]:
        def are_even() -> bool:
            counts = Counter(self.present().values())
            shares = [counts[host] for host in self.clients]
            return sum(shares) == self._shards and max(shares) - min(shares) <= 1

        until(lambda: not self.changes(time.monotonic() - CALM_S) and are_even(),
              f"{len(self.clients)} hosts have even shares and keep them", pause=0.5)
        return self.present()

    def idle_percent(self, groups: list[list[Process]], seconds: float) -> list[float]:
        begin = time.monotonic()
        percents = percent_of_a_core(groups, seconds)
        if self.changes(begin):
            raise Failure("a shard has moved while nothing should happen: this host is too busy")
        return percents

    def join(self) -> Step:
        begin = time.monotonic()
        name = self.start_worker()
        return self._step(begin, {shard for shard, host in self.until_at_rest().items() if host == name})

    def leave(self, how: signal.Signals) -> Step:
        """The oldest worker goes. With SIGKILL its client dies too, so the gaps begin with the signal."""
        self._fleet.sleep_out_of_step()
        name = next(iter(self.clients))
        shards = {shard for shard, host in self.present().items() if host == name}
        processes = self.daemons.pop(name), self.clients.pop(name)
        begin = time.monotonic()
        for process in processes if how == signal.SIGKILL else processes[:1]:
            process.send_signal(how)
        self.until_at_rest()
        for process in processes:
            process.close()
        return self._step(begin, shards)

    def _step(self, begin: float, must_move: set[int]) -> Step:
        ends: dict[int, float] = {}
        gaps, moved, last = [], set(), begin
        for change in self.changes(begin):
            if change.begins:
                gaps.append(change.at - ends.get(change.shard, begin))
                moved.add(change.shard)
                last = change.at
            else:
                ends[change.shard] = change.at
        return Step(len(moved), 1000 * max(gaps, default=0), len(gaps) - len(must_move), 1000 * (last - begin))


def measure_loads(fleet: Fleet, owners: Owners, options: argparse.Namespace, report: Report) -> Sequence[float]:
    """Returns samples of the processor time of a voter."""
    groups = [list(each.values()) for each in (fleet.voters, owners.daemons, owners.clients)]
    voter, worker, client = zip(*(owners.idle_percent(groups, options.seconds) for _ in range(options.samples)))
    report.loads("a voter", voter)
    report.line("the daemon of a worker, and its client", f"{median(worker):.2f} + {median(client):.2f} % of a core")
    return voter


def measure_workers(stack: ExitStack, options: argparse.Namespace, report: Report) -> Sequence[float]:
    """Returns samples of the processor time of a voter."""
    fleet = Fleet(stack, options.bellwether, network=options.network)
    for voter_name in VOTERS:
        fleet.until_ready(voter_name)
    owners, begin = Owners(fleet, options.shards), time.monotonic()
    for _ in range(options.workers):
        owners.start_worker()
    last_start = time.monotonic()
    owners.until_at_rest()
    starts = [change for change in owners.changes() if change.begins]
    owned = max({change.shard: change.at for change in reversed(starts)}.values()) - last_start
    report.line(f"{options.workers} workers start at once, and all {options.shards} shards have owners",
                f"{owned:.1f} s after the last", owned <= LIMIT_OF_THE_START_S, f"{LIMIT_OF_THE_START_S} s")
    report.line("the shares are even", f"after {starts[-1].at - begin:.1f} s and {len(starts)} starts")

    voter = measure_loads(fleet, owners, options, report)

    kills, stops, joins = [], [], []
    for _ in range(options.rounds):
        stops.append(owners.leave(signal.SIGTERM))
        joins.append(owners.join())
        kills.append(owners.leave(signal.SIGKILL))
        joins.append(owners.join())
    limit_of_kill = fleet.lease_ms + LIMIT_BEYOND_THE_LEASE_MS
    for what, steps, limit in (("all shards of a worker have owners after kill -9", kills, limit_of_kill),
                               ("the longest rest of a shard when its worker gets SIGTERM", stops, LIMIT_OF_A_GAP_MS),
                               ("the longest rest of a shard when a worker joins", joins, LIMIT_OF_A_GAP_MS)):
        report.times(what, [step.longest_gap_ms for step in steps], limit)
    report.line("a new worker has its share", median_and_worst([step.took_ms for step in joins]))
    moved, share = max(step.moved for step in joins), math.ceil(options.shards / options.workers)
    report.line("shards that a join moves", f"at most {moved}", moved <= share, str(share))
    needless = sum(step.needless_starts for step in (*kills, *stops, *joins))
    report.line("needless starts in all these steps", str(needless), needless == 0, "0")
    return voter


def compare_idle(stack: ExitStack, options: argparse.Namespace, report: Report) -> None:
    servers = etcd.start_servers(Site(stack), etcd.client_urls())
    fleet = Fleet(stack, options.bellwether, for_workers=False, network="cloud")
    for name in VOTERS:
        fleet.until_ready(name)
    time.sleep(CALM_S)
    groups = [list(fleet.voters.values()), servers]
    voter, server = zip(*(percent_of_a_core(groups, options.seconds) for _ in range(options.samples)))
    report.loads("an idle voter with `cloud`", voter)
    report.loads("an idle etcd server", server)
    report.ratio("the idle voter beside it", median(voter) / median(server), LIMIT_BESIDE_IDLE_ETCD)


def measure_etcd(stack: ExitStack, options: argparse.Namespace) -> Sequence[float]:
    site, urls = Site(stack), etcd.client_urls()
    program = etcd.build_client(OWNERS / "etcd.go", site.folder)
    servers, clients = etcd.start_servers(site, urls), []
    for number in range(options.workers):  # All at once would lose their sessions.
        url = urls[number % len(urls)]
        clients.append(site.start(f"client{number}", [*etcd.DIRECT, program, url, options.shards]))
        until(lambda: "campaigns for all" in clients[-1].output(), "a client of etcd campaigns for all shards")
    time.sleep(CALM_S)
    samples = [percent_of_a_core([servers], options.seconds)[0] for _ in range(options.samples)]
    if any(client.poll() is not None for client in clients):
        raise Failure("a client of etcd has lost its session: this host is too busy")
    return samples


def compare_at_equal_lease(options: argparse.Namespace, report: Report) -> None:
    for heartbeat_ms in options.heartbeats:
        with cleaning_up("compare_worker_shards", status=2) as stack:
            fleet = Fleet(stack, options.bellwether, timing=Timing(LEASE_OF_ETCD_MS, heartbeat_ms))
            for name in VOTERS:
                fleet.until_ready(name)
            owners = Owners(fleet, options.shards)
            for _ in range(options.workers):
                owners.start_worker()
            owners.until_at_rest()
            rate = options.workers * len(VOTERS) * 1000 / heartbeat_ms
            report.line(f"with a heartbeat of {heartbeat_ms} ms", f"{rate:.0f} exchanges a second")
            measure_loads(fleet, owners, options, report)
    if etcd.is_installed():
        with cleaning_up("compare_worker_shards", status=2) as stack:
            report.loads(f"an etcd server with {options.workers} clients", measure_etcd(stack, options))
    else:
        print(etcd.LEFT_OUT)


def main() -> int:
    parser = argument_parser(__doc__)
    parser.add_argument("--shards", type=int, default=MOST_SHARDS, help=f"default: {MOST_SHARDS}")
    parser.add_argument("--workers", type=int, default=USUAL_WORKERS, help=f"default: {USUAL_WORKERS}")
    timing = parser.add_mutually_exclusive_group()
    timing.add_argument("--heartbeats", type=int, nargs="+", default=[], metavar="MS", help="each with a lease of 2 s")
    timing.add_argument("--network", choices=LEASES_MS, default="cloud", help="the timing (default: cloud)")
    parser.add_argument("--rounds", type=int, default=4, help="of SIGTERM, join, kill -9 and join (default 4)")
    parser.add_argument("--seconds", type=int, default=15, help="length of each sample (default 15)")
    parser.add_argument("--samples", type=int, default=5, help="of each processor time (default 5)")
    options = parser.parse_args()
    if min(options.rounds, options.seconds, options.samples) < 1:
        parser.error("rounds, seconds and samples must be 1 or more")
    if not 2 <= options.workers <= options.shards <= MOST_SHARDS:
        parser.error(f"it must hold that 2 <= workers <= shards <= {MOST_SHARDS}")
    if not all(0 < 4 * each <= LEASE_OF_ETCD_MS for each in options.heartbeats):
        parser.error(f"a heartbeat must be from 1 to {LEASE_OF_ETCD_MS // 4} ms, so that four fit into the lease")
    report = Report()
    if options.heartbeats:
        compare_at_equal_lease(options, report)
        return 0
    if etcd.is_installed():
        with cleaning_up("compare_worker_shards", status=2) as stack:
            compare_idle(stack, options, report)
    with cleaning_up("compare_worker_shards", status=2) as stack:
        voter = measure_workers(stack, options, report)
    if etcd.is_installed():
        with cleaning_up("compare_worker_shards", status=2) as stack:
            server = measure_etcd(stack, options)
        report.loads(f"an etcd server with {options.workers} clients", server)
        has_limit = options.network == "patient" and options.workers <= USUAL_WORKERS
        report.ratio("the voter with workers beside it", median(voter) / median(server),
                     LIMIT_BESIDE_ETCD if has_limit else math.inf)
    else:
        print(etcd.LEFT_OUT)
    return 1 if report.misses else 0


if __name__ == "__main__":
    sys.exit(main())
