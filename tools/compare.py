#!/usr/bin/python3 -B
"""Measures bellwether, etcd and keepalived one after the other on this host, five nodes each: how long there is no
leader after kill -9 of the one there was, and how much processor time and memory an idle node takes.

With --fault it runs each timing of bellwether and `etcdctl lock` side by side in faulty networks instead, three nodes
each, and counts how often a job loses its leadership though its host has not failed. In one more mesh, three
workers run the job.

Needs root, for network namespaces, and Debian's packages etcd-server, etcd-client and keepalived. One that is not
installed is left out.
"""

import argparse
import os
import re
import select
import shutil
import signal
import statistics
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from chaos import durations, faults, side_by_side
from lab import etcd
from lab.benchmark import argument_parser
from lab.network import NETWORKS, Lan, Namespace, require_namespaces
from lab.process import Command, Failure, Process, cleaning_up, run, temporary_folder, wait_for

NODES = 5
PATIENCE_S = 30
CALM_S = 5  # Until a restarted node follows.
# What etcd and keepalived log when their role changes.
ROLE = re.compile(rb"became (leader|follower) at term|Entering (MASTER|BACKUP) STATE")


class Node:
    """One daemon, which says on stderr what its role is."""

    def __init__(self, stack: ExitStack, command: Command) -> None:
        self.stack, self.command = stack, command
        self.start()

    def __str__(self) -> str:
        return " ".join(map(str, self.command))

    def start(self) -> None:
        self.process = Process(self.command, stderr=subprocess.PIPE)
        self.stack.callback(self.process.close)
        assert self.process.stderr
        self.output = self.process.stderr.fileno()
        self.leads = False

    def cpu_seconds(self) -> float:
        return sum(each.ticks for each in self.process.session()) / os.sysconf("SC_CLK_TCK")


def hear(nodes: list[Node], seconds: float) -> Iterator[float]:
    """For that time, keeps up with the roles of the nodes, and yields the time whenever one comes to lead."""
    deadline = time.monotonic() + seconds
    while (left := deadline - time.monotonic()) > 0:
        for output in select.select([node.output for node in nodes], [], [], left)[0]:
            now, said = time.monotonic(), os.read(output, 1 << 16)
            node = next(node for node in nodes if node.output == output)
            if not said:
                raise Failure(f"this has ended: {node}")
            for role in ROLE.finditer(said):
                node.leads = role[1] == b"leader" or role[2] == b"MASTER"
                if node.leads:
                    yield now


def await_calm(nodes: list[Node], seconds: float) -> Node:
    """Returns the leader after that time, or as soon as there is exactly one."""
    for _ in range(PATIENCE_S):
        for _ in hear(nodes, seconds):
            pass
        leaders = [node for node in nodes if node.leads]
        if len(leaders) == 1:
            return leaders[0]
    raise Failure(f"not exactly one node leads: {nodes[0]}")


def measure(nodes: list[Node], options: argparse.Namespace) -> dict[str, float]:
    gaps = []
    for _ in range(options.rounds):
        leader = await_calm(nodes, CALM_S)
        pids = [each.pid for each in leader.process.session()]
        killed = time.monotonic()
        os.killpg(leader.process.pid, signal.SIGKILL)
        led = next(hear([node for node in nodes if node is not leader], PATIENCE_S), float("nan"))
        gaps.append(1000 * (led - killed))
        leader.process.close()
        # keepalived refuses to start while its last child is there, even as a zombie.
        wait_for(lambda: not any(Path(f"/proc/{pid}").exists() for pid in pids), PATIENCE_S)
        leader.start()
    await_calm(nodes, CALM_S)
    before, begin = [node.cpu_seconds() for node in nodes], time.monotonic()
    await_calm(nodes, options.seconds)
    minutes = (time.monotonic() - begin) / 60
    idle = statistics.median((node.cpu_seconds() - spent) / minutes for node, spent in zip(nodes, before))
    memory = statistics.median(node.process.resident_mb() for node in nodes)
    return {"crash": statistics.median(gaps), "idle": idle, "memory": memory}


def measure_bellwether(stack: ExitStack, folder: Path, options: argparse.Namespace) -> dict[str, float]:
    timing = ["--lease", "25ms"] if options.fast else []
    bench = run(*Namespace(stack).enter, options.bellwether, "bench", "--only", "crash,idle", "--nodes", NODES,
                "--rounds", options.rounds, "--for", f"{options.seconds}s", "--json", *timing,
                env=os.environ | {"TMPDIR": str(folder)}, stderr=None)
    figures = {figure["name"]: figure["median"] for figure in bench.json["figures"]}
    return {"crash": figures["crash"] or float("nan"), "idle": figures["idle_voter"],
            "memory": figures["memory_voter"]}


def measure_etcd(stack: ExitStack, folder: Path, options: argparse.Namespace) -> dict[str, float]:
    host = Namespace(stack)
    commands = etcd.loopback_commands(etcd.client_urls(NODES), folder, (5, 25) if options.fast else etcd.DEFAULT_TIMING)
    return measure([Node(stack, [*host.enter, *command]) for command in commands], options)


def measure_keepalived(stack: ExitStack, folder: Path, options: argparse.Namespace) -> dict[str, float]:
    interval = "0.01" if options.fast else "1"
    nodes = []
    for i, host in enumerate(Lan(stack, map(str, range(NODES))).hosts.values()):
        (folder / f"{i}.conf").write_text(
            "global_defs {\n vrrp_version 3\n}\nvrrp_instance bench {\n interface eth0\n state BACKUP\n nopreempt\n"
            f" virtual_router_id 7\n priority {200 - i}\n advert_int {interval}\n"
            f" virtual_ipaddress {{\n  {NETWORKS['eth0']}.100/24\n }}\n}}\n", encoding="ascii")
        nodes.append(Node(stack, [*host.enter, "keepalived", "--vrrp", "--dont-fork", "--log-console", "--log-detail",
                                  f"--use-file={folder}/{i}.conf", f"--pid={folder}/{i}.pid",
                                  f"--vrrp_pid={folder}/{i}.vrrp.pid"]))
    return measure(nodes, options)


def main() -> None:
    parser = argument_parser(__doc__, epilog=faults.HELP)
    parser.add_argument("--fast", action="store_true", help="with the shortest timing that stays quiet on a calm host")
    parser.add_argument("--rounds", type=int, default=10, help="how often the leader is killed (default 10)")
    parser.add_argument("--seconds", type=int, default=30, help="length of the idle time or of the faults (default 30)")
    parser.add_argument("--fault", action=faults.AddFaults, help="see below")
    parser.add_argument("--every", type=durations.seconds, default="5s", metavar="5s", help="time between two faults")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("must run as root, for network namespaces")
    if options.fault:
        with cleaning_up("compare") as stack:
            return side_by_side.compare(stack, options.bellwether, options.fault, options.seconds, options.every)
    measurements = {options.bellwether: measure_bellwether, "etcd": measure_etcd, "keepalived": measure_keepalived}
    print(f"{'':12}{'kill -9 of the leader':>24}{'an idle node':>16}{'its memory':>13}")
    for program, function in measurements.items():
        if not shutil.which(program):
            print(f"{Path(program).name:12}{'not installed':>24}")
            continue
        with cleaning_up("compare") as stack:
            require_namespaces()
            figures = function(stack, temporary_folder(stack), options)
        print(f"{Path(program).name:12}{figures['crash']:21.0f} ms{figures['idle']:10.2f} s/min"
              f"{figures['memory']:10.1f} MB", flush=True)


if __name__ == "__main__":
    main()
