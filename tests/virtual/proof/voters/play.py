"""Turns a story of changes of the voters into formulas about three hosts."""

from itertools import product
from pathlib import Path

from z3 import And, Const, Consts, Distinct, FreshConst, Not

from logic import Flag, Value, sort_of
from quorums import Quorum, Voter
from stories import Story, arguments, confine, new_name, read_stories
from voters import model
from voters.model import FIRST_LIST, OF_VOTERS, Campaign, Election, List, Lists

SETS = "a b c ab ac bc abc"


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


STORIES = list(read_stories(Path(__file__).with_name("stories.txt"), model.STEPS,
                            [tell, use, spread, vote, elect, renew, settle, again, step]))


def mean_what_names_say(s: Lists, campaigns: list[Value], lists: list[Value]) -> None:
    work = Const("work", sort_of(Election))
    s.need(work != OF_VOTERS, Distinct(FIRST_LIST, *lists))
    for c in campaigns:
        s.need(model.host(c) == Const(str(c)[0], sort_of(Voter)))
        s.need(model.election(c) == (OF_VOTERS if str(c)[1] == "V" else work))
    s.need(*(model.voters(x) == Const(str(x)[:-1], sort_of(Quorum)) for x in lists))
    for q, r in product(Consts(SETS, sort_of(Quorum)), repeat=2):
        one, other = set(str(q)), set(str(r))
        s.need(model.is_majority(q, r) == (one <= other and 2 * len(one) > len(other)))
        s.need(model.are_near(q, r) == (len(one ^ other) <= 1))


def play(story: Story, without: str) -> tuple[Flag, Flag]:
    calls = [(each, arguments(each, words)) for each, words in story.steps]
    c, d, q, r = (FreshConst(sort_of(kind)) for kind in (Campaign, Campaign, Quorum, Quorum))
    chosen = [c, d, q, r, model.voters(FIRST_LIST), *(value for _, values in calls for value in values)]
    hosts = Consts("a b c", sort_of(Voter))
    campaigns = [values[0] for each, values in calls if each is model.campaign]

    s = Lists(is_first=True, without=without, cast=[*hosts, *campaigns])
    confine(s, chosen, hosts, Consts(SETS, sort_of(Quorum)), campaigns)
    mean_what_names_say(s, campaigns, [value for value in chosen if value.sort() == sort_of(List)])
    model.assume(s)
    for each, values in calls:
        s.take(each, *values)
    return And(s.facts), Not(And(model.never_two(s, c, d, q, r), model.terms_rise(s, c, d, q)))
