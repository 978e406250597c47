"""Why the theorems of model.py hold. Z3 checks this file, so you need not trust it.

The base is the last list from which a step was taken. Older lists are retired: no lease runs and no campaign wins
under them. The others differ by one voter at most, so their majorities overlap. That gives one leader of `_voters`.
Its list is the newest of all, so its next step keeps all this true.

A list is shut once the wait for a newer one has begun. Each of its majorities then has a voter that shows a newer list
whenever it is intact. So a host that loses its disk cannot end its new state under a list that it has helped to shut.
Under any other list, it learns each term that it has helped to win: from that list, or from another voter of the win.
"""

from z3 import And, Implies, Not, Or

from logic import Facts, Flag, Part, Step, Time
from quorums import Quorum, Voter, common, member, overlap
from voters.model import (are_rivals, begin_wait, binds, end_new_state, fits_its_term, has_lease, is_candidate,
                          is_of_this_disk, is_recent, say_again, take_step, vote_counts, win)
from voters.state import (FIRST_LIST, OF_VOTERS, Beat, Campaign, List, Lists, Promise, Term, are_near, author,
                          began_under, carries, ceiling, election, end, first_number, given_under, giver, host,
                          is_majority, is_vote, longest, number, repeats, says_intact, sent_at, shown_floor, shows,
                          taker, term, voters)


def exists(s: Lists, x: List) -> Flag:
    return Or(s.made[x], x == FIRST_LIST)


def is_live(s: Lists, x: List) -> Flag:
    return And(exists(s, x), number(x) >= number(s.base[()]))


def is_retired(s: Lists, x: List) -> Flag:
    return And(exists(s, x), number(x) < number(s.base[()]))


def is_at_its_maker(s: Lists, x: List, v: Voter) -> Flag:
    return And(s.made[x], s.stands[s.maker[x]], host(s.maker[x]) == v)


def has_elected(s: Lists, v: Voter, c: Campaign) -> Flag:
    """Or may yet elect. A grant that leaves after the win elects no host."""
    return Or(And(is_candidate(s, c), s.voted[c, v]), And(s.won[c], member(v, s.won_by[c])))


def leaders_follow_each_other(s: Lists, c: Campaign, d: Campaign, q: Quorum) -> Facts:
    is_earlier = And(are_rivals(c, d), s.won[c], s.won[d], s.won_at[c] <= s.won_at[d])
    yield Implies(is_earlier, term(c) < term(d))
    yield Implies(is_earlier, s.kept_until[c] <= s.now)
    yield Implies(And(is_earlier, s.stands[c]), Not(has_lease(s, c, q)))


def live_lists_are_near(s: Lists, x: List, y: List, c: Campaign) -> Facts:
    yield Implies(And(is_live(s, x), is_live(s, y)), are_near(voters(x), voters(y)))
    # A live list carries each term that was won, or its majorities have a voter of that win.
    yield Implies(And(is_live(s, x), s.won[c]), Or(term(c) <= carries(x), are_near(voters(began_under(c)), voters(x))))


def retired_lists_lack_a_voter(s: Lists, x: List, q: Quorum, v: Voter) -> Facts:
    yield Implies(And(is_retired(s, x), is_majority(q, voters(x))), overlap(q, s.retired_by[x]))
    yield Implies(And(is_retired(s, x), member(v, s.retired_by[x])),
                  And(s.pledged[v] > number(x), s.bound_until[v, x] <= s.now))


def numbers_name_their_maker(s: Lists, x: List, y: List) -> Facts:
    c = s.maker[x]
    yield Implies(s.made[x], And(
        s.won[c], election(c) == OF_VOTERS, first_number(c) <= number(x), fits_its_term(c, x), repeats(x) >= 0))
    yield Implies(And(s.made[x], s.stands[c]), number(x) <= number(s.newest[host(c)]))
    yield Implies(And(exists(s, x), exists(s, y), number(x) == number(y)), x == y)


def the_wait_covers_older_lists(s: Lists, v: Voter, w: Voter, x: List, c: Campaign) -> Facts:
    yield Implies(s.is_waiting[v], is_majority(s.settled_by[v], voters(s.uses[v])))
    yield Implies(s.is_waiting[v], number(s.uses[v]) <= number(s.awaited[()]))
    has_shown = And(s.is_waiting[v], member(w, s.settled_by[v]))
    yield Implies(has_shown, s.pledged[w] >= number(s.uses[v]))
    yield Implies(And(has_shown, number(x) < number(s.uses[v])), s.bound_until[w, x] <= s.settled_from[v])
    yield Implies(And(has_shown, has_elected(s, w, c), number(began_under(c)) < number(s.uses[v])),
                  term(c) <= s.highest_ceiling[v])


