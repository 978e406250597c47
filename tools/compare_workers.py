#!/usr/bin/python3 -B
"""Three voters with the timing `cloud` serve workers, which all want one service through `bellwether run`. Measures:

- how soon the next worker runs it, after kill -9 of the daemon that leads and after the end of the work on SIGTERM;
- whether it is stopped while many workers start, and while each voter restarts in turn under them;
- the processor time of a voter and of a waiting worker, and that of an etcd server with as many waiting clients.

Ends with status 1 if a figure misses its limit. Needs root, for a network namespace, and a quiet host. etcd is left out
without Debian's packages etcd-server, golang-go and golang-etcd-server-dev.
"""

import argparse
import signal
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from lab import etcd
from lab.benchmark import ROOT, VOTERS, Report, Site, argument_parser, percent_of_a_core, until
from lab.fleet import LEASES_MS, Fleet
from lab.process import Failure, Process, cleaning_up, run

FEW = 3
CALM_S = 2
MOST_WORKERS = 250  # The voters serve 256, and keep a worker that was killed for a while.
LIMITS_MS = {signal.SIGKILL: LEASES_MS["cloud"] + 300, signal.SIGTERM: 50}
LIMIT_BESIDE_ETCD = 3
SERVICE = ('note() { echo "$1 $EPOCHREALTIME $BELLWETHER_NODE" >>journal; }; trap "note stop; exit" TERM; '
           "note start; sleep infinity & wait")


class Note(NamedTuple):
    word: str
    at: float
    worker: str


class Mesh(Fleet):
    def __init__(self, stack: ExitStack, tool: Path) -> None:
        super().__init__(stack, tool)
        (self.folder / "journal").touch()
        self.workers: dict[str, tuple[Process, Process]] = {}  # The daemon and `run`.

    def notes(self, word: str) -> list[Note]:
        lines = map(str.split, (self.folder / "journal").read_text().split("\n")[:-1])
        return [Note(first, float(at), worker) for first, at, worker in lines if first == word]

    def fill(self, count: int) -> None:
        """Starts workers at once until there are so many, and waits until one leads and the others could."""
        while len(self.workers) < count:
            name, daemon = self.start_worker()
            service = ["env", "LC_ALL=C", *self.cli("run", name), "--election", "service", "--restart", "--",
                       "bash", "-c", SERVICE]
            self.workers[name] = daemon, self.start(f"{name}.run", service)
        until(lambda: self.notes("start") and self._ready_workers() == count - 1, f"{count - 1} workers wait")

    def fail_over(self, how: signal.Signals) -> float:
        """Returns the milliseconds from the kill, or from the end of the work, until the next start."""
        count = len(self.workers)
        time.sleep(CALM_S / 2)
        self.sleep_out_of_step()
        starts = self.notes("start")
        daemon, service = self.workers.pop(starts[-1].worker)
        begin = time.time()
        daemon.send_signal(how)
        following = until(lambda: self.notes("start")[len(starts):], "the next worker runs the service")[0]
        if how == signal.SIGTERM:
            ends = [note.at for note in self.notes("stop") if note.at > begin]
            if not ends:
                raise Failure("after SIGTERM the work was killed, and not asked to stop")
            begin = ends[0]
        for process in (daemon, service):
            process.close()
        self.fill(count)
        return 1000 * (following.at - begin)

    def _ready_workers(self) -> int:
        answer = run(*self.cli("status", VOTERS[0]), "--json", status=None)
        elections = answer.json.get("elections", []) if answer.out else []
        return sum(each["ready_workers"] for each in elections if each["name"] == "service")


def measure_failovers(mesh: Mesh, rounds: int, report: Report) -> None:
    for how, what in ((signal.SIGKILL, "kill -9"), (signal.SIGTERM, "the end of the work on SIGTERM")):
        times = [mesh.fail_over(how) for _ in range(rounds)]
        report.times(f"{len(mesh.workers)} workers: the next runs after {what}", times, LIMITS_MS[how])


def count_stops(mesh: Mesh, what: str, step: Callable[[], None], report: Report) -> None:
    starts, begin = len(mesh.notes("start")), time.monotonic()
    step()
    took = time.monotonic() - begin
    time.sleep(CALM_S)  # A service that was stopped at the end has started again by then.
    stops = len(mesh.notes("start")) - starts
    report.line(f"stops of the service while {what}", f"{stops} in {took:.1f} s", stops == 0, "0")


def measure_bellwether(stack: ExitStack, options: argparse.Namespace, report: Report) -> float:
    """Returns the processor time of a voter with all workers."""
    mesh = Mesh(stack, options.bellwether)
    mesh.fill(FEW)
    measure_failovers(mesh, options.rounds, report)
    quiet_voter, = percent_of_a_core([list(mesh.voters.values())], options.seconds / 2)
    report.load(f"a voter with {FEW} workers", quiet_voter)
    count_stops(mesh, f"{options.workers} workers start", lambda: mesh.fill(options.workers + 1), report)
    leader = mesh.notes("start")[-1].worker
    waiting = [daemon for name, (daemon, _) in mesh.workers.items() if name != leader]
    voter, worker = percent_of_a_core([list(mesh.voters.values()), waiting], options.seconds)
    report.load(f"a voter with {options.workers} waiting workers", voter)
    report.load("the daemon of a waiting worker", worker, worker < quiet_voter, "a voter's")
    count_stops(mesh, "each voter restarts in turn", mesh.restart_each_voter, report)
    measure_failovers(mesh, options.rounds, report)
    return voter


def measure_etcd(stack: ExitStack, options: argparse.Namespace) -> float:
    site, urls = Site(stack), etcd.client_urls()
    program = etcd.build_client(ROOT / "tools/lab/etcd_waiters.go", site.folder)
    servers = etcd.start_servers(site, urls)
    clients = site.start("clients", [*etcd.DIRECT, program, options.workers + 1, *urls])
    until(lambda: "all wait" in clients.output(), "the clients of etcd wait")
    time.sleep(CALM_S)
    percent, = percent_of_a_core([servers], options.seconds)
    if clients.poll() is not None:
        raise Failure(f"the clients of etcd have ended: {clients.output()}")
    return percent


def main() -> int:
    parser = argument_parser(__doc__)
    parser.add_argument("--workers", type=int, default=200, help="how many wait (default 200)")
    parser.add_argument("--rounds", type=int, default=5, help="of each kind of failover (default 5)")
    parser.add_argument("--seconds", type=int, default=10, help="length of the idle time (default 10)")
    options = parser.parse_args()
    if min(options.rounds, options.seconds) < 1 or not FEW <= options.workers <= MOST_WORKERS:
        parser.error(f"rounds and seconds must be 1 or more, and workers {FEW} to {MOST_WORKERS}")
    report = Report()
    with cleaning_up("compare_workers", status=2) as stack:
        voter = measure_bellwether(stack, options, report)
    if etcd.is_installed():
        with cleaning_up("compare_workers", status=2) as stack:
            server = measure_etcd(stack, options)
        report.load(f"an etcd server with {options.workers} waiting clients", server)
        report.ratio("the voter beside it", voter / server, LIMIT_BESIDE_ETCD)
    else:
        print(etcd.LEFT_OUT)
    return 1 if report.misses else 0


if __name__ == "__main__":
    sys.exit(main())
