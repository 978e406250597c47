import asyncio
import threading
import unittest
from datetime import timedelta
from unittest import mock

import bellwether
from bellwether import _platform
from bellwether.testing import FakeNode
from tests.test_lead import eventually


class OnceTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)

    def once(self, answer, per="1d"):
        threading.Thread(target=answer).start()
        return bellwether.once("report", per=per, run_dir=self.node.run_dir)

    def test_says_that_the_job_has_started_and_succeeded(self):
        with self.once(self.node.grant) as job:
            self.assertTrue(self.node.has_started(job.token))
            self.assertFalse(self.node.has_stopped(job.token))
        self.assertEqual(self.node.status(job.token), 0)

    def test_it_cannot_be_mistaken_for_its_answer(self):
        with self.assertRaisesRegex(TypeError, "with bellwether.once"):
            bool(bellwether.once("report", per="1d"))

    def test_an_exception_is_a_failure(self):
        with self.assertRaises(ZeroDivisionError), self.once(self.node.grant) as job:
            raise ZeroDivisionError
        self.assertEqual(self.node.status(job.token), 1)

    def test_sys_exit_is_a_success_or_a_failure(self):
        for code, status in ((None, 0), (0, 0), (3, 1), ("no data", 1)):
            with self.assertRaises(SystemExit), self.once(self.node.grant) as job:
                raise SystemExit(code)
            self.assertEqual(self.node.status(job.token), status)

    def test_the_duration_is_a_text_or_seconds_or_a_timedelta(self):
        for per, sent in (("5m", "5m"), (90, "90"), (30.0, "30"), (timedelta(days=7), "604800")):
            with mock.patch.object(self.node, "_lead", wraps=self.node._lead) as asked:
                with self.once(self.node.skip, per) as job:
                    self.assertIsNone(job)
                self.assertEqual(asked.call_args.args[1]["once_per"], sent)

    def test_a_slot_of_another_length_is_an_error(self):
        with self.assertRaisesRegex(bellwether.Error, "runs again on Monday"):
            with self.once(lambda: self.node.lose("overlap", "the job runs again on Monday")):
                self.fail("the job does not run")

    def test_a_timeout_says_what_the_call_waited_for(self):
        now = [0]

        def keep_waiting():
            eventually(lambda: self.node._candidates)
            self.node._say("pending", reason="no_majority", text="only 1 of 3 voters is up")
            now[0] = 61

        with mock.patch.object(_platform, "now", lambda: now[0]):
            with self.assertRaisesRegex(bellwether.Timeout, "within 60 s: only 1 of 3"), self.once(keep_waiting):
                self.fail("the job does not run")

    async def test_works_in_asyncio(self):
        async with self.once(self.node.skip) as job:
            self.assertIsNone(job)
        with self.assertRaisesRegex(bellwether.Interrupted, "shutdown"):
            async with self.once(self.node.grant) as job:
                self.node.revoke(reason="shutdown")
                await job.ended()
        self.assertEqual((self.node.has_stopped(job.token), self.node.status(job.token)), (True, None))

    async def test_a_cancelled_job_reports_nothing(self):
        with self.assertRaises(asyncio.CancelledError):
            async with self.once(self.node.grant) as job:
                raise asyncio.CancelledError
        self.assertFalse(self.node.has_stopped(job.token))


if __name__ == "__main__":
    unittest.main()
