#!/usr/bin/env python3
"""Replaces the hosts of a mesh one after the other, unattended. See docs/recipes.md.

Usage: replace_hosts.py COMMAND HOST...

For each host it drains the node, runs the shell command COMMAND with the name of the host in $HOST, and waits until a
new daemon votes there. If a step fails or takes too long, it exits with 1 and touches no further host.

  SSH           runs a command on a host; default: ssh -o BatchMode=yes -o ConnectTimeout=10
  WAIT_SECONDS  how long each step may take, besides the time that the work may take to stop; default: 900
"""

import json
import math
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
ANSWER_SECONDS = 30
NO_LEADER = 3  # An exit status of `bellwether status`, which has printed the status all the same.


class Obstacle(Exception):
    """Why the next step must not begin."""


def ask(host: str, *words: str, accepted: tuple[int, ...] = (0,)) -> str:
    try:
        done = subprocess.run([*SSH, host, "bellwether", *words], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=ANSWER_SECONDS)
    except subprocess.TimeoutExpired:
        raise Obstacle(f"{host} does not answer `bellwether {' '.join(words)}`") from None
    if done.returncode not in accepted:
        said = done.stderr if "--json" in words else done.stdout + done.stderr
        raise Obstacle(f"`bellwether {' '.join(words)}` on {host} says: {said.strip()}")
    return done.stdout


def status_of(host: str) -> Any:
    return json.loads(ask(host, "status", "--json", accepted=(0, NO_LEADER)))


def seconds_to_stop(status: Any) -> float:
    """How long the slowest work may take to stop."""
    return max((election["handover_time_ms"] / 1000
                for election in status["elections"] if election["candidate"] == "session"), default=0.0)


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


def check_elections(host: str) -> None:
    """As check_whole(), but scheduled jobs may need this host, because the next one to be replaced has a full disk."""
    check_votes(host)
    forecast = json.loads(ask(host, "forecast", "--json", accepted=(0, 1)))
    if forecast["without_leader"] or forecast["survivable_failures"] == 0:
        ask(host, "forecast")  # It fails, and says why.


def check_replaced(host: str, before: Any) -> None:
    """The command may return while the old host still runs, and a wrong image may start a mesh of its own."""
    status = status_of(host)
    if status["incarnation"] == before["incarnation"]:
        raise Obstacle(f"{host} still runs its old daemon")
    for key in ("cluster", "node", "voter_list"):
        if status[key] != before[key]:
            raise Obstacle(f"{host} has come back with the {key} {status[key]}, instead of {before[key]}")
    check_elections(host)


def wait_for(check: Callable[[], None], seconds: float = WAIT_SECONDS) -> None:
    deadline = time.monotonic() + seconds
    told = ""
    while True:
        try:
            return check()
        except Obstacle as obstacle:
            if time.monotonic() > deadline:
                raise
            reason = str(obstacle).splitlines()[0]
            if reason != told:
                print(f"waiting: {reason}", flush=True)
            told = reason
        time.sleep(1)


def drain(host: str, seconds: float) -> None:
    """The operator sees all that it prints, at once: what it waits for, its warnings, and work that was killed."""
    order = [*SSH, host, "bellwether", "drain", "--timeout", f"{math.ceil(seconds)}s"]
    try:
        status = subprocess.run(order, stdin=subprocess.DEVNULL, timeout=seconds + ANSWER_SECONDS).returncode
    except subprocess.TimeoutExpired:
        raise Obstacle(f"{host} does not answer `bellwether drain`") from None
    if status != 0:
        raise Obstacle(f"`bellwether drain` ended with exit status {status} on {host}")


def run_command(command: str, host: str, seconds: float) -> None:
    """If it takes too long, or on Ctrl-C, all its processes are killed: none may destroy the host later."""
    with subprocess.Popen(command, shell=True, env={**os.environ, "HOST": host}, start_new_session=True) as process:
        try:
            status = process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise Obstacle(f"the command took more than {seconds:g} s for {host}, and was killed") from None
        finally:
            if process.returncode is None:
                os.killpg(process.pid, signal.SIGKILL)
    if status != 0:
        raise Obstacle(f"the command ended with exit status {status} for {host}")


def wait_until_it_may_go(host: str) -> None:
    wait_for(lambda: check_votes(host))
    if len(status_of(host)["voter_list"]) < 3:
        raise Obstacle("a mesh of fewer than three voters has no leader while a host is replaced")
    wait_for(lambda: check_whole(host))


def replace(host: str, command: str) -> None:
    before = status_of(host)
    seconds = WAIT_SECONDS + seconds_to_stop(before)  # A drain waits for the work, and so does a daemon that stops.
    print(f"{host}: draining, and waiting up to {seconds:g} s for its work to stop", flush=True)
    drain(host, seconds)
    wait_for(lambda: check_votes(host))  # A voter may have failed during a long drain.
    print(f"{host}: replacing", flush=True)
    run_command(command, host, seconds)
    wait_for(lambda: check_replaced(host, before), seconds)
    is_drained = status_of(host)["draining"]  # After `drain --keep`, on a state disk that the host has kept.
    print(f"{host}: votes again" + (", but is drained until `bellwether undrain`" if is_drained else ""), flush=True)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    for number in signal.SIGTERM, signal.SIGHUP:  # Like Ctrl-C, unless `nohup` has said to ignore it.
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)
    hosts = sys.argv[2:]
    for index, name in enumerate(hosts):
        advice = ""
        try:
            wait_until_it_may_go(name)
            advice = f"{name} may still be drained. Unless it is being replaced, run `bellwether undrain` there.\n"
            replace(name, sys.argv[1])
        except (Obstacle, OSError, KeyboardInterrupt) as obstacle:
            reason = str(obstacle) or "interrupted"
            sys.exit(f"replace_hosts.py: {reason}\n{advice}Stopped at {name}. Not done: {' '.join(hosts[index:])}")
