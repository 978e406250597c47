"""Turns a story of changes of the voters into formulas about three to five hosts."""

from itertools import combinations, product
from pathlib import Path

from z3 import And, Const, Consts, Distinct, FreshConst, Not

from logic import Flag, Value, sort_of
from quorums import Quorum, Voter
from stories import Story, arguments, confine, new_name, read_stories
from voters import model, state
from voters.state import FIRST_LIST, OF_VOTERS, Campaign, Election, List, Lists


def tell(v: str, w: str) -> str:
    beat = new_name()
    return f"publish {v} {beat}; hear {w} {beat}"


def use(v: str) -> str:
    return f"write {v}; go_by {v}"


def spread(v: str, w: str) -> str:
    beat = new_name()
    return f"publish {v} {beat}; take {w} {beat}; use {w}"


def vote(v: str, c: str) -> str:
    promise = new_name()
    return f"tell {c[0]} {v}; judge {v} {c}; grant {v} {c} {promise}; count {c} {promise}"


def elect(c: str, hosts: str) -> str:
    votes = "; ".join(f"vote {v} {c}" for v in hosts if v != c[0])
    return f"campaign {c}; grant {c[0]} {c}; {votes}; win {c} {hosts}"


def renew(c: str, hosts: str) -> str:
    promises = {v: new_name() for v in hosts if v != c[0]}
    return "; ".join(f"support {v} {c} {promise}; count {c} {promise}" for v, promise in promises.items())


def settle(c: str, hosts: str) -> str:
    return "; ".join([*(f"tell {v} {c[0]}" for v in hosts), f"begin_wait {c} {hosts}; renew {c} {hosts}"])


def again(c: str, new: str) -> str:
    return f"say_again {c} {new}; keep {c}; use {c[0]}"


def step(c: str, new: str) -> str:
    return f"take_step {c} {new}; keep {c}; use {c[0]}"


def recover(v: str, hosts: str) -> str:
    return "; ".join([f"end_quarantine {v}", *(f"tell {w} {v}" for w in hosts), f"end_new_state {v} {hosts}"])


STORIES = list(read_stories(Path(__file__).with_name("stories.txt"), model.STEPS,
                            [tell, use, spread, vote, elect, renew, settle, again, step, recover]))


def sets_of(hosts: list[str]) -> list[Value]:
    names = ["".join(some) for size in range(len(hosts)) for some in combinations(hosts, size + 1)]
    return [Const(name, sort_of(Quorum)) for name in names]


def mean_what_names_say(s: Lists, sets: list[Value], campaigns: list[Value], lists: list[Value]) -> None:
    work = Const("work", sort_of(Election))
    s.need(work != OF_VOTERS, Distinct(FIRST_LIST, *lists))
    for c in campaigns:
        s.need(state.host(c) == Const(str(c)[0], sort_of(Voter)))
        s.need(state.election(c) == (OF_VOTERS if str(c)[1] == "V" else work))
    s.need(*(state.voters(x) == Const(str(x)[:-1], sort_of(Quorum)) for x in lists))
    for q, r in product(sets, repeat=2):
        one, other = set(str(q)), set(str(r))
        s.need(state.is_majority(q, r) == (one <= other and 2 * len(one) > len(other)))
        s.need(state.are_near(q, r) == (len(one ^ other) <= 1))


def play(story: Story, without: str) -> tuple[Flag, Flag]:
    calls = [(each, arguments(each, words)) for each, words in story.steps]
    c, d, q, r = (FreshConst(sort_of(kind)) for kind in (Campaign, Campaign, Quorum, Quorum))
    chosen = [c, d, q, r, state.voters(FIRST_LIST), *(value for _, values in calls for value in values)]
    names = sorted({*"abc", *(words[0] for each, words in story.steps if each is model.publish)})
    hosts, sets = Consts(names, sort_of(Voter)), sets_of(names)
    campaigns = [values[0] for each, values in calls if each is model.campaign]

    s = Lists(is_first=True, without=without, cast=[*hosts, *campaigns])
    confine(s, chosen, hosts, sets, campaigns)
    mean_what_names_say(s, sets, campaigns, [value for value in chosen if value.sort() == sort_of(List)])
    model.assume(s)
    for each, values in calls:
        s.take(each, *values)
    return And(s.facts), Not(And(model.never_two(s, c, d, q, r), model.terms_rise(s, c, d, q)))
