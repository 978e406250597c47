#!/usr/bin/python3 -B
"""Kills the node that leads all elections of a mesh of three, and measures until the last one has a new leader.

Each round has a new mesh on loopback, with keys. The times come from the history afterwards, so nothing disturbs the
failover.
"""

import json
import re
import time
from contextlib import ExitStack, closing
from pathlib import Path

from lab.benchmark import VOTERS, argument_parser, median_and_worst
from lab.mesh import daemon_command, init_local_mesh
from lab.process import Failure, Process, cleaning_up, run, temporary_folder, wait_for

CALM_S = 2
PATIENCE_S = 20


def peak_megabytes(pid: int) -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1024


def fail_over(stack: ExitStack, tool: Path, elections: int, port: int, network: str) -> tuple[float, float]:
    """Returns the milliseconds, and the memory of the largest daemon."""
    folder = temporary_folder(stack)
    file = init_local_mesh(tool, folder, "--base-port", port, "--network", network,
                           more="".join(f"[elections.shard-{i}]\n" for i in range(1, elections)))
    daemons = [stack.enter_context(closing(Process(daemon_command(tool.parent, file, node, folder))))
               for node in VOTERS]

    def ask(*words: str) -> str:
        return run(tool, *words, "--json", "--run-dir", folder / "run/demo/bravo", status=None).out

    def lead_all(nodes: list[str]) -> bool:
        time.sleep(CALM_S)  # A question would disturb the failover.
        if any(daemon.poll() not in (None, -9) for daemon in daemons):
            raise Failure(f"a daemon has ended: are the ports {port} to {port + 5} free?")
        status = ask("status")
        return bool(status) and all(each["leader"] in nodes for each in json.loads(status)["elections"])

    def await_leaders(nodes: list[str]) -> None:
        if not wait_for(lambda: lead_all(nodes), PATIENCE_S):
            raise Failure(f"{' and '.join(nodes)} did not come to lead all elections")

    await_leaders(VOTERS[:1])
    time.sleep(CALM_S)
    memory = peak_megabytes(daemons[0].pid)
    killed_ms = 1000 * time.time()
    daemons[0].kill()
    await_leaders(VOTERS[1:])
    memory = max(memory, *(peak_megabytes(daemon.pid) for daemon in daemons[1:]))
    history = map(json.loads, ask("history", "--since", "1h").splitlines())
    changes = [each for each in history if each["leader"] and each["unix_ms"] > killed_ms]
    if len(changes) < elections:
        raise Failure(f"the history has only {len(changes)} of {elections} changes")
    return max(change["unix_ms"] for change in changes) - killed_ms, memory


def main() -> None:
    parser = argument_parser(__doc__)
    parser.add_argument("elections", type=int, nargs="*", default=[1, 1000], help="default: 1 1000")
    parser.add_argument("--rounds", type=int, default=5, help="default: 5")
    parser.add_argument("--network", default="lan", help="the timing, as for `bellwether init` (default: lan)")
    parser.add_argument("--base-port", type=int, default=7701, help="the first of six ports (default 7701)")
    options = parser.parse_args()
    if min(options.rounds, *options.elections) < 1:
        parser.error("the numbers of rounds and elections must be 1 or more")
    for elections in options.elections:
        rounds = []
        for _ in range(options.rounds):
            with cleaning_up("many_elections") as stack:
                rounds.append(fail_over(stack, options.bellwether, elections, options.base_port, options.network))
        times, memories = zip(*rounds)
        print(f"{elections:5} elections: {median_and_worst(times)}, at most {max(memories):.1f} MB", flush=True)


if __name__ == "__main__":
    main()
