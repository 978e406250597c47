#!/usr/bin/python3 -B
"""Proves the theorems of model.py and slot_model.py with Z3, and plays the stories that show what each rule is for.

docs/internals/verification.md#the-proof says what that means. Exit status: 0 all passed, 1 not all, 2 a bad call.
"""

import argparse
import multiprocessing
import os
import re
import signal
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

try:
    import z3
except ImportError:
    sys.exit("prove.py needs Z3 for /usr/bin/python3: apt install python3-z3")

import invariant as election_invariant
import model
import slot_invariant
import slot_model
from logic import Flag, Machine, Part, Step, parameters
from state import State
from stories import Story, play_election, play_slot, read_stories

ROOT = Path(__file__).resolve().parents[3]
WORK_LIMIT = 50_000_000  # Z3 counts its work, and not the time, so a busy host changes no verdict.


@dataclass
class Proof:
    state: type[Machine]
    assume: Step
    steps: list[Step]
    parts: list[Part]
    theorems: list[Callable[..., Flag]]
    stories: list[Story]
    play: Callable[[Story, str], tuple[Flag, Flag]]
    # The model takes these rules for granted, so no story can take them out. Each still needs its planted bug.
    assumed_rules: dict[str, str]
    canary: tuple[Step, str, str]  # Without this rule, this step must break this fact.

    def begin(self, is_first: bool = False, without: str = "") -> Machine:
        s = self.state(is_first, without)
        self.assume(s)
        return s


ELECTION = Proof(
    State, model.assume, model.STEPS, election_invariant.PARTS, [model.never_two, model.terms_rise],
    list(read_stories("stories.txt")), play_election,
    assumed_rules={
        "10.2 the latest deadline is remembered": "forgets_longer_deadline",
        "13.2 a quarantine keeps the votes": "forgets_in_quarantine",
        "17.4 a dead program has stopped": "forks_not_awaited",
        "17.4 a program that answers has stopped": "old_answer_releases",
    },
    canary=(model.run_out, "3.2 whole promise", "fact 1 of support_binds"))
SLOT = Proof(
    slot_model.Slot, slot_model.assume, slot_model.STEPS, slot_invariant.PARTS, [slot_model.starts_once],
    list(read_stories("slot_stories.txt")), play_slot,
    assumed_rules={"19.4 only an unused token is given back": "silence_gives_a_slot_back"},
    canary=(slot_model.withdraw, "19.4 not started", "fact 4 of starts_had_no_rival"))

Mistakes = Iterator[str]


def expect(verdict: z3.CheckSatResult, formulas: list[Flag], mistake: str) -> Mistakes:
    solver = z3.SimpleSolver()
    solver.set(rlimit=WORK_LIMIT, ctrl_c=False)
    solver.add(formulas)
    found = solver.check()
    if found == z3.unknown:
        yield f"Z3 could not decide whether {mistake}"
    elif found != verdict:
        yield mistake


def invariant(proof: Proof, s: Machine) -> dict[str, Flag]:
    facts = {}
    for part in proof.parts:
        variables = parameters(part)
        for number, fact in enumerate(part(s, *variables), 1):
            facts[f"fact {number} of {part.__name__}"] = z3.ForAll(variables, fact)
    return facts


def clocks_fit() -> Mistakes:
    yield from expect(z3.unsat, [z3.Not(model.clocks(*z3.Reals("d rho")))], "the clocks can break their bounds")


def holds_at_first(proof: Proof) -> Mistakes:
    s = proof.begin(is_first=True)
    for name, fact in invariant(proof, s).items():
        yield from expect(z3.unsat, [*s.facts, z3.Not(fact)], f"{name} can be false")


def keeps_invariant(proof: Proof, step: Step, without: str = "") -> Mistakes:
    s = proof.begin(without=without)
    before = invariant(proof, s)
    s.take(step, *(z3.FreshConst(each.sort()) for each in parameters(step)))
    known = z3.And(*before.values(), *s.facts)
    for name, fact in invariant(proof, s).items():
        if not fact.eq(before[name]):
            yield from expect(z3.unsat, [known, z3.Not(fact)], f"the step can break {name}")


def follows(proof: Proof, theorem: Callable[..., Flag]) -> Mistakes:
    s = proof.begin()
    denial = z3.Not(theorem(s, *parameters(theorem)))
    yield from expect(z3.unsat, [*invariant(proof, s).values(), *s.facts, denial], "the theorem can be false")


