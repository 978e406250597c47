#!/usr/bin/python3 -B
"""Three hosts own shards, through bellwether's Python package, through `bellwether run --shards` and through etcd's Go
election package, one after the other on this host. Measures what a host costs while nothing happens, and how long it
takes after kill -9 of a daemon and its client until the last of their shards has another owner.

The client of `run` is all its processes, with the guardians and the commands, which sleep. Traffic is what a host sends
to the other two, with the headers of TCP and IP. All have their timing for real hosts: `cloud`, and etcd's
default with a time to live of 2 s.

Needs root, for a network namespace. etcd is left out without Debian's packages etcd-server, golang-go and
golang-etcd-server-dev.
"""

import argparse
import os
import re
import select
import signal
import statistics
import subprocess
import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import NamedTuple

from lab import etcd
from lab.benchmark import OWNERS, PATIENCE_S, VOTERS, Site, argument_parser
from lab.fleet import Fleet
from lab.network import require_namespaces
from lab.process import Command, Failure, Process, cleaning_up, cpu_seconds, run, temporary_folder

CALM_S = 4
CLIENTS = ("python", "run", "etcd")
MOST_SHARDS_OF_RUN = 256


class Host(NamedTuple):
    daemon: Process
    client: Process  # Prints "+SHARD" when it gets a shard, and may print "-SHARD" when it loses one.
    shards: set[bytes]


class Figures(NamedTuple):
    failover_ms: float
    daemon_percent: float
    client_percent: float
    host_percent: float
    sent_kb_per_s: float
    daemon_mb: float
    client_mb: float
    largest_share: float


Start = Callable[[ExitStack, int], tuple[Site, list[Host]]]


class Contender(NamedTuple):
    client: str
    name: str
    start_hosts: Start


def start_clients(site: Site, daemons: Iterable[Process], commands: list[Command]) -> list[Host]:
    return [Host(daemon, site.start(f"{node}.client", command, stdout=subprocess.PIPE), set())
            for node, daemon, command in zip(VOTERS, daemons, commands)]


def run_owner(fleet: Fleet, host: str, count: int) -> Command:
    return [*fleet.cli("run", host), "--election", "orders", "--shards", count, "--restart", "--",
            "sh", "-c", "echo +$BELLWETHER_SHARD; exec sleep infinity"]


def start_bellwether(tool: Path, owner: Callable[[Fleet, str, int], Command], stack: ExitStack,
                     count: int) -> tuple[Site, list[Host]]:
    fleet = Fleet(stack, tool, for_workers=False)
    run(*fleet.cli("leader", VOTERS[0]), "--wait", f"{PATIENCE_S}s")
    return fleet, start_clients(fleet, fleet.voters.values(), [owner(fleet, node, count) for node in VOTERS])


def start_etcd(owner: Path, stack: ExitStack, count: int) -> tuple[Site, list[Host]]:
    site = Site(stack)
    urls = [f"unix://{node}:0" for node in VOTERS]  # Files in the folder, so that only the peers make traffic.
    return site, start_clients(site, etcd.start_servers(site, urls), [[owner, url, count] for url in urls])


def await_owners(hosts: list[Host], count: int) -> float:
    """Waits until these hosts own all shards and keep them. Returns the time of the last change."""
    by_pipe = {host.client.stdout.fileno(): host for host in hosts if host.client.stdout}
    begin = changed = time.monotonic()
    while time.monotonic() < begin + PATIENCE_S:
        ready = select.select(by_pipe, [], [], CALM_S)[0]
        if not ready and sum(len(host.shards) for host in hosts) == count:
            return changed
        for pipe in ready:
            changed, said, host = time.monotonic(), os.read(pipe, 1 << 16), by_pipe[pipe]
            if not said:
                last_words = host.client.output().strip().rpartition("\n")[2]
                raise Failure(f"a client has ended: {last_words}")
            for word, *_ in map(bytes.split, said.splitlines()):
                if word.startswith(b"+"):
                    for other in hosts:
                        other.shards.discard(word[1:])
                    host.shards.add(word[1:])
                else:
                    host.shards.discard(word[1:])
    raise Failure(f"{count} shards do not come to rest")


def memory_mb(process: Process) -> float:
    """Its children share most of their pages, so each counts with its part of them."""
    def kilobytes(pid: int) -> int:
        words = Path(f"/proc/{pid}/smaps_rollup").read_text().split()
        return int(words[words.index("Rss:" if pid == process.pid else "Pss:") + 1])
    return sum(kilobytes(each.pid) for each in process.session()) * 1024 / 1e6


