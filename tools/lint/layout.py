#!/usr/bin/env python3
"""Keeps the source in order: layers, banned calls, a test and a page for each finding.

Usage: tools/lint/layout.py [--headers BUILD]

--headers looks at nothing but whether each header compiles alone, with the flags of that build folder. That takes long.
"""

import concurrent.futures
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ("protocol", "node", "client", "tools", "tests")

# Who may include what of ours, as regular expressions on the included path.
LAYERS = {
    "protocol": r"protocol/",
    "node": r"(node|protocol)/|(build_version|page)\.hpp$",
    "client": r"(client|protocol)/",
    "tools": r"(tools|client|protocol)/|node/(config|health|os)/\w+\.hpp$|(build_version|page)\.hpp$",
    "tests": r"(tests|tools|client|node|protocol)/|build_version\.hpp$",
}

# Regular expression, what to do instead. Looked for in code, not in comments or strings.
BANNED_IN_PROTOCOL = {
    r"#\s*include\s*<(thread|mutex|condition_variable|future|fstream|iostream|random|filesystem|atomic)>":
        "protocol/ is pure: no thread, file, stream or dice",
    r"#\s*include\s*<(sys/|unistd|fcntl|time\.h|ctime|cstdio|csignal|zmq|spdlog|sqlite3)":
        "protocol/ does not meet the operating system",
    r"\b\w*_clock::now\b": "time comes in with the event",
    r"\bgetenv\b": "settings come in as Params",
    r"\b(rand|srand|random)\s*\(": "protocol/ draws no random number",
    r"\b(f|s|sn|v)?printf\s*\(": "protocol/ prints nothing; a Decision is data",
    r"\bstd::(cout|cerr|clog)\b": "protocol/ prints nothing; a Decision is data",
}
BANNED_EVERYWHERE = {
    r"(?<![\w.>])system\s*\(": "start processes without a shell",
    r"(?<![\w.>])(gets|strcpy|strcat|sprintf|vsprintf|strtok)\s*\(": "not bounded or not safe",
}
BANNED_OUTSIDE_SYSTEM_TESTS = {
    r"\busleep\b|\bsleep_for\b|\bsleep_until\b": "wait for what you wait for, with a deadline",
}
BANNED_IN_SCRIPTS = {
    r"\b(killall|pkill)\b": "end a process by its pid and start time",
}


def files(*suffixes: str, folders: Iterable[str] = FOLDERS) -> Iterator[str]:
    for folder in folders:
        for path in sorted((ROOT / folder).rglob("*")):
            if path.suffix in suffixes and path.is_file():
                yield path.relative_to(ROOT).as_posix()


def scripts() -> Iterator[str]:
    yield from files(".sh", ".py")
    if (ROOT / ".ci/run").exists():
        yield ".ci/run"


