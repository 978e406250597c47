"""Why the theorems of model.py hold. All parts are true at first, each step keeps them, and they imply the theorems.

Z3 checks all three, so you need not trust this file. A part holds for all values of its parameters. The argument comes
first, and the bookkeeping last.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from z3 import And, Implies, Not, Or

from election.model import promise, quarantine
from election.state import (NOBODY, Ack, Campaign, Heartbeat, Life, State, claim, echo, is_grant, is_idle, lease, life,
                            receiver, sender, sent, since, term, voted, voter, worth)
from logic import Facts, Flag, Part, Time, larger
from quorums import Voter, member

PARTS: list[Part] = []


def part(facts: Part) -> Part:
    PARTS.append(facts)
    return facts


@dataclass
class Support:
    voter: Voter
    end: Time
    runs: Flag
    is_vote: Flag  # It runs, and a candidate may win by it.


def supports(s: State, c: Campaign, v: Voter, a: Ack) -> Iterator[Support]:
    """What c counts of v, and what c may yet count when the ack a arrives."""
    runs = And(s.stands[c], s.now < s.counts_until[c, v])
    yield Support(v, s.counts_until[c, v], runs, And(runs, Not(s.won[c])))
    runs = And(s.stands[c], is_for(s, a, c), s.now < echo(a) + worth(a))
    shows_vote = And(is_grant(a), voted(a) == term(c))
    yield Support(voter(a), echo(a) + worth(a), runs, And(runs, Not(s.won[c]), shows_vote))


def is_for(s: State, a: Ack, c: Campaign) -> Flag:
    return And(s.acked[a], receiver(a) == life(c), echo(a) >= since(c))


def has_elected(s: State, v: Voter, c: Campaign) -> Flag:
    return And(s.won[c], member(v, s.won_by[c]))


def stays_bound(s: State, v: Voter, c: Campaign, end: Time) -> Flag:
    """Neither its clock nor an old heartbeat can free v before `end`."""
    x = life(c)
    has_promised = And(s.promised_until[v, x] >= end, larger(s.heard[v, x], s.bound_by[v]) >= since(c))
    return And(s.bound_to[v] == x, end <= s.now + lease(s.life[v]), Or(s.life[v] == x, has_promised))


def has_spent(s: State, v: Voter, c: Campaign, how: Flag) -> Flag:
    """The intact disk of v has a term above that of c, or has the same term with such a vote."""
    return And(Not(s.is_new[v]), Or(s.disk_term[v] > term(c), And(s.disk_term[v] == term(c), how)))


# --- The argument ---


@part
def support_binds(s: State, c: Campaign, v: Voter, a: Ack) -> Facts:
    """While a voter is counted, it stays bound, or it has restarted and waits for that promise to end."""
    for each in supports(s, c, v, a):
        yield Implies(each.runs, Or(stays_bound(s, each.voter, c, each.end), each.end <= s.forgotten_until[each.voter]))


@part
def quarantine_outlasts_promises(s: State, v: Voter) -> Facts:
    """A quarantine covers all forgotten promises, and another restart does not shorten it."""
    yield Implies(s.now < s.forgotten_until[v], And(s.in_quarantine[v], s.forgotten_until[v] <= s.quarantine_until[v]))
    yield Implies(s.in_quarantine[v], s.quarantine_until[v] <= s.now + quarantine(s, v))


@part
def votes_are_on_disk(s: State, c: Campaign, v: Voter, a: Ack) -> Facts:
    """While a vote counts, the disk has that vote or a higher one, or the disk is new and in quarantine."""
    for each in supports(s, c, v, a):
        w = each.voter
        is_stored = And(has_spent(s, w, c, s.disk_vote[w] == life(c)), s.disk_vote[w] != NOBODY)
        yield Implies(each.is_vote, Or(is_stored, And(s.is_new[w], s.in_quarantine[w])))


@part
def quarantine_admits_no_lower_leader(s: State, v: Voter) -> Facts:
    """In quarantine a voter supports only a life that has won the term of its vote, or a higher one."""
    yield Implies(And(s.in_quarantine[v], s.disk_vote[v] != NOBODY, s.bound_to[v] != NOBODY),
                  s.last_won[s.bound_to[v]] >= s.disk_term[v])


@part
def votes_exclude_lower_leaders(s: State, c: Campaign, d: Campaign, v: Voter, w: Voter, a: Ack, b: Ack) -> Facts:
    """So while a vote counts, no leader of a lower term counts on that voter."""
    for vote in supports(s, c, v, a):
        for other in supports(s, d, w, b):
            yield Implies(And(vote.is_vote, other.runs, vote.voter == other.voter, c != d),
                          s.last_won[life(d)] >= term(c))


@part
def votes_are_above_wins(s: State, c: Campaign, d: Campaign, v: Voter, a: Ack) -> Facts:
    """A vote that still counts is for a higher term than each win by that voter."""
    for each in supports(s, c, v, a):
        yield Implies(And(each.is_vote, has_elected(s, each.voter, d)), term(d) < term(c))


@part
def wins_are_in_order(s: State, c: Campaign, d: Campaign) -> Facts:
    """Two wins share a voter, so the later one has the higher term."""
    yield Implies(And(s.won[c], s.won[d], c != d, s.won_at[c] <= s.won_at[d]), term(c) < term(d))


@part
def wins_end_lower_leases(s: State, c: Campaign, d: Campaign, v: Voter) -> Facts:
    """A leader counts on no voter that has elected a higher one, so it lacks a voter in each quorum."""
    yield Implies(And(s.stands[c], s.won[c], has_elected(s, v, d), term(c) < term(d)),
                  And(s.counts_until[c, v] <= s.now, s.life[v] != life(c)))


@part
def deadlines_lie_within_leases(s: State, c: Campaign, v: Voter) -> Facts:
    """While a program may act, its daemon has not let go, and has a lease up to that deadline."""
    yield Implies(s.now < s.deadline[c], And(s.stands[c], s.won[c]))
    yield Implies(And(s.now < s.deadline[c], member(v, s.deadline_by[c])), s.deadline[c] <= s.counts_until[c, v])


# --- Replaced disks ---


@part
def wins_are_remembered(s: State, c: Campaign, v: Voter) -> Facts:
    """Each voter of a win has new state, or can give that term to no other life."""
    no_other = Or(s.disk_vote[v] == life(c), s.disk_vote[v] == NOBODY)
    yield Implies(has_elected(s, v, c), Or(s.is_new[v], has_spent(s, v, c, no_other)))


@part
def ceilings_restore_wins(s: State, c: Campaign, v: Voter, w: Voter) -> Facts:
    """A voter of new state learns the term of a forgotten win from any other voter of that win."""
    yield Implies(s.has_ceiling_of[v, w], And(s.is_new[v], Not(s.in_quarantine[v])))
    yield Implies(And(s.has_ceiling_of[v, w], has_elected(s, v, c), has_elected(s, w, c)),
                  s.highest_ceiling[v] >= term(c))


# --- Bookkeeping ---


@part
def campaigns_begin(s: State, c: Campaign, v: Voter) -> Facts:
    """A campaign has begun in the past, or has left no trace."""
    yield s.now >= 0
    yield Implies(s.requested[c], And(life(c) != NOBODY, since(c) > 0, since(c) <= s.now))
    yield Implies(Or(s.stands[c], s.won[c]), s.requested[c])
    yield Implies(Or(s.counts_until[c, v] != 0, s.owes_grant[v, c]), s.requested[c])
    yield Implies(s.won[c], s.won_at[c] <= s.now)


@part
def campaigns_follow_each_other(s: State, x: Life, c: Campaign, d: Campaign) -> Facts:
    """The terms of one life rise, and it stands only for the last one."""
    yield And(0 <= s.last_won[x], s.last_won[x] <= s.last_term[x], s.last_term[NOBODY] == 0)
    yield Implies(s.requested[c], And(0 < term(c), term(c) <= s.last_term[life(c)]))
    yield Implies(s.stands[c], And(term(c) == s.last_term[life(c)], s.won[c] == (s.last_won[life(c)] == term(c))))
    yield Implies(And(s.requested[c], s.requested[d], life(c) == life(d), c != d),
                  And(term(c) != term(d), Implies(s.stands[d], since(c) < since(d))))


@part
def heartbeats_are_true(s: State, h: Heartbeat, c: Campaign) -> Facts:
    """A claim names a win, and a heartbeat that lets go is older than the present campaign."""
    yield Implies(s.published[h], And(sent(h) <= s.now, claim(h) <= s.last_won[sender(h)]))
    claimed = s.published_for[h]
    yield Implies(And(s.published[h], claim(h) > 0), And(s.won[claimed], term(claimed) == claim(h)))
    yield Implies(And(s.published[h], is_idle(h), s.stands[c], life(c) == sender(h)), sent(h) < since(c))


@part
def acks_are_true(s: State, a: Ack) -> Facts:
    """An ack echoes the past."""
    yield Implies(s.acked[a], echo(a) <= s.now)


@part
def disks_follow_memory(s: State, v: Voter) -> Facts:
    """Only a vote puts the memory ahead of the disk. A voter of new state has no vote, and is free."""
    is_stored = And(s.term[v] == s.disk_term[v], s.vote[v] == s.disk_vote[v])
    is_writing = And(s.term[v] > s.disk_term[v], s.vote[v] != NOBODY, Not(s.in_quarantine[v]))
    yield And(s.disk_term[v] >= 0, Or(is_stored, is_writing))
    yield Implies(s.is_new[v], And(s.vote[v] == NOBODY, s.bound_to[v] == NOBODY))


@part
def promises_cover_echoes(s: State, v: Voter, x: Life, c: Campaign) -> Facts:
    """A voter has made a promise for each heartbeat and each request that it may echo."""
    yield And(s.heard[v, x] <= s.now, s.promised_until[v, x] <= s.now + promise(s, v, x))
    yield Implies(s.heard[v, x] > 0, s.promised_until[v, x] >= s.heard[v, x] + promise(s, v, x))
    yield Implies(s.owes_grant[v, c], And(Not(s.in_quarantine[v]), Not(s.is_new[v]), s.life[v] != life(c)))
    end = since(c) + promise(s, v, life(c))
    yield Implies(And(s.owes_grant[v, c], s.stands[c], s.now < end), stays_bound(s, v, c, end))


@part
def nodes_support_themselves(s: State, c: Campaign, v: Voter) -> Facts:
    """A voter that stands is bound to itself, and has ended its quarantine."""
    yield Implies(And(s.stands[c], s.life[v] == life(c)), And(s.bound_to[v] == life(c), Not(s.in_quarantine[v])))
