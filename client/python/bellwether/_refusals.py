"""What every daemon refuses, and which of its refusals are final, so that FakeNode does the same."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NamedTuple

NAME_RULE = "the name of an election has 1 to 64 of [a-zA-Z0-9_-]"
SET_RULE = "the name of a set of shards may have 60 characters"
PERIOD_RULE = ("once_per must divide an hour (1s, 90s, 15m, 1h), divide a day (2h, 12h), or be 1 to 7 whole days "
               "(1d, 7d): take the longest one that is not above the shortest gap between two calls")
METADATA_RULE = "the body is the metadata: one JSON object without fractions"
FINAL_REASONS = {"exists", "node_stands", "observer", "forbidden", "bad_request", "overlap", "clock", "interrupted",
                 "other_command", "running", "no_run", "ambiguous", "done", "unable", "succeeded", "not_known",
                 "not_past", "deadlock"}

SECOND = 10**9  # Nanoseconds.
HOUR = 3600 * SECOND
DAY = 24 * HOUR
UNITS = {name: length for length, names in (
    (7 * DAY, "w week weeks"), (DAY, "d day days"), (HOUR, "h hr hrs hour hours"),
    (60 * SECOND, "m min mins minute minutes"), (SECOND, "s sec secs second seconds"),
    (10**6, "ms msec"), (1000, "us usec \u00b5s \u03bcs"), (1, "ns nsec")) for name in names.split()}


class Refusal(NamedTuple):
    status: int
    code: str
    text: str


def refusal_of(name: str, query: Mapping[str, str], metadata: str) -> Refusal | None:
    if not re.fullmatch(r"[a-zA-Z0-9_-]{0,64}", name):  # No name means the election "default".
        return Refusal(404, "bad_name", NAME_RULE)
    if "shards" in query and len(name) > 60:
        return Refusal(400, "bad_request", SET_RULE)
    if "once_per" in query and not _is_period(_nanoseconds(query["once_per"])):
        return Refusal(400, "bad_request", PERIOD_RULE)
    if re.search(r"[0-9][.eE]|NaN|Infinity", re.sub(r'"(\\.|[^"\\])*"', "", metadata)):
        return Refusal(400, "bad_request", METADATA_RULE)
    return None


def _is_period(length: int) -> bool:
    if not 0 < length <= 7 * DAY or length % SECOND:
        return False
    return HOUR % length == 0 if length <= HOUR else DAY % length == 0 or length % DAY == 0


def _nanoseconds(text: str) -> int:
    """Reads whole seconds, or numbers with falling units, such as "1m30s" or "1.5 min". Returns 0 for other text."""
    if re.fullmatch("[0-9]+", text):
        text += "s"
    total, unit_before = 0, 8 * DAY
    for whole, fraction, name in re.findall(r"(?s)(?=.)([0-9]*)(?:\.([0-9]*))? *([^ .0-9]*) *", text):
        if not whole + fraction or UNITS.get(name, unit_before) >= unit_before:
            return 0
        unit_before = UNITS[name]
        total += int(whole + fraction) * unit_before // 10 ** len(fraction)
    return total
