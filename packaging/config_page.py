#!/usr/bin/python3
"""config_page.py VERSION <reference.toml: prints the man page of the configuration file.

Each comment of the reference describes the keys or the table below it. A key that is a comment itself is optional.
"""

import re
import sys
from collections.abc import Iterator

HEAD = r""".TH MESH.TOML 5 "" "bellwether {version}" "File Formats"
.nh
.ad l
.SH NAME
mesh.toml \- the configuration of a bellwether mesh
.SH SYNOPSIS
.I /etc/bellwether/mesh.toml
.SH DESCRIPTION"""
FOOT = r""".SH SEE ALSO
.BR bellwether\-init (1),
.BR bellwether\-check (1),
.BR bellwether\-reload (1),
.BR bellwetherd (8)"""

TABLE = re.compile(r"(?:# )?(\[+[\w.]+\]+)$")
KEY = re.compile(r'(# )?(\w+ = (?:".*"|\[.*\]|\{.*\}|\w+))$')


def roff(text: str) -> str:
    """Words in backquotes become bold."""
    text = text.replace("\\", r"\e").replace("-", r"\-").replace("~", r"\(ti").replace('"', r"\(dq")
    return r"\&" + re.sub(r"`([^`]*)`", r"\\fB\1\\fR", text)


def paragraphs(comment: list[str], separator: str) -> Iterator[str]:
    """An empty line of the comment parts them. An indented line is a command."""
    for number, paragraph in enumerate("\n".join(comment).split("\n\n")):
        if number:
            yield separator
        yield re.sub(r"(?m)^    (.*)", r".br\n    \1", roff(paragraph))


def body(lines: list[str]) -> Iterator[str]:
    comment: list[str] = []
    for line in lines:
        if table := TABLE.match(line):
            yield f".SH {table[1]}"
            yield from paragraphs(comment, ".PP") if comment else ()
        elif key := KEY.match(line):
            yield ".TP" if comment else ".PD 0\n.TP"
            yield rf"\fB{roff(key[2])}\fR" + (" (optional)" if key[1] else "")
            yield from paragraphs(comment, ".IP") if comment else [".PD"]
        elif line.startswith("#"):
            comment.append(line[2:])
            continue
        elif line:
            sys.exit(f"config_page.py: this line is no comment, table or key: {line}")
        elif comment:
            yield ".PP"
            yield from paragraphs(comment, ".PP")
        comment = []


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(HEAD.format(version=sys.argv[1]), *body(sys.stdin.read().splitlines()), FOOT, sep="\n")
