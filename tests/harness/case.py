"""What ties the harness to unittest and ctest."""

import os
import sys
import tempfile
import unittest
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NoReturn

from .mesh import LONG_LEASE, Mesh, open_meshes
from .places import BIN, can_shorten_quarantine
from .shard_set import ShardSet
from .supervisor import supervise

ALL_SKIPPED = 77
# `tests/run.py --rest` names the only classes and cases to run. That is not meant for the processes of a test.
_CASES = os.environ.pop("BELLWETHER_CASES", "").split()


class TestCase(unittest.TestCase):
    maxDiff = None

    def mesh(self, nodes: str = "a b c", config: str = "", *, start: bool = True, **options: Any) -> Mesh:
        """A mesh that has settled on a leader, unless `start` is False. It is judged when the test ends.

        Its lease is long. A test that waits for a lease, after a kill or a restart, names a short one. The default is
        short, too, where a lease is always waited for: with `start=False`, with workers, and without crash points.
        """
        if start and not options.get("workers") and can_shorten_quarantine(BIN):
            options.setdefault("lease", LONG_LEASE)
        mesh = Mesh(nodes, config, **options)
        self.addCleanup(mesh.close)
        if start:
            mesh.boot()
        return mesh

    def shard_set(self, count: int) -> ShardSet:
        """It is judged when the test ends."""
        shards = ShardSet(count, self.folder())
        self.addCleanup(shards.judge)
        return shards

    def folder(self) -> Path:
        return Path(tempfile.mkdtemp(prefix=""))


class SteadyCase(TestCase):
    """For the tests of the gate, which a stall of the host must not fail: no lease or session ends by itself."""

    def mesh(self, nodes: str = "a b c", config: str = "", **options: Any) -> Mesh:
        return super().mesh(nodes, f'{config}\n[local]\nsession_timeout = "1h"', lease=LONG_LEASE, **options)


class _Loader(unittest.TestLoader):
    def getTestCaseNames(self, testCaseClass: type[unittest.TestCase]) -> Sequence[str]:
        """A class whose name begins with _ is only a base of others."""
        group = testCaseClass.__name__
        names = [] if group.startswith("_") else super().getTestCaseNames(testCaseClass)
        return [name for name in names if not _CASES or group in _CASES or f"{group}.{name}" in _CASES]


class _Result(unittest.TextTestResult):
    any_passed = False

    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        self.any_passed = True

    def addFailure(self, test: unittest.TestCase, err: Any) -> None:
        super().addFailure(test, err)
        _print_logs()

    def addError(self, test: unittest.TestCase, err: Any) -> None:
        super().addError(test, err)
        _print_logs()

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase, err: Any) -> None:
        super().addSubTest(test, subtest, err)
        if err:
            _print_logs()
        else:
            self.any_passed = True


def _print_logs() -> None:
    for mesh in open_meshes:
        print(mesh.logs(), file=sys.stderr)


def main() -> NoReturn:
    """Runs the tests that the command line names, or all of the file, and names each one that was skipped."""
    if not __debug__:
        sys.exit("the tests need `assert`: unset PYTHONOPTIMIZE")
    if not (BIN / "bellwetherd").exists():
        sys.exit(f"{BIN} has no bellwetherd: set BELLWETHER_BIN to the folder of the programs")
    supervise()
    runner = unittest.TextTestRunner(verbosity=2, resultclass=_Result)
    result = unittest.main(testLoader=_Loader(), testRunner=runner, exit=False).result
    assert isinstance(result, _Result)
    for test, reason in result.skipped:
        print(f"SKIPPED {test.id().replace('__main__.', '')}: {reason}")
    if not result.wasSuccessful():
        sys.exit(1)
    sys.exit(0 if result.any_passed else ALL_SKIPPED if result.skipped else "no test has run")
