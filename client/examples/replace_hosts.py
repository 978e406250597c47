#!/usr/bin/env python3
"""Replaces the hosts of a mesh one after the other, unattended. See docs/recipes.md.

Usage: replace_hosts.py COMMAND HOST...

For each host it drains the node, runs the shell command COMMAND with the name of the host in $HOST, and waits until a
new daemon votes there. If a step fails or takes too long, it exits with 1 and touches no further host.

  SSH           runs a command on a host; default: ssh -o BatchMode=yes -o ConnectTimeout=10
  WAIT_SECONDS  how long each step may take; default: 900
"""

import json
import os
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

SSH = shlex.split(os.environ.get("SSH", "ssh -o BatchMode=yes -o ConnectTimeout=10"))
WAIT_SECONDS = float(os.environ.get("WAIT_SECONDS", 900))


class Obstacle(Exception):
    """Why the next step must not begin."""


def ask(host: str, *words: str, seconds: float = 30) -> str:
    try:
        done = subprocess.run([*SSH, host, "bellwether", *words], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=seconds)
    except subprocess.TimeoutExpired:
        raise Obstacle(f"{host} does not answer `bellwether {' '.join(words)}`") from None
    if done.returncode != 0:
        raise Obstacle(f"`bellwether {' '.join(words)}` on {host} says: {(done.stdout + done.stderr).strip()}")
    return done.stdout


def status_of(host: str) -> Any:
    return json.loads(ask(host, "status", "--json"))


def check_votes(host: str) -> None:
    """Each voter votes, also one that is not to be replaced."""
    status = status_of(host)
    voting = {status["node"], *(peer["name"] for peer in status["peers"] if peer["link_up"] and peer["votes"])}
    if missing := sorted(set(status["voter_list"]) - voting):
        raise Obstacle(f"{host} gets no vote from {', '.join(missing)}")
    ask(host, "status", "--ready")


def check_whole(host: str) -> None:
    """All vote, and no work stops if a host goes."""
    check_votes(host)
    ask(host, "forecast")


def check_replaced(host: str, before: Any) -> None:
    """The command may return while the old host still runs, and a wrong image may start a mesh of its own."""
    status = status_of(host)
    if status["incarnation"] == before["incarnation"]:
        raise Obstacle(f"{host} still runs its old daemon")
    for key in ("cluster", "node", "voter_list"):
        if status[key] != before[key]:
            raise Obstacle(f"{host} has come back with the {key} {status[key]}, instead of {before[key]}")
    check_whole(host)


def wait_for(check: Callable[[], None]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    has_told = False
    while True:
        try:
            return check()
        except Obstacle as obstacle:
            if time.monotonic() > deadline:
                raise
            if not has_told:
                print(f"waiting: {obstacle}", flush=True)
            has_told = True
        time.sleep(1)


def run_command(command: str, host: str) -> None:
    """If it takes too long, or on Ctrl-C, all its processes are killed: none may destroy the host later."""
    with subprocess.Popen(command, shell=True, env={**os.environ, "HOST": host}, start_new_session=True) as process:
        try:
            status = process.wait(WAIT_SECONDS)
        except subprocess.TimeoutExpired:
            raise Obstacle(f"the command took more than {WAIT_SECONDS:g} s for {host}, and was killed") from None
        finally:
            if process.returncode is None:
                os.killpg(process.pid, signal.SIGKILL)
    if status != 0:
        raise Obstacle(f"the command ended with exit status {status} for {host}")


def replace(host: str, command: str) -> None:
    wait_for(lambda: check_votes(host))
    if len(status_of(host)["voter_list"]) < 3:
        raise Obstacle("a mesh of fewer than three voters has no leader while a host is replaced")
    wait_for(lambda: check_whole(host))
    before = status_of(host)
    print(f"{host}: draining", flush=True)
    ask(host, "drain", seconds=WAIT_SECONDS)  # It waits for a scheduled job to end, so a voter may fail meanwhile.
    wait_for(lambda: check_votes(host))
    print(f"{host}: replacing", flush=True)
    run_command(command, host)
    wait_for(lambda: check_replaced(host, before))
    print(f"{host}: votes again", flush=True)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    for number in signal.SIGTERM, signal.SIGHUP:  # Like Ctrl-C, unless `nohup` has said to ignore it.
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)
    hosts = sys.argv[2:]
    for index, name in enumerate(hosts):
        try:
            replace(name, sys.argv[1])
        except (Obstacle, OSError, KeyboardInterrupt) as obstacle:
            reason = str(obstacle) or "interrupted"
            sys.exit(f"replace_hosts.py: {reason}\nStopped at {name}. Not done: {' '.join(hosts[index:])}")
