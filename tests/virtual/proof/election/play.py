"""Turns a story of one election into formulas about a mesh of three voters."""

from pathlib import Path

from z3 import And, Const, Consts, FreshConst, Not

from election import model
from election.state import NOBODY, Campaign, Life, State, life
from logic import Flag, sort_of
from quorums import Quorum, Voter
from stories import Story, arguments, confine, new_name, read_stories


def vote(v: str, c: str) -> str:
    ack = new_name()
    return f"judge {v} {c}; store {v}; grant {v} {c} {ack}; count {c} {ack}"


def elect(c: str, v: str, w: str) -> str:
    return f"campaign {c}; vote {v} {c}; vote {w} {c}; win {c}"


def renew(v: str, c: str) -> str:
    name = new_name()
    return f"publish {name} {c}; hear {v} {name}; support {v} {c[0].upper()} {name}; count {c} {name}"


STORIES = list(read_stories(Path(__file__).with_name("stories.txt"), model.STEPS, [vote, elect, renew]))


def play(story: Story, without: str) -> tuple[Flag, Flag]:
    calls = [(step, arguments(step, words)) for step, words in story.steps]
    c, d, q, r = (FreshConst(sort_of(kind)) for kind in (Campaign, Campaign, Quorum, Quorum))
    chosen = [c, d, q, r, *(value for _, values in calls for value in values)]
    voters = Consts("a b c", sort_of(Voter))
    quorums = Consts("a b c" if without == "7.6 majority" else "ab ac bc", sort_of(Quorum))
    campaigns = [values[0] for step, values in calls if step is model.campaign]
    lives = Consts("A B C X Y", sort_of(Life))
    lives += [values[1] for step, values in calls if step in (model.restart, model.replace_disk)]

    s = State(is_first=True, without=without, cast=[*voters, *quorums, *campaigns, *lives])
    confine(s, chosen, voters, quorums, campaigns, [*lives, NOBODY])
    s.need(*(s.life[v] == x for v, x in zip(voters, lives)))
    s.need(*(life(each) == Const(str(each)[0].upper(), sort_of(Life)) for each in campaigns))
    model.assume(s)
    for step, values in calls:
        s.take(step, *values)
    return And(s.facts), Not(And(model.never_two(s, c, d, q, r), model.terms_rise(s, c, d, q)))
