"""A mesh with two hosts for the work, which many cells share."""

import threading
import time
import tomllib

import harness
from chaos import durations
from harness.waiting import polling


def _shared(ask):
    """All cells share each answer for a second, because their questions would keep the daemons busy."""
    lock, answer, due = threading.Lock(), None, 0

    def ask_seldom():
        nonlocal answer, due
        with lock, polling():
            if time.monotonic() > due:
                answer, due = ask(), time.monotonic() + 1
            return answer

    return ask_seldom


class SharedMesh:
    def __init__(self, test, cells, voters=""):
        """All cells have the same hosts and timing."""
        has_workers = cells[0].hosts == "workers"
        tables = "".join(f'[elections.{cell.name}]\ncandidate = "session"\nrequired = true\n' for cell in cells)
        mesh = test.mesh(voters or ("a" if has_workers else "a b"), tables, workers=4 * has_workers, start=False,
                         judged=False, synced=False)
        file = harness.run("bellwether", "init", "--hosts", "a", "--network", cells[0].timing).out
        mesh.timing = tomllib.loads(file)["timing"]
        mesh.give(mesh.file())
        self.lease = durations.seconds(mesh.timing["lease"])
        self._mesh = mesh
        self._workers = [mesh.worker(name) for name in ("w1", "w2") if has_workers]
        self.hosts = self._workers or list(mesh)[:2]
        self.voter = voter = list(mesh)[-1]  # It is never the host on which the run ends.
        self._drains = threading.Barrier(len(cells), self._drain)
        self.records = {host: _shared(lambda host=host: host.status()["work"]) for host in self.hosts}
        self.findings = _shared(lambda: voter.http("/mesh").json["findings"])

    def boot(self):
        self._mesh.boot()
        for worker in self._workers:
            worker.start()
        for host in self.hosts:
            host.until_ready()

    def drain(self):
        """Returns the command that drains the first host. It moves the work of all cells, so it waits for them."""
        self._drains.wait(2 * harness.PATIENCE)
        return self._draining

    def _drain(self):
        self._draining = self.hosts[0].spawn("bellwether", "drain")
