#!/usr/bin/env python3
"""Keeps the source in order: layers, banned calls, headers that compile alone, a test for each source and finding.

Usage: /usr/bin/python3 tests/tidy_test.py build/dev [--headers]

--headers looks at nothing but whether each header compiles alone, which takes longer than all the rest.
"""

import concurrent.futures
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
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

# Sources of protocol/ and node/ without a unit test of their own, and where they are tested instead. An election makes
# sense only among several nodes, so it is tested by the sentences of the protocol page, which are stories of a cluster.
TESTED_BY = {
    "protocol/workers/election_orders.cpp": "tests/rules/worker_orders_test.cpp",
    "protocol/workers/listing.cpp": "tests/rules/worker_orders_test.cpp",
    "protocol/workers/node_orders.cpp": "tests/rules/worker_orders_test.cpp",
    "protocol/workers/election_workers.cpp": "tests/rules/workers_advice_test.cpp",
    "protocol/workers/node_reception.cpp": "tests/rules/workers_test.cpp",
    "protocol/workers/node_uplink.cpp": "tests/rules/workers_test.cpp",
    "protocol/workers/node_workers_status.cpp": "tests/rules/worker_status_test.cpp",
    "protocol/workers/reception.cpp": "tests/rules/workers_test.cpp",
    "protocol/workers/spread.cpp": "tests/rules/worker_shards_test.cpp",
    "protocol/workers/spreads.cpp": "tests/rules/worker_shards_test.cpp",
    "node/workers/port_socket.cpp": "tests/unit/node/workers/port_test.cpp",
    "protocol/election/campaign.cpp": "tests/rules/campaign_test.cpp",
    "protocol/election/election.cpp": "tests/rules/candidate_test.cpp",
    "protocol/election/eligibility.cpp": "tests/rules/departure_test.cpp",
    "protocol/election/handover.cpp": "tests/rules/handover_test.cpp",
    "protocol/election/leading.cpp": "tests/rules/leading_test.cpp",
    "protocol/election/pause.cpp": "tests/rules/pauses_test.cpp",
    "protocol/jobs/orders.cpp": "tests/rules/pauses_test.cpp",
    "protocol/jobs/pauses.cpp": "tests/rules/pauses_test.cpp",
    "protocol/status/look_at_pauses.cpp": "tests/rules/pauses_test.cpp",
    "protocol/jobs/retirement.cpp": "tests/rules/retirement_test.cpp",
    "protocol/jobs/failures.cpp": "tests/rules/failing_jobs_test.cpp",
    "protocol/jobs/ledger_past.cpp": "tests/rules/past_runs_test.cpp",
    "protocol/jobs/make_up.cpp": "tests/rules/past_runs_test.cpp",
    "protocol/jobs/past.cpp": "tests/rules/past_runs_test.cpp",
    "protocol/jobs/runs.cpp": "tests/rules/past_runs_test.cpp",
    "protocol/election/sessions.cpp": "tests/rules/sessions_test.cpp",
    "protocol/election/status.cpp": "tests/rules/mesh_test.cpp",
    "protocol/core/agenda.cpp": "tests/sim/run_test.cpp",
    "protocol/core/node_sleep.cpp": "tests/sim/run_test.cpp",
    "protocol/election/sleep.cpp": "tests/sim/run_test.cpp",
    "protocol/core/host.cpp": "tests/rules/departure_test.cpp",
    "protocol/election/token_watch.cpp": "tests/rules/identity_test.cpp",
    "protocol/core/identity.cpp": "tests/rules/identity_test.cpp",
    "protocol/core/node_shards.cpp": "tests/rules/shards_test.cpp",
    "protocol/core/node_status.cpp": "tests/rules/identity_test.cpp",
    "protocol/core/lease.cpp": "tests/rules/leading_test.cpp",
    "protocol/core/liveness.cpp": "tests/rules/liveness_test.cpp",
    "protocol/core/node_publish.cpp": "tests/rules/messages_test.cpp",
    "protocol/core/node.cpp": "tests/rules/mesh_test.cpp",
    "protocol/core/node_commands.cpp": "tests/rules/departure_test.cpp",
    "protocol/core/node_receive.cpp": "tests/rules/attacks_test.cpp",
    "protocol/core/recovery.cpp": "tests/rules/new_state_test.cpp",
    "protocol/core/state_machine.cpp": "tests/rules/mesh_test.cpp",
    "protocol/history/recorder_accounts.cpp": "tests/unit/protocol/history/recorder_test.cpp",
    "protocol/history/recorder_voters.cpp": "tests/unit/protocol/history/recorder_test.cpp",
    "protocol/jobs/calls.cpp": "tests/rules/jobs_test.cpp",
    "protocol/jobs/desk.cpp": "tests/rules/worker_records_test.cpp",
    "protocol/jobs/on_worker.cpp": "tests/rules/worker_jobs_test.cpp",
    "protocol/jobs/notes.cpp": "tests/rules/missed_jobs_test.cpp",
    "protocol/jobs/outline.cpp": "tests/rules/missed_jobs_test.cpp",
    "protocol/status/look_at_schedules.cpp": "tests/rules/missed_jobs_test.cpp",
    "protocol/core/core.cpp": "tests/rules/jobs_test.cpp",
    "protocol/jobs/jobs.cpp": "tests/rules/jobs_test.cpp",
    # Only a Config as a whole shows what its tables were read as.
    "node/config/reader.cpp": "tests/unit/node/config/config_test.cpp",
    # What a connection needs.
    "node/workers/voter_link.cpp": "tests/unit/node/workers/dialer_test.cpp",
    "node/mesh/older_subscribers.cpp": "tests/unit/node/mesh/heartbeat_publisher_test.cpp",
    "node/http/http_sessions.cpp": "tests/unit/node/http/http_api_test.cpp",
    "node/http/stream.cpp": "tests/unit/node/http/server_test.cpp",
    # A station is nothing without the loop that moves it.
    "node/node_station.cpp": "tests/unit/node/loop_test.cpp",
    "node/workers/worker_station.cpp": "tests/unit/node/workers/worker_daemon_test.cpp",
    # A program's arguments need the program.
    "node/main.cpp": "tests/system/command_line_test.cpp",
}


