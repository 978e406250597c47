"""What the user does not want, and how that compares with the limits of the manual and with a release."""

import itertools
import re
import time
from typing import NamedTuple

LEASE = 6  # Seconds.
LONGEST_GAP = 0.75 * LEASE
LONGEST_EXIT = 5
MARGIN = 1.5  # A wait that is so close to its limit is no fault, but does not show either that a fault has gone.

FAULTS = {
    "beside": "a step runs beside the next holder's",
    "cut": "a step is cut off within its grace",
    "gap": "no step runs for most of a lease",
    "stuck": "the work does not move on, or the command of the operator fails",
    "goes_on": "a new step begins after SIGTERM",
    "lingers": "the program exits more than 5 s after its last step",
    "quits": "the program ends without a signal",
    "log": "the log has a failure",
    "status": "`status` reports a failure",
    "jobs": "`jobs` reports no success",
    "unclean": "SIGTERM is not reported as a clean stop",
}
FAILURES = ("job_failed", "job_died", "job_froze", "job_killed", "grace_too_short", "revoke_ignored", "lease_lost")
# A package may log why it waits, as for a daemon that restarts. Java begins each entry with a line of its own.
HARMLESS = re.compile(r"\bwaiting\b|\d:\d\d.* bellwether\.\w+ \w+$")


class Verdict(NamedTuple):
    faults: dict  # The name of each fault, with what was seen.
    doubts: set = frozenset()  # Faults of time that were neither seen nor ruled out, as on a host that has stalled.
    evidence: str = ""


def _of_steps(scene, steps):
    for step, following in itertools.pairwise(steps):
        if step.end is None or following.begin < step.end:
            yield "beside", f"a step on {following.host} begins during one on {step.host}"
    for step in steps:
        if step.is_cut:
            yield "cut", f"on {step.host}"
        if scene.cell.end == "sigterm" and step.host == "a" and step.begin > scene.ended_at:
            yield "goes_on", f"{step.begin - scene.ended_at:.1f} s after it"
    if not scene.has_played() or scene.refusals:
        yield "stuck", "".join(scene.refusals)


def _waits(scene, steps):
    """Each wait with its fault, its beginning, its end, and the seconds that it may take."""
    if steps[0].end and steps[1:]:
        # Once `pause` has returned, the gap is the operator's wish.
        yield "gap", steps[0].end, min(steps[1].begin, scene.paused_at()), LONGEST_GAP
    if scene.is_told_to_exit and (last := [step for step in steps if step.host == "a"][-1]).end:
        yield "lingers", last.end, scene.exits.get("a", time.time()), LONGEST_EXIT


def _of_processes(scene):
    for host, process in scene.processes.items():
        if host in scene.exits and not (host == "a" and scene.is_told_to_exit):
            yield "quits", f"on {host}, with {process.returncode}"
        lines = [line for line in process.output().splitlines() if not HARMLESS.search(line)]
        if scene.cell.shape == "siblings" and host == "a":  # The failure of the sibling belongs there.
            lines = [line for line in lines if scene.names & set(re.findall(r"[\w-]+", line))]
        if lines:
            yield "log", lines[0]


def _of_reports(scene, statuses):
    for status in statuses.values():
        for finding in status["findings"]:
            if finding["code"] in FAILURES and scene.names & set(finding["elections"]):
                yield "status", finding["code"]
        for work in status["work"]:
            if work["name"] in scene.names and work["failures"]:
                yield "status", f"{work['name']} {work['last_failure']}"
    if scene.cell.shape == "job":
        result, = (job["result"] for job in statuses["b"]["jobs"] if job["election"] == scene.cell.name)
        if result != "succeeded":
            yield "jobs", result
    if scene.cell.end == "sigterm":
        # Only after a clean stop does a host forget how a service has fared there.
        if scene.cell.is_service and any(work["name"] == scene.cell.name for work in statuses["a"]["work"]):
            yield "unclean", "the host remembers the service"
        if scene.cell.shape != "siblings" and (status := scene.processes["a"].returncode) not in (None, 0, 143):
            yield "unclean", f"the exit status is {status}"


def verdict_of(scene, statuses, stalls):
    steps, doubts = scene.steps(), set()
    faults = dict([*_of_steps(scene, steps), *_of_processes(scene), *_of_reports(scene, statuses)])
    for fault, begin, end, longest in _waits(scene, steps):
        if end - begin - stalls.between(begin, end) > longest:
            faults[fault] = f"{end - begin:.1f} s"
        elif end - begin + stalls.between(begin - LEASE, begin) > longest - MARGIN:  # The step may have ended late.
            doubts.add(fault)
    return Verdict(faults, doubts, scene.evidence())


# --- The whole table ---

def _excused(sentences, cell, field):
    return {fault for each in sentences if each.covers(cell) for fault in getattr(each, field).split()}


def _complaint(cell, verdict, what, faults, texts=FAULTS):
    seen = "; ".join(f"{texts[fault]} ({fault}: {verdict.faults.get(fault, 'not seen')})" for fault in sorted(faults))
    return f"--- {cell.name} {what}: {seen}\n{verdict.evidence}"


def against_limits(verdicts, limits, texts=FAULTS):
    """Complains of each fault that the manual does not state, and of each limit that has gone."""
    for cell, verdict in verdicts.items():
        stated = _excused(limits, cell, "faults")
        if faults := verdict.faults.keys() - stated - _excused(limits, cell, "sometimes"):
            yield _complaint(cell, verdict, "is not right", faults, texts)
        if faults := stated - verdict.faults.keys() - verdict.doubts:
            yield _complaint(cell, verdict, "no longer has a limit that the manual states", faults, texts)


def against_release(verdicts, of_release, limits, upgrade_steps):
    """Complains of each fault that the release did not have, unless that is chance or the upgrade steps name it."""
    for cell, verdict in ((cell, verdicts[cell]) for cell in of_release):
        known = of_release[cell].faults.keys() | of_release[cell].doubts | _excused(limits, cell, "sometimes")
        if faults := verdict.faults.keys() - known - _excused(upgrade_steps, cell, "faults"):
            yield _complaint(cell, verdict, "is worse than in the last release", faults)


def as_text(verdicts):
    """One line for each program, and one column for each end."""
    ends = list(dict.fromkeys(cell.end for cell in verdicts))
    rows = {"": dict(zip(ends, ends))}
    for cell, verdict in verdicts.items():
        rows.setdefault(f"{cell.way} {cell.shape}", {})[cell.end] = " ".join(sorted(verdict.faults)) or "right"
    lines = ["".join(f"{text:22} " for text in (name, *(row.get(end, "") for end in ends))).rstrip()
             for name, row in rows.items()]
    right = sum(not verdict.faults for verdict in verdicts.values())
    return "\n".join([*lines, f"{right} of {len(verdicts)} cells are right"])