def read(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


# Raw strings, then comments, strings and characters; a digit separator is none of them.
NOT_CODE = re.compile(
    r'R"(?P<d>[^()\s]*)\(.*?\)(?P=d)"|//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|(?<![0-9a-fA-F])\'(?:\\.|[^\'\\\n])*\'',
    re.DOTALL)


def code_of(text: str) -> str:
    """The text without comments and strings, its lines where they were."""
    def blank(match: re.Match[str]) -> str:
        # The quoted name of an include is wanted.
        start = text.rfind("\n", 0, match.start()) + 1
        if re.match(r"\s*#\s*include\s*$", text[start:match.start()]):
            return match.group()
        return re.sub(r"[^\n]", " ", match.group())
    return NOT_CODE.sub(blank, text)


def matches(rules: dict[str, str], code: str, path: str) -> Iterator[str]:
    for pattern, instead in rules.items():
        for match in re.finditer(pattern, code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{path}:{line}: {match.group().strip()}: {instead}"


def is_other_interface(path: str, target: str) -> bool:
    """The two local interfaces know the session registry, but not each other; the registry knows neither."""
    own, other = os.path.dirname(path), os.path.dirname(target)
    return own in ("node/http", "node/local", "node/sessions") and other in {"node/http", "node/local"} - {own}


def is_above_mesh(path: str, target: str) -> bool:
    """The daemon of a worker is built on the connections of node/mesh/, which has the voter's side."""
    return path.startswith("node/mesh/") and target.startswith("node/workers/")


def layers() -> Iterator[str]:
    for path in files(".hpp", ".cpp"):
        folder = path.split("/")[0]
        for number, line in enumerate(code_of(read(path)).split("\n"), 1):
            include = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
            if not include:
                continue
            kind, target = include.groups()
            ours = (ROOT / target).exists() or target in ("build_version.hpp", "page.hpp")
            if kind == '"' and not ours:
                yield f'{path}:{number}: "{target}": ours are included by their path from the root; others in <>'
            elif kind == "<" and ours and "/" in target:
                yield f"{path}:{number}: <{target}>: ours are included in quotes"
            elif kind == '"' and (not re.match(LAYERS[folder], target) or is_other_interface(path, target)
                                  or is_above_mesh(path, target)):
                yield f"{path}:{number}: {folder}/ must not include {target}, see docs/internals/architecture.md"
            elif folder == "protocol" and kind == "<" and ("/" in target or target.endswith((".h", ".hpp"))):
                if not target.startswith("msgpack"):
                    yield f"{path}:{number}: protocol/ includes the standard library and msgpack only, not <{target}>"


def folders_of_protocol() -> Iterator[str]:
    """No file lies loose, and each folder includes only those before it."""
    listed = re.findall(r"set\(folders_for_\w+ (.*)\)", read("client/cmake/library.cmake"))
    order = [f"protocol/{folder}" for folder in " ".join(listed).split()]
    for path in sorted((ROOT / "protocol").iterdir()):
        if f"protocol/{path.name}" not in order:
            yield f"protocol/{path.name} is none of the folders that client/cmake/library.cmake lists"
    for place, folder in enumerate(order):
        for source in files(".hpp", ".cpp", folders=(folder,)):
            for target in re.findall(r'#\s*include\s*"([^"]+)"', code_of(read(source))):
                if os.path.dirname(target) not in order[:place + 1]:
                    yield f"{source} must not include {target}, see the order in client/cmake/library.cmake"


def finding_codes() -> Iterator[str]:
    """docs/findings.md explains each code, and a test names it in a string."""
    tests = "\n".join(read(path) for path in files(".cpp", ".py", folders=("tests",)) if "_test." in path)
    for code in re.findall(r'\{"(\w+)", +Severity::', read("protocol/findings/codes.hpp")):
        if f"`{code}`" not in read("docs/findings.md"):
            yield f"docs/findings.md does not explain the finding {code}"
        if not re.search(rf'("|(info|warning|critical) ){code}[":,]', tests):
            yield f"no test expects the finding {code}"


def banned_calls() -> Iterator[str]:
    for path in files(".hpp", ".cpp"):
        code = code_of(read(path))
        yield from matches(BANNED_EVERYWHERE, code, path)
        if path.startswith("protocol/"):
            yield from matches(BANNED_IN_PROTOCOL, code, path)
        if not path.startswith(("tests/system/", "tests/integration/")):  # There a sleep is the user's step.
            yield from matches(BANNED_OUTSIDE_SYSTEM_TESTS, code, path)
    for path in scripts():
        if path != "tools/lint/layout.py":
            yield from matches(BANNED_IN_SCRIPTS, re.sub(r"(?m)#.*$", "", read(path)), path)


def flags_by_folder(build: Path) -> dict[str, dict[str, list[str]]]:
    """The flags with which the build compiles a folder; of a folder without sources, none are known."""
    flags: dict[str, dict[str, list[str]]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        path = Path(entry["file"])
        if path.name.startswith("unity_"):  # Names the sources that it stands for.
            path = Path(re.findall(r'#include "([^"]+)"', path.read_text(encoding="utf-8"))[0])
        if ROOT not in path.parents or build in path.parents:
            continue
        words = shlex.split(entry["command"])
        kept = [words[0]]
        skip = False
        for word in words[1:]:
            if skip:
                skip = False
            elif word in ("-o", "-c", "-include"):  # The last one is of a precompiled header, which would help.
                skip = True
            else:
                kept.append(word)
        flags.setdefault(path.relative_to(ROOT).parts[0], {})[path.relative_to(ROOT).parent.as_posix()] = kept
    return flags


def headers_compile_alone(build: Path) -> Iterator[str]:
    """The build does not show it, as it compiles many sources at a time."""
    flags = flags_by_folder(build)

    def compiles(path: str) -> str | None:
        folder = flags.get(path.split("/")[0])
        if not folder:
            return None
        command = folder.get(os.path.dirname(path)) or next(iter(folder.values()))
        with tempfile.NamedTemporaryFile("w", suffix=".cpp") as source:
            # From a file of its own: as the main file, a header would be told off for its #pragma once.
            source.write(f'#include "{path}"\n')
            source.flush()
            done = subprocess.run(
                [*command, "-O0", "-fsyntax-only", source.name], capture_output=True, text=True, check=False)
        return None if done.returncode == 0 else f"{path} does not compile alone:\n{done.stderr.rstrip()}"

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        yield from filter(None, pool.map(compiles, files(".hpp")))


# A check that finds nothing may be blind: each line must be found by its rules, or by none.
SEEN = [
    (BANNED_IN_PROTOCOL, "#include <thread>", True),
    (BANNED_IN_PROTOCOL, "auto now = std::chrono::steady_clock::now();", True),
    (BANNED_IN_PROTOCOL, "std::snprintf(text, 4, format);", True),
    (BANNED_IN_PROTOCOL, "int n = 10'000; rand(); n = 2'000;", True),
    (BANNED_IN_PROTOCOL, 'auto text = "// "; getenv(name);', True),
    (BANNED_IN_PROTOCOL, "// Neither getenv nor rand().", False),
    (BANNED_IN_PROTOCOL, 'auto text = R"(\n// rand() )";', False),
    (BANNED_EVERYWHERE, 'std::system("true");', True),
    (BANNED_EVERYWHERE, "file_system(a); world.system(a);", False),
    (BANNED_OUTSIDE_SYSTEM_TESTS, "std::this_thread::sleep_for(1s);", True),
    (BANNED_IN_SCRIPTS, "pkill -f bellwetherd", True),
]


def the_rules_see() -> Iterator[str]:
    for rules, line, expected in SEEN:
        if bool(list(matches(rules, code_of(line), "here"))) != expected:
            yield f"{'not ' if expected else ''}found: {line}"


def report(rules: dict[str, Iterator[str]]) -> int:
    broken = 0
    for name, found in rules.items():
        mistakes = list(found)
        print(f"{name}: {'ok' if not mistakes else f'{len(mistakes)} wrong'}")
        for mistake in mistakes:
            print("  " + mistake.replace("\n", "\n    "))
        broken += len(mistakes)
    return 1 if broken else 0


def main() -> int:
    if sys.argv[1:] and sys.argv[1:-1] != ["--headers"]:
        print(__doc__, file=sys.stderr)
        return 2
    rules = {"headers compile alone": headers_compile_alone(Path(sys.argv[2]).resolve())} if sys.argv[1:] else {
        "the rules see": the_rules_see(),
        "layers": layers(),
        "folders of protocol/": folders_of_protocol(),
        "finding codes": finding_codes(),
        "banned calls": banned_calls(),
    }
    return report(rules)


if __name__ == "__main__":
    sys.exit(main())
