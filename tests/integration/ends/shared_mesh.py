"""A mesh with two hosts for the work, which many cells share."""

import threading
import time
import tomllib

import harness


class SharedMesh:
    def __init__(self, test, cells, daemons):
        """All cells have the same hosts and timing."""
        has_workers = cells[0].hosts == "workers"
        tables = "".join(f'[elections.{cell.name}]\ncandidate = "session"\nrequired = true\n' for cell in cells)
        mesh = test.mesh("a" if has_workers else "a b", tables, workers=2 * has_workers, start=False, judged=False,
                         synced=False)
        file = harness.run("bellwether", "init", "--hosts", "a", "--network", cells[0].timing).out
        mesh.timing = tomllib.loads(file)["timing"]
        mesh.give(mesh.file())
        self.lease = float(mesh.timing["lease"].removesuffix("s"))
        self._mesh = mesh
        self._workers = [mesh.worker(name) for name in ("w1", "w2") if has_workers]
        self.hosts = self._workers or list(mesh)
        self.voter = list(mesh)[-1]  # It is never the host on which the run ends.
        for host in *mesh, *self._workers:
            host.bin = daemons
        self._drains = threading.Barrier(len(cells), self._drain)
        self._asking = threading.Lock()
        self._views = {}

    def boot(self):
        self._mesh.boot()
        for worker in self._workers:
            worker.start()
        for host in self.hosts:
            host.until_ready()

    def view(self, host):
        """The status and the findings. All cells share one answer for half a second."""
        with self._asking:
            at, view = self._views.get(host, (0, None))
            if time.monotonic() > at + 0.5:
                view = harness.until(lambda: (answer := host.http("/mesh")).status == 200 and answer.json)
                self._views[host] = time.monotonic(), view
            return view

    def drain(self):
        """Returns the command that drains the first host. It moves the work of all cells, so it waits for them."""
        self._drains.wait(2 * harness.PATIENCE)
        return self._draining

    def _drain(self):
        self._draining = self.hosts[0].spawn("bellwether", "drain")
