"""Each check turns red when a fault is planted. The real scripts and tools run here, on a project of a few lines."""

import os
import shutil
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

import harness
from run import AT_A_TIME, quotas

ROOT = Path(__file__).resolve().parents[2]
BORROWED = (".ci/copy.sh", ".ci/run", ".ci/stages.sh", ".clang-format", ".clang-tidy", ".gitignore",
            "CMakePresets.json", "tests/run.py", "tests/support/__init__.py", "tests/support/releases.txt",
            "tests/support/stalls.py", "tools/lint/run.sh", "tools/lint/tidy.py", "tools/steps.sh", "tools/test.sh")
NOT_NEEDED = ("tools/install-dependencies.sh", "tools/lint/clients.sh", "tests/support/build_releases.sh",
              "tests/integration/host_project_test.sh", "tests/release/unpack.sh")
PROJECT = """
cmake_minimum_required(VERSION 4.4)
project(small CXX)
enable_testing()
add_compile_options(-Wall)
include_directories(.)
add_library(quick_tests node/one.cpp node/two.cpp)
foreach(target canary threaded_tests system_tests client_tests node_tests sim_tests explore_tests)
    add_custom_target(${target})
endforeach()
foreach(kind unit uses steady compatibility timed drill flood integration)
    add_test(NAME node_tests.${kind} COMMAND ${PROJECT_SOURCE_DIR}/kinds/${kind})
    set_tests_properties(node_tests.${kind} PROPERTIES LABELS ${kind} SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME sim_tests.long COMMAND ${PROJECT_SOURCE_DIR}/kinds/long)
set_tests_properties(sim_tests.long PROPERTIES LABELS long)
"""
FAILED = "echo ' 1 FAILED TEST'; exit 1"


