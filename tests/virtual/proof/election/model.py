"""One election of docs/internals/protocol.md: two theorems, the assumptions, and the steps. state.py has the words.

Any step may happen at any time, with any arguments for which its `need` and `rule` lines hold. No step has to happen,
so a host may freeze or die anywhere. Ranks, advice and hand-overs only choose among these steps, and are left out.
A `rule` is a safety rule that a story takes out; a `need` says what the step is, or assumes. The model is freer than
the code where the proof allows that. Each step names the functions of protocol/ that implement it.

docs/internals/verification.md#one-election lists what the code does beyond this model.
"""

from z3 import And, If, Implies, Not, Or

from election.state import (NOBODY, Ack, Campaign, Heartbeat, Life, State, Term, claim, echo, is_grant, is_idle, lease,
                            life, receiver, sender, sent, since, term, voted, voter, worth)
from logic import ALL, Flag, Step, Time, larger, smaller
from quorums import Quorum, Voter, overlap

# --- The theorems ---


def never_two(s: State, c: Campaign, d: Campaign, q: Quorum, r: Quorum) -> Flag:
    """At no moment may two leaders act (S2)."""
    return Implies(And(may_act(s, c, q), may_act(s, d, r)), c == d)


def terms_rise(s: State, c: Campaign, d: Campaign, q: Quorum) -> Flag:
    """A later win has a higher term, and the earlier leader never acts again (S1, S3)."""
    return Implies(And(s.won[c], s.won[d], c != d, s.won_at[c] <= s.won_at[d]),
                   And(term(c) < term(d), Not(may_act(s, c, q))))


def may_act(s: State, c: Campaign, q: Quorum) -> Flag:
    """By its lease, or by a deadline that a program has. Both count to their end, even if the daemon has died."""
    return Or(And(s.stands[c], s.won[c], has_lease(s, c, q)), s.now < s.deadline[c])


def has_lease(s: State, c: Campaign, q: Quorum) -> Flag:
    return s.all_of(q, lambda v: s.now < s.counts_until[c, v])


# --- The assumptions. `return_deadline`, `replace_disk` and `begin_life` have more. ---


def clocks(d: Time, rho: Time) -> Flag:
    """Z3 proves this, too. So the steps can use `lease` for the longest count and for the shortest promise."""
    shortest_promise = d / (1 + rho)
    longest_count = d * (1 - 2 * rho) / (1 - rho)
    return Implies(And(d > 0, rho >= 0, rho <= 0.1), longest_count <= shortest_promise)


def assume(s: State) -> None:
    """Each life has a lease of its own, and any two quorums share a voter."""
    s.need(s.every(Life, lambda x: lease(x) > 0))
    s.rule("7.6 majority", s.every(Quorum, lambda q: s.every(Quorum, lambda r: overlap(q, r))))


# --- The steps of a candidate and a leader ---


def campaign(s: State, c: Campaign, v: Voter) -> None:
    """A life asks for votes. If it is no worker, it also votes for itself. `Election::campaign`"""
    s.need(life(c) != NOBODY, Not(s.dead[life(c)]), stands_for_nothing(s, life(c)))
    s.need(Not(s.requested[c]), since(c) == s.now, term(c) > 0)
    s.rule("21.6 each term once", term(c) > s.last_term[life(c)])
    with s.when(find_own_voter(s, c, v)):
        need_right_to_vote(s, v, "5.2 no campaign")
        s.rule("7.5 free", s.bound_to[v] == NOBODY)
        s.rule("7.5 higher term", term(c) > s.term[v])
        s.term[v] = term(c)
        s.vote[v] = life(c)
        s.bound_to[v] = life(c)
    s.requested[c] = True
    s.stands[c] = True
    s.last_term[life(c)] = term(c)


