"""The word with which Timeout names the cause of a wait that gave up."""

from __future__ import annotations

import copy
import errno
import pickle
import unittest
from typing import Any
from unittest import mock

import bellwether
from bellwether import _cause, _lead, _session, _wait, testing
from bellwether.testing import FakeNode
from tests import PATIENCE

Line = dict[str, object]

JOINED: Line = {"event": "joined", "secret": "s", "lock": True, "slot": 0}


def pending(reason: str) -> Line:
    return {"event": "pending", "reason": reason, "text": f"<{reason}>"}


def lost(reason: str) -> Line:
    return {"event": "lost", "reason": reason, "text": f"<{reason}>", "final": False}


class ReasonTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)
        self.patch(_lead.log, "warning")
        self.patch(_session, "LONGEST_JOIN", PATIENCE)
        self.patch(_wait, "LEAST_WAIT", 0.01)

    def patch(self, *what: Any) -> None:
        patch = mock.patch.object(*what)
        patch.start()
        self.addCleanup(patch.stop)

    def answer_with(self, *lines: Line) -> None:
        """The lines arrive together, so the call reads all of them before it gives up."""
        def answer(request: Any, *_: object) -> None:
            request.reply("".join(testing._line(**line) for line in lines))
            request.await_end("")

        self.patch(self.node, "_lead", answer)

    def failure(self, call: Any, timeout: float = 0.01, **wishes: Any) -> bellwether.Timeout:
        with self.assertRaises(bellwether.Timeout) as caught:
            with call("stock", timeout=timeout, **{"run_dir": self.node.run_dir, **wishes}):
                self.fail("the block does not run")
        return caught.exception

    def reasons(self, **wishes: Any) -> set[str]:
        return {self.failure(bellwether.lead, **wishes).reason, self.failure(bellwether.lock, **wishes).reason,
                self.failure(bellwether.once, per="1d", **wishes).reason}

    def test_each_call_gives_the_present_reason_of_the_daemon(self) -> None:
        for lines, word in (([], ""), ([pending("held")], "held"), ([pending("of_a_later_day")], "of_a_later_day"),
                            ([pending("held"), pending("no_majority")], "no_majority"),
                            ([pending("paused"), pending("not_leading")], ""),
                            ([pending("held"), lost("unknown")], "")):
            with self.subTest(lines):
                self.answer_with(JOINED, *lines)
                self.assertEqual(self.reasons(), {word})

    def test_the_text_for_a_lock_names_no_cause_that_has_ended(self) -> None:
        self.answer_with(JOINED, pending("drained"), pending("not_leading"))
        self.assertNotIn("drained", str(self.failure(bellwether.lock)))

    def test_a_limit_and_a_pause_have_their_words_also_in_a_refusal(self) -> None:
        for word in "limit", "paused":
            self.answer_with(lost(word))
            self.assertEqual(self.reasons(), {word})

    def test_a_try_lock_that_ends_at_a_limit_names_the_limit(self) -> None:
        self.patch(_wait, "TRY_WAIT", 0.3)
        self.answer_with(lost("limit"))
        failure = self.failure(bellwether.lock, 0)
        self.assertEqual((failure.reason, str(failure)),
                         ("limit", "this call did not get the lock at this try: <limit>"))

    def test_a_daemon_that_has_gone_or_has_never_run_is_no_daemon(self) -> None:
        self.node.vanish()
        self.assertEqual(self.reasons(), {"no_daemon"})
        if testing._platform.IS_LINUX:
            self.assertEqual(self.reasons(run_dir=self.node.run_dir / "none"), {"no_daemon"})

    def test_the_last_word_of_a_daemon_that_hangs_does_not_count(self) -> None:
        self.patch(_cause, "SILENCE", 0)
        self.answer_with(JOINED, pending("held"))
        self.assertEqual(self.reasons(), {"no_daemon"})

    def test_a_lack_of_descriptors_does_not_blame_the_daemon(self) -> None:
        self.patch(_lead, "Session", mock.Mock(side_effect=OSError(errno.EMFILE, "too many open files")))
        self.assertEqual(self.reasons(), {""})

    def test_the_fake_names_a_holder_and_the_word_survives_a_copy(self) -> None:
        self.patch(_wait, "TRY_WAIT", PATIENCE)
        self.node.announce("b")
        failure = self.failure(bellwether.lock, 0)
        for each in failure, copy.copy(failure), pickle.loads(pickle.dumps(failure)):
            self.assertEqual((type(each), each.reason, str(each)), (bellwether.Timeout, "held", str(failure)))

    def test_a_timeout_that_a_test_makes_has_no_reason(self) -> None:
        self.assertEqual([bellwether.Timeout().reason, bellwether.Timeout("late").reason], ["", ""])


if __name__ == "__main__":
    unittest.main()
