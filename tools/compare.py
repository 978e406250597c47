#!/usr/bin/python3 -B
"""Measures bellwether, etcd and keepalived one after the other on this host, five nodes each: how long there is no
leader after kill -9 of the one there was, and how much processor time an idle node takes.

With --fault it runs each timing of bellwether and `etcdctl lock` side by side in faulty networks instead, three nodes
each, and counts how often a job loses its leadership though its host has not failed.

Needs root, for network namespaces, and Debian's packages etcd-server, etcd-client and keepalived. One that is not
installed is left out.
"""

import argparse
import contextlib
import json
import os
import re
import select
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from chaos import faults, side_by_side
from chaos.processes import Failure, cleaning_up

ROOT = Path(__file__).resolve().parent.parent
NODES = 5
PATIENCE_S = 30
CALM_S = 5  # Until a restarted node follows.
# What etcd and keepalived log when their role changes.
ROLE = re.compile(rb"became (leader|follower) at term|Entering (MASTER|BACKUP) STATE")


class Node:
    """One daemon in a process group of its own, which says on stderr what its role is."""

    def __init__(self, command: list[str]) -> None:
        self.command = command
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                        stderr=subprocess.PIPE, start_new_session=True)
        assert self.process.stderr
        self.output = self.process.stderr.fileno()
        self.leads = False

    def kill(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        assert self.process.stderr
        self.process.stderr.close()

    def restart(self) -> None:
        """keepalived refuses to start while a child of its last life is there."""
        with contextlib.suppress(ProcessLookupError):
            while True:
                os.killpg(self.process.pid, 0)
                time.sleep(0.01)
        self.start()

    def cpu_seconds(self) -> float:
        """Of all processes of the group."""
        ticks = 0
        for stat in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError):
                fields = stat.read_text(errors="replace").rpartition(")")[2].split()
                if int(fields[2]) == self.process.pid:
                    ticks += int(fields[11]) + int(fields[12])
        return ticks / os.sysconf("SC_CLK_TCK")


def hear(nodes: list[Node], seconds: float) -> Iterator[float]:
    """For that time, keeps up with the roles of the nodes, and yields the time whenever one comes to lead."""
    deadline = time.monotonic() + seconds
    while (left := deadline - time.monotonic()) > 0:
        for output in select.select([node.output for node in nodes], [], [], left)[0]:
            now, said = time.monotonic(), os.read(output, 1 << 16)
            node = next(node for node in nodes if node.output == output)
            if not said:
                sys.exit(f"compare: this has ended: {' '.join(node.command)}")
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
    sys.exit(f"compare: not exactly one node leads: {' '.join(nodes[0].command)}")


def measure(commands: list[list[str]], options: argparse.Namespace) -> dict[str, float]:
    nodes = [Node(command) for command in commands]
    try:
        gaps = []
        for _ in range(options.rounds):
            leader = await_calm(nodes, CALM_S)
            killed = time.monotonic()
            leader.kill()
            led = next(hear([node for node in nodes if node is not leader], PATIENCE_S), float("nan"))
            gaps.append(1000 * (led - killed))
            leader.restart()
        await_calm(nodes, CALM_S)
        before, begin = [node.cpu_seconds() for node in nodes], time.monotonic()
        await_calm(nodes, options.seconds)
        minutes = (time.monotonic() - begin) / 60
        idle = statistics.median((node.cpu_seconds() - spent) / minutes for node, spent in zip(nodes, before))
        return {"crash": statistics.median(gaps), "idle": idle}
    finally:
        for node in nodes:
            node.kill()


def measure_bellwether(directory: str, options: argparse.Namespace) -> dict[str, float]:
    timing = ["--lease", "25ms"] if options.fast else []
    done = subprocess.run(
        [options.bellwether, "bench", "--only", "crash,idle", "--nodes", str(NODES), "--rounds", str(options.rounds),
         "--for", f"{options.seconds}s", "--json", *timing], check=True, stdout=subprocess.PIPE)
    figures = {figure["name"]: figure["median"] for figure in json.loads(done.stdout)["figures"]}
    return {"crash": figures["crash"] or float("nan"), "idle": figures["idle_voter"]}


