"""The planned steps of tests/integration/java_test.py, with jobs and tasks of 20 s."""

import sys

import harness

sys.path.insert(0, str(harness.ROOT / "tests/integration"))
import java_test  # noqa: E402


class LongWork(java_test.PlannedSteps):
    seconds = 20


if __name__ == "__main__":
    harness.main()
