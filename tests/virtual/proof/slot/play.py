"""Turns a story of one slot into formulas about a mesh of three voters."""

from pathlib import Path

from z3 import And, Consts, Not

from logic import Flag, sort_of
from quorums import Quorum, Voter
from slot import model
from stories import Story, arguments, confine, new_name, read_stories


def confirm(v: str, c: str) -> str:
    answer = new_name()
    return f"learn {v} {c}; record {v} {c}; answer {v} {answer}; count_answer {c} {answer}"


def run(c: str, v: str, w: str) -> str:
    return f"confirm {v} {c}; confirm {w} {c}; start {c}"


def fetch(v: str, other: str) -> str:
    answer = new_name()
    return f"answer {other} {answer}; copy {v} {answer}"


STORIES = list(read_stories(Path(__file__).with_name("stories.txt"), model.STEPS, [confirm, run, fetch]))


def play(story: Story, without: str) -> tuple[Flag, Flag]:
    calls = [(step, arguments(step, words)) for step, words in story.steps]
    voters = Consts("a b c", sort_of(Voter))
    quorums = Consts("ab ac bc", sort_of(Quorum))
    claims = Consts("x y", sort_of(model.Claim))

    s = model.Slot(is_first=True, without=without, cast=[*voters, *quorums, *claims])
    confine(s, [value for _, values in calls for value in values], voters, quorums, claims)
    model.assume(s)
    for step, values in calls:
        s.take(step, *values)
    return And(s.facts), Not(model.starts_once(s, *claims))
