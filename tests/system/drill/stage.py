"""Where the drill takes place: hosts with keys, and on each the README's lines for a service and a cron job."""

import os
import re
import shlex
import signal
from contextlib import ExitStack, suppress
from unittest import SkipTest

import harness
from harness import until
from harness.waiting import poll
from system.drill.hardware import Dials, Disk, library, mounted
from system.drill.stakes import Stakes

PERIOD = 4  # Seconds from one call of the job to the next.
CRON = f"while sleep $(({PERIOD} - EPOCHSECONDS % {PERIOD})); do sh crontab & done"
CRONTAB = f"exec bellwether run --election backups --once-per {PERIOD}s --wait {PERIOD}s -- ./backup"


def eventually(check, pause=0.3):
    """Calls it until it asserts nothing false, and returns its result. The mesh may still be on its way."""
    results, objections = [], []

    def passes():
        try:
            results.append(check())
        except (AssertionError, ConnectionError) as objection:  # A daemon drops a client that is too slow.
            objections.append(objection)
        return results

    if not poll(passes, pause=pause):
        raise objections[-1]
    return results[0]


class Stage:
    """config, nodes and further options are those of harness.Mesh.

    work:   "service" runs the election indexer, and with "job" cron calls the election backups
    flags:  those of the service's `run`
    shards: starts a set of shards, as by_run() of consumers.py does
    start:  "boot"; "first", if the daemons must be in their first run; "", if the row starts them
    disks:  each host has a small file system for its state; needs root
    names:  the hosts have names in /etc/hosts; needs `lan`
    """

    def __init__(self, config="", nodes="a b c", work="service job", flags=("--restart",), start="boot", disks=False,
                 names=False, shards=None, **options):
        self.work, self.flags, self._start = work.split(), flags, start
        self._start_shards, self.consumers = shards, None
        self.cleanup = ExitStack()
        with ExitStack() as unless_complete:
            unless_complete.push(self.cleanup)
            self.mesh = harness.Mesh(nodes, config, **{"keys": True} | options)
            unless_complete.callback(self.mesh.close)
            self.disks = {node: Disk(node, self.cleanup) for node in self.mesh if disks}
            if names:
                self._give_names()
            unless_complete.pop_all()
        self._dials = {}
        with suppress(SkipTest):
            self._dials = {node: Dials(node) for node in self.mesh}
        self.stakes = Stakes(self.mesh)
        self.service = self.mesh.job("indexer")
        self._programs = {"indexer": f"exec {shlex.join(map(str, self.service.command))}", "backup": "true"}
        self.service.command = ["./indexer"]
        self.call_job_on()
        for name in self._programs:
            self.install(name)

    def open(self):
        if not self._start:
            return
        self.mesh.boot() if self._start == "boot" else self.mesh.start()
        a, *others = self.mesh
        if (leader := self.mesh.settle().node) != a:  # With preempt = false.
            leader.cli("transfer", a.name, "--for", "1ms")
        self.start_work(a)
        if "service" in self.work:
            self.service.working(on=a)
        self.start_work(*others)
        if "job" in self.work:
            self.call_job_on(*self.mesh)
        self.until_work_is_done()
        if self._start_shards:
            self.consumers = self._start_shards(self)

    def close(self):
        with self.cleanup:
            self.mesh.close()

    # --- What happens on the hosts ---

    def dials(self, node):
        """Skips the row with programs that take no preloaded library."""
        return self._dials.get(node) or Dials(node)

    def let_minutes_pass(self, minutes):
        """For the time of day, by which the history ages."""
        library()  # Skips the row with static programs. The stage then runs it on the build for development.
        for dials in self._dials.values():
            dials.move_clock(60 * minutes)

    def resolve(self, *nodes):
        """Only the names of these hosts are known."""
        (self.mesh.folder / "hosts").write_text("".join(f"{node.address} host-{node}\n" for node in nodes))

    def install(self, name, script=None, on=()):
        """Replaces a program with that script, or with the one that works."""
        for node in on or self.mesh:
            (new := node.home / "new").write_text(f"#!/bin/sh\n{script or self._programs[name]}\n")
            new.chmod(0o755)
            new.rename(node.home / name)

    def call_job_on(self, *nodes):
        for node in self.mesh:
            (node.home / "crontab").write_text(CRONTAB if node in nodes else "")
        if nodes and "job" not in self.work:
            self.work.append("job")
            for node in self.mesh:
                node.spawn("bash", "-c", CRON)

    def start_service(self, *nodes):
        self.service.run_on(*nodes, options=self.flags)

    def stop_service(self, *nodes, by=signal.SIGTERM):
        for node in nodes:
            self.service.runs[node.name].stop(by)

    def start_work(self, *nodes):
        for node in nodes:
            if "service" in self.work:
                self.start_service(node)
            if "job" in self.work:
                node.spawn("bash", "-c", CRON)

    def kill_indexer(self):
        os.kill((act := self.service.working()).pid, signal.SIGKILL)
        return act

    # --- What its users see ---

    def why(self, node, pattern, election="default"):
        """Waits until the first line of `why` has this: the word of a host may still be on its way."""
        def said():
            text = node.cli("why", "--election", election, status=None).text
            assert re.search(pattern, line := text.partition("\n")[0]), f"`why` on {node} lacks '{pattern}': {text}"
            return line

        return eventually(said)

    def until_work_is_done(self):
        """The default election has a leader, the service runs and has two standbys, and the job succeeds again."""
        def last_success():
            return max((job["last_success"] for job in self.mesh["b"].status()["jobs"]), default=0)

        before = "job" in self.work and last_success()
        self.mesh.leader()
        if "service" in self.work:
            until(lambda: all(len(node.election("indexer").get("candidates", [])) == 3 for node in self.mesh),
                  "each host can run the indexer")
            self.service.working()
        if "job" in self.work:
            until(lambda: last_success() > before, "the job succeeds")

    def _give_names(self):
        for node in self.mesh:
            node.settings["bind"] = node.address
            for port in ("heartbeat", "vote"):
                node.settings[port] = node.settings[port].replace(node.address, f"host-{node}")
        self.mesh.give(self.mesh.file())
        self.resolve(*self.mesh)
        self.cleanup.enter_context(mounted("--bind", self.mesh.folder / "hosts", "/etc/hosts"))
