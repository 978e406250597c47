"""Each test and each step of the checks belongs to the gate or to a stage of .ci/run."""

import collections
import json
import re
import shutil

import harness
from harness import BIN, ROOT, run
from run import AT_A_TIME

KINDS = set(AT_A_TIME) - {"benchmark"}  # A benchmark is also of one of the other kinds.
WITH_DAEMONS = KINDS - {"unit", "long"}
STAND_IN = '#!/bin/sh\necho "called $0 $*"'
# Takes the steps as .ci/run does, but neither copies nor builds.
ALL_STAGES = """
BELLWETHER_SHIPPED=1
source .ci/stages.sh
check() { "${@:2}"; }; prepare() { "${@:2}"; }; in_copy() { "$@"; }; as_ordinary_user() { "$@"; }
for name in update_copy configure cmake micromamba plain_cmake two_commands demo_with_other_libraries; do
    eval "$name() { :; }"
done
for stage in "$@"; do echo "stage $stage"; "stage_$stage"; done
"""


def names(pattern, file):
    return set(re.findall(pattern, (ROOT / file).read_text()))


class Stages(harness.TestCase):
    def setUp(self):
        """Runs the stages as a release does, with a stand-in for each script that they call."""
        rows = run(ROOT / ".ci/run", "--list").out.splitlines()[1:]
        self.minutes = dict(row.split()[:2] for row in rows)
        self.assertEqual(len(self.minutes), len(rows), "a stage is listed twice")
        folder = self.folder()
        shutil.copytree(ROOT / ".ci", folder / ".ci")
        for script in names(r"\b(?:tools|tests)/[\w/.-]+", ".ci/stages.sh"):
            self.assertTrue((ROOT / script).exists(), script)
            run("install", "-D", "/dev/stdin", folder / script, input=STAND_IN)
        self.calls = run("bash", "-ec", ALL_STAGES, "bash", *self.minutes, cwd=folder).out

    def given_to(self, script):
        """The words of all calls that leave no test out."""
        calls = re.findall(rf"(?m)^called {script} (?!.*--(?:only|without|skipped))(.*)", self.calls)
        return set(" ".join(calls).split())

    def test_the_list_has_each_stage_and_none_that_each_release_needs_takes_an_hour(self):
        self.assertEqual(set(self.minutes), names(r"stage_(\w+)\(\)", ".ci/stages.sh"))
        long = {stage for stage, minutes in self.minutes.items() if int(minutes) >= 60}
        self.assertLessEqual(long, {"analyser", "debian13"})
        self.assertIn("gate system", run(ROOT / ".ci/run", "sytem", status=2).err)

    def test_each_kind_of_test_and_each_linter_is_run(self):
        self.assertIn("--strict", self.given_to("tools/test.sh"))
        self.assertLessEqual(KINDS - {"uses"} | {"asan"}, self.given_to("tests/run.py"))
        self.assertIn("called tests/run.py asan unit\n", self.calls)
        self.assertIn("called tests/run.py tsan unit --without ^(rule|scenario|protocol|checker)_tests\n", self.calls)
        self.assertIn("called tools/lint/run.sh \n", self.calls)
        self.assertLessEqual({"--full", "--analyser"}, self.given_to("tools/lint/run.sh"))
        self.assertIn("--headers", self.given_to("tools/lint/layout.py"))
        for script in ROOT.glob("tests/**/*_test.sh"):
            self.assertIn(f"called {script.relative_to(ROOT)} ", self.calls)

    def test_no_test_runs_on_real_daemons_in_two_stages_but_the_uses_of_the_readme(self):
        ran = collections.defaultdict(list)
        for stage, calls in re.findall(r"(?ms)^stage (\w+)$(.*?)(?=^stage |\Z)", self.calls):
            for script, words in re.findall(r"(?m)^called (tests/run.py|tests/release/\S*run.sh) (.*)", calls):
                for word in words.split():
                    if word in WITH_DAEMONS or script != "tests/run.py":
                        ran[script, word].append(stage)
        self.assertEqual({what: stages for what, stages in ran.items() if len(stages) > 1}, {})
        self.assertLessEqual(WITH_DAEMONS, {word for script, word in ran if script == "tests/run.py"})
        # No script of a stage runs a kind behind its back.
        self.assertNotIn("--all", self.given_to("tools/test.sh"))
        for script in ROOT.glob("tests/**/*.sh"):
            self.assertLessEqual(names(r"tests/run\.py \S+ (.*?)(?: --|\n)", script), {"uses"}, script)

    def test_the_tests_in_python_run_on_the_programs_that_ship_and_the_rest_on_the_build(self):
        for kind in WITH_DAEMONS - {"uses"}:
            self.assertRegex(self.calls, rf"(?m)^called tests/run.py dev .*\b{kind} --programs \S+ --rest$")

    def test_the_workflow_runs_each_stage_that_the_gate_leaves_out_once_a_week(self):
        workflow = (ROOT / ".github/workflows/gate.yml").read_text()
        self.assertRegex(workflow, r'cron: "\d+ \d+ \* \* \d"')
        self.assertCountEqual(re.findall(r"\w+", re.search(r"(?s)stage: \[(.*?)\]", workflow)[1]),
                              set(self.minutes) - {"gate"})

    def test_each_step_for_the_archive_and_each_platform_is_run(self):
        release = "tests/release/run.sh"
        self.assertEqual(names(r"check_(\w+)\(\)", release), self.given_to(release))
        self.assertEqual({file.name for file in ROOT.glob("tests/release/*_test.py")}, names(r"\w+_test\.py", release))
        platforms = "tests/release/platforms"
        self.assertEqual({file.stem.removeprefix("on_") for file in ROOT.glob(f"{platforms}/on_*.py")},
                         self.given_to(f"{platforms}/run.sh") | names(r"platforms/run.sh .* (\w+);", release))

    def test_a_release_runs_only_stages_that_exist(self):
        steps = (ROOT / "docs/contributing.md").read_text() + (ROOT / "tools/cut_release.sh").read_text()
        stages = " ".join(re.findall(r"(?m)^ *\.ci/run (.*)", steps)).split()
        self.assertCountEqual(stages, ["gate", "files", "system", "tables", "integration", "hosts"])
        self.assertLessEqual(set(stages), set(self.minutes))


