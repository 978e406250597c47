#!/usr/bin/env python3
"""Runs clang-tidy on the C++ files that a series of commits has changed, and on those with uncommitted changes.

The series begins at $BELLWETHER_BASE. Without it, it begins where this branch leaves its upstream, and if it does not,
as in a fresh clone, at the commit that tools/lint/tidy_base.txt names. Without that commit all files are checked. When
this check has passed, you may write the present commit into that file.

Most of the time for a file goes into the headers of libraries. So the checks that match patterns read the files of one
target together, as they are compiled. --analyser runs the remaining checks, which need each source by itself.
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ALSO_IN_INCLUDED_SOURCES = r"--header-filter=/(protocol|node|client|tools|tests)/[^:]*\.[ch]pp$"
PATTERNS = "--checks=-clang-analyzer-*"
OF_A_MAIN_FILE = "--checks=-*,misc-unused-using-decls,misc-unused-alias-decls"  # These skip all included files.
WITH_ANALYSER = f"{OF_A_MAIN_FILE},clang-analyzer-*"


def git(*words: str) -> list[str] | None:
    done = subprocess.run(["git", *words], cwd=ROOT, capture_output=True, text=True, check=False)
    return done.stdout.splitlines() if done.returncode == 0 else None


def base_of_series() -> str:
    if base := os.environ.get("BELLWETHER_BASE"):
        return base
    fork = git("merge-base", "HEAD", "@{upstream}")
    if fork and fork != git("rev-parse", "HEAD"):
        return fork[0]
    return (ROOT / "tools/lint/tidy_base.txt").read_text().strip()


def changed_sources(sources: set[Path]) -> set[Path]:
    names = git("diff", "--name-only", "--diff-filter=d", base_of_series(), "--") if (ROOT / ".git").exists() else None
    if names is None or ".clang-tidy" in names:
        return sources
    changed = {ROOT / name for name in names + (git("ls-files", "--others", "--exclude-standard") or [])}
    return sources & {user_of(path, sources) if path.suffix == ".hpp" else path for path in changed}


def user_of(header: Path, sources: set[Path]) -> Path | None:
    """A source that includes the header, if need be through other headers; its own if it has one."""
    if header.with_suffix(".cpp") in sources:
        return header.with_suffix(".cpp")
    users = [ROOT / name for name in git("grep", "--untracked", "-lF", f'#include "{header.relative_to(ROOT)}"') or []]
    direct = (user for user in users if user in sources)
    indirect = (user_of(user, sources) for user in users if user.suffix == ".hpp")
    return next(direct, None) or next(filter(None, indirect), None)


def commands_of(build: Path) -> dict[Path, tuple[str, ...]]:
    """For each source of the project, its target and then its flags."""
    commands: dict[Path, tuple[str, ...]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words, source = shlex.split(entry["command"]), Path(entry["file"]).resolve()
        output = words.index("-o")
        if build not in source.parents:
            commands.setdefault(source, (words[output + 1].split(".dir/")[0], *words[1:output]))
    return commands


def joined_calls(build: Path, commands: dict[Path, tuple[str, ...]], chosen: set[Path]) -> list[list[str]]:
    groups: dict[tuple[str, ...], list[Path]] = {}
    for source in sorted(chosen):
        groups.setdefault(commands[source], []).append(source)
    print(sum(map(len, groups.values())), "files", flush=True)
    calls = []
    for number, (command, sources) in enumerate(sorted(groups.items(), key=lambda group: -len(group[1]))):
        joined = build / f"joined{number}.cpp"
        joined.write_text("".join(f'#include "{path}"  // NOLINT(bugprone-suspicious-include)\n' for path in sources))
        calls.append([ALSO_IN_INCLUDED_SOURCES, PATTERNS, str(joined), "--", *command[1:]])
    return calls


def passes(arguments: list[str]) -> bool:
    done = subprocess.run(["clang-tidy-22", "--quiet", *arguments], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout or done.stderr, flush=True)
    return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="a build directory with a compile command for each source")
    parser.add_argument("--full", action="store_true", help="check all files")
    parser.add_argument("--analyser", action="store_true", help="follow all calls in each source of the product")
    options = parser.parse_args()
    build = options.build.resolve()
    commands = commands_of(build)
    if options.analyser:
        calls = [[OF_A_MAIN_FILE if ROOT / "tests" in path.parents else WITH_ANALYSER, "-p", str(build), str(path)]
                 for path in commands]
    else:
        calls = joined_calls(build, commands, set(commands) if options.full else changed_sources(set(commands)))
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(passes, calls))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
