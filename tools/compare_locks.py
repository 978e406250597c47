#!/usr/bin/python3 -B
"""A script runs `true` under a free lock, with `bellwether run --lock` and with `etcdctl lock`. Times each call:

- for a new lock, and for the same lock again;
- on a voter and on a worker;
- with the timings `cloud` and `patient`.

Then programs on three voters, and on three workers, take one lock for 5 ms, with 1, 4 and 16 threads each. They use the
Python package. Prints the rate, the worst wait and the smallest share of a host, beside etcd's concurrency.Mutex in Go.

With --older, callers on three hosts also add to a counter under one lock, as fast as they can: in a mesh of that older
release, and in one in which only the first host has it. Prints each host's share of the turns.

Ends with status 1 if a free lock is slower than etcd's, if a host gets less than a quarter of the turns, if a call
waits for 2 s, or if a counter has lost a step. Needs root, for network namespaces, a quiet host, and Debian's packages
etcd-server, etcd-client, golang-go and golang-etcd-server-dev.
"""

import shutil
import statistics
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

from lab import etcd
from lab.benchmark import ROOT, VOTERS, Report, Site, argument_parser
from lab.fleet import Fleet
from lab.process import Command, Failure, Process, cleaning_up

# Prints the microseconds of each call. CALL in an argument becomes the number of the call. The pause between the
# calls keeps them below the rate to which 0.12.0 limits new names.
TIMED_CALLS = """for ((call = 0; call <= $0; ++call)); do
    begin=${EPOCHREALTIME/[.,]}; "${@//CALL/$call}" || exit; echo $((${EPOCHREALTIME/[.,]} - begin)); sleep 0.125
done"""
CALLS_UNTIL_STOP = 'until test -e stop; do "$@" || exit; done'
ADD_ONE = 'read count <counter; echo $0 >>turns; echo $((count + 1)) >counter'
CALLERS = {"three voters": VOTERS, "two voters and a worker": [*VOTERS[:2], "w1"]}
TAKERS = ROOT / "tools/lab/lock_takers"


def output_of(script: Process) -> str:
    if script.wait() != 0:
        raise Failure(f"a call has failed: {script.output()}")
    return script.output()


def median_ms(site: Site, name: str, calls: int, command: Command) -> float:
    """One more call goes first, and does not count: its lock is new in any case."""
    times = output_of(site.start(name, ["bash", "-c", TIMED_CALLS, calls, *command])).split()
    return statistics.median(map(int, times[1:])) / 1000


def under_lock(fleet: Fleet, host: str, lock: str) -> Command:
    return [*fleet.cli("run", host), "--election", lock, "--lock", "--wait", "50s", "--"]


def start_worker_and_wait(fleet: Fleet) -> str:
    worker, _ = fleet.start_worker()
    for host in *VOTERS, worker:
        fleet.until_ready(host)
    return worker


def compare_times(fleet: Fleet, network: str, etcd_site: Site, calls: int, report: Report) -> None:
    etcdctl = [*etcd.DIRECT, "etcdctl", f"--endpoints={etcd.client_urls()[0]}", "lock"]
    for role, host in ("voter", VOTERS[1]), ("worker", start_worker_and_wait(fleet)):
        for kind, suffix in ("a new lock", "CALL"), ("the same lock again", ""):
            lock = f"{network}-{role}{suffix}"
            # Both begin with `env`, so that they start as many programs.
            own = median_ms(fleet, lock, calls, ["env", *under_lock(fleet, host, lock), "true"])
            other = median_ms(etcd_site, lock, calls, [*etcdctl, lock, "true"])
            report.line(f"{network}, on a {role}: {kind}", f"median {own:.1f} ms, etcd {other:.1f} ms", own < other,
                        "the time of etcd")


