"""The warning that work may have run beside the next leader, after a hand-over that was called off."""

from __future__ import annotations

import queue
import threading
import unittest
from unittest import mock

import bellwether
from bellwether import _leadership, _platform, _threads
from bellwether._cause import Cause
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually

HOUR = 3600 * 10**9


class LateReturnTest(unittest.TestCase):
    def is_warned(self, shard: int | None, deadlines: list[tuple[int, int]], is_stuck: bool) -> bool:
        """Times are hours from now. The deadline of the work's own token has passed at -5.

        Each of `deadlines` is of the next token, and has the time at which the daemon has sent it.
        """
        leads: queue.SimpleQueue[bellwether.Leadership] = queue.SimpleQueue()
        stop, may_return, now = threading.Event(), threading.Event(), _platform.now_ns()

        def work(lead: bellwether.Leadership) -> None:
            leads.put(lead)
            may_return.wait(PATIENCE)

        def say(event: str, token: int, sent_at: int, valid_until: int) -> None:
            node._say(event, token=token, shard=0, shards=[0], clock_ns=now + sent_at * HOUR,
                      valid_until_ns=now + valid_until * HOUR)

        with FakeNode() as node, mock.patch.object(_leadership.log, "warning") as warning, \
                mock.patch.object(Cause, "hear") as hear:
            call = _threads.start(
                lambda: bellwether.lead_service("jobs", work, run_dir=node.run_dir, stop=stop) if shard is None
                else bellwether.lead_shards("jobs", 1, work, run_dir=node.run_dir, stop=stop))
            token, lead = node.grant(shard=shard), leads.get(timeout=PATIENCE)
            node.revoke(shard=shard)
            say("extended", token, -7, -5)
            for place, deadline in enumerate(deadlines):
                say("extended" if place else "granted", token + 1, *deadline)
            node._say("last_line")
            eventually(lambda: any(each[0][0]["event"] == "last_line" for each in hear.call_args_list))
            self.assertEqual((lead.may_act(), lead.seconds_left()), (False, 0))
            if is_stuck:
                lead._get_stuck()
                lead._note_return()  # The call for shards would not wait for stuck work to return.
            stop.set()
            may_return.set()
            call.result(PATIENCE)
        return any("beside the next leader" in each[0][0] for each in warning.call_args_list)

    def check(self, deadlines: list[tuple[int, int]], is_warned: bool, is_stuck: bool = False) -> None:
        for shard in None, 0:
            with self.subTest(shard=shard):
                self.assertEqual(self.is_warned(shard, deadlines, is_stuck), is_warned)

    def test_there_is_none_if_the_deadlines_of_the_host_have_never_lapsed(self) -> None:
        self.check([(-6, -3), (-4, 1)], is_warned=False)

    def test_it_stays_for_stuck_work_because_that_gives_the_next_token_back(self) -> None:
        self.check([(-6, 1)], is_warned=True, is_stuck=True)

    def test_it_stays_if_the_next_token_came_too_late(self) -> None:
        self.check([(-4, -2), (-3, 1)], is_warned=True)

    def test_it_stays_after_a_gap_between_the_deadlines_of_the_next_token(self) -> None:
        self.check([(-6, -3), (-2, 1), (-1, 2)], is_warned=True)

    def test_it_stays_if_the_deadline_of_the_next_token_has_passed_too(self) -> None:
        self.check([(-6, -3)], is_warned=True)


if __name__ == "__main__":
    unittest.main()
