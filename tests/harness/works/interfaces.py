"""Processes that lead through the topic, HTTP or `bellwether run`. actor.py has their programs."""

from collections.abc import Sequence
from pathlib import Path

from ..campaign import AT_LAST, Work
from ..job import Job
from ..judge import assert_never_two
from ..mesh import Mesh
from ..node import Node
from ..places import PYTHON
from ..process import Word
from ..waiting import until
from .services import Services


def _actor(role: str, election: str, job: Job) -> list[Word]:
    return [PYTHON, Path(__file__).with_name("actor.py"), role, election, job.journal]


class Beliefs(Work):
    """The nodes stand by themselves. The deadlines of two leaders never overlap, and at last the best node leads."""

    def __init__(self, mesh: Mesh) -> None:
        super().__init__(mesh)
        self._beliefs = mesh.job("default")
        for node in mesh:
            node.spawn(*_actor("believer", "default", self._beliefs))

    def leader(self) -> Node:
        self._last_seen = self._beliefs.working()
        return self.mesh[self._last_seen.node]

    def until_it_shows(self, victims: Sequence[Node]) -> None:
        self._beliefs.working(after=self._last_seen)

    def finish(self) -> None:
        best, *_ = self.mesh
        until(lambda: self.mesh.leader().node == best, f"{best} leads", AT_LAST)
        print(f"{len({act.token for act in self._beliefs.acts()})} tokens")


class Interfaces(Services):
    """On each host one process leads, over HTTP or under `bellwether run`, and a follower acts on the leader topic.

    Processes with different tokens never act at the same time. The exception is that of rule 17.6: a follower may have
    the next token of a term before the process that leads on its host has heard of it.
    """

    def __init__(self, mesh: Mesh) -> None:
        super().__init__(mesh, "jobs")
        self._following = mesh.job("following")
        for node in mesh:
            node.spawn(*_actor("follower", "jobs", self._following))

    def start_on(self, host: Node) -> None:
        job, = self.jobs
        under_run = ["bellwether", "run", "--election", "jobs", "--restart", "--", *_actor("command", "jobs", job)]
        self.processes[host] = [host.spawn(*self.dice.choice([under_run, _actor("library", "jobs", job)]))]

    def finish(self) -> None:
        """Compares the two journals. The mesh judges each by itself."""
        self.jobs[0].working()
        self._following.working()
        work, followed = self.jobs[0].acts(), self._following.acts()
        assert_never_two((act._replace(token=act.token // 1000) for act in work + followed), "the terms of both")
        firsts = {act.token: act for act in reversed(work)}.values()
        for first in firsts:
            late = [act for act in followed if act.token < first.token and act.end > first.begin]
            assert not late, f"UNSAFE: these followers still acted at the beginning of {first}: {late}"
        print(f"{len(work)} acts with {len(firsts)} tokens")
