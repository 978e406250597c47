"""A model of changes of the voters and of empty disks (protocol.md, 14.2 to 14.5 and 6.2 to 6.5), with any number of
hosts, lists and elections. state.py has the words.

`_voters` is one of the elections, so nothing here assumes that it has one leader. Steps, `rule` and `need` mean the
same as in election/model.py. A line that says "Given" takes from that model what one voter or one leader does in one
election. No such line speaks of two majorities.

docs/internals/verification.md#changes-of-the-voters lists what the code does beyond this model.
"""

from z3 import And, If, Implies, Not, Or

from logic import ALL, Flag, Step, Table, Time, larger
from quorums import Quorum, Voter, member, overlap
from voters.state import (FIRST_LIST, OF_VOTERS, Beat, Campaign, List, Lists, Number, Promise, Term, are_near, author,
                          began_under, carries, ceiling, election, end, first_number, given_under, giver, host,
                          is_majority, is_vote, longest, number, number_limit, repeats, says_intact, sent_at,
                          shown_floor, shows, taker, term, voters)

# --- The theorems ---


def never_two(s: Lists, c: Campaign, d: Campaign, q: Quorum, r: Quorum) -> Flag:
    """In no election, `_voters` included, may two leaders act at one moment (S2)."""
    return Not(And(are_rivals(c, d), may_act(s, c, q), may_act(s, d, r)))


def terms_rise(s: Lists, c: Campaign, d: Campaign, q: Quorum) -> Flag:
    """A later win has a higher term, and the earlier leader never acts again (S1, S3)."""
    return Implies(And(are_rivals(c, d), s.won[c], s.won[d], s.won_at[c] <= s.won_at[d]),
                   And(term(c) < term(d), Not(may_act(s, c, q))))


def may_act(s: Lists, c: Campaign, q: Quorum) -> Flag:
    return Or(And(s.stands[c], s.won[c], has_lease(s, c, q)), s.now < s.kept_until[c])


def has_lease(s: Lists, c: Campaign, q: Quorum) -> Flag:
    """As in `Lease::until`: by the list in use, but with what was counted under older lists, too."""
    counts = s.all_of(q, lambda v: Or(v == host(c), s.now < s.counts_until[c, v]))
    return And(is_majority(q, voters(s.uses[host(c)])), counts)


# --- The assumptions ---


def sizes(n: Number, m: Number, q: Number, r: Number) -> Flag:
    """Z3 proves this, too: majorities of n voters, and of these and at most one more, do not fit side by side."""
    return Implies(And(n <= m, m <= n + 1, 2 * q > n, 2 * r > m), q + r > m)


def assume(s: Lists) -> None:
    s.need(number(FIRST_LIST) == 1, carries(FIRST_LIST) == 0)
    s.need(s.every(Campaign, lambda c: And(1 < first_number(c), first_number(c) < number_limit(c))))
    s.need(s.every(Campaign, lambda c: s.every(Campaign, lambda d: Implies(
        term(c) < term(d), number_limit(c) <= first_number(d)))))
    if s.cast is None:  # A story spells its sets out.
        s.need(s.every(Quorum, lambda x: s.every(Quorum, lambda y: And(
            are_near(x, x), are_near(x, y) == are_near(y, x)))))
        s.need(s.every(Quorum, lambda x: s.every(Quorum, lambda y: s.every(Quorum, lambda q: s.every(
            Quorum, lambda r: Implies(And(are_near(x, y), is_majority(q, x), is_majority(r, y)), overlap(q, r)))))))


# --- The steps of a candidate and a leader ---


def campaign(s: Lists, c: Campaign) -> None:
    """A host asks for votes. `Election::campaign`, `Election::next_term`"""
    s.need(Not(s.begun[c]), began_under(c) == s.uses[host(c)])
    s.rule("6.2 new state", Not(s.is_new[host(c)]))
    s.rule("14.5 above the floor", term(c) > s.floor[host(c)])
    s.begun[c] = True
    s.stands[c] = True
    s.owes_grant[c, host(c)] = True


