#!/usr/bin/python3 -B
"""Measures the traffic of one worker with three voters: first while it has no work, and then while it runs a service.

Each host is a network namespace, and the mesh has keys. The figures are the bytes that the worker's interface sends and
receives, with the headers of TCP, IPv4 and Ethernet. Needs root.
"""

import argparse
import time
from contextlib import ExitStack, closing
from pathlib import Path

from lab.benchmark import VOTERS, Report, argument_parser, until
from lab.fleet import LEASES_MS
from lab.mesh import daemon_command, worker_command
from lab.network import Lan, Namespace, require_namespaces
from lab.process import Command, Failure, Process, cleaning_up, run, temporary_folder

WORKER = "worker"
CALM_S = 3
MONTH_S = 30 * 86400


def exchanged_bytes(host: Namespace) -> int:
    counters = Path(f"/proc/{host.pid}/net/dev").read_text().partition("eth0:")[2].split()
    return int(counters[0]) + int(counters[8])


def traffic(host: Namespace, seconds: int) -> str:
    before, begin = exchanged_bytes(host), time.monotonic()
    time.sleep(seconds)
    rate = (exchanged_bytes(host) - before) / (time.monotonic() - begin)
    return f"{rate / 1e3:.1f} kB/s, or {rate * MONTH_S / 1e9:.0f} GB in 30 days"


def measure(stack: ExitStack, options: argparse.Namespace) -> None:
    require_namespaces()
    tool, folder, lan = options.bellwether, temporary_folder(stack), Lan(stack, [*VOTERS, WORKER])

    def start(host: str, name: str, command: Command) -> Process:
        process = Process([*lan.hosts[host].enter, *command], folder / f"{name}.log", cwd=folder)
        return stack.enter_context(closing(process))

    file, hosts = folder / "mesh.toml", ",".join(f"{name}={lan.addresses[name]}" for name in VOTERS)
    file.write_text(run(tool, "init", "--hosts", hosts, "--network", options.network).out)
    run(tool, "keygen", "--mesh", file)
    run(tool, "keygen", "--mesh", file, "--workers")
    for name in VOTERS:
        start(name, name, daemon_command(tool.parent, file, name, folder))
    start(WORKER, WORKER, worker_command(tool.parent, folder / "workers.toml", WORKER, folder))
    run_dir = folder / "run/demo" / WORKER
    until(lambda: run(tool, "status", "--run-dir", run_dir, "--ready", status=None).status == 0, "the worker is ready")

    # For a lease after a change, heartbeats are longer or more frequent than at rest.
    settling_s = LEASES_MS[options.network] / 1000 + CALM_S
    time.sleep(settling_s)
    report = Report()
    report.line("a worker without work", traffic(lan.hosts[WORKER], options.seconds))
    service = start(WORKER, "service", [tool, "run", "--run-dir", run_dir, "--election", "indexer", "--",
                                        "sh", "-c", "touch works; exec sleep infinity"])
    until((folder / "works").exists, "the service runs")
    time.sleep(settling_s)
    figure = traffic(lan.hosts[WORKER], options.seconds)
    if service.poll() is not None:
        raise Failure("the service has lost its lease: this host is too busy")
    report.line("a worker that runs a service", figure)


def main() -> None:
    parser = argument_parser(__doc__)
    parser.add_argument("--network", choices=LEASES_MS, default="cloud", help="the timing (default: cloud)")
    parser.add_argument("--seconds", type=int, default=20, help="length of each sample (default 20)")
    options = parser.parse_args()
    if options.seconds < 1:
        parser.error("seconds must be 1 or more")
    with cleaning_up("worker_traffic", status=2) as stack:
        measure(stack, options)


if __name__ == "__main__":
    main()
