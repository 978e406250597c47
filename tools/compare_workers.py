#!/usr/bin/python3 -B
"""Three voters with the timing `cloud` serve workers, which all want one service through `bellwether run`. Measures:

- how soon the next worker runs it, after kill -9 of the daemon that leads and after the end of the work on SIGTERM;
- whether it is stopped while many workers start, and while each voter restarts in turn under them;
- the processor time of a voter and of a waiting worker, and that of an etcd server with as many waiting clients.

Ends with status 1 if a figure misses its limit. Needs root, for a network namespace, and a quiet host. etcd is left out
without Debian's packages etcd-server, golang-go and golang-etcd-server-dev.
"""

import argparse
import shutil
import signal
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from chaos.side_by_side import etcd_command
from lab.mesh import daemon_command, worker_command
from lab.network import Namespace, require_namespaces
from lab.process import Command, Failure, Process, T, cleaning_up, cpu_seconds, run, temporary_folder, wait_for

ROOT = Path(__file__).resolve().parent.parent
GO_PATH = Path("/usr/share/gocode")
VOTERS = ["alpha", "bravo", "charlie"]
FEW = 3
PATIENCE_S = 60
CALM_S = 2
MOST_WORKERS = 250  # The voters serve 256, and keep a worker that was killed for a while.
LIMITS_MS = {signal.SIGKILL: 1300, signal.SIGTERM: 50}  # The first is the lease and 0.3 s.
LIMIT_BESIDE_ETCD = 3
SERVICE = ('note() { echo "$1 $EPOCHREALTIME $BELLWETHER_NODE" >>journal; }; trap "note stop; exit" TERM; '
           "note start; sleep infinity & wait")


class Note(NamedTuple):
    word: str
    at: float
    worker: str


def until(condition: Callable[[], T | None], what: str, pause: float = 0.2) -> T:
    if value := wait_for(condition, PATIENCE_S, pause):
        return value
    raise Failure(f"waited {PATIENCE_S} s in vain until {what}")


def percent_of_a_core(groups: list[list[Process]], seconds: float) -> list[float]:
    """For each group, the mean of its processes."""
    before, begin = [cpu_seconds(group) for group in groups], time.monotonic()
    time.sleep(seconds)
    after, span = [cpu_seconds(group) for group in groups], time.monotonic() - begin
    return [100 * (last - first) / span / len(group) for first, last, group in zip(before, after, groups)]


class Site:
    """A network namespace and a folder, which end with the stack."""

    def __init__(self, stack: ExitStack) -> None:
        self._stack, self._network = stack, Namespace(stack)
        self.folder = temporary_folder(stack)

    def start(self, name: str, command: Command) -> Process:
        process = Process([*self._network.enter, *command], self.folder / f"{name}.log", cwd=self.folder)
        return self._stack.enter_context(closing(process))


class Mesh(Site):
    def __init__(self, stack: ExitStack, tool: Path) -> None:
        super().__init__(stack)
        self._tool, self._file = tool, self.folder / "mesh.toml"
        self._file.write_text(run(tool, "init", "--hosts", "localhost,localhost,localhost", "--network", "cloud").out)
        run(tool, "keygen", "--mesh", self._file)
        run(tool, "keygen", "--mesh", self._file, "--workers")
        (self.folder / "journal").touch()
        self.voters = {name: self._start_voter(name) for name in VOTERS}
        self.workers: dict[str, tuple[Process, Process]] = {}  # The daemon and `run`.
        self._started = 0

    def notes(self, word: str) -> list[Note]:
        lines = map(str.split, (self.folder / "journal").read_text().split("\n")[:-1])
        return [Note(first, float(at), worker) for first, at, worker in lines if first == word]

    def fill(self, count: int) -> None:
        """Starts workers at once until there are so many, and waits until one leads and the others could."""
        while len(self.workers) < count:
            self._started += 1
            name = f"w{self._started}"
            daemon = worker_command(self._tool.parent, self.folder / "workers.toml", name, self.folder)
            service = ["env", "LC_ALL=C", *self._cli("run", name), "--election", "service", "--restart", "--",
                       "bash", "-c", SERVICE]
            self.workers[name] = self.start(name, daemon), self.start(f"{name}.run", service)
        until(lambda: self.notes("start") and self._ready_workers() == count - 1, f"{count - 1} workers wait")

    def restart_each_voter(self) -> None:
        for name, voter in self.voters.items():
            voter.terminate()
            voter.wait()
            self.voters[name] = self._start_voter(name)
            until(lambda: run(*self._cli("status", name), "--ready", status=None).status == 0, f"{name} is ready")

    def fail_over(self, how: signal.Signals) -> float:
        """Returns the milliseconds from the kill, or from the end of the work, until the next start."""
        count = len(self.workers)
        time.sleep(CALM_S / 2 + self._started * 0.037 % 0.5)  # Out of step with the heartbeats.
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

    def _start_voter(self, name: str) -> Process:
        return self.start(name, daemon_command(self._tool.parent, self._file, name, self.folder))

    def _cli(self, subcommand: str, host: str) -> Command:
        return [self._tool, subcommand, "--run-dir", self.folder / "run/demo" / host]

    def _ready_workers(self) -> int:
        answer = run(*self._cli("status", VOTERS[0]), "--json", status=None)
        elections = answer.json.get("elections", []) if answer.out else []
        return sum(each["ready_workers"] for each in elections if each["name"] == "service")


