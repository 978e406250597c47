"""A model of one slot of a scheduled job: claims, records, restarts and replaced disks. See rules.md, section 19.

The election only chooses which call tries first, so the model has none: any call may claim at any time. A host that
counts itself takes its own answer. The network keeps each answer, so an answer may arrive at any later time, or never.
"""

from typing import Annotated

from z3 import And, DeclareSort, Implies, IntSort, Not, Or, Real

from logic import ALL, Flag, Step, Time, Value, function
from quorums import Quorum, Voter, Voters, overlap

# No host counts on an echo for longer, and no quarantine of new state is shorter. See 6.3, and `clocks` in
# election/model.py.
LEASE = Real("longest count")

Start = Annotated[Value, IntSort()]  # The lives of each voter are numbered.
Claim = Annotated[Value, DeclareSort("Claim")]

Answer = Annotated[Value, DeclareSort("Answer")]
author = function("author", Answer, Voter)
life_of = function("life_of", Answer, Start)
given = function("given", Answer, Time)
is_intact = function("is_intact", Answer, Flag)
confirms = function("confirms", Answer, Claim, Flag)  # The question had brought this claim.
tells = function("tells", Answer, Claim, Flag)  # With the earlier pages of the exchange.


class Slot(Voters):
    def declare(self) -> None:
        self.answered = self.table(Answer, Flag, first=False)
        self.echoed_at = self.table(Voter, Start, Time, first=0)  # That life has echoed nothing later.

        # What the host of a claim remembers. After a restart it does nothing more with that claim.
        self.counts = self.table(Claim, Voter, Flag, first=False)
        self.counted = self.table(Claim, Voter, Answer)
        self.withdrawn = self.table(Claim, Flag, first=False)
        self.started = self.table(Claim, Flag, first=False)

        # What a voter remembers.
        self.life = self.table(Voter, Start, first=0)
        self.in_memory = self.table(Voter, Claim, Flag, first=False)
        self.on_disk = self.table(Voter, Claim, Flag, first=False)
        self.is_new = self.table(Voter, Flag, first=False)
        self.quarantine_until = self.table(Voter, Time, first=0)
        self.copied = self.table(Voter, Voter, Flag, first=False)

        # History, which only the invariant reads.
        self.started_at = self.table(Claim, Time)
        self.started_by = self.table(Claim, Quorum)
        self.first_life_of_disk = self.table(Voter, Start, first=0)


def starts_once(s: Slot, c: Claim, d: Claim) -> Flag:
    """The theorem, S13. `start` takes each claim only once."""
    return Implies(And(s.started[c], s.started[d]), c == d)


def assume(s: Slot) -> None:
    s.need(LEASE > 0, s.every(Quorum, lambda q: s.every(Quorum, lambda r: overlap(q, r))))


# --- The steps of a call ---


def count_answer(s: Slot, c: Claim, a: Answer) -> None:
    """`Poll::count`, `Jobs::rival_of`"""
    s.need(s.answered[a], confirms(a, c), Not(s.started[c]))
    s.rule("19.3 intact", is_intact(a))
    s.rule("19.3 no rival", s.every(Claim, lambda d: Implies(tells(a, d), Or(d == c, s.withdrawn[d]))))
    s.counts[c, author(a)] = True
    s.counted[c, author(a)] = a


def start(s: Slot, c: Claim, q: Quorum) -> None:
    """The call gets its token. `Jobs::may_start`, `Jobs::counts_for_claim`"""
    s.need(Not(s.started[c]), Not(s.withdrawn[c]))
    s.rule("19.3 majority", s.all_of(q, lambda v: s.counts[c, v]))
    s.rule("19.3 fresh", s.all_of(q, lambda v: s.now < s.echoed_at[v, life_of(s.counted[c, v])] + LEASE))
    s.started[c] = True
    s.started_at[c] = s.now
    s.started_by[c] = q


def withdraw(s: Slot, c: Claim) -> None:
    """A token that the process reports as unused counts as never given. `Jobs::withdraw`"""
    s.rule("19.4 not started", Not(s.started[c]))
    s.withdrawn[c] = True


# --- The steps of a voter ---


def learn(s: Slot, v: Voter, c: Claim) -> None:
    """The voter makes a claim, or gets it from any host. `Jobs::claim`, `Exchange::hear`, `Desk::hear`"""
    s.in_memory[v, c] = True


def record(s: Slot, v: Voter, c: Claim) -> None:
    """`Jobs::store`"""
    s.need(s.in_memory[v, c])
    s.on_disk[v, c] = True


def answer(s: Slot, v: Voter, a: Answer) -> None:
    """The answer echoes its question. `Exchange::take_messages`, `Desk::take_answers`"""
    s.need(author(a) == v, life_of(a) == s.life[v], given(a) == s.now, is_intact(a) == Not(s.is_new[v]))
    s.need(s.every(Claim, lambda c: tells(a, c) == Or(s.in_memory[v, c], s.on_disk[v, c])))
    s.rule("19.3 disk first", s.every(Claim, lambda c: Implies(confirms(a, c), s.on_disk[v, c])))
    s.answered[a] = True
    echo(s, v)


def echo(s: Slot, v: Voter) -> None:
    """A heartbeat of the voter echoes one of another node. `Liveness::acks`"""
    s.echoed_at[v, s.life[v]] = s.now


def reboot(s: Slot, v: Voter) -> None:
    """`Jobs::Jobs`"""
    s.life[v] = s.life[v] + 1
    s.in_memory[v, ALL] = False
    s.copied[v, ALL] = False


def lose_disk(s: Slot, v: Voter) -> None:
    """`Recovery::quarantine`"""
    reboot(s, v)
    s.on_disk[v, ALL] = False
    s.is_new[v] = True
    s.quarantine_until[v] = s.now + LEASE
    s.first_life_of_disk[v] = s.life[v]


def copy(s: Slot, v: Voter, a: Answer) -> None:
    """The voter has copied the records of another one. `Jobs::hear_own`, `Exchange::copied`"""
    s.need(s.answered[a])
    s.rule("6.4 intact", is_intact(a))
    s.rule("19.8 after the quarantine", given(a) >= s.quarantine_until[v])
    s.rule("19.8 on disk", s.every(Claim, lambda c: Implies(tells(a, c), s.on_disk[v, c])))
    s.copied[v, author(a)] = True


def become_intact(s: Slot, v: Voter, q: Quorum) -> None:
    """`Recovery::hears_majority`"""
    s.need(s.now >= s.quarantine_until[v])
    s.rule("19.8 copied", s.all_of(q, lambda w: s.copied[v, w]))
    s.is_new[v] = False


STEPS: list[Step] = [count_answer, start, withdraw, learn, record, answer, echo, reboot, lose_disk, copy, become_intact]