class _SmallProject(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name in BORROWED:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.root / name)
        for name in (*NOT_NEEDED, *(f"kinds/{kind}" for kind in AT_A_TIME)):
            self.script(name, "true")
        for name in ("tools/lint/layout.py", "tools/lint/manual.py", "tests/virtual/proof/prove.py"):
            self.script(name, "", "/usr/bin/python3")
        self.write("CMakeLists.txt", PROJECT)
        self.write("node/shared.hpp", "#pragma once\n")
        self.write("node/one.cpp", "int one() { return 1; }\n")
        self.write("node/two.cpp", '#include "node/shared.hpp"\n')

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def script(self, name, text, interpreter="/bin/sh"):
        self.write(name, f"#!{interpreter}\n{text}".strip() + "\n")
        (self.root / name).chmod(0o755)

    def expect(self, status, command, *words):
        ours = {name: value for name, value in os.environ.items() if not name.startswith(("BELLWETHER_", "GIT_"))}
        done = subprocess.run(command, shell=True, cwd=self.root, env=ours, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        for each in words:
            self.assertRegex(done.stdout, each)
        return done.stdout


class Linters(_SmallProject):
    def commit(self):
        self.expect(0, "git add -A && git -c user.name=test -c user.email=test@localhost commit -qm more")

    def test_each_finds_its_fault(self):
        self.expect(0, "tools/lint/run.sh")
        for check, name, text in (("format", "node/bad.hpp", "int  x ;\n"),
                                  ("shell", "tools/bad.sh", "#!/bin/sh\nrm $1\n"),
                                  ("python", "tests/bad_test.py", "import os\n"),
                                  ("types", "tools/bad.py", "number: int = ''\n")):
            with self.subTest(check):
                self.write(name, text)
                self.expect(1, f"tools/lint/run.sh {check} clients", name, f"{check} +FAILED", "clients +passed")

    def test_each_linter_of_the_clients_finds_its_fault(self):
        for folder in ("client/go", "client/node", "client/java", "client/examples", "tests/integration/clients",
                       "tests/integration/ends", "tests/integration/waiting", "tests/integration/combined",
                       "tests/integration/defaults", "tests/integration/nested", "tests/integration/locks",
                       "tools/lab", "tools/lint/node"):
            shutil.copytree(ROOT / folder, self.root / folder)
        shutil.copy(ROOT / "tools/lint/clients.sh", self.root / "tools/lint")
        self.write("client/go/bad.go", 'package bellwether\nimport "fmt"\nfunc bad() { fmt.Printf("%d") }\n')
        self.write("client/node/lib/bad.js", "missing();\n")
        self.write("tests/integration/clients/types.ts", "const count: number = '';\n")
        self.write("client/java/src/main/java/bellwether/Bad.java",
                   "package bellwether;\nimport java.util.*;\nclass Bad { List raw; }\n")
        self.expect(1, "tools/lint/run.sh clients", "gofmt failed", "Printf", r"bad.js\n.*no-undef", "types.ts.*TS2322",
                    "Bad.java.*rawtypes", "Bad.java.*AvoidStarImport")

    def test_tidy_reads_what_any_commit_of_a_series_changed(self):
        self.expect(0, "git init -q")
        self.commit()
        self.expect(0, "git rev-parse HEAD >tools/lint/tidy_base.txt")
        self.write("node/one.cpp", "int one() {\n    int* none = nullptr;\n    return *none;\n}\n")
        self.write("node/shared.hpp", "#pragma once\n\ntypedef int Number;\n")
        self.commit()
        self.write("README.md", "The last commit changes no source.\n")
        self.commit()
        for option in ("", "--full"):
            self.expect(1, f"tools/lint/run.sh tidy {option}", "modernize-use-using")
        self.expect(1, "tools/lint/run.sh tidy --analyser", "core.NullDereference")
        self.expect(0, "BELLWETHER_BASE=HEAD~1 tools/lint/run.sh tidy", "0 files")

    def test_tidy_fails_if_cmake_does(self):
        self.expect(0, "tools/lint/run.sh tidy")
        self.write("CMakeLists.txt", PROJECT + "message(FATAL_ERROR planted)")
        self.expect(1, "tools/lint/run.sh tidy", "tidy +FAILED")


class TestCommand(_SmallProject):
    def only_at_first(self, kind, fault):
        self.script(f"kinds/{kind}", f"rm {self.root}/first 2>/dev/null || exit 0\n{fault}")
        self.write("first", "")

    def test_it_needs_neither_git_nor_apt(self):
        self.script("tools/install-dependencies.sh", "exit 1")
        self.expect(0, "tools/test.sh", "2 passed, 0 failed, 0 skipped")

    def test_a_warning_stops_only_contributors_and_an_error_all(self):
        self.write("node/one.cpp", "void one() { int unused; }\n")
        self.expect(0, "tools/test.sh")
        self.expect(1, "tools/test.sh --strict", "build +FAILED")
        self.write("node/one.cpp", "mistake\n")
        self.expect(1, "tools/test.sh", "build +FAILED")

    def test_an_old_cmake_gets_the_versions_that_work(self):
        self.script("bin/cmake", "exit 1")
        self.expect(1, "PATH=$PWD/bin:$PATH tools/test.sh", "GCC 16, CMake 4.4 .* container")

    def test_many_tests_give_few_lines_and_a_failure_all_of_its_own(self):
        self.write("CMakeLists.txt", PROJECT + """foreach(i RANGE 300)
            add_test(NAME more.${i} COMMAND true)
            set_tests_properties(more.${i} PROPERTIES LABELS unit)
            endforeach()""")
        said = self.expect(0, "tools/test.sh", "unit: 302 of 302", "build/dev/tests.log")
        self.assertLess(len(said.splitlines()), 36)
        self.assertIn("more.123", (self.root / "build/dev/tests.log").read_text())
        self.script("kinds/unit", "seq 5000; exit 1")
        self.assertIn("\n".join(map(str, range(1, 5001))), self.expect(1, "tools/test.sh"))

    def test_no_failure_gets_a_second_try(self):
        for kind, option in (("unit", ""), ("uses", ""), ("timed", "--all")):
            for fault in (FAILED, "kill -SEGV $$"):
                with self.subTest(kind=kind, fault=fault):
                    self.only_at_first(kind, fault)
                    self.expect(1, f"tools/test.sh {option}", f"FAILED: node_tests.{kind}")
            self.script(f"kinds/{kind}", "true")

    def test_as_many_tests_run_at_a_time_as_the_quota_allows(self):
        self.write("own", "3:cpu,cpuacct:/old\n2:memory:/old\n0::/slice/job\n")
        for name, text in {"cpu.max": "max 100000", "slice/cpu.max": "150000 100000", "slice/job/cpu.max": "max 100000",
                           "cpu,cpuacct/cpu.cfs_quota_us": "-1", "cpu,cpuacct/cpu.cfs_period_us": "100000",
                           "cpu,cpuacct/old/cpu.cfs_quota_us": "25000",
                           "cpu,cpuacct/old/cpu.cfs_period_us": "50000"}.items():
            self.write(f"cgroups/{name}", text + "\n")
        self.assertEqual(list(quotas(self.root / "cgroups", self.root / "own")), [0.5, 1.5])

    def test_the_summary_repeats_why_a_test_failed(self):
        self.script("kinds/unit", r"printf '/src/x.cpp:1: Failure\nValue of: up\n  Actual: false\n\n'; " + FAILED)
        self.write("sets_test.py", "import unittest\nunittest.TestCase().assertEqual({42}, set())\n")
        self.script("kinds/uses", f"python3 {self.root}/sets_test.py")
        self.expect(1, "tools/test.sh", "FAILED: node_tests.unit: x.cpp:1: Failure Value of: up Actual: false\n",
                    "FAILED: node_tests.uses: sets_test.py:2: AssertionError: Items in the first set .*: 42\n")
        self.script("kinds/uses", "echo 'lab.process.Failure: it ended with status 1'; exit 1")
        self.expect(1, "tools/test.sh", "FAILED: node_tests.uses: lab.process.Failure: it ended with status 1")

    def test_skips_are_counted_and_named(self):
        self.script("kinds/unit", "exit 77")
        self.script("kinds/uses", "seq 10000; echo 'SKIPPED the Go example: go is missing'")
        self.expect(0, "tools/test.sh", "skipped: node_tests.unit", "skipped: node_tests.uses: the Go example",
                    "1 passed, 0 failed, 2 skipped")
        self.script("kinds/uses", "true")
        self.expect(0, "tests/run.py dev unit uses timed --skipped", "1 passed, 0 failed, 1 skipped")

    def test_each_case_runs_once_on_the_programs_that_ship_or_else_on_the_build(self):
        self.write("some_test.py", textwrap.dedent(f"""
            import harness
            def note(case, needs_build=False):
                if needs_build:
                    harness.places.need_preloading()
                print(case, harness.BIN.name, file=open({str(self.root / "ran")!r}, "a"))
            class Mixed(harness.TestCase):
                def test_anywhere(self): note("anywhere")
                def test_preloads(self): note("preloads", needs_build=True)
                def test_nowhere(self): harness.need("no-such-program")
            class Whole(harness.TestCase):
                setUpClass = classmethod(lambda _: harness.places.need_preloading())
                def test_all(self): note("whole")
            harness.main()"""))
        self.write("CMakeLists.txt", PROJECT + f"""foreach(class Mixed Whole)
            add_test(NAME timed.some_test.${{class}} COMMAND {harness.PYTHON} -B {self.root}/some_test.py ${{class}})
            set_tests_properties(timed.some_test.${{class}} PROPERTIES LABELS timed SKIP_RETURN_CODE 77
                                 ENVIRONMENT "PYTHONPATH={ROOT}/tests;BELLWETHER_BIN={self.root}/built")
            endforeach()""")
        self.write("shipped/bellwetherd", "static")
        self.write("built/bellwetherd", "/ld-linux")
        self.script("kinds/timed", f"echo c++ built >>{self.root}/ran")
        said = self.expect(0, "cmake --preset dev && tests/run.py dev timed drill --programs shipped --rest",
                           "skipped: timed.some_test.Mixed: Mixed.test_nowhere", "0 failed, 1 skipped")
        self.assertNotIn("LD_PRELOAD", said)
        self.assertCountEqual((self.root / "ran").read_text().splitlines(),
                              ["anywhere shipped", "preloads built", "whole built", "c++ built"])
        self.expect(1, "tests/run.py dev timed --programs shipped --rest --equipped", "FAILED: .*no-such-program")
        self.expect(1, "tests/run.py dev programs --programs shipped --rest", "FAILED: ctest, for the programs tests")
        self.expect(2, "tests/run.py dev timed --rest", "needs --programs")

    def test_stalls_reach_a_process_in_another_session_and_wake_none_that_the_test_has_stopped(self):
        self.expect(0, "tools/test.sh")
        self.script("kinds/steady", """sleep 600 & trap 'kill -9 $!' EXIT; kill -STOP $!
            setsid timeout 60 bash -c 'until ((SECONDS >= 4)); do SECONDS=0; sleep 0.5; done' &&
            sleep 0.5 && grep ' T ' /proc/$!/stat""")
        self.expect(0, "tests/run.py dev steady --stalls")

    def test_a_missing_program_and_no_tests_at_all_are_failures(self):
        (self.root / "kinds/unit").unlink()
        self.expect(1, "tools/test.sh", "FAILED: node_tests.unit")
        self.expect(1, "tests/run.py dev timed --only no-such-test")


class WholeRun(_SmallProject):
    def setUp(self):
        harness.need_root("to run the tests as another user")
        super().setUp()
        self.script("tools/lint/run.sh", "true")
        self.addCleanup(lambda: shutil.rmtree((self.root / "build/ci").resolve().parent))
        self.expect(0, ".ci/run", "left out: .*sim_tests")

    def test_each_step_that_fails_makes_it_fail(self):
        for step, name, fault in (("gate: linters", "tools/lint/run.sh", "false"),
                                  ("gate: tools/test.sh", "kinds/uses", 'case $0 in *" "*) false ;; esac'),
                                  ("gate: tools/test.sh", "kinds/uses", "test $(id -u) = 0"),
                                  ("gate: skipped", "kinds/uses", "test $(id -u) = 0 || exit 77; false"),
                                  ("gate: steady", "kinds/steady", "false"),
                                  ("gate: compatibility", "tests/support/build_releases.sh", "false"),
                                  ("gate: compatibility", "kinds/compatibility", "echo SKIPPED go is not installed"),
                                  ("gate: proof", "tests/virtual/proof/prove.py", "false"),
                                  ("gate: simulator", "kinds/long", "false"),
                                  ("gate: asan", "kinds/unit", "pwd -P | grep -v /asan$"),
                                  ("system: timed", "kinds/timed", "false"),
                                  ("system: flood", "kinds/flood", "false"),
                                  ("integration: tests", "kinds/integration", "false"),
                                  ("integration: host project", "tests/integration/host_project_test.sh", "false"),
                                  ("sanitizers: tsan", "kinds/unit", "pwd -P | grep -v /tsan$")):
            with self.subTest(step):
                self.script(name, fault)
                self.expect(1, f".ci/run {step.partition(':')[0]}", f"(?m)^{step} +FAILED")
                self.script(name, "true")

    def test_a_second_run_compiles_only_what_has_changed(self):
        self.write("node/one.cpp", "int one() { return 2; }\n")
        (self.root / "node/two.cpp").touch()
        self.assertNotIn("two.cpp", self.expect(0, ".ci/run", "Building .*one.cpp"))

    def test_a_kept_build_bears_the_upgrade_of_a_precompiled_header(self):
        header = self.root / "library.hpp"
        header.write_text("#define ONE 1\n")
        self.write("CMakeLists.txt", PROJECT + "add_subdirectory(tests)")
        self.write("tests/CMakeLists.txt", f"""add_library(more more.cpp)
            set_target_properties(more PROPERTIES CXX_STANDARD 23)
            target_precompile_headers(more PRIVATE {header})
            add_dependencies(quick_tests more)""")
        self.write("tests/more.cpp", "")
        self.expect(0, ".ci/run sanitizers", "cmake_pch")
        self.assertNotIn("cmake_pch", self.expect(0, ".ci/run sanitizers"))
        os.utime(header, (1, 1))  # apt also gives it a time in the past.
        self.write("tests/more.cpp", "int more() { return ONE; }\n")
        self.expect(0, ".ci/run sanitizers")

    def test_a_failed_build_ends_its_stage_but_not_the_next(self):
        self.write("node/one.cpp", "mistake\n")
        self.assertNotIn("gate: steady", self.expect(1, ".ci/run gate analyser", "analyser: tidy +passed"))


if __name__ == "__main__":
    harness.main()
