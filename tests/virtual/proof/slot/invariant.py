"""Why a slot starts once. Z3 checks this file, so you need not trust it.

Two claims that have started share a voter. Its later answer has told of the other claim, which was not withdrawn.
"""

from z3 import And, Implies, Not, Or

from logic import Facts, Flag, Part
from quorums import Voter, member
from slot.model import LEASE, Answer, Claim, Slot, Start, author, confirms, given, is_intact, life_of, tells


def has_started(s: Slot, v: Voter, c: Claim) -> Flag:
    return And(s.started[c], member(v, s.started_by[c]))


def is_of_lost_disk(s: Slot, a: Answer) -> Flag:
    return life_of(a) < s.first_life_of_disk[author(a)]


def follows(s: Slot, b: Answer, a: Answer) -> Flag:
    """The voter of a has given b since, with intact state."""
    return And(s.answered[b], author(b) == author(a), given(a) <= given(b), is_intact(b))


def starts_had_no_rival(s: Slot, c: Claim, d: Claim, v: Voter) -> Facts:
    a = s.counted[c, v]
    yield Implies(has_started(s, v, c), And(s.counts[c, v], given(a) <= s.started_at[c]))
    yield Implies(s.counts[c, v], And(s.answered[a], author(a) == v, confirms(a, c), is_intact(a)))
    yield Implies(And(s.counts[c, v], tells(a, d), d != c), s.withdrawn[d])
    yield Implies(s.started[c], And(Not(s.withdrawn[c]), s.started_at[c] <= s.now))


def later_answers_tell(s: Slot, c: Claim, v: Voter, a: Answer, b: Answer) -> Facts:
    """A voter tells of each claim that it has confirmed, unless that answer has run out before the claim started."""
    yield Implies(And(has_started(s, v, c), follows(s, b, s.counted[c, v])), tells(b, c))
    has_run_out = And(is_of_lost_disk(s, a), s.echoed_at[author(a), life_of(a)] + LEASE <= s.now)
    yield Implies(And(s.answered[a], confirms(a, c), follows(s, b, a)), Or(tells(b, c), has_run_out))


def records_outlast_disks(s: Slot, c: Claim, v: Voter, w: Voter, a: Answer) -> Facts:
    """A claim starts before the quarantine of a lost disk ends, so the copy from a majority brings the claim back."""
    awaits_copy = And(s.is_new[v], s.started_at[c] < s.quarantine_until[v])
    yield Implies(And(s.answered[a], confirms(a, c)), Or(s.on_disk[author(a), c], is_of_lost_disk(s, a)))
    yield Implies(has_started(s, v, c), Or(s.on_disk[v, c], awaits_copy))
    yield Implies(And(awaits_copy, s.copied[v, w], has_started(s, w, c)), s.on_disk[v, c])


def times_are_in_order(s: Slot, v: Voter, w: Voter, n: Start, a: Answer) -> Facts:
    yield Implies(And(n >= 0, n < s.first_life_of_disk[v]), s.echoed_at[v, n] + LEASE <= s.quarantine_until[v])
    yield Implies(Or(Not(s.is_new[v]), s.copied[v, w]), s.quarantine_until[v] <= s.now)
    yield And(s.echoed_at[v, n] <= s.now, s.life[v] >= 0, s.first_life_of_disk[v] <= s.life[v])
    yield Implies(s.answered[a], And(given(a) <= s.now, life_of(a) >= 0, life_of(a) <= s.life[author(a)]))


PARTS: list[Part] = [starts_had_no_rival, later_answers_tell, records_outlast_disks, times_are_in_order]
