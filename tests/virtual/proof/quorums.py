"""The voters and their quorums, which all models share."""

from collections.abc import Callable
from typing import Annotated

from z3 import And, DeclareSort, Implies

from logic import Flag, Machine, Value, function

Voter = Annotated[Value, DeclareSort("Voter")]
Quorum = Annotated[Value, DeclareSort("Quorum")]
member = function("member", Voter, Quorum, Flag)
common = function("common", Quorum, Quorum, Voter)


def overlap(q: Quorum, r: Quorum) -> Flag:
    return And(member(common(q, r), q), member(common(q, r), r))


class Voters(Machine):
    def all_of(self, q: Quorum, holds: Callable[[Voter], Flag]) -> Flag:
        return self.every(Voter, lambda v: Implies(member(v, q), holds(v)))