def take_busy_lock(site: Site, takers: Sequence[Command], threads: int, seconds: int) -> tuple[str, bool]:
    """Returns the figures, and whether they are within the limits."""
    counter, begin = site.folder / "counter", time.time() + 1
    counter.write_text("0")
    hosts = [site.start(f"taker-{begin}-{number}", [*taker, threads, str(begin), str(begin + seconds)])
             for number, taker in enumerate(takers)]
    waits = [[int(wait) / 1000 for wait in output_of(host).split()] for host in hosts]
    turns, worst = sum(map(len, waits)), max(max(of_host) for of_host in waits)
    if int(counter.read_text()) != turns:
        return f"{turns} turns, but the counter has {counter.read_text()}", False
    share = min(map(len, waits)) / turns
    return (f"{turns / (time.time() - begin):.0f} a second, worst wait {worst:.0f} ms, least share {share:.0%}",
            share >= 0.25 and worst < 2000)


def compare_busy_locks(fleet: Fleet, etcd_site: Site, seconds: int, report: Report) -> None:
    program = etcd.build_client(TAKERS / "etcd.go", etcd_site.folder)
    of_etcd: list[Command] = [[*etcd.DIRECT, program, url] for url in etcd.client_urls()]
    workers = [start_worker_and_wait(fleet) for _ in VOTERS]
    for threads in 1, 4, 16:
        what = f"a busy lock, {threads:2} on each host"
        for role, hosts in ("voters", VOTERS), ("workers", workers):
            takers = [fleet.python_client(host, TAKERS / "taker.py") for host in hosts]
            report.line(f"{what}: {role}", *take_busy_lock(fleet, takers, threads, seconds), "a limit")
        report.line(f"{what}: etcd", take_busy_lock(etcd_site, of_etcd, threads, seconds)[0])


def count_turns(fleet: Fleet, hosts: Sequence[str], seconds: int, what: str, report: Report) -> None:
    counter, journal, stop = (fleet.folder / name for name in ("counter", "turns", "stop"))
    counter.write_text("0\n")
    journal.write_text("")
    stop.unlink(missing_ok=True)
    callers = [fleet.start(f"caller-{host}", ["sh", "-c", CALLS_UNTIL_STOP, "sh", *under_lock(fleet, host, "counter"),
                                              "sh", "-c", ADD_ONE, host]) for host in hosts]
    time.sleep(seconds)
    stop.touch()
    for caller in callers:
        output_of(caller)
    turns = journal.read_text().split()
    shares = ", ".join(f"{100 * turns.count(host) / len(turns):.0f}" for host in hosts)
    report.line(what, f"{shares} % of {len(turns)} turns", int(counter.read_text()) == len(turns), "a step")


def compare_shares(tool: Path, older: Path, seconds: int, report: Report) -> None:
    for mesh, most in ("all hosts older", older), ("the first host older", tool):
        with ExitStack() as stack:
            fleet = Fleet(stack, most, other_tools={VOTERS[0]: older})
            start_worker_and_wait(fleet)
            for callers, hosts in CALLERS.items():
                count_turns(fleet, hosts, seconds, f"{mesh}, {callers}", report)


def main() -> int:
    parser = argument_parser(__doc__)
    parser.add_argument("--calls", type=int, default=50, help="for each figure (default 50)")
    parser.add_argument("--older", type=Path, metavar="PATH", help="the program bellwether of the last release")
    parser.add_argument("--seconds", type=int, default=10, help="for each count of the turns (default 10)")
    options = parser.parse_args()
    if options.calls < 1 or not 1 <= options.seconds <= 40:
        parser.error("calls must be 1 or more, and seconds 1 to 40")
    report = Report()
    with cleaning_up("compare_locks", status=2) as stack:
        if not (etcd.is_installed() and shutil.which("etcdctl")):
            raise Failure("etcd is missing: apt install etcd-server etcd-client golang-go golang-etcd-server-dev")
        patient = Fleet(stack, options.bellwether, network="patient")  # Its long first boot passes meanwhile.
        if options.older:
            compare_shares(options.bellwether, options.older.absolute(), options.seconds, report)
        etcd_site = Site(stack)
        etcd.start_servers(etcd_site, etcd.client_urls())
        with ExitStack() as cloud:
            fleet = Fleet(cloud, options.bellwether)
            compare_times(fleet, "cloud", etcd_site, options.calls, report)
            compare_busy_locks(fleet, etcd_site, options.seconds, report)
        compare_times(patient, "patient", etcd_site, options.calls, report)
    return 1 if report.misses else 0


if __name__ == "__main__":
    sys.exit(main())