class Kinds(harness.TestCase):
    def test_each_test_is_of_one_kind_and_no_file_of_tests_is_left_out(self):
        if not (BIN.parent / "CTestTestfile.cmake").exists():
            self.skipTest("the programs come without their build")
        # From a directory of its own, as ctest would overwrite the log of the run that this test is part of.
        folder = self.folder()
        (folder / "CTestTestfile.cmake").write_text(f'subdirs("{BIN.parent}")')
        tests = json.loads(run("ctest", "--show-only=json-v1", cwd=folder).out)["tests"]
        for test in (test for test in tests if not test["name"].endswith("_NOT_BUILT")):
            labels = next((each["value"] for each in test["properties"] if each["name"] == "LABELS"), [])
            self.assertEqual(len(KINDS & set(labels)), 1, test["name"])
        started = " ".join(word for test in tests for word in test.get("command", []))
        compiled = "".join(unit.read_text() for unit in BIN.parent.glob("tests/**/Unity/*.cxx"))
        for file in set(ROOT.glob("tests/**/*_test.py")) - set(ROOT.glob("tests/release/*")):
            self.assertTrue(str(file.relative_to(ROOT)) in started, f"ctest does not run {file}")
        for file in ROOT.glob("tests/**/*_test.cpp"):
            self.assertTrue(str(file.relative_to(ROOT)) in compiled, f"no program of tests has {file}")


if __name__ == "__main__":
    harness.main()