def heartbeats_cover_older_lists(s: Lists, h: Beat, x: List, c: Campaign) -> Facts:
    v = author(h)
    yield Implies(s.published[h], And(exists(s, shows(h)), sent_at(h) <= s.now, shown_floor(h) >= carries(shows(h))))
    yield Implies(And(s.published[h], is_of_this_disk(s, h)), number(shows(h)) <= number(s.uses[v]))
    yield Implies(And(s.published[h], is_of_this_disk(s, h), says_intact(h)), Not(s.is_new[v]))
    counts = And(s.published[h], is_recent(s, h), says_intact(h))
    yield Implies(And(counts, number(x) < number(shows(h))), s.bound_until[v, x] <= sent_at(h) + longest(h))
    yield Implies(And(counts, has_elected(s, v, c), number(began_under(c)) < number(shows(h))), term(c) <= ceiling(h))


def a_maker_uses_its_list_first(s: Lists, v: Voter, w: Voter, h: Beat) -> Facts:
    """So it has believed each heartbeat that shows its list. `is_list_settled` relies on that, and does not ask."""
    for x in s.newest[w], s.disk_list[w], s.uses[w]:
        yield Implies(And(is_at_its_maker(s, x, v), w != v), number(x) <= number(s.uses[v]))
    yield Implies(And(s.published[h], is_at_its_maker(s, shows(h), v)), number(shows(h)) <= number(s.uses[v]))
    last = s.last[v, w]
    yield Implies(s.has_heard[v, w], And(s.published[last], author(last) == w))
    yield Implies(And(s.has_heard[v, w], is_at_its_maker(s, shows(last), v), shows(last) == s.uses[v]),
                  s.is_last_believed[v, w])
    yield Implies(And(s.has_heard[v, w], s.is_last_believed[v, w]),
                  And(ceiling(last) <= s.highest_ceiling[v], number(shows(last)) <= number(s.uses[v])))


def votes_exclude_rivals(s: Lists, c: Campaign, d: Campaign, v: Voter, p: Promise) -> Facts:
    yield Implies(s.vote_holds[c, v], s.voted[c, v])
    yield Implies(And(is_candidate(s, c), s.now < s.counts_until[c, v]), s.vote_holds[c, v])
    yield Implies(And(is_candidate(s, c), s.voted[c, host(c)]), s.vote_holds[c, host(c)])
    yield Implies(And(s.given[p], is_vote(p), is_candidate(s, taker(p)), s.now < end(p)),
                  s.vote_holds[taker(p), giver(p)])
    counts = vote_counts(s, d, v)
    yield Implies(And(counts, are_rivals(c, d), s.voted[c, v]), term(c) < term(d))
    yield Implies(And(counts, are_rivals(c, d), binds(s, c, v)), term(c) >= term(d))


def counts_rest_on_promises(s: Lists, c: Campaign, v: Voter, x: List, p: Promise) -> Facts:
    yield s.counts_until[c, v] <= s.promised_until[c, v]
    yield Implies(s.given[p], end(p) <= s.promised_until[taker(p), giver(p)])
    yield Implies(And(s.given[p], number(x) >= number(given_under(p))), end(p) <= s.bound_until[giver(p), x])
    yield Implies(And(s.given[p], is_vote(p)), And(
        s.begun[taker(p)], Implies(s.stands[taker(p)], number(given_under(p)) <= number(s.uses[host(taker(p))]))))
    yield Implies(And(s.stands[c], s.now < s.counts_until[c, v], number(x) >= number(s.uses[host(c)])),
                  s.counts_until[c, v] <= s.bound_until[v, x])
    is_kept = s.now < s.kept_until[c]
    old = s.kept_under[c]
    yield Implies(is_kept, And(s.won[c], exists(s, old), Implies(s.stands[c], number(old) <= number(s.uses[host(c)])),
                               is_majority(s.kept_by[c], voters(old))))
    yield Implies(And(is_kept, member(v, s.kept_by[c])), And(
        s.kept_until[c] <= s.promised_until[c, v], s.kept_until[c] <= s.bound_until[v, old]))


