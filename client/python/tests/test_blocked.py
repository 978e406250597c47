"""A job or a lock outlasts a process that is blocked."""

import os
import select
import threading
import unittest
from unittest import mock

import bellwether
from bellwether import _platform
from bellwether.testing import FakeNode
from tests import PATIENCE
from tests.test_lead import eventually

HOLDERS = {"lock": bellwether.lock, "job": lambda name, **wishes: bellwether.once(name, per="1d", **wishes)}


class BlockedTest(unittest.TestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)
        self.passed, now_ns = 0, _platform.now_ns
        patch = mock.patch.object(_platform, "now_ns", lambda: now_ns() + self.passed * 10**9)
        patch.start()
        self.addCleanup(patch.stop)

    def granted(self, call, **wishes):
        threading.Thread(target=self.node.grant, args=[600]).start()
        return call("stock", run_dir=self.node.run_dir, **wishes)

    def header(self):
        return self.node._candidates[-1].headers["Stuck-After-Ms"]

    def test_a_job_and_a_lock_tell_the_daemon_how_long_they_may_be_silent(self):
        for name, call in HOLDERS.items():
            for stuck_after, sent in (None, "never"), (90.0001, "90001"), (1e300, "never"):
                with self.subTest(name), self.granted(call, stuck_after=stuck_after):
                    self.assertEqual(self.header(), sent)

    def test_a_service_does_not_so_that_it_fails_over(self):
        with self.granted(bellwether.lead, stuck_after=90):
            self.assertIsNone(self.header())

    def test_each_deadline_may_be_read_late(self):
        for name, call in HOLDERS.items():
            with self.subTest(name), self.granted(call) as held:
                for _ in range(3):
                    due, sent_at = held._extension_due, _platform.now_ns() - 700 * 10**9
                    self.node._say("extended", clock_ns=sent_at, valid_until_ns=sent_at + 60 * 10**9)
                    eventually(lambda due=due: held._extension_due != due or held.reason)
                    self.assertEqual((held.seconds_left(), held.reason), (0, None))
                    self.passed += 40  # Twice that is more than the lease.
                self.node.extend(600)
                self.assertTrue(held.may_act())

    def test_a_sign_of_life_that_has_waited_gives_the_daemon_time_for_the_next_deadline(self):
        for name, call in HOLDERS.items():
            with self.subTest(name), self.granted(call) as held:
                self.passed += 700
                self.node._say("alive")
                self.assertIsNone(held.wait(0.2))
                self.assertEqual(held.seconds_left(), 0)
                self.node.extend(600)
                self.assertTrue(held.may_act())

    def test_signs_of_life_alone_keep_no_lock(self):
        with self.assertRaisesRegex(bellwether.Interrupted, "expired"), self.granted(bellwether.lock) as held:
            self.node.extend(2.5)
            self.assertEqual(held.wait(PATIENCE), "expired")

    def test_a_forked_child_does_not_keep_the_connection_of_a_dead_holder_open(self):
        for name, call in HOLDERS.items():
            with self.subTest(name):
                (started, start), (ended, end) = os.pipe(), os.pipe()
                if not (holder := os.fork()):
                    try:
                        with call("stock", run_dir=self.node.run_dir):
                            if not os.fork():
                                os.close(end)
                                os.write(start, b"!")
                                os.read(ended, 1)
                            os._exit(0)
                    finally:
                        os._exit(1)
                for descriptor in started, start, ended, end:
                    self.addCleanup(os.close, descriptor)
                self.node.grant()
                self.assertEqual(os.waitpid(holder, 0)[1], 0)
                self.assertTrue(select.select([started], [], [], PATIENCE)[0])
                eventually(lambda: not self.node._candidates)


if __name__ == "__main__":
    unittest.main()
