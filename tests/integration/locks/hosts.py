"""The mesh that all cells share."""

import os
import tomllib

import harness
from chaos import durations

KINDS = ("voter", "worker")
LEASE = 10  # Seconds. A stall of the host is shorter, and a lock that is free at once comes in half of that time.
BEYOND_LEASE = 8  # A session outlasts a lease by so many seconds, so that work can miss its deadline and keep its lock.


class Hosts:
    """The program under test runs on `own[kind]`, and its rivals run on `other[kind]`."""

    def __init__(self, test):
        timing = None
        if network := os.environ.get("BELLWETHER_NETWORK"):
            file = harness.run("bellwether", "init", "--hosts", "a", "--network", network).out
            timing = tomllib.loads(file)["timing"]
        self.lease = durations.seconds(timing["lease"]) if timing else LEASE
        config = f'[local]\nsession_timeout = "{self.lease + BEYOND_LEASE:g}s"'
        mesh = test.mesh("a b c", config, lease=LEASE, workers=4, start=False, synced=False)
        if timing:
            mesh.timing = timing
            mesh.give(mesh.file())
        workers = [mesh.worker("w1"), mesh.worker("w2")]
        self.best, self.all = mesh["a"], [*mesh, *workers]
        self.own = {"voter": mesh["b"], "worker": workers[0]}
        self.other = {"voter": mesh["c"], "worker": workers[1]}
        mesh.boot()
        for worker in workers:
            worker.start()
        self._mesh = mesh
        self.drains = []
        self.until_ready()

    def until_ready(self):
        for host in self.all:
            host.until_ready()
        self._mesh.until_linked()

    def drain(self):
        """The commands go on until the hosts hold no lock."""
        self.drains = [host.spawn("bellwether", "drain") for host in self.own.values()]
        harness.until(lambda: all(host.status()["draining"] for host in self.own.values()), "both drains have begun")
