#!/usr/bin/env python3
"""Runs kinds of tests with ctest. The summary names each test that failed or was skipped. No test gets a second try.

It shows the progress and each failure, and writes the whole output of ctest to build/PRESET/tests.log.
tests/README.md says what each kind is.

Example: tests/run.py dev unit uses
"""

import argparse
import math
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from threading import Thread
from typing import TextIO
from xml.etree import ElementTree

from support.stalls import RUNS, STANDS, stall_until_end


def quotas(cgroups: Path = Path("/sys/fs/cgroup"), own: Path = Path("/proc/self/cgroup")) -> Iterator[float]:
    """The processors that each cgroup of this process allows, and each one above it, in version 1 or 2."""
    for line in own.read_text().splitlines() if own.exists() else []:
        _, controllers, name = line.split(":", 2)
        files = ["cpu.cfs_quota_us", "cpu.cfs_period_us"] if controllers else ["cpu.max"]
        for cgroup in (Path(name), *Path(name).parents):
            folder = cgroups / controllers / cgroup.relative_to("/")
            if (folder / files[0]).exists():
                quota, period = " ".join((folder / file).read_text() for file in files).split()
                if quota.isdigit():
                    yield int(quota) / int(period)


PROCESSORS = math.ceil(min(len(os.sched_getaffinity(0)), *quotas(), math.inf))
# How many tests of a kind run at a time. Real daemons mostly wait for each other, and all share one disk. Five meshes
# fill a slow processor: more of them end no sooner, and their daemons miss deadlines.
AT_A_TIME = {
    "unit": 3 * PROCESSORS,
    "uses": min(10 * PROCESSORS, 20),
    "steady": min(10 * PROCESSORS, 20),
    "compatibility": 1,  # Each compiles first, and no compiler may run beside the daemons of the gate.
    "timed": min(5 * PROCESSORS, 20),
    "drill": min(5 * PROCESSORS, 20),
    "integration": min(5 * PROCESSORS, 20),
    "long": PROCESSORS,
    "programs": PROCESSORS,
    "tables": 1,
    "flood": 1,
    "benchmark": 1,
}
MOST_OUTPUT = str(16 << 20)  # Of one test. ctest would keep 1 KB, and cut off the line that tells of a skip.
IN_PYTHON = r"_test\.[A-Z]"  # The names of the tests that need no build.
SKIPPED_CASE = re.compile(r"(?m)^SKIPPED (?:(\w+\.test\w+)|setUpClass \((\w+)\)).*")  # See harness/case.py.
LACKS_SOFTWARE = re.compile(r"not installed|has not unpacked|BELLWETHER_RELEASES")


@dataclass
class Result:
    name: str
    output: str
    failed: bool
    skipped: bool

    def skipped_cases(self) -> list[str]:
        """Of a test in Python, as `Class.test_name`, or as `Class` if its setUpClass has skipped all."""
        return [case or whole for case, whole in SKIPPED_CASE.findall(self.output)]

    def skips(self) -> list[str]:
        """With their reasons. A test that has several cases names those that it skips, also if the others pass."""
        reasons = re.findall(r"(?m)(?:^SKIPPED |: Skipped\n)(.+)$", self.output)
        return [f"{self.name}: {reason}" for reason in reasons or (["no reason given"] if self.skipped else [])]

    def cause(self) -> str:
        """The first complaint of GoogleTest or unittest, and its place. Often only the summary of a run is kept."""
        found = re.search(r"(?m)([^/\n]*: Failure|^[\w.]+(Error|Expired|Failure): .*)(\n[^\[\n].*)*", self.output)
        if not found:
            return "see its output above"
        frames = re.findall(r'File ".*/(\w+_test.py)", line (\d+)', self.output[:found.start()])
        return " ".join([*(f"{file}:{line}:" for file, line in frames[-1:]), *found[0].split()])[:600]


@dataclass
class Summary:
    left_out: str
    equipped: bool
    results: list[Result] = field(default_factory=list)

    def failures(self) -> list[str]:
        lacking = filter(LACKS_SOFTWARE.search, self.skips()) if self.equipped else ()
        return [*(f"{result.name}: {result.cause()}" for result in self.results if result.failed), *lacking]

    def skips(self) -> list[str]:
        return [skip for result in self.results for skip in result.skips()]

    def __str__(self) -> str:
        skips = self.skips()
        passed = sum(not result.failed and not result.skipped for result in self.results)
        return "\n".join([
            *([f"left out: the tests that match {self.left_out}"] if self.left_out else []),
            *(f"skipped: {skip}" for skip in skips),
            *(f"FAILED: {failure}" for failure in self.failures()),
            f"{passed} passed, {len(self.failures())} failed, {len(skips)} skipped"])


def result_of(case: ElementTree.Element) -> Result:
    # ctest also calls a test skipped whose program is missing.
    skipped = any(skip.get("message", "").startswith("SKIP_") for skip in case.iter("skipped"))
    failed = case.get("status") != "run" and not skipped
    output = case.findtext("system-out", "")
    if skipped and "[  FAILED  ]" in output:  # For ctest, the word of a skip outweighs a failure.
        skipped, failed = False, True
    return Result(case.get("name", ""), output, failed, skipped)


def show_progress(kind: str, lines: Iterable[str], log: TextIO) -> None:
    """A line for each tenth of the tests, and for each test that fails."""
    for line in lines:
        log.write(line)
        if ended := re.match(r" *(\d+)/(\d+) Test +#\d+: (\S+)", line):
            done, total = int(ended[1]), int(ended[2])
            if re.search(r"\*\*\*(?!Skipped)", line):
                print(f"{kind}: {ended[3]} has not passed: {' '.join(line.partition('***')[2].split())}", flush=True)
            if 10 * done // total > 10 * (done - 1) // total:
                print(f"{kind}: {done} of {total} tests have run", flush=True)


