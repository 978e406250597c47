#!/usr/bin/python3 -B
"""Three hosts own shards, through bellwether's Python package and through etcd's Go election package, one after the
other on this host. Measures what a host costs while nothing happens, and how long it takes after kill -9 of a daemon
and its client until the last of their shards has another owner.

Both have their timing for real hosts: a lease of 1 s, and etcd's default with a time to live of 2 s.

Needs root, for a network namespace. etcd is left out without Debian's packages etcd-server, golang-go and
golang-etcd-server-dev.
"""

import argparse
import os
import select
import shutil
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from chaos.side_by_side import etcd_command
from lab.mesh import daemon_command
from lab.network import Namespace, require_namespaces
from lab.process import Command, Failure, Process, cleaning_up, run, temporary_folder, wait_for

ROOT = Path(__file__).resolve().parent.parent
OWNERS = ROOT / "tools/lab/shard_owners"
GO_PATH = Path("/usr/share/gocode")
NODES = ["alpha", "bravo", "charlie"]
CALM_S = 4
PATIENCE_S = 60


class Host(NamedTuple):
    daemon: Process
    client: Process  # Prints "+SHARD" when it gets a shard, and "-SHARD" when it loses one.
    shards: set[bytes]


class Figures(NamedTuple):
    failover_ms: float
    daemon_percent: float
    client_percent: float
    daemon_mb: float
    client_mb: float
    largest_share: float


Start = Callable[[ExitStack, Namespace, Path, int], list[Host]]


def start(stack: ExitStack, network: Namespace, command: Command, **options: Any) -> Process:
    return stack.enter_context(closing(Process([*network.enter, *command], **options)))


def start_bellwether(tool: Path, owner: Command, stack: ExitStack, network: Namespace, folder: Path,
                     count: int) -> list[Host]:
    file = folder / "mesh.toml"
    file.write_text(run(tool, "init", "--hosts", "localhost,localhost,localhost", "--network", "cloud").out)
    run(tool, "keygen", "--mesh", file)
    daemons = [start(stack, network, daemon_command(tool.parent, file, node, folder)) for node in NODES]
    run(tool, "leader", "--run-dir", folder / "run/demo/alpha", "--wait", f"{PATIENCE_S}s")
    return [Host(daemon, start(stack, network, ["env", f"BELLWETHER_RUN_DIR={folder}/run/demo/{node}", *owner, count],
                               stdout=subprocess.PIPE, stderr=None), set())
            for daemon, node in zip(daemons, NODES)]


def start_etcd(owner: Path, stack: ExitStack, network: Namespace, folder: Path, count: int) -> list[Host]:
    peers = {node: f"http://127.0.0.1:{12380 + 2 * i}" for i, node in enumerate(NODES)}
    urls = [f"http://127.0.0.1:{12379 + 2 * i}" for i in range(len(NODES))]
    daemons = [start(stack, network, [*etcd_command(node, peers, folder, 100, 1000), f"--listen-client-urls={url}",
                                      f"--advertise-client-urls={url}"], log=folder / f"{node}.log")
               for node, url in zip(NODES, urls)]
    if not wait_for(lambda: all("ready to serve" in daemon.output() for daemon in daemons), PATIENCE_S):
        raise Failure(f"etcd does not start: {daemons[0].output()}")
    return [Host(daemon, start(stack, network, [owner, url, count], stdout=subprocess.PIPE, stderr=None), set())
            for daemon, url in zip(daemons, urls)]


def await_owners(hosts: list[Host], count: int) -> float:
    """Waits until these hosts own all shards and keep them. Returns the time of the last change."""
    by_pipe = {host.client.stdout.fileno(): host for host in hosts if host.client.stdout}
    begin = changed = time.monotonic()
    while time.monotonic() < begin + PATIENCE_S:
        ready = select.select(by_pipe, [], [], CALM_S)[0]
        if not ready and sum(len(host.shards) for host in hosts) == count:
            return changed
        for pipe in ready:
            changed, said = time.monotonic(), os.read(pipe, 1 << 16)
            if not said:
                raise Failure("a client has ended")
            for word in said.split():
                shards = by_pipe[pipe].shards
                (shards.add if word.startswith(b"+") else shards.discard)(word[1:])
    raise Failure(f"{count} shards do not come to rest")


