"""Runs the voters of CONFIG on this host, and a set of shards on workers. Again and again it starts a worker, or sends
SIGKILL or SIGTERM to a worker or a voter. A majority of the voters and one worker always stay. At the end it reports
whether a shard ever had two owners, how long shards had none, and whether the shares are even.

The voters run a copy of CONFIG with free ports on loopback and new keys, and without [health], [http] and [local]. So
the file of a mesh that is in use is safe here.
"""

import argparse
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path

from lab.process import Command, Failure, Process, cleaning_up, temporary_folder

from .durations import run_seconds, seconds
from .group import SET, Group
from .mesh import lease_of, read_config

EPILOG = """Exit status: 0 if there were never two owners, tokens only grew, no shard waited too long, and the shares
are even at the end; 1 if not; 2 if the run was not possible.

Example: tools/chaos/workers.sh configs/three-nodes.toml --for 60s --seed 7 --report workers.html
"""
SIGNALS = {"kill": signal.SIGKILL, "term": signal.SIGTERM}
Step = tuple[str, str]  # A verb of bellwether-observe, and a host.


def number(least: int, most: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not re.fullmatch("[0-9]{1,10}", text) or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f"{text!r} is not a number from {least} to {most}")
        return int(text)

    return parse


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/chaos/workers.sh", description=__doc__, epilog=EPILOG,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("config", type=Path, metavar="CONFIG")
    parser.add_argument("--for", dest="length", type=run_seconds, default="60s", metavar="60s",
                        help="length of the run")
    parser.add_argument("--every", type=run_seconds, default="2s", metavar="2s", help="time between two steps")
    parser.add_argument("--workers", type=number(2, 32), default=6, metavar="6", help="the most workers at one time")
    parser.add_argument("--shards", type=number(1, 256), default=12, metavar="12", help="size of the set")
    parser.add_argument("--max-wait", type=seconds, metavar="DURATION",
                        help="how long a shard may have no owner (default: three leases and 1s)")
    parser.add_argument("--seed", type=number(0, 2**32), default=random.randrange(10000), metavar="N",
                        help="the same seed takes the same steps")
    parser.add_argument("--report", type=Path, metavar="FILE.html", help="also write a picture, for a browser")
    return parser.parse_args()


def names_of_workers(count: int, taken: list[str]) -> list[str]:
    """A worker that joins takes a name that is free, so that the picture needs few lanes."""
    names = [f"w{index + 1:0{len(str(count))}}" for index in range(count)]
    while set(names) & set(taken):
        names = [f"w{name}" for name in names]
    return names


def plan(dice: random.Random, voters: list[str], workers: list[str], present: list[str], count: int) -> Iterator[Step]:
    """About every fourth step concerns a voter. At the end all voters run."""
    running, away = set(present), ""
    for _ in range(count):
        if dice.random() >= 0.25:
            worker = dice.choice([each for each in workers if running != {each}])
            yield dice.choice(list(SIGNALS)) if worker in running else "join", worker
            running ^= {worker}
        elif away:
            yield "restart", away
            away = ""
        else:
            away = dice.choice(voters)
            yield dice.choice(list(SIGNALS)), away
    if away:
        yield "restart", away


def take(step: Step, group: Group, observer: Process) -> None:
    verb, host = step
    group.require_processes()
    if observer.poll() is not None:
        raise Failure("bellwether-observe has ended, so there is no verdict")
    if verb == "join":  # The observer must find the daemon before that can own a shard.
        group.start_daemon(host)
        group.await_ready(host)
    print(verb, host, file=observer.stdin, flush=True)
    if verb == "join":
        group.start_work(host)
    elif verb == "restart":
        group.start_daemon(host)
        group.await_ready(host)
    else:
        group.end(host, SIGNALS[verb])
    print(f"workers: {verb} {host}", flush=True)


def play(group: Group, observer: Process, workers: list[str], options: argparse.Namespace) -> bool:
    """Returns whether the commands run in even shares, before the first step and after the last."""
    first = workers[:(len(workers) + 1) // 2]
    for worker in first:
        take(("join", worker), group, observer)
    if not group.await_even_shares():
        return False
    count = max(1, round(options.length / options.every))
    for step in plan(random.Random(options.seed), group.voters, workers, first, count):
        due = time.monotonic() + options.every
        take(step, group, observer)
        time.sleep(max(0, due - time.monotonic()))
    is_even = group.await_even_shares()
    time.sleep(1)  # The observer may hear of the last move later.
    return is_even


def keep_logs(folder: Path) -> None:
    kept = tempfile.mkdtemp(prefix="bellwether-workers-")
    for log in folder.glob("*.log"):
        shutil.copy(log, kept)
    print(f"workers: the logs are in {kept}")


def disturb(stack: ExitStack, options: argparse.Namespace) -> int:
    programs = Path(os.environ["BELLWETHER_BIN"])
    folder = temporary_folder(stack)
    config = read_config(programs, options.config, folder)
    group = Group(stack, folder, config, programs, options.shards)
    if len(group.voters) < 3:
        raise Failure(f"{options.config} needs three voters or more, so that a majority outlasts the end of one")
    if options.report:
        options.report.write_text("")  # A wrong path shows now, and not at the end.
    print(f"workers: {options.shards} shards on up to {options.workers} workers; a step every {options.every:g} s "
          f"for {options.length:g} s, seed {options.seed}", flush=True)
    for voter in group.voters:
        group.start_daemon(voter)
    for voter in group.voters:
        group.await_ready(voter)
    max_wait = options.max_wait or 3 * lease_of(config) + 1
    command: Command = [programs / "bellwether-observe", "--run-dir", group.run_dir, "--set", SET,
                        "--shards", options.shards, "--max-wait", f"{1000 * max_wait:.0f}ms",
                        *(["--report", options.report] if options.report else [])]
    observer = stack.enter_context(closing(Process(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                                   stderr=None)))
    try:
        is_even = play(group, observer, names_of_workers(options.workers, group.voters), options)
    finally:  # Also a run that ends early may have seen two owners.
        observer.terminate()
        print(observer.communicate()[0], end="")
    if not is_even:
        print(f"  UNEVEN SHARES: the commands of the shards did not run in even shares within {group.patience:.0f} s")
    if options.report:
        print(f"workers: open {options.report} in a browser to see it")
    if observer.returncode in (1, 3) or not is_even:
        keep_logs(folder)
        return 1
    return 0 if observer.returncode == 0 else 2


def main() -> int:
    options = parse_arguments()
    with cleaning_up("workers", status=2) as stack:
        return disturb(stack, options)


if __name__ == "__main__":
    sys.exit(main())
