"""The one judge of "never two": of what nodes announce, and of what jobs do."""

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple


class Act(NamedTuple):
    """A time in which a node, or a process on it, acted as the leader. It may be a single moment."""

    begin: int
    end: int
    token: int
    node: str
    pid: int = 0


def violations(acts: Iterable[Act]) -> Iterator[str]:
    """Acts of one election may overlap only if they have the same node and token, and tokens never fall."""
    ordered = sorted(acts)
    if not ordered:
        return
    highest = last_to_end = ordered[0]
    for act in ordered[1:]:
        if act.token < highest.token:
            yield f"the token falls: {highest}, then {act}"
        elif act.token == highest.token and act.node != highest.node:
            yield f"two nodes have one token: {highest} and {act}"
        elif act.token != last_to_end.token and act.begin < last_to_end.end:
            yield f"two leaders act at once: {last_to_end} and {act}"
        highest = max(highest, act, key=lambda each: each.token)
        last_to_end = max(last_to_end, act, key=lambda each: each.end)


def assert_never_two(acts: Iterable[Act], where: str = "the acts") -> None:
    found = list(islice(violations(acts), 5))
    assert not found, "\n".join(f"UNSAFE: in {where}, {each}" for each in found)