def measure(stack: ExitStack, start_hosts: Start, count: int, seconds: int) -> Figures:
    site, hosts = start_hosts(stack, count)
    await_owners(hosts, count)
    daemons, clients = [host.daemon for host in hosts], [host.client for host in hosts]

    def counters() -> list[float]:
        return [time.monotonic(), 100 * cpu_seconds(daemons), 100 * cpu_seconds(clients), site.sent_bytes() / 1000]

    before = counters()
    if select.select([client.stdout for client in clients if client.stdout], [], [], seconds)[0]:
        raise Failure("a shard has moved while nothing should happen: this host is too busy")
    span, *used = (after - first for after, first in zip(counters(), before))
    daemon, client, traffic = (amount / span / len(hosts) for amount in used)
    memory = [statistics.mean(map(memory_mb, side)) for side in (daemons, clients)]
    victim = max(hosts, key=lambda host: len(host.shards))
    killed = time.monotonic()
    for process in (victim.daemon, victim.client):
        process.send_signal(signal.SIGKILL)
    moved = await_owners([host for host in hosts if host is not victim], count)
    return Figures(1000 * (moved - killed), daemon, client, daemon + client, traffic, memory[0], memory[1],
                   len(victim.shards))


def report(field: list[Contender], count: int, options: argparse.Namespace) -> None:
    """The contenders take turns, so that a slow minute of this host hits all alike."""
    rounds: dict[Contender, list[Figures]] = {contender: [] for contender in field}
    for _ in range(options.rounds):
        for contender, results in rounds.items():
            with cleaning_up("compare_shards") as stack:
                try:
                    results.append(measure(stack, contender.start_hosts, count, options.seconds))
                except Failure as failure:
                    print(f"{contender.name:16}{count:6}  a round is left out: {failure}", flush=True)
    for contender, results in rounds.items():
        if not results:
            continue
        median = Figures._make(statistics.median(column) for column in zip(*results))
        worst = max(each.failover_ms for each in results)
        print(f"{contender.name:16}{count:6}{median.failover_ms:7.0f} ms{worst:6.0f} ms"
              f"{median.daemon_percent:6.1f} %{median.client_percent:6.1f} %{median.host_percent:6.1f} %"
              f"{median.sent_kb_per_s:8.1f} kB/s{median.daemon_mb:5.0f} MB{median.client_mb:5.0f} MB"
              f"{median.largest_share:15.0f}", flush=True)


def contenders(stack: ExitStack, options: argparse.Namespace) -> list[Contender]:
    builds = {"": options.bellwether} | ({", beside": options.beside / "bellwether"} if options.beside else {})
    found = [Contender(client, client + suffix, partial(start_bellwether, tool.absolute(), owner))
             for client, owner in (("python", Fleet.python_owner), ("run", run_owner))
             for suffix, tool in builds.items()]
    if not any("etcd" in clients for clients, _ in options.shards):
        return found
    if etcd.is_installed():
        program = etcd.build_client(OWNERS / "etcd.go", temporary_folder(stack))
        found.append(Contender("etcd", "etcd", partial(start_etcd, program)))
    else:
        print(etcd.LEFT_OUT)
    return found


def clients_and_count(word: str) -> tuple[list[str], int]:
    match = re.fullmatch(r"(?:([a-z,]+):)?([1-9][0-9]*)", word)
    named = match[1].split(",") if match and match[1] else []
    if not match or not set(named) <= set(CLIENTS):
        raise argparse.ArgumentTypeError(f"write a number from 1, or one with clients, as in {','.join(CLIENTS)}:240")
    count = int(match[2])
    able = [client for client in CLIENTS if client != "run" or count <= MOST_SHARDS_OF_RUN]
    if not set(named) <= set(able):
        raise argparse.ArgumentTypeError(f"run takes at most {MOST_SHARDS_OF_RUN} shards")
    return named or able, count


def main() -> None:
    parser = argument_parser(__doc__)
    parser.add_argument("shards", type=clients_and_count, nargs="*", metavar="[CLIENTS:]SHARDS",
                        default=[clients_and_count(word) for word in ("12", "240", "960")],
                        help="such as 240 for all clients, or python,etcd:960 for some (default: 12 240 960)")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--seconds", type=int, default=10, help="length of the idle time (default 10)")
    parser.add_argument("--beside", type=Path, metavar="DIR", help="also measure the programs of another build")
    options = parser.parse_args()
    if min(options.rounds, options.seconds) < 1:
        parser.error("the numbers of rounds and seconds must be 1 or more")
    if options.beside and not (options.beside / "bellwetherd").exists():
        parser.error(f"--beside must name a folder with bellwether and bellwetherd, and {options.beside} is none")
    with cleaning_up("compare_shards") as stack:
        require_namespaces()
        field = contenders(stack, options)
        print(f"{'':16}shards  failover    worst  daemon  client    both      traffic  daemon  client  largest share")
        for clients, count in options.shards:
            report([contender for contender in field if contender.client in clients], count, options)


if __name__ == "__main__":
    main()
