"""Reads the stories of both models, and turns a story into formulas about a mesh of three voters."""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from z3 import And, Const, Consts, Distinct, FreshConst, Not, Or

import model
import slot_model
from logic import Flag, Machine, Step, Value, parameters, sort_of
from state import NOBODY, Campaign, Life, Quorum, State, Voter, life, member

STEPS = {step.__name__: step for step in model.STEPS + slot_model.STEPS}
# {life} is the life of the campaign {1}, and {new} is a message that has no other name.
SHORTHANDS = {
    "vote": "judge {0} {1}; store {0}; grant {0} {1} {new}; count {1} {new}",
    "elect": "campaign {0}; vote {1} {0}; vote {2} {0}; win {0}",
    "renew": "publish {new} {1}; hear {0} {new}; support {0} {life} {new}; count {1} {new}",
    "confirm": "learn {0} {1}; record {0} {1}; answer {0} {new}; count_answer {1} {new}",
    "run": "confirm {1} {0}; confirm {2} {0}; start {0}",
    "fetch": "answer {1} {new}; copy {0} {new}",
}


@dataclass
class Story:
    title: str
    bugs: dict[str, str]  # For each rule that the story takes out.
    steps: list[tuple[Step, list[str]]]


def read_steps(text: str, numbers: Iterator[int]) -> Iterator[tuple[Step, list[str]]]:
    for name, *words in map(str.split, re.split("[;\n]", text.strip())):
        if name in SHORTHANDS:
            yield from read_steps(SHORTHANDS[name].format(*words, life=words[1][0].upper(), new=next(numbers)), numbers)
        elif name in STEPS:
            yield STEPS[name], words
        else:
            sys.exit(f"A story has {name}, which is no step. The steps are: {', '.join([*STEPS, *SHORTHANDS])}")


def read_stories(file: str) -> Iterator[Story]:
    _, *paragraphs = Path(__file__).with_name(file).read_text(encoding="utf-8").split("\n\n")
    for paragraph in paragraphs:
        parts = re.fullmatch(r"story (.+)\n((?:without .+: \w+\n)*)((?: .+\n?)+)", paragraph)
        if not parts:
            sys.exit(f'{file}: expected "story TITLE", "without RULE: BUG" and indented steps in:\n{paragraph}')
        yield Story(parts[1], dict(re.findall(r"without (.+): (\w+)", parts[2])), list(read_steps(parts[3], count())))


def arguments(step: Step, words: list[str]) -> list[Value]:
    sorts = [each.sort() for each in parameters(step)]
    return [Const(words[i], sort) if i < len(words) else FreshConst(sort) for i, sort in enumerate(sorts)]


def confine(s: Machine, chosen: list[Value], voters: list[Value], quorums: list[Value], *others: list[Value]) -> None:
    """Each chosen value is one of the group of its sort. The name of a quorum spells its voters."""
    for group in voters, quorums, *others:
        s.need(Distinct(group))
        s.need(*(Or([value == each for each in group]) for value in chosen if value.sort() == group[0].sort()))
    s.need(*(member(v, quorum) == (str(v) in str(quorum)) for v in voters for quorum in quorums))


def play_election(story: Story, without: str) -> tuple[Flag, Flag]:
    """The formulas for "the story happens" and for "a theorem is false at its end"."""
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


def play_slot(story: Story, without: str) -> tuple[Flag, Flag]:
    """The same for the model of a slot."""
    calls = [(step, arguments(step, words)) for step, words in story.steps]
    voters = Consts("a b c", sort_of(Voter))
    quorums = Consts("ab ac bc", sort_of(Quorum))
    claims = Consts("x y", sort_of(slot_model.Claim))

    s = slot_model.Slot(is_first=True, without=without, cast=[*voters, *quorums, *claims])
    confine(s, [value for _, values in calls for value in values], voters, quorums, claims)
    slot_model.assume(s)
    for step, values in calls:
        s.take(step, *values)
    return And(s.facts), Not(slot_model.starts_once(s, *claims))