def count(s: Lists, c: Campaign, p: Promise, q: Quorum) -> None:
    """A reply names no list, so a vote counts whatever its list. `Node::hear`, `Election::count_support`,
    `Candidate::count`"""
    s.need(s.given[p], taker(p) == c, s.stands[c], Implies(s.won[c], may_act(s, c, q)))  # Given: 10.1.
    # Given: a candidate counts on support only while the vote counts (9.2).
    s.need(Or(is_vote(p), s.won[c], s.now < s.counts_until[c, giver(p)]))
    s.rule("14.2 no ack", Or(is_vote(p), given_under(p) == s.uses[host(c)]))
    s.counts_until[c, giver(p)] = larger(s.counts_until[c, giver(p)], end(p))


def win(s: Lists, c: Campaign, q: Quorum) -> None:
    """A candidate has a lease by its list. `Candidate::end`, `Election::win`"""
    s.need(is_candidate(s, c), s.voted[c, host(c)], has_lease(s, c, q))
    s.won[c] = True
    s.won_at[c] = s.now
    s.won_by[c] = q


def keep(s: Lists, c: Campaign, q: Quorum, t: Time) -> None:
    """The leader or a program may act until t, whatever list comes. `Election::keep_lease`, `Holding::extend`"""
    s.need(s.stands[c], s.won[c], has_lease(s, c, q), t > s.kept_until[c], t > s.now)
    s.need(s.all_of(q, lambda v: Or(v == host(c), t <= s.counts_until[c, v])))
    bind(s, host(c), c, t)
    s.kept_until[c] = t
    s.kept_by[c] = q
    s.kept_under[c] = s.uses[host(c)]


def stop(s: Lists, c: Campaign, t: Time) -> None:
    """A candidate or leader lets go or dies. Its programs may act until t. `Election::let_go`"""
    s.need(t <= s.kept_until[c])
    s.stands[c] = False
    s.kept_until[c] = t


# --- The steps of a voter ---


def judge(s: Lists, v: Voter, c: Campaign) -> None:
    """A request names no list, so the voter goes by the candidate's last heartbeat. `Voter::judge`"""
    s.need(s.begun[c], s.has_heard[v, host(c)])
    s.need(Implies(s.stands[c], is_of_this_disk(s, s.last[v, host(c)])))  # Given: it is of the candidate's life (8.1).
    s.rule("6.2 new state", Not(s.is_new[v]))
    s.rule("14.2 no vote", shows(s.last[v, host(c)]) == s.uses[v])
    s.owes_grant[c, v] = True


def grant(s: Lists, v: Voter, c: Campaign, p: Promise) -> None:
    """The vote is on disk, and leaves, even if the campaign has been won or lost meanwhile. `Voter::answer`,
    `Voter::on_stored`, `Candidate::count_own_vote`"""
    s.need(s.owes_grant[c, v], is_vote(p))
    # Given: the voter is bound to no rival (3.1, 5.1), and has voted only in lower terms (8.1, 13.2).
    s.need(s.every(Campaign, lambda d: Implies(
        are_rivals(c, d), And(Not(binds(s, d, v)), Implies(s.voted[d, v], term(d) < term(c))))))
    s.voted[c, v] = s.vote_holds[c, v] = True
    give(s, v, c, p)


def support(s: Lists, v: Voter, c: Campaign, p: Promise) -> None:
    """A heartbeat shows support, with or without a vote before it. `Election::view`, `Liveness::acks`"""
    s.need(s.begun[c], Not(is_vote(p)))
    s.rule("5.3 new state", Not(s.is_new[v]))
    # Given: a vote that counts excludes a lower claim (3.1, 5.3).
    s.need(s.every(Campaign, lambda d: Implies(And(are_rivals(c, d), vote_counts(s, d, v)), term(d) <= term(c))))
    s.vote_holds[c, v] = And(s.vote_holds[c, v], binds(s, c, v))
    give(s, v, c, p)


