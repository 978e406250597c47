"""The work that is done in one election, and its journal.

Any process may append lines `WORD NANOSECONDS TOKEN PID NODE`, with the time of CLOCK_BOOTTIME. `start` begins an act;
`work` and `stop` say that it has lasted until now. `taken` is from only-one, which found another copy of itself.
"""

from pathlib import Path
from typing import NamedTuple, Self

from .judge import Act, assert_never_two
from .node import Node
from .places import PYTHON
from .process import Process, Word
from .waiting import now, until


class Line(NamedTuple):
    word: str
    at: int
    token: int
    pid: int
    node: str


class Job:
    def __init__(self, election: str, journal: Path) -> None:
        self.election, self.journal = election, journal
        self.command: list[Word] = [PYTHON, "-IS", Path(__file__).with_name("worker.py"), journal]
        self.runs: dict[str, Process] = {}  # The newest `bellwether run` of each node.
        journal.touch()

    def run_on(self, *nodes: Node, options: tuple[Word, ...] = ("--restart",)) -> Self:
        for node in nodes:
            words = ["run", "--election", self.election, *options, "--", *self.command]
            self.runs[node.name] = node.spawn("bellwether", *words)
        return self

    def lines(self) -> list[Line]:
        whole = map(str.split, self.journal.read_text().split("\n")[:-1])
        return [Line(word, int(at), int(token), int(pid), node) for word, at, token, pid, node in whole]

    def acts(self) -> list[Act]:
        acts: list[Act] = []
        newest: dict[int, int] = {}  # For each process, the index of its newest act.
        for line in self.lines():
            assert line.word != "taken", f"UNSAFE: two copies of {self.election} ran at once: {line}"
            if line.word == "start":
                newest[line.pid] = len(acts)
                acts.append(Act(line.at, line.at, line.token, line.node, line.pid))
            else:
                acts[newest[line.pid]] = acts[newest[line.pid]]._replace(end=line.at)
        return sorted(acts)

    def working(self, on: Node | None = None, after: Act | None = None) -> Act:
        """Waits for new work in the journal: on that node, and with a higher token than that act."""
        since = now()

        def fits(act: Act) -> bool:
            return act.end > since and (not on or act.node == on.name) and (not after or act.token > after.token)

        return until(lambda: list(filter(fits, self.acts())), f"{self.election} works on {on or 'a node'}")[-1]

    def judge(self) -> None:
        assert_never_two(self.acts(), f"the journal of {self.election}")