def publish(s: State, h: Heartbeat, c: Campaign) -> None:
    """A heartbeat says that its sender stands for c, or for nothing. `Election::view`, `Candidate::end`"""
    s.need(Not(s.dead[sender(h)]), sent(h) == s.now)
    with s.when(is_idle(h)):
        s.need(claim(h) == 0)
        s.rule("1.4 complete", stands_for_nothing(s, sender(h)))
    with s.when(Not(is_idle(h))):
        s.need(s.stands[c], life(c) == sender(h), claim(h) == If(s.won[c], term(c), 0))
    s.published[h] = True
    s.published_for[h] = c


def count(s: State, c: Campaign, a: Ack, q: Quorum) -> None:
    """An ack moves the lease on. `Candidate::count`, `Election::count_support`, `Lease::count`"""
    need_to_stand(s, c, q)
    s.need(s.acked[a])
    with s.when(Not(is_grant(a))):
        s.rule("2.5 this life", receiver(a) == life(c))
    with s.when(is_grant(a)):
        s.rule("1.8 this life", receiver(a) == life(c))
        s.rule("1.8 this campaign", voted(a) == term(c))
        s.tally[c, voter(a)] = True
    with s.when(And(Not(is_grant(a)), Not(s.won[c]))):
        s.rule("9.2 no gap", s.now < s.counts_until[c, voter(a)])
    start = echo(a) if s.has("2.4 from sending") else s.now
    with s.when(echo(a) >= since(c) if s.has("9.3 since") else True):
        s.counts_until[c, voter(a)] = larger(s.counts_until[c, voter(a)], start + worth(a))


def count_self(s: State, c: Campaign, v: Voter, q: Quorum) -> None:
    """A voter counts on itself whenever it looks at its lease (9.1). `Candidate::count_own_vote`, `Lease::until`"""
    need_to_stand(s, c, q)
    s.need(s.life[v] == life(c))
    with s.when(Not(s.won[c])):
        s.rule("7.5 own vote on disk", is_on_disk(s, v, c))
        s.tally[c, v] = True
    s.counts_until[c, v] = s.now + lease(life(c))


def win(s: State, c: Campaign, granted: Quorum, q: Quorum) -> None:
    """A candidate has a majority and a lease. `Candidate::end`, `Election::win`"""
    s.need(is_candidate(s, c), Not(s.dead[life(c)]))
    s.need(s.all_of(granted, lambda v: s.tally[c, v]))
    s.rule("7.6 lease runs", has_lease(s, c, q))
    s.won[c] = True
    s.won_at[c] = s.now
    s.won_by[c] = q
    s.last_won[life(c)] = term(c)


def give_deadline(s: State, c: Campaign, t: Time, q: Quorum, to_session: Flag) -> None:
    """A subscriber or a session may act until t. `Election::announce`, `Holding::grant`, `Holding::extend`"""
    s.need(s.stands[c], s.won[c], Not(s.dead[life(c)]))
    is_within_lease = s.all_of(q, lambda v: t <= s.counts_until[c, v])
    s.rule("10.2 within the lease", Implies(Not(to_session), is_within_lease))
    s.rule("17.3 within the lease", Implies(to_session, is_within_lease))
    with s.when(t > s.deadline[c]):
        s.deadline[c] = t
        s.deadline_by[c] = q


def return_deadline(s: State, c: Campaign, t: Time) -> None:
    """Assumed: the programs with a deadline after t have stopped (17.4), or never saw it. `Holding::release_holder`,
    `Election::on_hidden`"""
    s.deadline[c] = smaller(s.deadline[c], t)


def let_go(s: State, c: Campaign, v: Voter) -> None:
    """A campaign fails, a leader hands over, or a lease runs out, and all deadlines with it.
    `Election::drive_campaign`, `Election::drive_handover`, `Election::check_lease`"""
    s.rule("11.3 programs first", s.now >= s.deadline[c])
    stop_standing(s, c, v)