def publish(s: Lists, v: Voter, h: Beat) -> None:
    """A host sends a heartbeat. `Node::heartbeat_without_list`"""
    s.need(author(h) == v, sent_at(h) == s.now, shows(h) == s.uses[v], shown_floor(h) >= s.floor_to_show[v])
    s.need(longest(h) >= 0)
    with s.when(says_intact(h)):
        s.need(Not(s.is_new[v]))
        # Given: the ceiling covers each vote (S7), and `longest` each promise, also of earlier lives (4.1).
        s.need(s.every(Campaign, lambda c: Implies(s.voted[c, v], term(c) <= ceiling(h))))
        s.need(s.bound_until[v, s.uses[v]] <= s.now + longest(h))
    s.published[h] = True


def hear(s: Lists, v: Voter, h: Beat) -> None:
    """A host that counts itself hears its own heartbeat. `Liveness::hear`, `Node::highest_known_term`"""
    s.need(s.published[h])
    s.has_heard[v, author(h)] = True
    s.last[v, author(h)] = h
    s.is_last_believed[v, author(h)] = is_believed = shows(h) == s.uses[v]
    with s.when(is_believed):
        s.highest_ceiling[v] = larger(s.highest_ceiling[v], ceiling(h))


def take(s: Lists, v: Voter, h: Beat) -> None:
    """A host begins to write the list of a heartbeat. `Node::take_newer_list`, `Node::begin_list`"""
    s.need(s.published[h])
    s.rule("14.3 newer", number(shows(h)) > number(s.newest[v]))
    s.newest[v] = shows(h)
    if s.has("14.5 take the floor"):
        s.floor[v] = larger(s.floor[v], shown_floor(h))


def write(s: Lists, v: Voter) -> None:
    """A commit ends. The host may die before it learns that. `Node::durable`"""
    s.disk_list[v] = s.newest[v]
    if s.has("14.5 same commit"):
        s.disk_floor[v] = s.floor[v]


def go_by(s: Lists, v: Voter) -> None:
    """A host begins to use its newest list. `keep` and `stop` come first, in the same step of the code.
    `Node::go_by_coming_list`, `Election::voters_changed`, `Election::check_clock`"""
    s.need(s.newest[v] != s.uses[v])
    s.rule("14.3 on disk", s.disk_list[v] == s.newest[v])
    s.rule("14.3 candidates let go", s.every(Campaign, lambda c: Implies(host(c) == v, Not(is_candidate(s, c)))))
    s.rule("10.1 no lease comes back", s.every(Campaign, lambda c: Implies(
        And(host(c) == v, s.stands[c], s.won[c]), s.now < s.kept_until[c])))
    s.uses[v] = s.newest[v]
    if s.has("14.5 show the floor"):
        s.floor_to_show[v] = s.disk_floor[v]
    if s.has("14.3 drop grants"):
        s.owes_grant[ALL, v] = False
    if s.has("14.4 wait anew"):
        s.is_waiting[v] = False


def restart(s: Lists, v: Voter) -> None:
    """A host starts again. Given: its quarantine outlasts its promises, so they stay (5.1). `Host::Host`"""
    s.need(s.every(Campaign, lambda c: Implies(host(c) == v, Not(s.stands[c]))))
    s.uses[v] = s.newest[v] = s.disk_list[v]
    s.floor[v] = s.floor_to_show[v] = s.disk_floor[v]
    s.owes_grant[ALL, v] = s.has_heard[v, ALL] = s.is_waiting[v] = False
    s.highest_ceiling[v] = 0


# --- The steps of a host with an empty disk ---


