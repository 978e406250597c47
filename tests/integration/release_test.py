"""The release command of docs/contributing.md, with a stand-in for its stages; the real client packages."""

import re
import tarfile
import zipfile

import harness
from harness import ROOT, manual, run
from harness.places import RELEASES, environment
from integration.clients import java

VERSION = re.search(r"bellwether VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
COMMAND, STAGES, TAG = (block.strip() for block in manual.blocks("docs/contributing.md", "sh", "A release"))
NEXT = COMMAND.split()[-1]
STATES = "tests/integration/compatibility/states"
FLOORS = "protocol/base/oldest_peer.hpp", "packaging/old_daemons.sh"
UNRELEASED = ("## Unreleased\n\n- A feature.\n\n### Upgrade steps for operators\n\n- To go back to {0}, do nothing.\n\n"
              "## {0}\n\nAn old one.\n")
# For .ci/run: it notes its stage, fails if FAILING names that, and writes what the real one would.
STAND_IN = """#!/bin/sh -e
echo "stage $*"
[ $# = 1 ] || exit 0
[ "$BELLWETHER_SHIPPED" ]
[ "$FAILING" != $1 ]
mkdir -p build/ci/build/shipped
ln -sfn "$PROGRAMS" build/ci/build/shipped/$(dpkg --print-architecture)
[ $1 = files ] || exit 0
mkdir -p build/clients build/archives build/package
cd build
touch clients/bellwether.jar archives/bellwether-amd64.tar.gz archives/bellwether-arm64.tar.gz package/bellwether.deb
"""


class Command(harness.TestCase):
    def setUp(self):
        harness.need("git")
        self.clone = self.folder()
        run("cp", "-r", "--parents", ".gitignore", "CMakeLists.txt", "client", "docs", "packaging",
            "tools/cut_release.sh", "tools/lab", "tests/harness", "tests/support/releases.txt", FLOORS[0],
            "tests/integration/compatibility/make_state.py", self.clone, cwd=ROOT)
        (self.clone / STATES).mkdir()
        run("install", "-D", "/dev/stdin", self.clone / ".ci/run", input=STAND_IN)
        (self.clone / "CHANGELOG.md").write_text(UNRELEASED.format(VERSION))
        self.sh("git init -q; git config user.name A; git config user.email a@example.org; git add .; git commit -qm a")

    def sh(self, script, status=0, **variables):
        variables |= {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1", "PROGRAMS": str(harness.BIN)}
        return run("sh", "-ec", script, cwd=self.clone, status=status, env=environment() | variables, timeout=150).text

    def test_only_a_commit_that_passes_the_gate_and_the_trial_of_its_files_gets_the_tag(self):
        for stage in "gate", "files":
            self.assertIn(f"`.ci/run {stage}` has failed", self.sh(COMMAND, status=1, FAILING=stage))
            self.assertIn("has not passed", self.sh(TAG, status=1))
        self.sh(f"{COMMAND}; git commit -q --allow-empty -m mend")
        self.assertIn("has not passed", self.sh(TAG, status=1))
        self.assertEqual(self.sh("git tag; git reset -q HEAD~"), "")
        self.assertEqual(re.findall("stage (.*)", self.sh(f"{COMMAND}; {STAGES}; {TAG}")),
                         ["gate", "files", "system tables integration hosts"])
        self.assertEqual(self.sh("git describe HEAD~; git log --format=%s; git status --porcelain").splitlines(),
                         [f"v{NEXT}", f"tests: {NEXT} is the last release", f"release: version {NEXT}", "a"])
        commit = self.sh("git rev-parse HEAD~")[:8]
        self.assertEqual(self.sh("cat tests/support/releases.txt").split(), [RELEASES[1], commit])
        self.assertRegex(self.sh("head -n 1 CHANGELOG.md"), rf"^## {NEXT} \([\d-]+, commit {commit}\)$")
        # The programs of the stand-in still have the present version.
        self.assertEqual(self.sh(f"git -C {STATES} ls-files").split(), [f"{VERSION}.json", f"{VERSION}.tar.xz"])
        self.assertEqual(self.sh(f"cd build/v{NEXT}; sha256sum -c SHA256SUMS").count(": OK"), 4)
        self.assertIn("exists", self.sh(COMMAND, status=1))

    def test_the_version_changes_wherever_it_names_this_one(self):
        self.assertEqual(self.sh(f"tools/cut_release.sh --prepare {NEXT}"), "")
        self.assertRegex((self.clone / "CHANGELOG.md").read_text(), rf"^## {NEXT} \(\d{{4}}-\d\d-\d\d\)\n")
        rules = (ROOT / "packaging/install.cmake").read_text()
        manifests = re.search(r"(?s)foreach\(manifest IN ITEMS (.*?)\)", rules)
        for name in "CMakeLists.txt", "docs/containers.md", *manifests[1].split():
            text = (self.clone / name).read_text()
            self.assertEqual(set(re.findall(r"(?:version|bellwether).*?(\d+\.\d+\.\d+)", text)), {NEXT}, name)
        self.assertEqual(self.sh("git diff --name-only HEAD~ docs/versions.md client/go"), "")
        self.assertIn(f"VERSION  LEADS\na     up      30        {NEXT:9}default\nb     up      20        {NEXT}\n",
                      (self.clone / "docs/operations.md").read_text())

    def test_the_floor_is_the_minor_release_before(self):
        def floors():
            return [re.search(r'oldest_peer ?= ?"?([\d.]+)', (self.clone / name).read_text())[1] for name in FLOORS]

        minor = VERSION.rpartition(".")[0]
        for version, floor in (f"{minor}.99", floors()[0]), ("9.0.0", f"{minor}.0"), ("9.1.0", "9.0.0"):
            self.sh(f"tools/cut_release.sh --prepare {version}")
            self.assertEqual(floors(), [floor] * 2)
            (self.clone / "CHANGELOG.md").write_text(UNRELEASED.format(version))
            self.sh("git commit -qam next")

    def test_mistakes_are_refused_before_anything_changes(self):
        self.sh("tools/cut_release.sh v1", status=2)
        for version in "0.0.1", VERSION:
            self.assertIn(f"above {VERSION}", self.sh(f"tools/cut_release.sh {version}", status=1))
        self.assertIn("git status", self.sh(f"sed -i /back/d CHANGELOG.md; {COMMAND}", status=1))
        self.assertIn(f"go back to {VERSION}", self.sh(f"git commit -qam b; {COMMAND}", status=1))
        self.assertIn("what users notice",
                      self.sh(f"sed -i /feature/d CHANGELOG.md; git commit -qam b; {COMMAND}", status=1))
        self.assertEqual(self.sh("git status --porcelain; git log -1 --format=%s"), "b")


class ClientPackages(harness.TestCase):
    def test_they_pass_their_checks_and_have_what_a_registry_shows(self):
        harness.need("twine", "npm", "mvn", "javadoc", "go")
        files = self.folder()
        run("tools/client_packages.sh", files, cwd=ROOT, timeout=350,
            env=environment() | {"JAVA_TOOL_OPTIONS": " ".join(java.QUICK)})
        contents = {
            ".jar": {"bellwether/Election.class", "META-INF/LICENSE"},
            "-sources.jar": {"bellwether/Election.java"},
            "-javadoc.jar": {"bellwether.client/bellwether/Election.html"},
            "-py3-none-any.whl": {"bellwether/py.typed"},
            ".tar.gz": {"LICENSE", "README.md", "bellwether/__init__.py"},
            ".tgz": {"LICENSE", "README.md", "index.js", "index.d.ts", "testing.js"},
        }
        for ending, wanted in contents.items():
            file, = files.glob(f"bellwether?client-{VERSION}{ending}")
            with zipfile.ZipFile(file) if zipfile.is_zipfile(file) else tarfile.open(file) as packed:
                names = packed.namelist() if zipfile.is_zipfile(file) else [
                    name.partition("/")[2] for name in packed.getnames()]
            self.assertLessEqual(wanted, set(names), file.name)
        self.assertTrue((files / f"bellwether-client-{VERSION}.pom").exists())


if __name__ == "__main__":
    harness.main()