def measure_etcd(directory: str, options: argparse.Namespace) -> dict[str, float]:
    peers = [f"http://127.0.0.1:{12380 + 2 * i}" for i in range(NODES)]
    clients = [f"http://127.0.0.1:{12379 + 2 * i}" for i in range(NODES)]
    timing = ["--heartbeat-interval=5", "--election-timeout=25"] if options.fast else []
    members = ",".join(f"n{i}={peer}" for i, peer in enumerate(peers))
    commands = [["etcd", f"--name=n{i}", f"--data-dir={directory}/{i}", f"--initial-cluster={members}",
                 f"--listen-peer-urls={peers[i]}", f"--initial-advertise-peer-urls={peers[i]}",
                 f"--listen-client-urls={clients[i]}", f"--advertise-client-urls={clients[i]}", *timing]
                for i in range(NODES)]
    return measure(commands, options)


@contextlib.contextmanager
def hosts() -> Iterator[list[int]]:
    """Networks that are connected by a bridge, each named by a process that lives in it."""
    def ip(words: str) -> None:
        subprocess.run(["ip", *words.split()], check=True)

    holders = [subprocess.Popen(["unshare", "--net", "sleep", "infinity"]) for _ in range(NODES)]
    try:
        time.sleep(0.5)  # Until each has its network.
        ip("link add bridge up type bridge")
        for i, holder in enumerate(holders):
            ip(f"link add port{i} up master bridge type veth peer name eth0 netns {holder.pid}")
            for words in (f"address add 10.77.0.{i + 1}/24 dev eth0", "link set eth0 up", "link set lo up"):
                subprocess.run(["nsenter", "--net", "--target", str(holder.pid), "ip", *words.split()], check=True)
        yield [holder.pid for holder in holders]
    finally:
        for holder in holders:
            holder.kill()
            holder.wait()


def measure_keepalived(directory: str, options: argparse.Namespace) -> dict[str, float]:
    interval = "0.01" if options.fast else "1"
    commands = []
    with hosts() as pids:
        for i, pid in enumerate(pids):
            Path(f"{directory}/{i}.conf").write_text(
                "global_defs {\n vrrp_version 3\n}\nvrrp_instance bench {\n interface eth0\n state BACKUP\n nopreempt\n"
                f" virtual_router_id 7\n priority {200 - i}\n advert_int {interval}\n"
                " virtual_ipaddress {\n  10.77.0.100/24\n }\n}\n", encoding="ascii")
            commands.append(["nsenter", "--net", "--target", str(pid), "keepalived", "--vrrp", "--dont-fork",
                             "--log-console", "--log-detail", f"--use-file={directory}/{i}.conf",
                             f"--pid={directory}/{i}.pid", f"--vrrp_pid={directory}/{i}.vrrp.pid"])
        return measure(commands, options)


def compare_under_faults(options: argparse.Namespace) -> None:
    tool = Path(shutil.which(options.bellwether) or options.bellwether).absolute()
    try:
        with cleaning_up() as stack:
            side_by_side.compare(stack, tool, options.fault, options.seconds, options.every)
    except (Failure, OSError) as failure:
        sys.exit(f"compare: {failure}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=faults.HELP,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fast", action="store_true", help="with the shortest timing that stays quiet on a calm host")
    parser.add_argument("--rounds", type=int, default=10, help="how often the leader is killed (default 10)")
    parser.add_argument("--seconds", type=int, default=30, help="length of the idle time or of the faults (default 30)")
    parser.add_argument("--fault", action=faults.AddFaults, help="see below")
    parser.add_argument("--every", type=faults.seconds, default="5s", metavar="5s", help="time between two faults")
    parser.add_argument("--bellwether", default=f"{ROOT}/build/release/bin/bellwether", metavar="PATH")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("must run as root, for network namespaces")
    if options.fault:
        return compare_under_faults(options)
    if not os.environ.get("BELLWETHER_COMPARE"):  # Leaves no bridge behind.
        os.execvpe("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv],
                   os.environ | {"BELLWETHER_COMPARE": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    measurements: dict[str, Callable[[str, argparse.Namespace], dict[str, float]]] = {
        options.bellwether: measure_bellwether, "etcd": measure_etcd, "keepalived": measure_keepalived}
    print(f"{'':12}{'kill -9 of the leader':>24}{'an idle node':>16}")
    for program, function in measurements.items():
        if not shutil.which(program):
            print(f"{Path(program).name:12}{'not installed':>24}")
            continue
        with tempfile.TemporaryDirectory(prefix="bellwether-compare.") as directory:
            figures = function(directory, options)
        print(f"{Path(program).name:12}{figures['crash']:21.0f} ms{figures['idle']:10.2f} s/min", flush=True)


if __name__ == "__main__":
    main()