def wipe(s: Lists, v: Voter) -> None:
    """A host starts with an empty disk, as an added or a replaced voter. It has forgotten its promises and votes, but
    others still count on them, so they stay in the state. FIRST_LIST stands for the list of its file. `Host::Host`"""
    s.disk_list[v] = FIRST_LIST
    s.disk_floor[v] = 0
    restart(s, v)
    s.is_new[v] = True
    s.has_waited[v] = False
    s.wiped_at[v] = s.now


def end_quarantine(s: Lists, v: Voter) -> None:
    """The host has waited long enough, if `lease` changes only as 6.3 allows. `Recovery::end_quarantine`"""
    s.need(s.is_new[v], Not(s.has_waited[v]))
    s.rule("6.3 outlast the promises", s.every(Campaign, lambda c: s.promised_until[c, v] <= s.now))
    s.has_waited[v] = True
    s.waited_at[v] = s.now
    s.horizon[v] = number(s.awaited[()])


def end_new_state(s: Lists, v: Voter, q: Quorum, floor: Term) -> None:
    """The host goes by the last heartbeats of q. Its floor stands for the votes that it covers, and the other votes are
    forgotten. `Recovery::hears_majority`, `Recovery::floor_for_end`, `Node::recover`"""
    s.need(s.has_waited[v], floor >= s.floor[v], s.all_of(q, lambda w: s.has_heard[v, w]))
    s.rule("6.4 majority", is_majority(q, voters(s.uses[v])))
    s.rule("6.4 after the quarantine", s.all_of(q, lambda w: sent_at(s.last[v, w]) > s.waited_at[v]))  # By an echo.
    s.rule("6.4 intact", s.all_of(q, lambda w: says_intact(s.last[v, w])))
    s.rule("6.4 believed", s.all_of(q, lambda w: s.is_last_believed[v, w]))
    s.rule("6.5 floor", floor >= s.highest_ceiling[v])
    s.floor[v] = s.disk_floor[v] = floor
    s.is_new[v] = s.has_waited[v] = s.vote_holds[ALL, v] = False
    voted = s.voted
    s.voted = Table(s, lambda c, w: And(voted[c, w], Or(w != v, term(c) <= floor)))


# --- The steps of a leader of `_voters` ---


def say_again(s: Lists, c: Campaign, new: List, q: Quorum) -> None:
    """The first list of a term, or a repetition. The proof needs no wait and no ceiling here. `Node::say_list_again`"""
    old = need_to_lead(s, c, q)
    is_first = number(old) < first_number(c)
    s.need(voters(new) == voters(old), number(new) == If(is_first, first_number(c), number(old) + 1))
    s.need(If(is_first, fits_its_term(c, new), repeats(new) < repeats(old)))  # A term has 1000 numbers.
    make(s, c, new)


def begin_wait(s: Lists, c: Campaign, shown: Quorum, t: Time, q: Quorum) -> None:
    """The hosts in `shown` use the present list, and the leader will wait until t. `Node::is_list_settled`"""
    v, old = host(c), need_to_lead(s, c, q)
    s.rule("14.4 own number first", number(old) >= first_number(c))
    s.need(Not(s.is_waiting[v]), s.all_of(shown, lambda w: And(s.has_heard[v, w], shows(s.last[v, w]) == old)))
    s.rule("14.4 majority", is_majority(shown, voters(old)))
    s.rule("14.4 longest promise", s.all_of(shown, lambda w: t >= s.now + longest(s.last[v, w])))
    s.rule("14.4 intact", s.all_of(shown, lambda w: says_intact(s.last[v, w])))
    # A link ends before the promise of its ack does (2.4, 2.6), and so before the quarantine of an empty disk (6.3).
    s.rule("14.4 linked", s.all_of(shown, lambda w: is_recent(s, s.last[v, w])))
    s.is_waiting[v] = True
    s.settled_from[v] = t
    s.settled_by[v] = shown
    pledged, shut_by, awaited = s.pledged, s.shut_by, s.awaited[()]
    s.pledged = Table(s, lambda w: If(member(w, shown), larger(pledged[w], number(old)), pledged[w]))
    s.shut_by = Table(s, lambda x: If(number(x) >= number(awaited), shown, shut_by[x]))
    s.awaited[()] = If(number(old) > number(awaited), old, awaited)