def cpu_seconds(process: Process) -> float:
    return sum(int((task / "schedstat").read_text().split()[0])
               for task in Path(f"/proc/{process.pid}/task").iterdir()) / 1e9


def measure(stack: ExitStack, start_hosts: Start, count: int, seconds: int) -> Figures:
    hosts = start_hosts(stack, Namespace(stack), temporary_folder(stack), count)
    await_owners(hosts, count)
    sides = [host.daemon for host in hosts], [host.client for host in hosts]
    before = [sum(map(cpu_seconds, side)) for side in sides]
    time.sleep(seconds)
    percent = [100 * (sum(map(cpu_seconds, side)) - spent) / seconds / len(side) for side, spent in zip(sides, before)]
    memory = [statistics.mean(process.resident_mb() for process in side) for side in sides]
    victim = max(hosts, key=lambda host: len(host.shards))
    killed = time.monotonic()
    for process in (victim.daemon, victim.client):
        process.send_signal(signal.SIGKILL)
    moved = await_owners([host for host in hosts if host is not victim], count)
    return Figures(1000 * (moved - killed), percent[0], percent[1], memory[0], memory[1], len(victim.shards))


def report(name: str, start_hosts: Start, count: int, options: argparse.Namespace) -> None:
    rounds = []
    for _ in range(options.rounds):
        with cleaning_up("compare_shards") as stack:
            try:
                rounds.append(measure(stack, start_hosts, count, options.seconds))
            except Failure as failure:
                return print(f"{name:12}{count:6}  {failure}", flush=True)
    median = Figures._make(statistics.median(column) for column in zip(*rounds))
    print(f"{name:12}{count:6}{median.failover_ms:9.0f} ms{max(each.failover_ms for each in rounds):6.0f} ms"
          f"{median.daemon_percent:8.1f} %{median.client_percent:6.1f} %{median.daemon_mb:7.0f} MB"
          f"{median.client_mb:5.0f} MB{median.largest_share:15.0f}", flush=True)


def contenders(stack: ExitStack, tool: Path) -> dict[str, Start]:
    owner: Command = ["env", f"PYTHONPATH={ROOT}/client/python", sys.executable, "-B", OWNERS / "owner.py"]
    found: dict[str, Start] = {"bellwether": partial(start_bellwether, tool, owner)}
    if shutil.which("etcd") and shutil.which("go") and (GO_PATH / "src/go.etcd.io/etcd").exists():
        program = temporary_folder(stack) / "owner"
        run("env", "GO111MODULE=off", f"GOPATH={GO_PATH}", "go", "build", "-o", program, OWNERS / "etcd.go")
        found["etcd"] = partial(start_etcd, program)
    else:
        print("etcd is left out: apt install etcd-server golang-go golang-etcd-server-dev")
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("shards", type=int, nargs="*", default=[12, 240, 960], help="default: 12 240 960")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--seconds", type=int, default=10, help="length of the idle time (default 10)")
    parser.add_argument("--bellwether", type=Path, default=ROOT / "build/release/bin/bellwether", metavar="PATH")
    options = parser.parse_args()
    if min(options.rounds, options.seconds, *options.shards) < 1:
        parser.error("the numbers of shards, rounds and seconds must be 1 or more")
    with cleaning_up("compare_shards") as stack:
        require_namespaces()
        starts = contenders(stack, options.bellwether.absolute())
        print(f"{'':12}shards    failover    worst    daemon  client    daemon  client  largest share")
        for count in options.shards:
            for name, start_hosts in starts.items():
                report(name, start_hosts, count, options)


if __name__ == "__main__":
    main()
