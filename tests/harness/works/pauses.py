"""A service, a set and a scheduled job on all hosts, which an operator pauses and resumes during the faults.

By what the commands write, none works between a `pause` that succeeded and the next `resume`, and each works again
after a resume.
"""

import math
from collections import Counter
from collections.abc import Sequence

from ..campaign import Strike, Work
from ..mesh import Mesh
from ..node import Node
from ..places import PYTHON
from ..process import Process
from ..shard_set import ShardSet
from ..waiting import now, until

_CALLS = 'while :; do bellwether run --election report --once-per 1s --wait 1s -- timeout 0.2 "$@"; sleep 0.5; done'
# It prints the time at which the order has succeeded.
_ORDER = 'bellwether "$@" && exec "$0" -ISc "import time; print(time.clock_gettime_ns(time.CLOCK_BOOTTIME))"'


class Pauses(Work):
    def __init__(self, mesh: Mesh, workers: Sequence[Node]) -> None:
        super().__init__(mesh, workers)
        self._service, self._set, self._job = mesh.job("indexer"), ShardSet(3, mesh.folder), mesh.job("report")
        self._jobs = {"indexer": [self._service], "orders": self._set.jobs, "report": [self._job]}
        # From the end of a `pause` to the beginning of a `resume`.
        self._pauses: dict[str, list[tuple[int, float]]] = {name: [] for name in self._jobs}
        self._orders: list[tuple[str, str, Process]] = []  # That are under way.
        self._outcomes: Counter[str] = Counter()
        self._faults = 0
        for host in (*mesh, *workers):
            self.start_on(host)
        self._until_all_work()

    def start_on(self, host: Node) -> None:
        self._service.run_on(host)
        self._set.run_on(host)
        self.processes[host] = [self._service.runs[host.name], self._set.runs[host.name],
                                host.spawn("sh", "-c", _CALLS, "sh", *self._job.command)]

    def during(self) -> None:
        voters = self.mesh.running()
        for name in self.dice.sample(sorted(self._jobs), 2 if voters else 0):
            kind = self.dice.choice(["pause", "pause", "resume"])
            if kind == "resume":
                self._end_pause(name)
            words = [kind, name, *(["--force", "--timeout", "10s"] if kind == "pause" else [])]
            self._orders.append((name, kind, self.dice.choice(voters).spawn("sh", "-c", _ORDER, PYTHON, *words)))

    def until_it_shows(self, victims: Sequence[Node]) -> None:
        """The work may be paused, so only the other voters can show it."""
        voters = list(self.mesh)
        for voter in set(voters) - set(victims):
            until(lambda: int(voter.status()["linked"]) < len(voters), f"{voter} misses {victims}")

    def after(self, strike: Strike) -> None:
        while self._orders:
            name, kind, process = self._orders.pop()
            is_done = process.wait() == 0
            self._outcomes[f"{kind}: {'done' if is_done else 'failed'}"] += 1
            if is_done and kind == "pause":
                self._pauses[name].append((int(process.output().split()[-1]), math.inf))
        self.mesh.until_linked()
        self._judge()
        self._faults += 1
        if self._faults % 10 == 0:
            self._resume_all()

    def has_seen_enough(self, faults: int) -> bool:
        return self._outcomes["pause: done"] > faults / 10

    def finish(self) -> None:
        self._resume_all()
        self._judge()
        self._set.judge()
        print(dict(sorted(self._outcomes.items())))

    def _end_pause(self, name: str) -> None:
        self._pauses[name] = [(begin, min(end, now())) for begin, end in self._pauses[name]]

    def _resume_all(self) -> None:
        """A voter that alone has stored a pause may bring it later, so all have to be without one."""
        def none_is_paused() -> bool:
            for name in self._jobs:
                self._end_pause(name)
                self.dice.choice(list(self.mesh)).cli("resume", name, status=None)
            return not any(voter.status()["pauses"] for voter in self.mesh)

        until(none_is_paused, "all work is resumed")
        self._until_all_work()

    def _until_all_work(self) -> None:
        for jobs in self._jobs.values():
            for job in jobs:
                job.working()

    def _judge(self) -> None:
        for name, jobs in self._jobs.items():
            for act in (act for job in jobs for act in job.acts()):
                for begin, end in self._pauses[name]:
                    assert not (act.begin < end and act.end > begin), f"UNSAFE: {name} worked in a pause: {act}"