def take_step(s: Lists, c: Campaign, new: List, q: Quorum) -> None:
    """The leader adds or removes a voter. Unlike the code, it need not repeat the list before. `Node::change_voters`,
    `Node::take_step`"""
    v, old = host(c), need_to_lead(s, c, q)
    s.rule("14.4 own number first", number(old) >= first_number(c))
    s.need(s.is_waiting[v], s.now >= s.settled_from[v], number(new) == number(old) + 1)
    s.rule("14.4 numbers of its term", fits_its_term(c, new))
    s.rule("14.4 one voter", are_near(voters(old), voters(new)))
    s.rule("14.5 highest term", carries(new) >= s.highest_ceiling[v])
    make(s, c, new)
    before, base, shown = s.retired_by, s.base[()], s.settled_by[v]
    s.retired_by = Table(s, lambda x: If(number(x) >= number(base), shown, before[x]))
    s.base[()] = old


STEPS: list[Step] = [campaign, count, win, keep, stop, judge, grant, support, publish, hear, take, write, go_by,
                     restart, wipe, end_quarantine, end_new_state, say_again, begin_wait, take_step]

# --- What the steps share ---


def are_rivals(c: Campaign, d: Campaign) -> Flag:
    return And(c != d, election(c) == election(d))


def is_candidate(s: Lists, c: Campaign) -> Flag:
    return And(s.stands[c], Not(s.won[c]))


def binds(s: Lists, c: Campaign, v: Voter) -> Flag:
    """Given: a promise binds until it ends, or until its taker has stopped with all its programs (3.2, 3.3)."""
    has_promised = And(s.now < s.promised_until[c, v], Or(s.stands[c], s.now < s.kept_until[c]))
    return Or(has_promised, And(v == host(c), s.stands[c], s.voted[c, v]))


def vote_counts(s: Lists, c: Campaign, v: Voter) -> Flag:
    return And(is_candidate(s, c), s.vote_holds[c, v], binds(s, c, v))


def is_of_this_disk(s: Lists, h: Beat) -> Flag:
    return sent_at(h) > s.wiped_at[author(h)]


def is_recent(s: Lists, h: Beat) -> Flag:
    """Its sender may have lost its disk since, but then it is still in quarantine."""
    return sent_at(h) > s.waited_at[author(h)]


def fits_its_term(c: Campaign, x: List) -> Flag:
    return number(x) + repeats(x) < number_limit(c)


def bind(s: Lists, v: Voter, c: Campaign, t: Time) -> None:
    s.promised_until[c, v] = larger(s.promised_until[c, v], t)
    before, used = s.bound_until, number(s.uses[v])
    s.bound_until = Table(s, lambda w, x: larger(before[w, x], If(And(w == v, number(x) >= used), t, 0)))


def give(s: Lists, v: Voter, c: Campaign, p: Promise) -> None:
    s.need(giver(p) == v, taker(p) == c, given_under(p) == s.uses[v])
    s.given[p] = True
    bind(s, v, c, end(p))


def need_to_lead(s: Lists, c: Campaign, q: Quorum) -> List:
    s.need(election(c) == OF_VOTERS, s.stands[c], s.won[c], s.newest[host(c)] == s.uses[host(c)])
    s.need(may_act(s, c, q))  # Given: 10.1.
    return s.uses[host(c)]


def make(s: Lists, c: Campaign, new: List) -> None:
    s.need(carries(new) >= s.floor[host(c)], repeats(new) >= 0)
    s.newest[host(c)] = new
    s.floor[host(c)] = carries(new)
    s.made[new] = True
    s.maker[new] = c
