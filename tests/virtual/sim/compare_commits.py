#!/usr/bin/env python3
"""Says whether the protocol of two commits behaves alike, and otherwise names the first step that differs.

It builds the simulator of each commit in build/compare, and runs the same seeds of each mix on both. After each step,
each member of each effect and of the node's status must be equal. A new member is a difference, too.

Exit status: 0 alike; 1 they differ; 2 a bad call, or a commit cannot be built or run.

Example: tests/virtual/sim/compare_commits.py HEAD~ HEAD
"""

import argparse
import difflib
import fcntl
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
WORK = ROOT / "build/compare"
# What runs in the mesh beside the elections of the mix. The seeds take turns.
WORKLOADS: list[list[str]] = [
    [], ["--calls", "--shards"], ["--workers", "--locks"], ["--workers", "--shards", "--calls", "--pauses"]]
MOST_LINES = 20  # Of the values that differ.


class Failure(Exception):
    pass


def output_of(*command: str | Path, good: tuple[int, ...] = (0,), **variables: str) -> str:
    done = subprocess.run(command, cwd=ROOT, env=os.environ | variables, capture_output=True, text=True, check=False)
    if done.returncode not in good:
        said = (done.stdout + done.stderr).splitlines()[-40:]
        raise Failure("\n".join([f"exit status {done.returncode} from: {' '.join(map(str, command))}", *said]))
    return done.stdout


def commit_named(name: str) -> str:
    commit = output_of("git", "rev-parse", "-q", "--verify", "--end-of-options", f"{name}^{{commit}}", good=(0, 1))
    if not commit:
        raise Failure(f'"{name}" is no commit of this repository; name one as git does, such as HEAD~')
    if not output_of("git", "ls-tree", commit.strip(), Path(__file__).resolve()):
        raise Failure(f"{name} is older than this command, and the hash of its simulator leaves much out")
    return commit.strip()


class Simulator:
    """The program of one commit. All commits share one folder of sources, so the next build compiles what differs."""

    def __init__(self, commit: str) -> None:
        self.program = WORK / f"simulate-{commit[:12]}"
        if self.program.exists():
            return
        print(f"building the simulator of {commit[:12]}", flush=True)
        source, build = WORK / "source", WORK / "build"
        source.mkdir(exist_ok=True)
        output_of("git", "--work-tree", source, "read-tree", "--reset", "-u", commit, GIT_INDEX_FILE=f"{WORK}/index")
        output_of("cmake", "-G", "Ninja", "-S", source, "-B", build, "-DCMAKE_BUILD_TYPE=Debug")
        output_of("cmake", "--build", build, "--target", "simulate")
        shutil.move(build / "bin/simulate", self.program)

    def run(self, *arguments: str) -> str:
        return output_of(self.program, *arguments, good=(0, 1))  # A run that finds a violation has a hash, too.

    def mixes(self) -> list[str]:
        return re.findall(r"(?m)^  (\w+)", self.run("--help").partition("Mixes:\n")[2].partition("\n\n")[0])

    def hash_of(self, run: list[str]) -> str:
        return str(json.loads(self.run(*run, "--json"))["hash"])


def show_difference(old: Simulator, new: Simulator, run: list[str]) -> None:
    steps = itertools.zip_longest(*(re.findall(r"(?m)^step .*", each.run(*run, "--steps")) for each in (old, new)))
    number, lines = next((number, lines) for number, lines in enumerate(steps, 1) if lines[0] != lines[1])
    print(f"They differ first in step {number} of: simulate {' '.join(run)}")
    for sign, line in zip("-+", lines):
        print(sign, (line or "the run has ended").partition("; hash")[0])
    before, after = (each.run(*run, "--step", str(number)).splitlines() for each in (old, new))
    changes = [line for line in difflib.unified_diff(before, after, n=0) if re.match(r"[-+].* = ", line)]
    for line in changes[:MOST_LINES]:
        print(line[0], line[1:])
    print(f'"-" is the old commit, "+" the new one, and #3 the third member of a struct. To see what has led there:\n'
          f"  {new.program.relative_to(ROOT)} {' '.join(run)} --trace --all")


def compare(old: Simulator, new: Simulator, seeds: int) -> bool:
    mixes = old.mixes()
    if not mixes or mixes != new.mixes():
        raise Failure("the two simulators do not have the same mixes, so their runs cannot be compared")
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for seed in range(1, seeds + 1):
            runs = [["--mix", mix, "--seed", str(seed), "--status", *WORKLOADS[(seed + turn) % len(WORKLOADS)]]
                    for turn, mix in enumerate(mixes)]
            for run, is_alike in zip(runs, pool.map(lambda run: old.hash_of(run) == new.hash_of(run), runs)):
                if not is_alike:
                    pool.shutdown(cancel_futures=True)
                    show_difference(old, new, run)
                    return False
            print(f"seed {seed} of {seeds}: alike", flush=True)
    print(f"They behave alike in {seeds * len(mixes)} runs of {len(mixes)} mixes.")
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", help="a commit")
    parser.add_argument("new", nargs="?", default="HEAD", help="another commit (HEAD)")
    parser.add_argument("--seeds", type=int, default=8, metavar="N", help="of each mix (8)")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be 1 or more")
    try:
        commits = [commit_named(options.old), commit_named(options.new)]
        if commits[0] == commits[1]:
            raise Failure(f"{options.old} and {options.new} are one commit; commit your change, and name its parent")
        if output_of("git", "status", "--porcelain", "protocol"):
            print("protocol/ has changes that are not committed; they are not compared")
        WORK.mkdir(parents=True, exist_ok=True)
        with (WORK / "lock").open("w") as lock:  # Another call waits, because it would build in the same folder.
            fcntl.flock(lock, fcntl.LOCK_EX)
            old, new = map(Simulator, commits)
        return 0 if compare(old, new, options.seeds) else 1
    except (Failure, OSError) as failure:
        print(f"compare_commits: {failure}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
