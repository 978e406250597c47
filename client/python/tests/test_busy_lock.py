"""The reason "held" outlasts the moment between two holders of a lock."""

from __future__ import annotations

import unittest
from unittest import mock

from bellwether import _platform
from bellwether._cause import Cause

HELD, FREE = "pending held", "pending not_leading"


def reason_at(second: float, *lines: str) -> str:
    """A line comes every 0.1 s, from 0 on."""
    cause = Cause("stock", False, 0, is_lock=True)
    with mock.patch.object(_platform, "now") as now:
        for index, line in enumerate(lines):
            event, _, reason = line.partition(" ")
            now.return_value = index / 10
            cause.hear({"event": event, "reason": reason, "text": reason})
        now.return_value = second
        return cause.reason


class BusyLockTest(unittest.TestCase):
    def test_held_lasts_for_a_second_after_the_lock_is_free(self) -> None:
        self.assertEqual(reason_at(1.09, HELD, FREE), "held")
        self.assertEqual(reason_at(1.11, HELD, FREE), "")
        self.assertEqual(reason_at(1.09, HELD, "granted"), "held")
        self.assertEqual(reason_at(1.11, HELD, FREE, FREE, "granted"), "")

    def test_any_later_cause_replaces_it(self) -> None:
        self.assertEqual(reason_at(2, HELD, FREE, HELD), "held")
        self.assertEqual(reason_at(2, HELD, FREE, "pending drained"), "drained")
        self.assertEqual(reason_at(0.3, HELD, FREE, "pending drained", FREE), "")


if __name__ == "__main__":
    unittest.main()