def files(*suffixes, folders=FOLDERS):
    for folder in folders:
        for path in sorted((ROOT / folder).rglob("*")):
            if path.suffix in suffixes and path.is_file():
                yield path.relative_to(ROOT).as_posix()


def scripts():
    yield from files(".sh", ".py")
    if (ROOT / ".ci/run").exists():
        yield ".ci/run"


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


# Raw strings, then comments, strings and characters; a digit separator is none of them.
NOT_CODE = re.compile(
    r'R"(?P<d>[^()\s]*)\(.*?\)(?P=d)"|//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|(?<![0-9a-fA-F])\'(?:\\.|[^\'\\\n])*\'',
    re.DOTALL)


def code_of(text):
    """The text without comments and strings, its lines where they were."""
    def blank(match):
        # The quoted name of an include is wanted.
        start = text.rfind("\n", 0, match.start()) + 1
        if re.match(r"\s*#\s*include\s*$", text[start:match.start()]):
            return match.group()
        return re.sub(r"[^\n]", " ", match.group())
    return NOT_CODE.sub(blank, text)


def matches(rules, code, path):
    for pattern, instead in rules.items():
        for match in re.finditer(pattern, code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{path}:{line}: {match.group().strip()}: {instead}"


def is_other_interface(path, target):
    """The two local interfaces know the session registry, but not each other; the registry knows neither."""
    own, other = os.path.dirname(path), os.path.dirname(target)
    return own in ("node/http", "node/local", "node/sessions") and other in {"node/http", "node/local"} - {own}


def layers():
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
            elif kind == '"' and (not re.match(LAYERS[folder], target) or is_other_interface(path, target)):
                yield f"{path}:{number}: {folder}/ must not include {target}, see docs/internals/architecture.md"
            elif folder == "protocol" and kind == "<" and ("/" in target or target.endswith((".h", ".hpp"))):
                if not target.startswith("msgpack"):
                    yield f"{path}:{number}: protocol/ includes the standard library and msgpack only, not <{target}>"


def parts_of_protocol():
    """A source of protocol/ includes only its own part and lower ones."""
    lines = [line.split() for line in read("protocol/parts.txt").splitlines() if line and not line.startswith("#")]
    order = list(dict.fromkeys(part for part, *_ in lines))
    listed = {f"protocol/{name}": part for part, *names in lines for name in names}

    def entry_of(path):
        stem = os.path.splitext(path)[0]
        return stem if stem in listed else os.path.dirname(path) + "/"

    sources = list(files(".hpp", ".cpp", folders=("protocol",)))
    for entry in sorted(listed.keys() - set(map(entry_of, sources))):
        yield f"protocol/parts.txt lists {entry}, which stands for no source"
    for path in sources:
        own = listed.get(entry_of(path))
        if not own:
            yield f"{path} belongs to no part: put it into a folder, or list it in protocol/parts.txt"
            continue
        for target in re.findall(r'#\s*include\s*"([^"]+)"', code_of(read(path))):
            other = listed.get(entry_of(target), own)
            if order.index(other) > order.index(own):
                yield f"{path} ({own}) must not include {target} ({other}), see protocol/parts.txt"


def finding_codes():
    """docs/findings.md explains each code, and a test names it in a string."""
    tests = "\n".join(read(path) for path in files(".cpp", ".py", folders=("tests",)) if "_test." in path)
    for code in re.findall(r'\{"(\w+)", +Severity::', read("protocol/status/codes.hpp")):
        if f"`{code}`" not in read("docs/findings.md"):
            yield f"docs/findings.md does not explain the finding {code}"
        if not re.search(rf'("|(info|warning|critical) ){code}[":,]', tests):
            yield f"no test expects the finding {code}"


def banned_calls():
    for path in files(".hpp", ".cpp"):
        code = code_of(read(path))
        yield from matches(BANNED_EVERYWHERE, code, path)
        if path.startswith("protocol/"):
            yield from matches(BANNED_IN_PROTOCOL, code, path)
        if not path.startswith("tests/system/"):
            yield from matches(BANNED_OUTSIDE_SYSTEM_TESTS, code, path)
    for path in scripts():
        if path != "tests/tidy_test.py":
            yield from matches(BANNED_IN_SCRIPTS, re.sub(r"(?m)#.*$", "", read(path)), path)


def one_test_per_source():
    sources = set(files(".cpp", folders=("protocol", "node")))
    for path in sorted(sources):
        own = "tests/unit/" + path.removesuffix(".cpp") + "_test.cpp"
        if path not in TESTED_BY and not (ROOT / own).exists():
            yield f"{path} has no {own}"
        elif path in TESTED_BY and not (ROOT / TESTED_BY[path]).exists():
            yield f"{path} should be tested by {TESTED_BY[path]}, which does not exist"
        elif path in TESTED_BY and (ROOT / own).exists():
            yield f"{path} has a test of its own now; take it off TESTED_BY in tests/tidy_test.py"
    for path in sorted(TESTED_BY.keys() - sources):
        yield f"{path} does not exist; take it off TESTED_BY in tests/tidy_test.py"


def flags_by_folder(build):
    """The flags with which the build compiles a folder; of a folder without sources, none are known."""
    flags = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        path = Path(entry["file"])
        if path.name.startswith("unity_"):  # Names the sources that it stands for.
            path = Path(re.search(r'#include "([^"]+)"', path.read_text(encoding="utf-8")).group(1))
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


def headers_compile_alone(build):
    """The build does not show it, as it compiles many sources at a time."""
    flags = flags_by_folder(build)

    def compiles(path):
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


def the_rules_see():
    for rules, line, expected in SEEN:
        if bool(list(matches(rules, code_of(line), "here"))) != expected:
            yield f"{'not ' if expected else ''}found: {line}"


def report(rules):
    broken = 0
    for name, mistakes in rules.items():
        mistakes = list(mistakes)
        print(f"{name}: {'ok' if not mistakes else f'{len(mistakes)} wrong'}")
        for mistake in mistakes:
            print("  " + mistake.replace("\n", "\n    "))
        broken += len(mistakes)
    return 1 if broken else 0


def main():
    if len(sys.argv) not in (2, 3) or sys.argv[2:] not in ([], ["--headers"]):
        print(__doc__.strip(), file=sys.stderr)
        return 2
    build = Path(sys.argv[1]).resolve()
    rules = {"headers compile alone": headers_compile_alone(build)} if sys.argv[2:] else {
        "the rules see": the_rules_see(),
        "layers": layers(),
        "parts of protocol/": parts_of_protocol(),
        "finding codes": finding_codes(),
        "banned calls": banned_calls(),
        "one test per source": one_test_per_source(),
    }
    return report(rules)


if __name__ == "__main__":
    sys.exit(main())
