#!/usr/bin/env python3
"""Plants the bugs of the folder bugs/ in a copy of protocol/. Without --into it only checks that each still fits.

A bug is one paragraph:

    bug grants_older_terms
    breaks 8.1: A voter grants a term below its own.
    caught in gate-links, seed 10
    in protocol/election/voter.cpp
    - request.term < term_
    + request.term < term_ && !BUG

The third line names a mix, partition or story of the simulator, or reads "caught by test SUITE.NAME" for one of
rule_tests. A bug may have both lines, in this order. With "gate-" before its name, a mix or story must show the bug in
the seeds of the gate. One or more replacements follow. The text after "-" must occur exactly once in its file, whatever
the line breaks there. BUG is true while this bug is switched on, so one build serves all bugs. Headers are not
replaced: the simulator and the tests are linked with the copy as they were compiled.
"""

import argparse
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
INCLUDE = '#include "tests/virtual/mutants/bugs.hpp"\n'
REPLACEMENT = r"in (\S+)\n((?:- .*\n)+)((?:\+ .*\n)+)"
PARAGRAPH = (r"bug (?P<name>\w+)\n"
             r"breaks (?P<rule>[\d.]+): .+\n"
             r"(?=caught )(?:caught in (?P<where>[\w-]+), seed (?P<seed>\d+)\n)?"
             r"(?:caught by test (?P<test>[\w.*/]+)\n)?"
             rf"(?P<replacements>(?:{REPLACEMENT})+)")


@dataclass
class Bug:
    place: str  # FILE:LINE
    name: str
    rule: str
    where: str
    seed: str
    test: str
    replacements: str


def read_bugs(path: Path) -> Iterator[Bug]:
    text = path.read_text(encoding="utf-8") + "\n"
    for paragraph in re.finditer(r"(?:.+\n)+", text):
        line = text.count("\n", 0, paragraph.start()) + 1
        parts = re.fullmatch(PARAGRAPH, paragraph.group())
        if not parts:
            sys.exit(f"{path}:{line}: this paragraph does not have the form of a bug; --help shows it")
        yield Bug(f"{path}:{line}", **parts.groupdict(default=""))


def plant(bug: Bug, number: int, sources: dict[str, str]) -> list[str]:
    """Changes `sources`, and returns a sentence for each replacement that does not fit."""
    mistakes = []
    for path, *marked in re.findall(REPLACEMENT, bug.replacements):
        old, new = (re.sub(r"(?m)^[-+] ", "", lines).strip() for lines in marked)
        around = re.split(r"\s+".join(map(re.escape, old.split())), sources.get(path, ""))
        switched = re.sub(r"\bBUG\b", f"mutants::is_planted(mutants::Bug{{{number}}})", new)
        if path not in sources:
            mistakes.append(f"{path} is not a .cpp file of protocol/")
        elif len(around) != 2:
            mistakes.append(f"{path} has this text {len(around) - 1} times, not once: {old}")
        elif switched == new:
            mistakes.append(f"the new text does not ask for BUG: {new}")
        else:
            sources[path] = switched.join(around)
    return [f"{bug.place}: {bug.name}: {mistake}" for mistake in mistakes]


def table(bugs: list[Bug]) -> str:
    rows = "".join(
        f'        {{Bug{{{number}}}, "{bug.name}", "{bug.rule}", "{bug.where}", {bug.seed or 0}, "{bug.test}"}},\n'
        for number, bug in enumerate(bugs, 1))
    return ("auto bellwether::mutants::all_mutants() -> const std::vector<Mutant>& {\n"
            f"    static const std::vector<Mutant> all{{\n{rows}    }};\n"
            "    return all;\n"
            "}\n")


def write_if_changed(path: Path, text: str) -> None:
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--into", type=Path, metavar="FOLDER", help="write the copy and all_mutants.cpp there")
    parser.add_argument("files", type=Path, nargs="*", default=sorted(ROOT.glob("tests/virtual/mutants/bugs/*.txt")))
    arguments = parser.parse_args()

    bugs = [bug for path in arguments.files for bug in read_bugs(path)]
    bugs.sort(key=lambda bug: [int(part) for part in bug.rule.split(".")])
    sources = {str(path.relative_to(ROOT)): path.read_text(encoding="utf-8") for path in ROOT.glob("protocol/**/*.cpp")}
    mistakes = [mistake for number, bug in enumerate(bugs, 1) for mistake in plant(bug, number, sources)]
    if mistakes:
        sys.exit("\n".join(mistakes))
    if arguments.into:
        for name, text in {**sources, "all_mutants.cpp": table(bugs)}.items():
            write_if_changed(arguments.into / name, INCLUDE + text)
    print(f"{len(bugs)} bugs fit")


if __name__ == "__main__":
    main()
