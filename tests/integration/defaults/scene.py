"""The two programs of one cell, and what the user does not want of them."""

import itertools
from pathlib import Path

from integration.combined import scene
from integration.combined.judge import Verdict
from integration.ends import ways

FAULTS = {
    "beside": "a step runs beside the next holder's",
    "cut": "a step is cut off on a host that leads",
    "moves": "a service leaves a process that is only slow",
    "stuck": "the work does not go on, or the command of the operator fails",
    "lost": "a job or a lock does not get to its end",
    "jobs": "`jobs` reports no success for a job that is whole",
    "false": "`jobs` reports a success for a job that is half done",
    "refused": "the last step gets no inner lock",
    "silent": "the failure of the work appears nowhere",
}
SHARDS = 3
ONLY_SLOW = ("stall", "blocks")  # After these ends, a service may stay where it is.
RIGHTLY_ENDS = ("stop", "sigterm", "outage")  # These may end a job or a lock.


class Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent, "Plain"


class Scene(scene.Scene):
    """The end meets the program on `host`. The same program waits on `other`, unless the work is a job."""

    def __init__(self, cell, programs, folder, host, other):
        super().__init__(cell, programs, folder)
        self.host, self.other = host, other
        self.is_over_at = None  # When the cause of the end has gone.

    @property
    def process(self):
        return self.processes[self.host.name]

    def has(self, file):
        return (self.folder / file).exists()

    def shards_begun_on(self, host):
        return {shard for shard in range(SHARDS) if self.has(f"{host}.{shard}")}

    def has_begun(self):
        return len(self.shards_begun_on(self.host)) == SHARDS if self.cell.shape == "shard" else self.steps()

    def choose_shard(self):
        """One that has stayed on the host."""
        (self.folder / f"chosen.{min(self.shards_begun_on(self.host) - self.shards_begun_on(self.other))}").touch()

    def has_played(self):
        if not self.cell.is_service:
            return self.exits.keys() == self.processes.keys()
        return any(step.begin > self.is_over_at and (self.cell.end in ONLY_SLOW or step.host == self.other.name)
                   for step in self.steps())

    def verdict(self, jobs):
        return Verdict(dict([*self._faults_of_steps(), *self._faults_of_results(jobs)]), evidence=self.evidence())

    def evidence(self):
        return super().evidence(since=(self.ended_at or 0) - 0.5)

    def _faults_of_steps(self):
        steps = self.steps()
        for step, following in itertools.pairwise(steps):
            if step.end is None or following.begin < step.end:
                yield "beside", f"a step on {following.host} begins during one on {step.host}"
        has_lost_lead = self.cell.end == "outage" or (self.cell.end == "freeze" and self.cell.is_service)
        if any(step.is_cut for step in steps) and not has_lost_lead:
            yield "cut", ""
        if self.cell.is_service and self.cell.end in ONLY_SLOW and any(step.host != self.host.name for step in steps):
            yield "moves", f"to {self.other}"
        if not self.has_played() or self.refusals:
            yield "stuck", "".join(self.refusals)

    def _faults_of_results(self, jobs):
        is_whole = self.has(f"{self.host}.whole")
        if not self.cell.is_service and self.cell.end not in RIGHTLY_ENDS and (not is_whole or self.process.returncode):
            yield "lost", f"the exit status is {self.process.returncode}"
        if self.cell.shape == "job" and is_whole != (jobs[self.cell.name] == "succeeded"):
            yield "jobs" if is_whole else "false", jobs[self.cell.name]
        if self.cell.shape == "inner" and not self.has("locked"):
            yield "refused", ""
        if self.cell.shape == "flush" and "disk full" not in self.process.output():
            yield "silent", ""