def can_fail(proof: Proof) -> Mistakes:
    """A prover that finds nothing may be blind."""
    step, rule, fact = proof.canary
    if f"the step can break {fact}" not in keeps_invariant(proof, step, rule):
        yield f"the proof does not notice that {rule} is missing"


def goes_as_told(proof: Proof, story: Story) -> Mistakes:
    happens, does_harm = proof.play(story, "")
    yield from expect(z3.unsat, [happens, does_harm], "the story does harm with all rules")
    for rule in story.bugs:
        yield from expect(z3.sat, [*proof.play(story, rule)], f"the story is impossible or harmless without {rule}")
    if not story.bugs:
        yield from expect(z3.sat, [happens], "the story is impossible")


def text_of(pattern: str) -> str:
    return "\n".join(path.read_text(encoding="utf-8") for path in ROOT.glob(pattern))


def steps_are_covered(proof: Proof) -> Mistakes:
    source = text_of("protocol/**/*.cpp")
    taken = {step for story in proof.stories if not story.bugs for step, _ in story.steps}
    for step in proof.steps:
        functions = re.findall(r"`(\w+::\w+)`", step.__doc__ or "")
        yield from (f"{step.__name__} names {name}, which is gone" for name in functions if f"{name}(" not in source)
        if not functions:
            yield f"{step.__name__} names no function of protocol/"
        if step not in taken:
            yield f"no harmless story takes the step {step.__name__}"


def rules_are_covered(proof: Proof) -> Mistakes:
    s = proof.begin()
    for step in proof.steps:
        s.take(step, *parameters(step))
    safety_rules = re.findall(r"- \*\*([\d.]+)\*\*", text_of("docs/internals/protocol.md"))
    safety_rules += re.findall(r"- \*\*([\d.]+)\*\* \*\(safety\)\*", text_of("docs/internals/rules.md"))
    planted = text_of("tests/virtual/mutants/bugs/*.txt")
    bugs = {rule: bug for story in proof.stories for rule, bug in story.bugs.items()} | proof.assumed_rules
    for rule in sorted({*s.rules, *proof.assumed_rules}):
        number = rule.split()[0]
        if number not in safety_rules:
            yield f"{number} is neither in protocol.md, nor marked as a safety rule in rules.md"
        if rule not in bugs:
            yield f"no story takes out {rule}"
        elif f"bug {bugs[rule]}\nbreaks {number}:" not in planted:
            yield f"tests/virtual/mutants/bugs/ has no bug {bugs[rule]} that breaks {number}"


def checks_of(proof: Proof) -> Iterator[tuple[str, Callable[[], Mistakes]]]:
    yield "start: the invariant holds", partial(holds_at_first, proof)
    for step in proof.steps:
        yield f"step: {step.__name__} keeps the invariant", partial(keeps_invariant, proof, step)
    for theorem in proof.theorems:
        yield f"theorem: {theorem.__name__} follows from the invariant", partial(follows, proof, theorem)
    for story in proof.stories:
        yield f"story: {story.title}", partial(goes_as_told, proof, story)
    yield "check: the proof fails without a rule", partial(can_fail, proof)
    yield "check: each step can happen, and names its code", partial(steps_are_covered, proof)
    yield ("check: each rule is a safety rule, has a planted bug, and has a story or is assumed",
           partial(rules_are_covered, proof))


CHECKS: dict[str, Callable[[], Mistakes]] = {
    "clocks: a promise outlasts its count": clocks_fit,
    **{f"election {name}": check for name, check in checks_of(ELECTION)},
    **{f"slot {name}": check for name, check in checks_of(SLOT)},
}


def run(name: str) -> list[str]:
    return list(CHECKS[name]())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("texts", nargs="*", metavar="TEXT", help='run only the checks with it, such as "step: judge"')
    texts = parser.parse_args().texts or [""]
    for text in texts:
        if not any(text in name for name in CHECKS):
            parser.error(f'no check has "{text}" in its name. The checks are:\n' + "\n".join(CHECKS))
    names = [name for name in CHECKS if any(text in name for text in texts)]

    # Ctrl-C ends all processes at once, also in the middle of a search.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    failed = 0
    # The search of Z3 depends on what its process has done before, so each check gets a new process.
    with multiprocessing.get_context("fork").Pool(len(os.sched_getaffinity(0)), maxtasksperchild=1) as pool:
        for name, mistakes in zip(names, pool.imap(run, names)):
            print(f"{'FAILED' if mistakes else 'ok':6} {name}", *mistakes, sep="\n         ", flush=True)
            failed += bool(mistakes)
    print(f"{len(names) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