def depose(s: State, c: Campaign, h: Heartbeat, v: Voter) -> None:
    """A leader hears of a higher claim, and lets go without a wait. `Election::depose`"""
    s.need(s.published[h], claim(h) > 0)
    s.rule("10.3 higher claim", claim(h) > term(c))
    stop_standing(s, c, v)


# --- The steps of a voter ---


def judge(s: State, v: Voter, c: Campaign) -> None:
    """A voter accepts a vote request, so far only in memory. `Voter::judge`, `Voter::answer`"""
    s.need(s.requested[c], life(c) != s.life[v])
    need_right_to_vote(s, v)
    s.rule("8.1 stale_term", term(c) >= s.term[v])
    s.rule("8.1 voted", Implies(term(c) == s.term[v], s.vote[v] == life(c)))
    s.rule("8.1 bound", Or(s.bound_to[v] == NOBODY, s.bound_to[v] == life(c)))
    s.term[v] = term(c)
    s.vote[v] = life(c)
    s.bound_by[v] = If(s.bound_to[v] == life(c), larger(s.bound_by[v], since(c)), since(c))
    s.bound_to[v] = life(c)
    s.owes_grant[v, c] = True
    if s.has("8.3 promise"):
        s.promised_until[v, life(c)] = s.now + promise(s, v, life(c))


def store(s: State, v: Voter) -> None:
    """The voter learns that its newest vote is on disk. Other writes show only in `restart`. `Voter::on_stored`"""
    s.disk_term[v] = s.term[v]
    s.disk_vote[v] = s.vote[v]


def grant(s: State, v: Voter, c: Campaign, a: Ack) -> None:
    """The voter answers the request. `Voter::on_stored`, `Voter::reply`"""
    s.need(s.owes_grant[v, c])
    s.rule("4.2 disk first", is_on_disk(s, v, c))
    s.rule("4.3 still bound", s.bound_to[v] == life(c), s.term[v] == term(c))
    s.need(is_grant(a), voted(a) == term(c))
    s.rule("8.3 echo", echo(a) <= larger(since(c), s.heard[v, life(c)]))
    send(s, v, life(c), a)


def hear(s: State, v: Voter, h: Heartbeat) -> None:
    """A heartbeat renews the promise to its sender. `Liveness::hear`, `Reception::hear`"""
    s.need(s.published[h])
    s.heard[v, sender(h)] = larger(s.heard[v, sender(h)], sent(h))
    if s.has("2.1 promise"):
        s.promised_until[v, sender(h)] = s.now + promise(s, v, sender(h))


def hear_claim(s: State, v: Voter, h: Heartbeat) -> None:
    """A claim binds a voter, however old the claim is. `Voter::hear_claim`"""
    s.need(s.published[h], claim(h) > 0)
    s.rule("3.1 free", s.bound_to[v] == NOBODY)
    s.rule("5.3 new state", Not(s.is_new[v]))
    with s.when(And(s.in_quarantine[v], s.disk_vote[v] != NOBODY)):
        s.rule("5.3 no lower claim", claim(h) >= s.disk_term[v])
    s.bound_to[v] = sender(h)
    s.bound_by[v] = sent(h)


def catch_up(s: State, v: Voter, h: Heartbeat) -> None:
    """A voter that has missed an election votes for its winner (4.6). `Voter::catch_up_with`"""
    s.need(s.published[h], claim(h) > s.term[v])
    need_right_to_vote(s, v)
    s.term[v] = claim(h)
    s.vote[v] = sender(h)


def support(s: State, v: Voter, x: Life, a: Ack) -> None:
    """The voter's heartbeat shows its support. `Election::view`, `Liveness::acks`"""
    s.need(x != s.life[v])
    s.rule("9.2 support", s.bound_to[v] == x)
    s.need(Not(is_grant(a)))
    s.rule("1.6 echo", echo(a) <= s.heard[v, x])
    send(s, v, x, a)


