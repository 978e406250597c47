#!/usr/bin/python3 -B
"""Proves the theorems of the models in election/, slot/ and voters/ with Z3, and plays their stories.

docs/internals/verification.md#the-proof says what that means. Exit status: 0 all passed, 1 not all, 2 a bad call.
"""

import argparse
import gc
import multiprocessing
import os
import signal
import sys
from importlib.util import find_spec

if find_spec("z3") is None:
    sys.exit("prove.py needs Z3 for /usr/bin/python3: apt install python3-z3")

import election
import slot
import voters
from checks import checks_of

CHECKS = {f"{model.__name__} {name}": check
          for model in (election, slot, voters) for name, check in checks_of(model.PROOF)}


def run(name: str) -> list[str]:
    # The search of Z3 depends on which formulas were freed before, so that must not depend on when Python collects.
    gc.disable()
    return list(CHECKS[name]())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("texts", nargs="*", metavar="TEXT", help='run only the checks with it, such as "voters step"')
    texts = parser.parse_args().texts or [""]
    for text in texts:
        if not any(text in name for name in CHECKS):
            parser.error(f'no check has "{text}" in its name. The checks are:\n' + "\n".join(CHECKS))
    names = [name for name in CHECKS if any(text in name for text in texts)]

    # Ctrl-C ends all processes at once, also in the middle of a search.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    failed = 0
    # The search of Z3 depends on what its process has done before, so each check gets a new process.
    with multiprocessing.get_context("fork").Pool(len(os.sched_getaffinity(0)), maxtasksperchild=1) as pool:
        for name, mistakes in zip(names, pool.imap(run, names)):
            print(f"{'FAILED' if mistakes else 'ok':6} {name}", *mistakes, sep="\n         ", flush=True)
            failed += bool(mistakes)
    print(f"{len(names) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
