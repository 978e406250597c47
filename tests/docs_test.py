#!/usr/bin/env python3
"""Keeps the manual true: the commands of the README, examples that fit the shipped configurations, links, the index.

Usage: /usr/bin/python3 tests/docs_test.py build/dev
"""

import os
import re
import shlex
import subprocess
import sys
import tomllib
from pathlib import Path

from tidy_test import FOLDERS, ROOT, files, read, report


def refusals():
    """docs/sessions.md explains each reason of the table."""
    for reason in re.findall(r'\{"(\w+)", RefusalKind::', read("protocol/refusals.hpp")):
        if f"`{reason}`" not in read("docs/sessions.md"):
            yield f"docs/sessions.md does not explain the refusal {reason}"


def readme(build):
    if not (ROOT / "README.md").exists():
        yield "README.md does not exist"
        return
    for block in re.findall(r"(?ms)^```\w*\n(.*?)^```", read("README.md")):
        for line in block.splitlines():
            line = re.sub(r"^\s*\$\s+", "", line).strip()
            if re.match(r"(tools/|build/\w+/bin/|bellwetherd? )", line):
                yield from readme_command(line, build)


def readme_command(line, build):
    words = shlex.split(line.split(" | ")[0], comments=True)
    program = re.sub(r"^(build/\w+/bin/|(?=bellwether))", build.as_posix() + "/bin/", words[0])
    path = ROOT / program
    if not path.is_file() or not os.access(path, os.X_OK):
        yield f"README.md: {words[0]} does not exist: {line}"
        return
    command = [str(path)]
    if path.name == "bellwether" and len(words) > 1 and re.fullmatch(r"[a-z-]+", words[1]):
        command.append(words[1])  # The subcommand's own help.
    done = subprocess.run(
        [*command, "--help"], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=30,
        check=False)
    if done.returncode != 0:
        yield f"README.md: {' '.join(command[1:] or [words[0]])} --help fails: {line}\n{done.stderr.rstrip()}"
        return
    for option in re.findall(r"(?<!\S)--[a-z][a-z-]*", line.split(" -- ")[0].split(" | ")[0]):
        if option not in done.stdout:
            yield f"README.md: {words[0]} knows no {option}: {line}"
    for word in words[1:]:
        if word.startswith("configs/") and not (ROOT / word).exists():
            yield f"README.md: {word} does not exist: {line}"


# A run directory of tools/mesh.sh as an example names it: <cluster>, run, <cluster>, <node>.
MESH_PATH = re.compile(r"bellwether-mesh-\$UID/([\w-]+)(?:/(?:run|state)(?:/([\w-]+)(?:/([\w-]+))?)?)?")


def shipped_meshes():
    """The nodes of each cluster in configs/."""
    meshes = {}
    for path in sorted((ROOT / "configs").glob("*.toml")):
        config = tomllib.loads(path.read_text(encoding="utf-8"))
        meshes[config["cluster"]] = {node["name"] for node in config["node"]}
    return meshes


def wrong_mesh_paths(text, meshes):
    for match in MESH_PATH.finditer(text):
        cluster, again, node = match.groups()
        if cluster not in meshes or again not in (None, cluster):
            yield f"{match.group()}: no file in configs/ is of that cluster"
        elif node and node not in meshes[cluster]:
            yield f"{match.group()}: {cluster} has no node {node}"


def examples():
    meshes = shipped_meshes()
    pages = ["README.md", *files(".md", folders=("docs",))]
    for path in [*files(".cpp", ".sh", ".py", folders=("node", "client", "tools")), *pages]:
        text = read(path)
        yield from (f"{path}: {mistake}" for mistake in wrong_mesh_paths(text, meshes))
        for config in re.findall(r"(?<![\w/.])configs/[\w-]+\.toml", text):
            if not (ROOT / config).exists():
                yield f"{path}: {config} does not exist"


def prose_of(page):
    return re.sub(r"(?ms)^ *```.*?^ *```", "", read(page))


def anchors_of(page):
    """As GitHub makes them of the headings."""
    headings = re.findall(r"(?m)^#+ (.*)", prose_of(page))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def dead_links(page, text):
    for link in re.findall(r'(?:\]\(|<img src=")(?!\w+://)([^)"\s]+)', text):
        name, _, anchor = link.partition("#")
        target = os.path.normpath(os.path.join(os.path.dirname(page), name)) if name else page
        if not (ROOT / target).exists():
            yield f"{page}: {link}: no such file"
        elif anchor and anchor not in anchors_of(target):
            yield f"{page}: {link}: no such heading"


def links():
    """Those of the pages, and the pages that programs and comments name."""
    readmes = [path.relative_to(ROOT).as_posix() for path in (*ROOT.glob("*.md"), *ROOT.glob("client/*/README.md"))]
    for page in [*sorted(readmes), *files(".md", folders=("docs",))]:
        yield from dead_links(page, prose_of(page))
    for path in files(".hpp", ".cpp", ".sh", ".py", ".toml", ".yml", folders=(*FOLDERS, "configs", "packaging")):
        for link in re.findall(r"\bdocs/[\w/-]+\.md(?:#[\w-]+)?", read(path)):
            yield from (f"{path}: {link} does not exist" for _ in dead_links("README.md", f"]({link})"))


def index():
    """It lists every page, and each page of the guide names the next."""
    text = read("docs/README.md")
    for page in files(".md", folders=("docs",)):
        if page != "docs/README.md" and f"]({page.removeprefix('docs/')})" not in text:
            yield f"docs/README.md does not list {page}"
    guide = re.findall(r"(?m)^\| \d\. \[.*?\]\((.*?)\)", text)
    if not guide:
        yield "docs/README.md has no guide"
    for page, following in zip(guide, guide[1:]):
        if re.findall(r"(?m)^Next: \[.*?\]\((.*?)\)", read(f"docs/{page}")) != [following]:
            yield f"docs/{page} must name {following} in one line that begins with Next:"


def the_rules_see():
    """A check that finds nothing may be blind."""
    meshes = {"five": {"alpha"}}
    for path, wrong in (("five/run/five/alpha", False), ("five", False), ("demo/run", True), ("five/run/demo", True),
                        ("five/run/five/zulu", True)):
        if bool(list(wrong_mesh_paths(f"--run-dir /tmp/bellwether-mesh-$UID/{path} --for 60s", meshes))) != wrong:
            yield f"{'not ' if wrong else ''}found: {path}"
    for link, dead in (("../run.md", False), ("run.md", True), ("#liveness-goals", False), ("../run.md#no", True)):
        if bool(list(dead_links("docs/internals/rules.md", f"[text]({link})"))) != dead:
            yield f"{'not ' if dead else ''}found: {link}"


def main():
    if len(sys.argv) != 2:
        print(__doc__.strip(), file=sys.stderr)
        return 2
    return report({
        "the rules see": the_rules_see(),
        "refusals": refusals(),
        "README": readme(Path(sys.argv[1]).resolve()),
        "examples": examples(),
        "links": links(),
        "index": index(),
    })


if __name__ == "__main__":
    sys.exit(main())