def campaigns_keep_their_list(s: Lists, c: Campaign, v: Voter) -> Facts:
    x = began_under(c)
    yield Implies(Or(s.stands[c], s.won[c]), s.begun[c])
    yield Implies(Or(s.owes_grant[c, v], s.voted[c, v], s.now < s.promised_until[c, v]), s.begun[c])
    yield Implies(s.begun[c], And(exists(s, x), term(c) > carries(x)))
    yield Implies(s.stands[c], And(Not(s.is_new[host(c)]), number(x) <= number(s.uses[host(c)])))
    yield Implies(is_candidate(s, c), x == s.uses[host(c)])
    yield Implies(s.owes_grant[c, v], And(
        Not(s.is_new[v]), Implies(s.stands[c], number(s.uses[v]) <= number(s.uses[host(c)]))))
    yield Implies(s.won[c], And(s.won_at[c] <= s.now, is_majority(s.won_by[c], voters(x)),
                                Implies(s.stands[c], s.voted[c, host(c)])))
    yield Implies(And(s.won[c], member(v, s.won_by[c])), s.voted[c, v])


def lists_come_with_floors(s: Lists, v: Voter, x: List, y: List) -> Facts:
    yield And(exists(s, s.uses[v]), exists(s, s.disk_list[v]), exists(s, s.newest[v]), exists(s, s.base[()]))
    yield And(number(s.uses[v]) <= number(s.disk_list[v]), number(s.disk_list[v]) <= number(s.newest[v]))
    yield And(carries(s.newest[v]) <= s.floor[v], carries(s.disk_list[v]) <= s.disk_floor[v],
              carries(s.uses[v]) <= s.floor_to_show[v], s.floor_to_show[v] <= s.disk_floor[v],
              s.disk_floor[v] <= s.floor[v])
    yield Implies(number(x) <= number(y), s.bound_until[v, x] <= s.bound_until[v, y])
    yield And(s.now >= 0, s.bound_until[v, x] >= 0)


def shut_lists_lack_a_voter(s: Lists, v: Voter, x: List, q: Quorum) -> Facts:
    awaited = number(s.awaited[()])
    yield And(exists(s, s.awaited[()]), number(s.base[()]) <= awaited, s.horizon[v] <= awaited, s.pledged[v] <= awaited)
    yield Or(s.is_new[v], s.pledged[v] <= number(s.uses[v]))
    is_shut = And(exists(s, x), number(x) < awaited)
    yield Implies(And(is_shut, is_majority(q, voters(x))), overlap(q, s.shut_by[x]))
    yield Implies(And(is_shut, member(v, s.shut_by[x])), s.pledged[v] > number(x))


def new_state_learns_each_win(s: Lists, v: Voter, h: Beat, x: List, c: Campaign) -> Facts:
    yield And(s.wiped_at[v] <= s.now, s.waited_at[v] <= s.now,
              Implies(Or(s.has_waited[v], Not(s.is_new[v])), s.wiped_at[v] <= s.waited_at[v]))
    yield Implies(s.has_waited[v], And(s.is_new[v], s.pledged[v] <= s.horizon[v], s.promised_until[c, v] <= s.now))
    counts = And(s.has_waited[v], s.published[h], says_intact(h), sent_at(h) > s.waited_at[v])
    yield Implies(And(counts, exists(s, x), number(x) < s.horizon[v], member(author(h), s.shut_by[x])),
                  number(shows(h)) > number(x))
    has_helped = And(s.has_waited[v], s.won[c], member(v, s.won_by[c]))
    yield Implies(And(has_helped, exists(s, x), number(x) >= s.horizon[v]),
                  Or(term(c) <= carries(x), are_near(voters(began_under(c)), voters(x))))
    yield Implies(And(has_helped, counts, member(author(h), s.won_by[c])), term(c) <= ceiling(h))


PARTS: list[Part] = [
    leaders_follow_each_other, live_lists_are_near, retired_lists_lack_a_voter, numbers_name_their_maker,
    the_wait_covers_older_lists, heartbeats_cover_older_lists, a_maker_uses_its_list_first, votes_exclude_rivals,
    counts_rest_on_promises, campaigns_keep_their_list, lists_come_with_floors, shut_lists_lack_a_voter,
    new_state_learns_each_win]

# --- Lemmas about the state before a step. Z3 does not find these arguments by itself. ---