class Report:
    def __init__(self) -> None:
        self.misses = 0

    def line(self, what: str, figure: str, holds: bool = True, limit: str = "") -> None:
        self.misses += not holds
        print(f"{what:64}{figure}{'' if holds else f'  MISSES {limit}'}", flush=True)


def measure_failovers(mesh: Mesh, rounds: int, report: Report) -> None:
    for how, what in ((signal.SIGKILL, "kill -9"), (signal.SIGTERM, "the end of the work on SIGTERM")):
        times = [mesh.fail_over(how) for _ in range(rounds)]
        report.line(f"{len(mesh.workers)} workers: the next runs after {what}",
                    f"median {statistics.median(times):.0f} ms, worst {max(times):.0f} ms",
                    max(times) <= LIMITS_MS[how], f"{LIMITS_MS[how]} ms")


def count_stops(mesh: Mesh, what: str, step: Callable[[], None], report: Report) -> None:
    starts, begin = len(mesh.notes("start")), time.monotonic()
    step()
    took = time.monotonic() - begin
    time.sleep(CALM_S)  # A service that was stopped at the end has started again by then.
    stops = len(mesh.notes("start")) - starts
    report.line(f"stops of the service while {what}", f"{stops} in {took:.1f} s", stops == 0, "0")


def measure_bellwether(stack: ExitStack, options: argparse.Namespace, report: Report) -> float:
    """Returns the processor time of a voter with all workers."""
    mesh = Mesh(stack, options.bellwether.absolute())
    mesh.fill(FEW)
    measure_failovers(mesh, options.rounds, report)
    quiet_voter, = percent_of_a_core([list(mesh.voters.values())], options.seconds / 2)
    report.line(f"a voter with {FEW} workers", f"{quiet_voter:.2f} % of a core")
    count_stops(mesh, f"{options.workers} workers start", lambda: mesh.fill(options.workers + 1), report)
    leader = mesh.notes("start")[-1].worker
    waiting = [daemon for name, (daemon, _) in mesh.workers.items() if name != leader]
    voter, worker = percent_of_a_core([list(mesh.voters.values()), waiting], options.seconds)
    report.line(f"a voter with {options.workers} waiting workers", f"{voter:.2f} % of a core")
    report.line("the daemon of a waiting worker", f"{worker:.2f} % of a core", worker < quiet_voter, "a voter's")
    count_stops(mesh, "each voter restarts in turn", mesh.restart_each_voter, report)
    measure_failovers(mesh, options.rounds, report)
    return voter


def measure_etcd(stack: ExitStack, options: argparse.Namespace) -> float:
    site = Site(stack)
    program = site.folder / "waiters"
    run("env", "GO111MODULE=off", f"GOPATH={GO_PATH}", "go", "build", "-o", program, ROOT / "tools/lab/etcd_waiters.go")
    peers = {name: f"http://127.0.0.1:{12380 + 2 * i}" for i, name in enumerate(VOTERS)}
    urls = [f"http://127.0.0.1:{12379 + 2 * i}" for i in range(len(VOTERS))]
    direct = ["env", "NO_PROXY=*"]
    servers = [site.start(name, [*direct, *etcd_command(name, peers, site.folder, 100, 1000),
                                 f"--listen-client-urls={url}", f"--advertise-client-urls={url}"])
               for name, url in zip(VOTERS, urls)]
    until(lambda: all("ready to serve" in server.output() for server in servers), "etcd serves")
    clients = site.start("clients", [*direct, program, options.workers + 1, *urls])
    until(lambda: "all wait" in clients.output(), "the clients of etcd wait")
    time.sleep(CALM_S)
    percent, = percent_of_a_core([servers], options.seconds)
    if clients.poll() is not None:
        raise Failure(f"the clients of etcd have ended: {clients.output()}")
    return percent


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--workers", type=int, default=200, help="how many wait (default 200)")
    parser.add_argument("--rounds", type=int, default=5, help="of each kind of failover (default 5)")
    parser.add_argument("--seconds", type=int, default=10, help="length of the idle time (default 10)")
    parser.add_argument("--bellwether", type=Path, default=ROOT / "build/release/bin/bellwether", metavar="PATH")
    options = parser.parse_args()
    if min(options.rounds, options.seconds) < 1 or not FEW <= options.workers <= MOST_WORKERS:
        parser.error(f"rounds and seconds must be 1 or more, and workers {FEW} to {MOST_WORKERS}")
    report = Report()
    with cleaning_up("compare_workers", status=2) as stack:
        require_namespaces()
        voter = measure_bellwether(stack, options, report)
    if shutil.which("etcd") and shutil.which("go") and (GO_PATH / "src/go.etcd.io/etcd").exists():
        with cleaning_up("compare_workers", status=2) as stack:
            server = measure_etcd(stack, options)
        report.line(f"an etcd server with {options.workers} waiting clients", f"{server:.2f} % of a core")
        report.line("the voter beside it", f"{voter / server:.2f} times as much", voter <= LIMIT_BESIDE_ETCD * server,
                    f"{LIMIT_BESIDE_ETCD} times")
    else:
        print("etcd is left out: apt install etcd-server golang-go golang-etcd-server-dev")
    return 1 if report.misses else 0


if __name__ == "__main__":
    sys.exit(main())