def hear_letting_go(s: State, v: Voter, h: Heartbeat) -> None:
    """A heartbeat frees the voter. `Liveness::is_news`, `Voter::hear_letting_go`"""
    s.need(s.published[h], sender(h) != s.life[v])
    s.rule("1.3 in order", sent(h) >= s.heard[v, sender(h)])
    s.rule("3.3 same life", sender(h) == s.bound_to[v])
    s.rule("3.3 stands for nothing", is_idle(h))
    s.rule("3.3 newer", sent(h) > s.bound_by[v])
    s.bound_to[v] = NOBODY


def run_out(s: State, v: Voter, x: Life, forgets: Flag) -> None:
    """A promise ends. The voter may then forget that life (21.4). `Voter::check_promise`, `Reception::expire`"""
    s.need(x != s.life[v])
    s.rule("3.2 whole promise", s.now >= s.promised_until[v, x])
    with s.when(s.bound_to[v] == x):
        s.bound_to[v] = NOBODY
    with s.when(forgets):
        s.heard[v, x] = 0


def take_floor(s: State, v: Voter, t: Term) -> None:
    """Other elections have raised the floor of a voter that has no vote in this one (13.1). `Node::find_or_create`"""
    s.need(s.vote[v] == NOBODY, t > s.term[v])
    s.term[v] = t
    s.disk_term[v] = t


def forget(s: State, v: Voter) -> None:
    """A free voter drops its vote, however young that is. The floor keeps the term (13.2, 13.4). `Node::forget`"""
    s.need(s.bound_to[v] == NOBODY, s.term[v] == s.disk_term[v], Not(s.in_quarantine[v]))
    s.vote[v] = NOBODY
    s.disk_vote[v] = NOBODY


# --- The steps of a voter that starts again. A worker just comes as another life. ---


def restart(s: State, v: Voter, x: Life, found_term: Term, found_vote: Life) -> None:
    """The voter starts as life x. Any write that was under way may have ended. `Voter::restore`, `Host::Host`"""
    s.need(found_term <= s.term[v])
    s.rule("4.1 vote on disk", found_term >= s.disk_term[v])
    s.need(Implies(found_term == s.disk_term[v], found_vote == s.disk_vote[v]))
    s.need(Implies(s.disk_vote[v] != NOBODY, found_vote != NOBODY))
    s.disk_term[v] = found_term
    s.disk_vote[v] = found_vote
    if s.has("5.1 lease on disk"):
        s.earlier_lease[v] = larger(s.earlier_lease[v], lease(s.life[v]))
    begin_life(s, v, x)


def replace_disk(s: State, v: Voter, x: Life) -> None:
    """The voter starts as life x, with an empty disk (6.1). `Host::Host`, `Recovery::quarantine`"""
    s.disk_term[v] = 0
    s.disk_vote[v] = NOBODY
    s.earlier_lease[v] = 0
    s.is_new[v] = True
    begin_life(s, v, x)
    # Assumed: four of its leases outlast its forgotten promises, as 6.3 demands.
    end = s.now + 4 * lease(x)
    s.need(s.forgotten_until[v] <= end)


def end_quarantine(s: State, v: Voter) -> None:
    """The promises of earlier lives are over. `Recovery::end_quarantine`"""
    s.rule("5.1 wait", s.now >= s.quarantine_until[v])
    s.in_quarantine[v] = False
    s.earlier_lease[v] = 0


def tell_ceiling(s: State, other: Voter, v: Voter) -> None:
    """Another voter sends the heartbeat that v will count to end its new state. `Recovery::hears_majority`"""
    s.need(s.is_new[v])
    s.rule("6.4 after the quarantine", Not(s.in_quarantine[v]))
    s.rule("6.4 intact", Not(s.is_new[other]))
    s.has_ceiling_of[v, other] = True
    s.highest_ceiling[v] = larger(s.highest_ceiling[v], s.disk_term[other])