def run(kind: str, names: str, options: argparse.Namespace, log: TextIO, *, without: str = "",
        **variables: str) -> list[Result]:
    without = "|".join(filter(None, [without, options.without])) or "^$"
    if kind == "benchmark":
        variables["BELLWETHER_BENCHMARK"] = "1"
    with tempfile.TemporaryDirectory() as directory:
        report = Path(directory, "report.xml")
        command = ["ctest", "--preset", options.preset, "--label-regex", f"^{kind}$", "--no-label-summary",
                   "--tests-regex", names, "--exclude-regex", without, "--no-tests=ignore",
                   "--parallel", str(AT_A_TIME[kind]), "--output-junit", str(report),
                   "--test-output-size-passed", MOST_OUTPUT, "--test-output-size-failed", MOST_OUTPUT]
        with subprocess.Popen(command, env=os.environ | variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              encoding="utf-8", errors="replace") as ctest:
            progress = Thread(target=show_progress, args=(kind, ctest.stdout, log), daemon=True)
            progress.start()
            try:
                if options.stalls:
                    stall_until_end(ctest)
                ctest.wait()
            finally:  # Ctrl-C ends ctest, too. Its pipe must stay open for as long as the thread reads.
                progress.join()
        results = [result_of(case) for case in ElementTree.parse(report).iter("testcase")] if report.exists() else []
    if ctest.returncode != 0 and not any(result.failed for result in results):
        results.append(Result(f"ctest, for the {kind} tests", "", failed=True, skipped=False))
    for result in results:
        if result.failed:
            print(f"-- the output of {result.name}\n{result.output}", flush=True)
    return results


def exactly(names: Iterable[str]) -> str:
    return "|".join(f"^{re.escape(name)}$" for name in names)


def run_on_programs(kind: str, names: str, options: argparse.Namespace, log: TextIO) -> list[Result]:
    """Each case of a test runs to its end once: on the given programs if it can, and with --rest else on the build."""
    results = run(kind, IN_PYTHON if names == "." else names, options, log, BELLWETHER_PROGRAMS=options.programs)
    if not options.rest:
        return results
    if unfinished := [result for result in results if result.skipped_cases()]:
        cases = " ".join(case for result in unfinished for case in result.skipped_cases())
        results += run(kind, exactly(result.name for result in unfinished), options, log, BELLWETHER_CASES=cases)
        for result in unfinished:  # The second run tells what became of these cases.
            result.output = SKIPPED_CASE.sub("", result.output)
            if result.skipped:
                results.remove(result)
    return results + run(kind, ".", options, log, without=IN_PYTHON)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("preset", help="of CMakePresets.json; it must be built")
    parser.add_argument("kinds", nargs="+", choices=AT_A_TIME)
    parser.add_argument("--only", metavar="REGEX", help="only tests with such a name")
    parser.add_argument("--without", default="", metavar="REGEX", help="no tests with such a name")
    parser.add_argument("--skipped", action="store_true", help="only tests of which the last run has skipped a part")
    parser.add_argument("--equipped", action="store_true", help="a test fails if it lacks a program or an old release")
    parser.add_argument("--stalls", action="store_true", help=f"stop all processes for {STANDS} s after each {RUNS} s")
    parser.add_argument("--programs", type=lambda folder: os.path.abspath(folder), metavar="FOLDER",
                        help="run the tests in Python on these programs; the preset need only be configured")
    parser.add_argument("--rest", action="store_true",
                        help="after --programs, run the cases that were skipped, and those in C++, on the build")
    options = parser.parse_args()
    if options.rest and (not options.programs or options.only or options.skipped):
        parser.error("--rest needs --programs, and runs whole kinds: it takes neither --only nor --skipped")
    os.chdir(Path(__file__).resolve().parents[1])

    summary = Summary(options.without, options.equipped)
    record = Path("build", options.preset, "skipped.txt")  # A line has a kind and a name.
    skipped_before = [line.split(" ", 1) for line in record.read_text().splitlines()] if options.skipped else []
    skipped = []
    if not record.parent.exists():
        parser.error(f"{record.parent} does not exist: build the preset {options.preset} first")
    is_in_stage = "BELLWETHER_SUMMARY" in os.environ  # .ci/run calls this script several times.
    with record.with_name("tests.log").open("a" if is_in_stage else "w", buffering=1, encoding="utf-8") as log:
        print(f"The whole output goes to {log.name}", flush=True)
        for kind in options.kinds:
            again = exactly(name for its_kind, name in skipped_before if its_kind == kind)
            if names := again if options.skipped else options.only or ".":
                if options.programs:
                    results = run_on_programs(kind, names, options, log)
                else:
                    results = run(kind, names, options, log)
                results = results or [Result(f"ctest, for the {kind} tests", "", failed=True, skipped=False)]
                summary.results += results
                skipped += [f"{kind} {result.name}\n" for result in results if result.skips()]
    record.write_text("".join(skipped))
    print(summary)
    if path := os.environ.get("BELLWETHER_SUMMARY"):  # For .ci/run, which repeats all summaries at its end.
        with open(path, "a", encoding="utf-8") as file:
            print(f"-- {options.preset}: {', '.join(options.kinds)}\n{summary}", file=file)
    return 1 if summary.failures() else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
