"""Work that must never count as failing, and bad releases that resemble it."""

import itertools
import signal
import time
from collections.abc import Callable
from typing import NamedTuple

import harness

from . import table
from .table import KINDS, PACKAGES, ROUND, TIMINGS, WAYS
from .work import TRIAL, Work, until

MINUTE = 62  # With a margin.


def stays_well(work: Work, seconds: float) -> None:
    def has_no_failure() -> bool:
        return not work.findings() and not any(work.record(host).get("failures") for host in work.mesh.hosts)

    harness.holds(has_no_failure, "no failure is reported", seconds, pause=1)


def until_it_works(work: Work) -> None:
    until(lambda: work.record(work.host).get("standing") == "works", "the work has lasted")


def begin_alone(work: Work) -> None:
    """The other host starts last, or the work would move to it after each run."""
    work.start(work.host)
    until_it_works(work)


def strike_once(work: Work, name: str) -> None:
    fault = work.fault(work.host, f"{name}-once")
    fault.touch()
    until(lambda: not fault.exists(), "a run has met the fault")


def goes_on(work: Work) -> None:
    begin_alone(work)
    stays_well(work, 4 * TRIAL)


def one_error(work: Work) -> None:
    begin_alone(work)
    strike_once(work, "fails")
    until(lambda: work.record(work.host).get("failures"), "the host knows of the error")
    until_it_works(work)


def slow_stop(work: Work) -> None:
    begin_alone(work)
    work.stop(work.host)
    work.start(work.host)
    stays_well(work, TRIAL)


def restarts(work: Work) -> None:
    begin_alone(work)
    for seconds in MINUTE + TRIAL, TRIAL:
        work.kill(work.host, signal.SIGTERM)
        stays_well(work, seconds)


def two_stops(work: Work) -> None:
    begin_alone(work)
    stays_well(work, MINUTE - TRIAL)
    for _ in range(2):
        strike_once(work, "exits")
    stays_well(work, TRIAL)
    assert not work.host.election(work.cell.name)["standing_back"], "the host stands back"


def long_batches(work: Work) -> None:
    work.start(work.host)
    stays_well(work, 2 * MINUTE + 2 * TRIAL)
    assert work.record(work.host)["standing"] == "untried", "such runs pass no trial"


def ends_too_soon(work: Work) -> None:
    work.start(work.host)
    until(lambda: work.fails_on(work.host), "the host knows of the failure")
    harness.holds(lambda: not work.is_ready(work.host), "the release stays unready", 3 * TRIAL, pause=1)


def mostly_fails(work: Work) -> None:
    fault = work.fault(work.host, "fails")
    fault.touch()
    work.start(work.host)
    until(lambda: work.fails_on(work.host), "the host knows of the failure")
    for _ in range(4):
        fault.unlink()
        time.sleep(2)
        fault.touch()
        harness.holds(lambda: not work.is_ready(work.host), "the release stays unready", 5, pause=1)


class Row(NamedTuple):
    text: str
    verdict: str
    story: Callable[[Work], None]
    options: dict[str, str] = {}
    ways: tuple[str, ...] = WAYS
    kinds: tuple[str, ...] = KINDS


BATCHES = {"STEPS": "4", "CATCHES": "1", "RELEASE_ON_ERROR": "1"}
RENEWS = {"STEPS": "48"}
SLOW_START = {"START_TAKES": "12", "STUCK_AFTER": "30"}
NO_FAILURE, HALTS = "no failure", "a failure, and the host does not become ready"

HEALTHY = {
    "batches": Row("returns after each short batch, in a package", NO_FAILURE, goes_on, BATCHES, PACKAGES),
    "renews": Row("renews itself: it returns or exits with 0, after at least 10 s", NO_FAILURE, goes_on, RENEWS),
    "slip": Row("has one error among many good batches, in a package", "one failure, and then it works again",
                one_error, BATCHES, PACKAGES),
    "crash": Row("renews itself under `run`, and crashes once", "one failure, and then it works again", one_error,
                 RENEWS, ("run",)),
    "start": Row("starts slowly, within its stuck-after", NO_FAILURE, goes_on, SLOW_START),
    "long": Row("exits with 0 after more than a minute, soon after its first sign of life", "no failure, but the work "
                "stays untried", long_batches, {"START_TAKES": str(MINUTE), "STUCK_AFTER": "300", "STEPS": "4"},
                ("run",)),
    "stop": Row("stops slowly, within its grace", NO_FAILURE, slow_stop, {"STOP_TAKES": "3"}),
    "restarts": Row("is restarted by an operator, more than a minute apart", NO_FAILURE, restarts),
    "twice": Row("ends with 143 after a minute, and at once again", NO_FAILURE, two_stops, {}, ("run", "Python"),
                 ("service",)),
}
BAD = {
    "mostly": Row("fails in most of its batches", HALTS, mostly_fails, BATCHES, PACKAGES),
    "soon": Row("keeps exiting with 0 within 10 s, under `run --restart`", HALTS, ends_too_soon, {"STEPS": "20"},
                ("run",)),
    "late": Row("does so within 10 s of its first sign of life and a minute of its start, with `--stuck-after`", HALTS,
                ends_too_soon, SLOW_START | {"STEPS": "4"}, ("run",)),
}


class Cell(table.Cell):
    @property
    def end(self) -> Row:
        return (HEALTHY | BAD)[self.ending]


def cells(rows: dict[str, Row]) -> list[Cell]:
    """Each way meets each of its rows once. As in the table of ends, eight rounds are the full product."""
    found = []
    for place, (name, row) in enumerate(rows.items()):
        settings = list(itertools.product(row.kinds, table.HOSTS, TIMINGS))
        found += [Cell(way, name, *settings[(3 * column + 7 * place + ROUND) % len(settings)])
                  for column, way in enumerate(row.ways)]
    return found


def as_markdown() -> str:
    return "\n".join(["| the work | what its host records |", "|---|---|",
                      *(f"| {row.text} | {row.verdict} |" for row in (HEALTHY | BAD).values())])
