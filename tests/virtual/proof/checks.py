"""What a model must bring, and the checks that each model gets."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

import z3

from logic import Flag, Kind, Machine, Part, Step, parameters, sort_of
from stories import Story

ROOT = Path(__file__).resolve().parents[3]

# The options of each attempt of Z3; the first answer other than `unknown` counts. `rlimit` limits the work of an
# attempt, and not its time, so a busy host changes no verdict.
Attempts = tuple[dict[str, int], ...]
ONE_ATTEMPT: Attempts = ({"rlimit": 50_000_000},)

Mistakes = Iterator[str]


@dataclass
class Canary:
    """Without this rule, this step must break this fact."""

    step: Step
    rule: str
    fact: str
    two_of: tuple[Kind, ...] = ()  # Z3 finds the example sooner if these kinds have only two values.


@dataclass
class Proof:
    state: type[Machine]
    assume: Step
    steps: list[Step]
    parts: list[Part]
    theorems: list[Callable[..., Flag]]
    stories: list[Story]
    # Gives the formulas for "the story happens without this rule" and for "a theorem is false at its end".
    play: Callable[[Story, str], tuple[Flag, Flag]]
    # The model takes these rules for granted, so no story can take them out. Each still needs its planted bug.
    assumed_rules: dict[str, str]
    canary: Canary
    arithmetic: dict[str, Flag] = field(default_factory=dict)  # Formulas that justify what the model assumes.
    # A lemma has the parameters of its step, and then free ones. Z3 proves each of its facts before it may use it.
    lemmas: dict[Step, Part] = field(default_factory=dict)
    attempts: Attempts = ONE_ATTEMPT  # For what concerns the invariant.
    has_guards: bool = True  # tests/virtual/guards/ checks its rules in the simulator.

    def begin(self, is_first: bool = False, without: str = "") -> Machine:
        s = self.state(is_first, without)
        self.assume(s)
        return s


def expect(verdict: z3.CheckSatResult, formulas: list[Flag], mistake: str,
           attempts: Attempts = ONE_ATTEMPT) -> Mistakes:
    for options in attempts:
        solver = z3.SimpleSolver()
        solver.set(ctrl_c=False, **options)
        solver.add(formulas)
        found = solver.check()
        if found != z3.unknown:
            if found != verdict:
                yield mistake
            return
    yield f"Z3 could not decide whether {mistake}"


def invariant(proof: Proof, s: Machine) -> dict[str, Flag]:
    facts = {}
    for part in proof.parts:
        variables = parameters(part)
        for number, fact in enumerate(part(s, *variables), 1):
            facts[f"fact {number} of {part.__name__}"] = z3.ForAll(variables, fact)
    return facts


def is_true(formula: Flag) -> Mistakes:
    yield from expect(z3.unsat, [z3.Not(formula)], "the formula can be false")


def holds_at_first(proof: Proof) -> Mistakes:
    s = proof.begin(is_first=True)
    for name, fact in invariant(proof, s).items():
        yield from expect(z3.unsat, [*s.facts, z3.Not(fact)], f"{name} can be false", proof.attempts)


def keeps_invariant(proof: Proof, step: Step) -> Mistakes:
    s = proof.begin()
    before = invariant(proof, s)
    lemma = proof.lemmas.get(step)
    values = [z3.FreshConst(each.sort()) for each in parameters(lemma or step)]
    arguments, free = values[:len(parameters(step))], values[len(parameters(step)):]
    helps = list(lemma(s, *values)) if lemma else []
    s.take(step, *arguments)
    known = [z3.And(*before.values(), *s.facts)]
    for number, fact in enumerate(helps):
        yield from expect(z3.unsat, [*known, *helps[:number], z3.Not(fact)],
                          f"fact {number + 1} of the lemma can be false", proof.attempts)
    known += [z3.ForAll(free, fact) for fact in helps]  # Nothing else that is known speaks of the free parameters.
    for name, fact in invariant(proof, s).items():
        if not fact.eq(before[name]):
            yield from expect(z3.unsat, [*known, z3.Not(fact)], f"the step can break {name}", proof.attempts)


def follows(proof: Proof, theorem: Callable[..., Flag]) -> Mistakes:
    s = proof.begin()
    denial = z3.Not(theorem(s, *parameters(theorem)))
    yield from expect(z3.unsat, [*invariant(proof, s).values(), *s.facts, denial], "the theorem can be false",
                      proof.attempts)


def can_fail(proof: Proof) -> Mistakes:
    """A prover that finds nothing may be blind, for example if the assumptions and the invariant contradict."""
    canary = proof.canary
    s = proof.begin(without=canary.rule)
    before = invariant(proof, s)
    s.take(canary.step, *(z3.FreshConst(each.sort()) for each in parameters(canary.step)))
    for kind in canary.two_of:
        one, other = z3.FreshConst(sort_of(kind)), z3.FreshConst(sort_of(kind))
        s.need(s.every(kind, lambda each: z3.Or(each == one, each == other)))
    yield from expect(z3.sat, [*before.values(), *s.facts, z3.Not(invariant(proof, s)[canary.fact])],
                      f"the proof overlooks that {canary.rule} is missing", proof.attempts)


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
    taken = max(({step for step, _ in story.steps} for story in proof.stories if not story.bugs), key=len, default=())
    for step in proof.steps:
        functions = re.findall(r"`(\w+::\w+)`", step.__doc__ or "")
        yield from (f"{step.__name__} names {name}, which is gone" for name in functions if f"{name}(" not in source)
        if not functions:
            yield f"{step.__name__} names no function of protocol/"
        if step not in taken:
            yield f"one harmless story must take every step, but the fullest one lacks {step.__name__}"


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


def guards_are_listed(proof: Proof) -> Mistakes:
    rows = re.findall(r"(?m)^\|[^|]*\|([^|]*)\|([^|]*)\|$", text_of("docs/internals/verification.md"))
    by_simulator, by_test = (" ".join(column) for column in zip(*rows))
    planted = text_of("tests/virtual/mutants/bugs/*.txt")
    guards = {rule: [story.bugs[rule] for story in proof.stories if rule in story.bugs]
              for story in proof.stories for rule in story.bugs}
    for guard, bugs in sorted(guards.items()):
        is_checked = all(re.search(rf"bug {bug}\n.*\ncaught in gate-", planted) for bug in bugs)
        if f"`{guard}`" not in (by_simulator if is_checked else by_test):
            yield f"verification.md must list {guard} for {'the simulator' if is_checked else 'only a rule test'}"


def checks_of(proof: Proof) -> Iterator[tuple[str, Callable[[], Mistakes]]]:
    for name, formula in proof.arithmetic.items():
        yield f"arithmetic: {name}", partial(is_true, formula)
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
    if proof.has_guards:
        yield "check: the manual says for each guard whether the simulator checks it", partial(guards_are_listed, proof)
