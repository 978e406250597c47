"""The ends of a run, what must follow from each, and the cells in which they are tried."""

import itertools
import os
from collections.abc import Callable
from typing import NamedTuple

from . import stories

WAYS = ("run", "Python", "asyncio", "Go", "Node", "Java", "Cpp")
PACKAGES = WAYS[1:]
WITH_EXCEPTIONS = ("Python", "asyncio", "Node", "Java", "Cpp")
KINDS, HOSTS, TIMINGS = ("service", "set"), ("voters", "workers"), ("cloud", "patient")
ROUND = int(os.environ.get("BELLWETHER_ROUND", 0))


class Rest(NamedTuple):
    """The least and the most leases for which the work rests in these ways. In the others it moves at once."""

    text: str
    service: tuple[int, int] = (0, 0)
    set: tuple[int, int] = (0, 0)
    ways: tuple[str, ...] = WITH_EXCEPTIONS


class End(NamedTuple):
    text: str
    story: Callable
    rest: Rest
    findings: tuple[str, ...]  # One of them must come. If there is none, none may come.
    ready: str
    moves: bool = True
    fault: str = ""
    options: dict[str, str] = {}


NO_REST = Rest("a moment")
AFTER_ERROR = Rest("a service: a moment. A shard: one lease*", set=(1, 1))
AFTER_OUTAGE = Rest("until the cause is gone. A shard: up to one lease more*", set=(0, 1))
FAILED, FAILED_OR_DIED = ("job_failed",), ("job_failed", "job_died")
WATCHED = {"STUCK_AFTER": str(stories.STUCK_AFTER)}

# These meet each way, kind, host and timing.
COMMON = {
    "error": End("an error that the program does not catch", stories.error, AFTER_ERROR, FAILED, "no"),
    "caught": End("an error after which the program leads again", stories.error,
                  Rest("a service: up to two leases*. A shard: one lease*", service=(1, 2), set=(1, 1)), FAILED, "no",
                  options={"CATCHES": "1"}),
    "kill": End("`kill -9`", stories.kill, NO_REST, FAILED_OR_DIED, "no"),
    "hang": End("a hang at the start, with stuck-after", stories.hang,
                Rest("until it counts as stuck. In a package: one lease more", (1, 1), (1, 1), PACKAGES), FAILED,
                "no, at no time", options=WATCHED),
    "sigterm": End("SIGTERM", stories.sigterm, NO_REST, (), "yes, after a new start", options=WATCHED),
    "drain": End("a drain", stories.drain, NO_REST, (), "yes"),
    "outage": End("an outage of the database", stories.outage, AFTER_OUTAGE, FAILED, "yes, some time after the outage",
                  moves=False, fault="fails"),
    "exit": End("status 143 on all hosts, without a signal", stories.outage, AFTER_OUTAGE, FAILED_OR_DIED,
                "yes, some time after the repair", moves=False, fault="exits"),
    "rollback": End("a bad release that is taken back", stories.rollback, AFTER_ERROR, FAILED,
                    "yes, with the good release"),
}
# These differ from the others only in some packages, and only with a long lease.
SPECIAL = {
    "release": End("an error, with `release_on_error`", stories.error, NO_REST, FAILED, "no",
                   options={"CATCHES": "1", "RELEASE_ON_ERROR": "1"}),
    "forks": End("a drain of shards with `forks`", stories.drain, Rest("one lease", set=(1, 1), ways=PACKAGES), (),
                 "yes", options={"FORKS": "1"}),
    "throws": End("a drain of shards that fail at their stop", stories.drain, Rest("one lease*", set=(1, 1)), (),
                  "yes", fault="fails-at-stop"),
}
ENDS = COMMON | SPECIAL
IN_MANUAL = [end for name, end in ENDS.items() if name not in ("exit", "forks", "throws")]


class Cell(NamedTuple):
    way: str
    ending: str
    kind: str
    hosts: str
    timing: str

    @property
    def end(self):
        return ENDS[self.ending]

    @property
    def name(self):
        """That of its election."""
        return "_".join(self)

    @property
    def leases_of_rest(self):
        return getattr(self.end.rest, self.kind) if self.way in self.end.rest.ways else (0, 0)


def common_cells(turn=ROUND):
    """Each way meets each end once. The eight settings take turns, so eight rounds are the full product."""
    settings = list(itertools.product(KINDS, HOSTS, TIMINGS))
    return [Cell(way, ending, *settings[(3 * column + 7 * row + turn + 1) % len(settings)])
            for row, ending in enumerate(COMMON) for column, way in enumerate(WAYS)]


def patient_cells(ending, ways, kinds=KINDS):
    return [Cell(way, ending, kind, HOSTS[(column + row + ROUND) % 2], "patient")
            for row, kind in enumerate(kinds) for column, way in enumerate(ways)]


RELEASES_ON_ERROR = patient_cells("release", WITH_EXCEPTIONS)
SLOW_DRAINS = patient_cells("forks", PACKAGES, ["set"]) + patient_cells("throws", WITH_EXCEPTIONS, ["set"])


def as_markdown():
    rows = [("the run ends by", "the work rests", "it goes on", "`status` reports", "the host is ready for it")]
    rows += [(end.text, end.rest.text.replace("*", "\\*"), "on the other host" if end.moves else "on either host",
              " or ".join(f"`{code}`" for code in end.findings) or "no failure", end.ready) for end in IN_MANUAL]
    head, *lines = (f"| {' | '.join(row)} |" for row in rows)
    return "\n".join([head, "|---" * len(rows[0]) + "|", *lines])