def before_win(s: Lists, d: Campaign, q: Quorum, c: Campaign, r: Quorum, w: Voter) -> Facts:
    x, is_earlier = began_under(d), And(are_rivals(c, d), s.won[c])
    yield And(is_live(s, x), is_majority(q, voters(x)), term(d) > carries(x))
    yield Implies(is_earlier, Or(term(c) <= carries(x), overlap(s.won_by[c], q)))
    yield Implies(is_earlier, term(c) < term(d))
    yield Implies(member(w, q), Not(s.has_waited[w]))
    for runs, y, by in (s.now < s.kept_until[c], s.kept_under[c], s.kept_by[c]), (
            And(s.stands[c], has_lease(s, c, r)), s.uses[host(c)], r):
        v = common(by, q)
        yield Implies(runs, And(exists(s, y), is_majority(by, voters(y))))
        yield Implies(And(runs, is_retired(s, y)), overlap(by, s.retired_by[y]))
        yield Implies(runs, is_live(s, y))
        yield Implies(runs, are_near(voters(y), voters(x)))
        yield Implies(runs, overlap(by, q))
        yield Implies(And(runs, is_earlier), binds(s, c, v))
        yield Implies(runs, vote_counts(s, d, v))
        yield Not(And(runs, is_earlier))


def before_making(s: Lists, c: Campaign, new: List, q: Quorum, d: Campaign, x: List, r: Quorum) -> Facts:
    yield Implies(s.now < s.kept_until[c], is_live(s, s.kept_under[c]))
    yield is_live(s, s.uses[host(c)])
    yield Implies(And(are_rivals(c, s.maker[x]), s.made[x]), term(s.maker[x]) < term(c))
    yield Implies(exists(s, x), number(x) < number(new))


def meets_live_majorities(s: Lists, old: List, shown: Quorum, x: List, r: Quorum) -> Facts:
    yield And(is_live(s, old), is_majority(shown, voters(old)))
    yield Implies(is_live(s, x), are_near(voters(x), voters(old)))
    yield Implies(And(is_live(s, x), is_majority(r, voters(x))), overlap(r, shown))


def before_wait(s: Lists, c: Campaign, shown: Quorum, t: Time, q: Quorum, w: Voter, x: List, r: Quorum) -> Facts:
    v = host(c)
    old = s.uses[v]
    yield And(s.made[old], term(s.maker[old]) >= term(c))
    yield s.maker[old] == c
    yield Implies(member(w, shown), ceiling(s.last[v, w]) <= s.highest_ceiling[v])
    yield Implies(s.now < s.kept_until[c], is_live(s, s.kept_under[c]))
    yield from meets_live_majorities(s, old, shown, x, r)
    yield Implies(member(w, shown), Not(s.has_waited[w]))


def before_step(s: Lists, c: Campaign, new: List, q: Quorum, d: Campaign, x: List, r: Quorum) -> Facts:
    yield from before_making(s, c, new, q, d, x, r)
    old, shown = s.uses[host(c)], s.settled_by[host(c)]
    yield Implies(And(exists(s, x), number(x) >= number(old)), x == old)
    yield from meets_live_majorities(s, old, shown, x, r)
    yield Implies(s.won[d], Or(term(d) <= carries(old), are_near(voters(began_under(d)), voters(old))))
    yield Implies(s.won[d], Or(term(d) <= carries(old), overlap(s.won_by[d], shown)))
    yield Implies(And(s.won[d], number(began_under(d)) < number(old)), term(d) <= carries(new))


def before_end(s: Lists, v: Voter, q: Quorum, floor: Term, c: Campaign) -> Facts:
    x, has_helped = s.uses[v], And(s.won[c], member(v, s.won_by[c]))
    yield Implies(number(x) < s.horizon[v], overlap(q, s.shut_by[x]))
    yield number(x) >= s.horizon[v]
    yield Implies(has_helped, Or(term(c) <= carries(x), are_near(voters(began_under(c)), voters(x))))
    yield Implies(has_helped, Or(term(c) <= carries(x), overlap(s.won_by[c], q)))
    yield Implies(And(has_helped, overlap(s.won_by[c], q)), term(c) <= ceiling(s.last[v, common(s.won_by[c], q)]))
    yield Implies(has_helped, term(c) <= floor)


LEMMAS: dict[Step, Part] = {
    win: before_win, end_new_state: before_end, say_again: before_making, begin_wait: before_wait,
    take_step: before_step}
