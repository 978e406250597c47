"""Where the drill takes place: three hosts with keys, and on each the README's lines for a service and a cron job."""

import os
import signal

import harness
from hardware import Dials, Disk, use_own_mounts
from harness import until

PERIOD = 4  # Seconds from one call of the job to the next.
CRON = f"while sleep $(({PERIOD} - EPOCHSECONDS % {PERIOD})); do sh crontab & done"
CRONTAB = f"exec bellwether run --election backups --once-per {PERIOD}s --wait {PERIOD}s -- ./backup"
PROGRAMS = {"indexer": "echo $$ >indexer.pid; exec sleep 3600", "backup": "true"}


class Stage:
    """It belongs to the thread that makes it. The mesh does not run yet, and the caller closes it."""

    def __init__(self, config):
        use_own_mounts()
        self.mesh = harness.Mesh("a b c", config, lease=2, keys=True, lan=True)
        self.dials = {node: Dials(node) for node in self.mesh}
        self.disks = {node: Disk(node) for node in self.mesh}
        self.services = {}  # The newest `bellwether run` of each host.
        for node in self.mesh:
            node.settings["bind"] = node.address
            for port in ("heartbeat", "vote"):
                node.settings[port] = node.settings[port].replace(node.address, f"host-{node}")
            (node.home / "crontab").touch()
        self.mesh.give(self.mesh.file())
        self.resolve(*self.mesh)
        harness.run("mount", "--bind", self.mesh.folder / "hosts", "/etc/hosts")
        for name in PROGRAMS:
            self.install(name)

    def open(self, with_job=True):
        self.mesh.boot()
        for node in self.mesh:
            self.start_work(node)
        if with_job:
            self.call_job_on(*self.mesh)
        self.until_work_is_done(with_job)

    # --- What happens on the hosts ---

    def resolve(self, *nodes):
        """Only the names of these hosts are known."""
        (self.mesh.folder / "hosts").write_text("".join(f"{node.address} host-{node}\n" for node in nodes))

    def install(self, name, script=None, on=()):
        """Replaces a program with that script, or with the one that works."""
        for node in on or self.mesh:
            # Another thread's child may hold a file open that this process writes, and then it cannot be executed.
            node.run("sh", "-ec", f"cat >new; chmod +x new; mv new {name}",
                     input=f"#!/bin/sh\n{script or PROGRAMS[name]}\n")

    def call_job_on(self, *nodes):
        for node in self.mesh:
            (node.home / "crontab").write_text(CRONTAB if node in nodes else "")

    def start_service(self, *nodes):
        for node in nodes:
            self.services[node] = node.spawn("bellwether", "run", "--election", "indexer", "--restart", "--",
                                             "./indexer")

    def start_work(self, node):
        self.start_service(node)
        node.spawn("bash", "-c", CRON)

    def kill_indexer(self):
        os.kill(until(self._indexer, "the indexer runs"), signal.SIGKILL)

    def let_minutes_pass(self, minutes):
        """For the time of day, by which the history ages."""
        for dials in self.dials.values():
            dials.move_clock(60 * minutes)

    # --- What its users see ---

    def until_work_is_done(self, with_job=True):
        """The service runs and has two standbys, and the job succeeds once more."""
        def last_success():
            return max((job["last_success"] for job in self.mesh["b"].status()["jobs"]), default=0)

        before = last_success()
        until(lambda: all(len(node.election("indexer").get("candidates", [])) == 3 for node in self.mesh),
              "each host can run the indexer")
        until(self._indexer, "the indexer runs")
        until(lambda: not with_job or last_success() > before, "the job succeeds")

    def _indexer(self):
        pids = (file.read_text().strip() for file in self.mesh.folder.glob("*/indexer.pid"))
        return next((int(pid) for pid in pids if pid and os.path.exists(f"/proc/{pid}/cwd")), None)
