"""Measures what processes that wait cost, beside the last release. docs/internals/performance.md has the command.

Build both with the same flags. The runs alternate, so that a change of the host's load meets both alike.
"""

import resource
import selectors
import socket
import statistics
import time
from contextlib import ExitStack

import harness
from harness import until
from harness.places import RELEASES
from lab.benchmark import Report
from lab.process import cpu_seconds

WAITERS, NAMES = 2000, 20
RUNS, LOCKS, IDLE_SECONDS = 4, 30, 10


def open_waiters(node, stack):
    """Returns a function that reads their lines for some seconds, as a daemon ends a session that does not read."""
    selector = stack.enter_context(selectors.DefaultSelector())

    def read(seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for key, _ in selector.select(0):
                key.fileobj.recv(65536)
            time.sleep(min(seconds, 0.2))

    for number in range(WAITERS):
        line = stack.enter_context(socket.socket(socket.AF_UNIX))
        line.connect(str(node.run_dir / "http.sock"))
        line.sendall(f"POST /lead/service-{number % NAMES} HTTP/1.0\r\n\r\n".encode())
        selector.register(line, selectors.EVENT_READ)
        if number % 100 == 0:
            read(0.01)
    return read


class Waiters(harness.TestCase):
    def measure(self, programs):
        """The median milliseconds of a free lock, and the percent of a core that the daemon with the waiters takes."""
        a, b, _ = mesh = self.mesh(lease=3, judged=False, synced=False, start=False)
        for node in mesh:
            node.bin = programs
        mesh.boot()
        times = []
        for _ in range(LOCKS):
            began = time.monotonic()
            b.run(programs / "bellwether", "run", "--election", "deploy", "--lock", "--", "true")
            times.append(1000 * (time.monotonic() - began))
        with ExitStack() as stack:
            read = open_waiters(a, stack)
            until(lambda: read(1) or a.status()["counters"]["sessions"] == WAITERS)
            read(2)
            before = cpu_seconds([a.daemon])
            read(IDLE_SECONDS)
            load = 100 * (cpu_seconds([a.daemon]) - before) / IDLE_SECONDS
            self.assertEqual(a.status()["counters"]["sessions"], WAITERS)
        mesh.stop()
        return statistics.median(times), load

    def test_beside_the_last_release(self):
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        versions = {"the last release": harness.release(RELEASES[-1]), "this build": harness.BIN}
        runs = [[self.measure(programs) for programs in versions.values()] for _ in range(RUNS)]
        report = Report()
        print()
        for name, figures in zip(versions, zip(*runs)):
            times, loads = zip(*figures)
            report.line(f"{name}: a free lock", f"{min(times):.1f} to {max(times):.1f} ms, "
                                                f"median {statistics.median(times):.1f}")
            report.loads(f"{name}: {WAITERS} sessions that wait", loads)


if __name__ == "__main__":
    harness.main()
