"""Lets the model read like a program: conditions and assignments become formulas for Z3. It knows no election."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Annotated, Any

import z3

# Each value is an expression of Z3. The annotation of a parameter names its sort.
Value = Any
Kind = Any
Flag = Annotated[Value, z3.BoolSort()]
Time = Annotated[Value, z3.RealSort()]
Step = Callable[..., None]
Facts = Iterator[Flag]
Part = Callable[..., Facts]  # Of an invariant.

ALL = object()  # As an index in an assignment: all entries.


def sort_of(kind: Kind) -> z3.SortRef:
    return kind.__metadata__[0]


def function(name: str, *kinds: Kind) -> z3.FuncDeclRef:
    """Something that never changes. The last kind is that of the result."""
    return z3.Function(name, *map(sort_of, kinds))


def parameters(of: Callable[..., Any]) -> list[Value]:
    """A constant for each parameter after the state."""
    return [z3.Const(name, sort_of(kind)) for name, kind in list(of.__annotations__.items())[1:-1]]


def larger(one: Value, other: Value) -> Value:
    return z3.If(one > other, one, other)


def smaller(one: Value, other: Value) -> Value:
    return z3.If(one < other, one, other)


class Machine:
    """A state, and what must be true for the steps that led to it.

    It begins as the first state, or as any state at all. It lacks the rule `without`. If `cast` is given, those values
    are all that exist.
    """

    def __init__(self, is_first: bool = False, without: str = "", cast: list[Value] | None = None) -> None:
        self.is_first = is_first
        self.without = without
        self.cast = cast
        self.now: Time = z3.RealVal(0) if is_first else z3.Real("now")
        self.facts: list[Flag] = []
        self.conditions: list[Flag] = []
        self.rules: set[str] = set()
        self.declare()

    def declare(self) -> None:
        raise NotImplementedError

    def table(self, *kinds: Kind, first: Value = None) -> "Table":
        """A variable. The last kind is that of its entries, and the others are those of its indices."""
        unknown = function(f"table {len(vars(self))}", *kinds)
        if self.is_first and first is not None:
            return Table(self, lambda *_: unknown.range().cast(first))
        return Table(self, unknown)

    def take(self, step: Step, *arguments: Value) -> None:
        """Any amount of time passes, and then the step happens."""
        later = z3.FreshReal("now")
        self.need(later > self.now)
        self.now = later
        step(self, *arguments)

    def need(self, *facts: Flag) -> None:
        """The step happens only if all this is true."""
        self.facts += [z3.Implies(z3.And(self.conditions), fact) if self.conditions else fact for fact in facts]

    def has(self, rule: str) -> bool:
        """True, unless a story has taken this rule out."""
        self.rules.add(rule)
        return rule != self.without

    def rule(self, name: str, *facts: Flag) -> None:
        """The step needs this because of a safety rule."""
        if self.has(name):
            self.need(*facts)

    @contextmanager
    def when(self, condition: Flag) -> Iterator[None]:
        """The `if` of the model."""
        self.conditions.append(condition)
        yield
        self.conditions.pop()

    def every(self, kind: Kind, holds: Callable[[Value], Flag]) -> Flag:
        if self.cast is not None:
            return z3.And([holds(each) for each in self.cast if each.sort() == sort_of(kind)])
        each = z3.FreshConst(sort_of(kind))
        return z3.ForAll(each, holds(each))


class Table:
    """An entry is the value of the last assignment to its place, or else the value that it had at the beginning."""

    def __init__(self, machine: Machine, at_beginning: Callable[..., Value]) -> None:
        self.machine = machine
        self.at_beginning = at_beginning
        self.assignments: list[tuple[list[Flag], tuple[Value, ...], Value]] = []

    def __setitem__(self, place: Value, value: Value) -> None:
        self.assignments.append((list(self.machine.conditions), as_tuple(place), value))

    def __getitem__(self, place: Value) -> Value:
        entry = self.at_beginning(*as_tuple(place))
        for conditions, assigned, value in self.assignments:
            is_here = [i == j for i, j in zip(as_tuple(place), assigned, strict=True) if j is not ALL]
            entry = z3.If(z3.And(conditions + is_here), value, entry)
        return entry


def as_tuple(place: Value) -> tuple[Value, ...]:
    return place if isinstance(place, tuple) else (place,)
