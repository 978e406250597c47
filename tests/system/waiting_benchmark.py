"""Measures what processes that wait cost, beside the last release. docs/internals/performance.md has the command.

Build both with the same flags. Their meshes run at the same time, because the speed of a shared host varies so much
that it would hide a difference between them.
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
RUNS, LOCKS, IDLE_SECONDS = 8, 30, 10


def open_waiters(nodes, stack):
    """Returns a function that reads their lines for some seconds, as a daemon ends a session that does not read."""
    selector = stack.enter_context(selectors.DefaultSelector())

    def read(seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for key, _ in selector.select(0):
                key.fileobj.recv(65536)
            time.sleep(min(seconds, 0.2))

    for number in range(WAITERS):
        for node in nodes:
            line = stack.enter_context(socket.socket(socket.AF_UNIX))
            line.connect(str(node.run_dir / "http.sock"))
            line.sendall(f"POST /lead/service-{number % NAMES} HTTP/1.0\r\n\r\n".encode())
            selector.register(line, selectors.EVENT_READ)
        if number % 100 == 0:
            read(0.01)
    return read


def milliseconds_of_lock(node):
    began = time.monotonic()
    node.run(node.bin / "bellwether", "run", "--election", "deploy", "--lock", "--", "true")
    return 1000 * (time.monotonic() - began)


def percents_of_a_core(nodes):
    """What the daemon of each node takes while it has the waiters."""
    def have_all():
        return all(node.status()["counters"]["sessions"] == WAITERS for node in nodes)

    with ExitStack() as stack:
        read = open_waiters(nodes, stack)
        until(lambda: read(1) or have_all())
        read(2)
        before = [cpu_seconds([node.daemon]) for node in nodes]
        read(IDLE_SECONDS)
        loads = [100 * (cpu_seconds([node.daemon]) - then) / IDLE_SECONDS for node, then in zip(nodes, before)]
        assert have_all()
    return loads


class Waiters(harness.TestCase):
    def mesh_of(self, programs):
        mesh = self.mesh(lease=3, judged=False, synced=False, start=False)
        for node in mesh:
            node.bin = programs
        mesh.boot()
        return mesh

    def measure(self, versions):
        """For each version: the median time of a free lock, and the load of the waiters."""
        meshes = [self.mesh_of(programs) for programs in versions]
        times = zip(*([milliseconds_of_lock(mesh["b"]) for mesh in meshes] for _ in range(LOCKS)))
        loads = percents_of_a_core([mesh["a"] for mesh in meshes])
        for mesh in meshes:
            mesh.stop()
        return list(zip(map(statistics.median, times), loads))

    def test_beside_the_last_release(self):
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        versions = {"the last release": harness.release(RELEASES[-1]), "this build": harness.BIN}
        runs = [self.measure(versions.values()) for _ in range(RUNS)]
        report = Report()
        print()
        for name, figures in zip(versions, zip(*runs)):
            times, loads = zip(*figures)
            report.line(f"{name}: a free lock", f"{min(times):.1f} to {max(times):.1f} ms, "
                                                f"median {statistics.median(times):.1f}")
            report.loads(f"{name}: {WAITERS} sessions that wait", loads)


if __name__ == "__main__":
    harness.main()
