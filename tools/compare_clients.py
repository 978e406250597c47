#!/usr/bin/python3 -B
"""Times a lock in each client after its warm-up, with 1, 10 and 100 callers in one process.

The callers take one lock again and again on a voter of three, and do no work under it. So a single caller always finds
the lock free. Each figure is the median of the rounds, in which the clients take turns. With --older, the packages and
daemons of that checkout take turns with them, too. Needs root, for a network namespace, a quiet host, and the compilers
of all clients.

Each program in lab/lock_timers/ takes CALLERS WARM_UP COUNT. Under the last lock of the warm-up, and under the last one
of all, it prints the time and its processor time, both in microseconds.
"""

import random
import statistics
import sys
from collections import defaultdict
from contextlib import ExitStack
from pathlib import Path

from lab.benchmark import ROOT, VOTERS, Report, argument_parser
from lab.fleet import Fleet
from lab.process import Command, Failure, cleaning_up, run

TIMERS = ROOT / "tools/lab/lock_timers"
CLIENTS = ("C++", "Go", "Python", "Node.js", "Java")


def build(client: str, checkout: Path, folder: Path) -> Command:
    """Returns the command of its program."""
    if client == "C++":
        built = checkout / "build/release"
        run("g++", "-std=c++23", "-O2", "-I", built / "include", TIMERS / "timer.cpp", built / "libbellwether_client.a",
            built / "libbellwether_protocol.a", "-lzmq", "-o", folder / "in-cpp")
        return [folder / "in-cpp"]
    if client == "Go":
        (folder / "timer.go").write_text((TIMERS / "timer.go").read_text())
        (folder / "go.mod").write_text(
            f'module timer\nrequire bellwether v0.0.0\nreplace bellwether => "{checkout}/client/go"\n')
        run("go", "build", "-o", "in-go", "timer.go", cwd=folder)
        return [folder / "in-go"]
    if client == "Python":
        return ["env", f"PYTHONPATH={checkout}/client/python", sys.executable, "-B", TIMERS / "timer.py"]
    if client == "Node.js":
        (folder / "bellwether-client").symlink_to(checkout / "client/node")
        return ["env", f"NODE_PATH={folder}", "node", TIMERS / "timer.js"]
    run("javac", "-d", folder, TIMERS / "Timer.java", *checkout.glob("client/java/src/main/java/bellwether/**/*.java"))
    return ["java", "-cp", folder, "Timer"]


class Version:
    def __init__(self, stack: ExitStack, checkout: Path, tool: Path, clients: list[str]) -> None:
        self._fleet = Fleet(stack, tool, for_workers=False)
        self.commands = {client: build(client, checkout, self._fleet.folder) for client in clients
                         if client != "C++" or (checkout / "client/bellwether.hpp").exists()}
        self._fleet.until_ready(VOTERS[0])
        self._runs = 0

    def time(self, client: str, callers: int, warm_up: int, count: int) -> tuple[float, float]:
        """The milliseconds of one lock: by the clock, and of the client's processor time."""
        self._runs += 1
        timer = self._fleet.start(f"timer-{self._runs}", ["env", f"BELLWETHER_RUN_DIR={self._fleet.run_dir(VOTERS[0])}",
                                                          *self.commands[client], callers, warm_up, count])
        if timer.wait() != 0 or len(words := timer.output().split()) != 4:
            raise Failure(f"the program for {client} has failed: {timer.output()}")
        begin, used_before, end, used = map(int, words)
        return (end - begin) / count / 1000, (used - used_before) / count / 1000


def main() -> int:
    parser = argument_parser(__doc__)
    parser.add_argument("--clients", nargs="+", choices=CLIENTS, default=list(CLIENTS))
    parser.add_argument("--callers", nargs="+", type=int, default=[1, 10, 100])
    parser.add_argument("--warm-up", type=int, default=2000, help="locks (default 2000)")
    parser.add_argument("--count", type=int, default=1000, help="locks for each figure (default 1000)")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--older", type=Path, metavar="CHECKOUT", help="with its programs in build/release/bin")
    options = parser.parse_args()
    if min(*options.callers, options.warm_up, options.count, options.rounds) < 1:
        parser.error("each number must be 1 or more")
    report = Report()
    with cleaning_up("compare_clients", status=2) as stack:
        versions = {"": Version(stack, ROOT, options.bellwether, options.clients)}
        if older := options.older and options.older.absolute():
            versions[", older"] = Version(stack, older, older / "build/release/bin/bellwether", options.clients)
        for callers in options.callers:
            times = defaultdict(list)
            for client in options.rounds * options.clients:
                for name, version in random.sample(list(versions.items()), len(versions)):  # The first one is slower.
                    if client in version.commands:
                        times[client + name].append(version.time(client, callers, options.warm_up, options.count))
            for name, of_client in times.items():
                took, used = zip(*of_client)
                report.line(f"{name}, {callers} at once", f"{statistics.median(took):.2f} ms ({min(took):.2f} to "
                            f"{max(took):.2f}), processor time {statistics.median(used):.2f} ms")
    return 0


if __name__ == "__main__":
    sys.exit(main())
