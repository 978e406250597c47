#!/usr/bin/python3 -B
"""help_page.py COMMAND SECTION VERSION <HELP: prints the man page of a program or subcommand.

It reads the layout that node/config/help_formatter.hpp gives to --help. The pages of the two main programs also take
sections of docs/programs.md, so that those facts have one source.
"""

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from config_page import roff

MANUAL = Path(__file__).parent.parent / "docs/programs.md"
# For each section of a man page, the headings of the manual whose text it gets.
FILES = ["Files", "Directories", "Where the manual is"]
FROM_MANUAL = {
    "bellwether": {"DESCRIPTION": ["`bellwether`"], "EXIT STATUS": ["Exit status of `bellwether`"],
                   "ENVIRONMENT": ["Environment of `bellwether`"], "FILES": FILES},
    "bellwetherd": {"DESCRIPTION": ["`bellwetherd`"], "SIGNALS": ["Signals"],
                    "EXIT STATUS": ["Exit status of `bellwetherd`"],
                    "ENVIRONMENT": ["Environment of `bellwetherd`"], "FILES": FILES},
}
ORDER = ("NAME", "SYNOPSIS", "DESCRIPTION", "SUBCOMMANDS", "OPTIONS", "SIGNALS", "EXIT STATUS", "ENVIRONMENT", "FILES",
         "EXAMPLES", "SEE ALSO")
RELATED = {"bellwether": "1", "mesh.toml": "5", "bellwetherd": "8"}
DESCRIPTION_COLUMN = 30

Sections = dict[str, list[str]]


def literal(text: str) -> str:
    """With the quotes that a shell understands, whatever the locale of the reader is."""
    return roff(text).replace("'", r"\(aq")


def paragraph(text: str) -> list[str]:
    return [".PP", literal(" ".join(text.split()))]


def entry(name: str, description: str) -> list[str]:
    return [".TP", literal(name), literal(" ".join(description.split()))]


def rows_of_help(lines: list[str]) -> Iterator[str]:
    """A name that reaches the column of the descriptions has a line of its own."""
    for row in re.split(r"\n(?=  \S)", "\n".join(lines)):
        end = DESCRIPTION_COLUMN if row[DESCRIPTION_COLUMN - 1] == " " else row.index("\n")
        yield from entry(f"`{row[:end].strip().replace(',-', ', -')}`", row[end:])


def sections_of_help(command: str, text: str) -> Sections:
    head, *blocks = re.split(r"\n\n+", text.rstrip())
    summary, usage = (" ".join(part.split()) for part in head.split("\nUsage: "))
    sections: Sections = {name: [] for name in ORDER}
    sections["NAME"] = [f"{command.replace(' ', '-')} - {summary.replace('`', '')}".replace("-", r"\-")]
    sections["SYNOPSIS"] = [literal(usage.replace(command, f"`{command}`", 1))]
    sections["DESCRIPTION"] = paragraph(f"{summary}.")
    prose = sections["DESCRIPTION"]
    for block in blocks:
        first, *rest = block.splitlines()
        if first.startswith("Example"):
            lines = [first.partition(":")[2].strip(), *(line.removeprefix("  ") for line in rest)]
            sections["EXAMPLES"] = [".nf", *map(literal, filter(None, lines)), ".fi"]
        elif first.endswith(":") and rest and rest[0].startswith("  "):
            section = sections["SUBCOMMANDS" if first.startswith("Subcommands") else "OPTIONS"]
            section += [] if first in ("Positionals:", "Options:", "Subcommands:") else [f".SS {first[:-1]}"]
            section += rows_of_help(rest)
        else:
            if block.startswith("Exit status: "):  # The paragraphs after it have further statuses.
                prose, block = sections["EXIT STATUS"], block.removeprefix("Exit status: ")
            prose += paragraph(block[0].upper() + block[1:])
    return sections


def without_links(markdown: str) -> str:
    """The reader of a man page gets the name of the file in place of the link."""
    def named(link: re.Match[str]) -> str:
        return f"{link[1]} ({os.path.normpath(f'docs/{link[2]}')})" if link[2] else link[1]

    return re.sub(r"\[([^\]]*)\]\(([^)#]*)[^)]*\)", named, markdown)


def rows_of_table(table: str) -> Iterator[str]:
    """The first cell is the name of an entry. A third one follows the heading of its column."""
    headings, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")] for line in table.splitlines())
    for name, description, *more in rows:
        yield from entry(name, description)
        for heading, cell in zip(headings[2:], more):
            yield from [".IP", literal(f"{heading.capitalize()}: {cell}")] if cell else []


def section_of_manual(headings: list[str], with_tables: bool) -> Iterator[str]:
    for heading in headings:
        found = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(.*?)(?=^#|\Z)", MANUAL.read_text(encoding="utf-8"))
        if not found:
            sys.exit(f"help_page.py: {MANUAL} has no heading {heading}")
        if heading != headings[0]:
            yield f".SS {heading}"
        for block in without_links(found[1]).strip().split("\n\n"):
            if not block.startswith("|"):
                yield from paragraph(block)
            elif with_tables:
                yield from rows_of_table(block)


def page(command: str, number: str, version: str, text: str) -> Iterator[str]:
    sections = sections_of_help(command, text)
    for name, headings in FROM_MANUAL.get(command, {}).items():
        # The tables of the description list the subcommands and options, which the help has, too.
        sections[name] = list(section_of_manual(headings, with_tables=name != "DESCRIPTION"))
    related = (f"`{name}`({each})" for name, each in RELATED.items() if name != command)
    sections["SEE ALSO"] = paragraph(", ".join(related))
    if command not in FROM_MANUAL:
        sections["EXIT STATUS"] = sections["EXIT STATUS"] or paragraph("See `bellwether`(1).")
        sections["SEE ALSO"] += paragraph("`bellwether`(1) says where the manual is, with its folder docs.")
    yield f'.TH {command.replace(" ", "-").upper()} {number} "" "bellwether {version}"\n.nh\n.ad l'
    for name, lines in sections.items():
        if lines:
            yield f".SH {name}"
            yield from lines[lines[0] == ".PP":]


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    print(*page(sys.argv[1], sys.argv[2], sys.argv[3], sys.stdin.read()), sep="\n")