def end_new_state(s: State, v: Voter, floor: Term, q: Quorum) -> None:
    """The voter takes all terms up to a floor as spent. `Node::recover`, `Recovery::floor_for_end`"""
    s.need(s.is_new[v], Not(s.in_quarantine[v]), floor >= s.term[v])
    s.rule("6.4 majority", s.all_of(q, lambda other: s.has_ceiling_of[v, other]))
    s.rule("6.5 floor", floor >= s.highest_ceiling[v])
    s.term[v] = floor
    s.disk_term[v] = floor
    s.is_new[v] = False
    s.has_ceiling_of[v, ALL] = False


STEPS: list[Step] = [
    campaign, publish, count, count_self, win, give_deadline, return_deadline, let_go, depose,
    judge, store, grant, hear, hear_claim, catch_up, support, hear_letting_go, run_out, take_floor, forget,
    restart, replace_disk, end_quarantine, tell_ceiling, end_new_state]

# --- What the steps share ---


def is_candidate(s: State, c: Campaign) -> Flag:
    return And(s.stands[c], Not(s.won[c]))


def stands_for_nothing(s: State, x: Life) -> Flag:
    return s.every(Campaign, lambda c: Implies(s.stands[c], life(c) != x))


def find_own_voter(s: State, c: Campaign, v: Voter) -> Flag:
    """Makes v the voter on which c runs. The result is false for a worker."""
    s.need(s.every(Voter, lambda other: Implies(s.life[other] == life(c), other == v)))
    return s.life[v] == life(c)


def need_to_stand(s: State, c: Campaign, q: Quorum) -> None:
    s.need(s.stands[c], Not(s.dead[life(c)]))
    with s.when(s.won[c]):
        s.rule("10.1 clock first", s.all_of(q, lambda v: Or(s.life[v] == life(c), s.now < s.counts_until[c, v])))


def stop_standing(s: State, c: Campaign, v: Voter) -> None:
    s.need(s.stands[c], Not(s.dead[life(c)]))
    s.stands[c] = False
    with s.when(find_own_voter(s, c, v)):
        s.bound_to[v] = NOBODY


def need_right_to_vote(s: State, v: Voter, rule_of_quarantine: str = "5.2 no vote") -> None:
    s.rule(rule_of_quarantine, Not(s.in_quarantine[v]))
    s.rule("6.2 new state", Not(s.is_new[v]))


def is_on_disk(s: State, v: Voter, c: Campaign) -> Flag:
    return And(s.disk_term[v] == term(c), s.disk_vote[v] == life(c))


def promise(s: State, v: Voter, x: Life) -> Time:
    """A longer promise, such as one to a worker (21.4), only puts `run_out` off."""
    return smaller(lease(s.life[v]), lease(x))


def send(s: State, v: Voter, x: Life, a: Ack) -> None:
    counted = promise(s, v, x) if s.has("2.1 shorter lease") else lease(x)
    s.need(voter(a) == v, receiver(a) == x)
    s.need(worth(a) <= (counted if s.has("2.4 drift") else 1.02 * counted))
    s.acked[a] = True


def quarantine(s: State, v: Voter) -> Time:
    longest = larger(s.earlier_lease[v], lease(s.life[v]))
    return If(And(s.is_new[v], s.has("6.3 four times")), 4 * longest, longest)


def begin_life(s: State, v: Voter, x: Life) -> None:
    s.need(s.last_term[x] == 0)  # Assumed: no life comes twice.
    s.dead[s.life[v]] = True
    s.forgotten_until[v] = larger(s.forgotten_until[v], s.now + lease(s.life[v]))
    s.life[v] = x
    s.term[v] = s.disk_term[v]
    s.vote[v] = s.disk_vote[v]
    s.owes_grant[v, ALL] = False
    s.bound_to[v] = NOBODY
    s.heard[v, ALL] = 0
    s.promised_until[v, ALL] = 0
    s.has_ceiling_of[v, ALL] = False
    s.highest_ceiling[v] = 0
    s.in_quarantine[v] = True
    s.quarantine_until[v] = s.now + quarantine(s, v)
