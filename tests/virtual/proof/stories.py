"""Reads the stories of a model. They have this form in each stories.txt:

    story TITLE
    without RULE: BUG
        STEP ARGUMENT ...; STEP ARGUMENT ...

Each "without" says that the story breaks a theorem if the model lacks that rule, and names the bug in
tests/virtual/mutants/bugs/ that takes the rule out of the real code. A story with no such line is harmless. A step is
one of the model, or a shorthand of its play.py. Z3 chooses all times and terms, and each argument that is left out.
"""

import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from z3 import Const, Distinct, FreshConst, Or

from logic import Machine, Step, Value, parameters
from quorums import member

Shorthand = Callable[..., str]  # It gets the arguments of a story, and spells out the steps.

_numbers = count()


@dataclass
class Story:
    title: str
    bugs: dict[str, str]  # For each rule that the story takes out.
    steps: list[tuple[Step, list[str]]]


def new_name() -> str:
    """For a message that a shorthand sends and receives."""
    return f"m{next(_numbers)}"


def read_steps(text: str, steps: list[Step], shorthands: list[Shorthand]) -> Iterator[tuple[Step, list[str]]]:
    step_of = {each.__name__: each for each in steps}
    shorthand_of = {each.__name__: each for each in shorthands}
    for name, *words in filter(None, map(str.split, re.split("[;\n]", text))):
        if name in shorthand_of:
            yield from read_steps(shorthand_of[name](*words), steps, shorthands)
        elif name in step_of:
            yield step_of[name], words
        else:
            sys.exit(f"A story has {name}, which is no step. The steps are: {', '.join([*step_of, *shorthand_of])}")


def read_stories(file: Path, steps: list[Step], shorthands: list[Shorthand]) -> Iterator[Story]:
    _, *paragraphs = file.read_text(encoding="utf-8").split("\n\n")
    for paragraph in paragraphs:
        parts = re.fullmatch(r"story (.+)\n((?:without .+: \w+\n)*)((?: .+\n?)+)", paragraph)
        if not parts:
            sys.exit(f'{file}: expected "story TITLE", "without RULE: BUG" and indented steps in:\n{paragraph}')
        bugs = dict(re.findall(r"without (.+): (\w+)", parts[2]))
        yield Story(parts[1], bugs, list(read_steps(parts[3], steps, shorthands)))


def arguments(step: Step, words: list[str]) -> list[Value]:
    sorts = [each.sort() for each in parameters(step)]
    return [Const(words[i], sort) if i < len(words) else FreshConst(sort) for i, sort in enumerate(sorts)]


def confine(s: Machine, chosen: list[Value], voters: list[Value], quorums: list[Value], *others: list[Value]) -> None:
    """Each chosen value is one of the group of its sort. The name of a quorum spells its voters."""
    for group in voters, quorums, *others:
        s.need(Distinct(group))
        s.need(*(Or([value == each for each in group]) for value in chosen if value.sort() == group[0].sort()))
    s.need(*(member(v, quorum) == (str(v) in str(quorum)) for v in voters for quorum in quorums))
