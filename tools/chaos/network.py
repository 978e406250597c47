"""Runs each node of CONFIG in a network namespace of its own, with a job under `bellwether run`, and disturbs the
network. At the end it reports whether there were ever two leaders, how often the job was killed though its host had
not failed, and which lease would have done. Needs root, iproute2 and nftables.

The nodes run a copy of CONFIG with other addresses and new keys, and without [health], [http], [local] and
[workers]. No packet leaves the namespaces, so the file of a mesh that is in use is safe here.
"""

import argparse
import os
import subprocess
import sys
from contextlib import ExitStack, closing
from pathlib import Path

from lab.network import Lan, require_namespaces
from lab.process import Process, cleaning_up, run, temporary_folder

from . import faults
from .durations import run_seconds
from .mesh import Mesh, read_config

EPILOG = f"""{faults.HELP}
Exit status: 0 if there were never two leaders and tokens only grew, 1 if not, 2 if the run was not possible.

Example: sudo tools/chaos/network.sh configs/three-nodes.toml --fault loss=5,delay=30ms --for 60s
"""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/chaos/network.sh", description=__doc__, epilog=EPILOG,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("config", type=Path, metavar="CONFIG")
    parser.add_argument("--fault", action=faults.AddFaults, required=True, help="see below")
    parser.add_argument("--for", dest="length", type=run_seconds, default="60s", metavar="60s",
                        help="length of the run")
    parser.add_argument("--every", type=run_seconds, default="5s", metavar="5s", help="time between two faults")
    parser.add_argument("--report", type=Path, metavar="FILE.html", help="also write a picture, for a browser")
    return parser.parse_args()


def advice(mesh: Mesh) -> str:
    """What the node whose lease came closest to its end says about that."""
    answers = (run(*mesh.tool("status", host), "--json", status=None) for host in mesh.daemons)
    statuses = [answer.json for answer in answers if answer.out]
    uses = [(status["lease_used_ms"], status) for status in statuses if status.get("lease_used_ms") is not None]
    if not uses:
        return ""
    used, status = max(uses, key=lambda use: int(use[0]))
    for finding in status["findings"]:
        if finding["code"] == "lease_tight":
            return f"  {finding['sentence']}\n  > {finding['remedy']}\n"
    return f"  a leader used at most {used} ms of its lease, apart from long outages\n"


def disturb(stack: ExitStack, options: argparse.Namespace) -> int:
    programs = Path(os.environ["BELLWETHER_BIN"])
    folder = temporary_folder(stack)
    config = read_config(programs, options.config, folder)
    require_namespaces("nft")
    if options.report:
        options.report.write_text("")  # A wrong path shows now, and not at the end.
    lan = Lan(stack, [node["name"] for node in config["node"]])
    lan.add_router(options.fault.delay)
    mesh = Mesh(stack, lan, folder, config, programs)
    first = mesh.await_run()
    picture = ["--report", options.report] if options.report else []
    observer = stack.enter_context(closing(Process(
        [programs / "bellwether-observe", "--run-dir", mesh.run_dir, *picture],
        stdin=subprocess.PIPE, stdout=None, stderr=None)))
    print(f"network: {first.host} runs the job; {options.fault.text} for {options.length:g} s", flush=True)

    def mark(words: str) -> None:
        print(words, file=observer.stdin, flush=True)
        print(f"network: {words}", flush=True)

    try:
        outcome = faults.Trial(mesh, options.fault, mark).run(options.length, options.every)
    finally:  # Also a run that ends early may have seen two leaders.
        observer.terminate()
        observer.wait()
    print(f"  the job ran {outcome.running_percent:.1f} % of the time; kills: {outcome.kills}, "
          f"needless: {outcome.needless_kills}")
    if not options.fault.partition:  # That lasts longer than any lease.
        print(advice(mesh), end="")
    if options.report:
        print(f"network: open {options.report} in a browser to see it")
    return observer.returncode if observer.returncode in (0, 1) else 2


def main() -> int:
    options = parse_arguments()
    with cleaning_up("network", status=2) as stack:
        return disturb(stack, options)


if __name__ == "__main__":
    sys.exit(main())
