"""The shapes, the ends, the cells, and the limits that the manual states. __init__.py describes the shapes."""

import os
import re
from typing import NamedTuple

import harness
from integration.waiting.ways import PACKAGES

SHAPES = ("service", "shard", "job", "late", "nested", "loop", "siblings")
ENDS = ("drain", "pause", "sigterm", "restart")


class Cell(NamedTuple):
    way: str
    shape: str
    end: str

    @property
    def name(self):
        """That of its outer election."""
        return "_".join(self)

    @property
    def is_service(self):
        """A shard counts as a service."""
        return self.shape not in ("job", "nested", "loop")


PROGRAMS = [*((way, shape) for shape in SHAPES for way in PACKAGES),
            ("asyncio", "cancels"), ("Node", "all_returns"), ("Node", "all_throws"), ("Node", "all_waits")]
CELLS = [*(Cell(way, shape, end) for end in ENDS for way, shape in PROGRAMS),
         Cell("Node", "bare_returns", "drain"), Cell("Node", "bare_throws", "drain")]


class Sentence(NamedTuple):
    """A sentence of the manual that excuses some faults of judge.py, in the cells that match a regular expression."""

    cells: str
    faults: str  # They must show, so that the sentence goes when its cause goes.
    page: str
    text: str
    sometimes: str = ""  # These faults depend on a race.
    language: str = ""  # The reason of the language, if the other languages have no such limit in the same row.

    def covers(self, cell):
        return re.fullmatch(self.cells, cell.name)

    def check(self, cells, faults):
        page = " ".join((harness.ROOT / self.page).read_text().replace("*", "").split())
        assert self.text in page, f"{self.page} lacks it"
        assert {*self.faults.split(), *self.sometimes.split()} <= faults.keys(), "it names an unknown fault"
        rows = {cell[1:] for cell in cells if self.covers(cell)}
        assert rows, "it covers no cell"
        is_for_all = all(self.covers(cell) for cell in cells if cell[1:] in rows)
        assert is_for_all or self.language, "the languages differ, and it names no reason"


INTERRUPTS = "Java tells work of its end by an interrupt, which also ends the step's sleep"

LIMITS = [
    Sentence("Java_(service|shard|job|nested|siblings)_restart", "cut", "docs/locks.md",
             "In Java, the stop of a daemon can interrupt an inner lock despite the grace around it.",
             language=INTERRUPTS),
    Sentence(".*_job_restart", "jobs log", "docs/maintenance.md",
             "It goes on for 4 s. Then it is asked to stop"),
    Sentence("(Go|Node|Cpp)_job_sigterm", "jobs log", "docs/packages.md",
             "In Go, Node.js and C++, a job is also interrupted by its own context, signal or `stop`.",
             language="The work passes that on, and the package cannot see whether a call obeys it"),
    Sentence("asyncio_cancels_(drain|pause|restart)", "gap", "docs/packages.md",
             "A cancelled task costs a lease, too."),
    # The step uses up a part of that lease, so the gap may be short enough.
    Sentence("Node_bare_.*", "log", "docs/locks.md",
             "If you do not catch the error, the next leader waits for a lease, in Node.js also at a drain.",
             sometimes="gap"),
]

# The upgrade steps in CHANGELOG.md that allow a cell to be worse than with the packages of the last release.
UPGRADE_STEPS = []


def chosen(cells):
    cells = [cell for cell in cells if re.search(os.environ.get("BELLWETHER_CELLS", ""), cell.name)]
    assert cells, "BELLWETHER_CELLS matches no cell"
    return cells
