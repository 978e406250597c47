#!/usr/bin/python3 -B
"""Kills the node that leads all elections of a mesh of three, and measures until the last one has a new leader.

Each round has a new mesh on loopback, with keys. The times come from the history afterwards, so nothing disturbs the
failover.
"""

import argparse
import json
import re
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from chaos.processes import Failure, call, cleaning_up, running

ROOT = Path(__file__).resolve().parent.parent
NODES = ["alpha", "bravo", "charlie"]
CALM_S = 2
TRIES = 10


def peak_megabytes(pid: int) -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1024


def fail_over(stack: ExitStack, tool: Path, elections: int, port: int, network: str) -> tuple[float, float]:
    """Returns the milliseconds, and the memory of the largest daemon."""
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="bw-")))
    file = folder / "mesh.toml"
    file.write_text(call([tool, "init", "--hosts", "localhost,localhost,localhost", "--base-port", str(port),
                          "--network", network])
                    + "".join(f"[elections.shard-{i}]\n" for i in range(1, elections)))
    call([tool, "keygen", "--mesh", file])
    daemons = [stack.enter_context(running([f"{tool}d", file, "--node", node, "--state-dir", folder / "state",
                                            "--run-dir", folder], stderr=subprocess.DEVNULL)) for node in NODES]

    def ask(*words: str) -> str:
        return subprocess.run([tool, *words, "--json", "--run-dir", folder / "demo/bravo"], text=True,
                              capture_output=True).stdout

    def await_leaders(nodes: list[str]) -> None:
        for _ in range(TRIES):
            time.sleep(CALM_S)
            if any(daemon.poll() not in (None, -9) for daemon in daemons):
                raise Failure(f"a daemon has ended: are the ports {port} to {port + 5} free?")
            if (status := ask("status")) and all(each["leader"] in nodes for each in json.loads(status)["elections"]):
                return
        raise Failure(f"{' and '.join(nodes)} did not come to lead all elections")

    await_leaders(NODES[:1])
    time.sleep(CALM_S)
    memory = peak_megabytes(daemons[0].pid)
    killed_ms = 1000 * time.time()
    daemons[0].kill()
    await_leaders(NODES[1:])
    memory = max(memory, *(peak_megabytes(daemon.pid) for daemon in daemons[1:]))
    history = map(json.loads, ask("history", "--since", "1h").splitlines())
    changes = [each for each in history if each["leader"] and each["unix_ms"] > killed_ms]
    if len(changes) < elections:
        raise Failure(f"the history has only {len(changes)} of {elections} changes")
    return max(change["unix_ms"] for change in changes) - killed_ms, memory


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("elections", type=int, nargs="*", default=[1, 1000], help="default: 1 1000")
    parser.add_argument("--rounds", type=int, default=5, help="default: 5")
    parser.add_argument("--network", default="lan", help="the timing, as for `bellwether init` (default: lan)")
    parser.add_argument("--base-port", type=int, default=7701, help="the first of six ports (default 7701)")
    parser.add_argument("--bellwether", type=Path, default=ROOT / "build/release/bin/bellwether", metavar="PATH")
    options = parser.parse_args()
    if min(options.rounds, *options.elections) < 1:
        parser.error("the numbers of rounds and elections must be 1 or more")
    for elections in options.elections:
        rounds = []
        for _ in range(options.rounds):
            with cleaning_up() as stack:
                rounds.append(fail_over(stack, options.bellwether, elections, options.base_port, options.network))
        times, memories = zip(*rounds)
        print(f"{elections:5} elections: median {statistics.median(times):.0f} ms, worst {max(times):.0f} ms, "
              f"at most {max(memories):.1f} MB", flush=True)


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as failure:
        sys.exit(f"many_elections: {failure}")
