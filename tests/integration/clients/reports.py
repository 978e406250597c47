"""The tests of clients_test.py for what a package reports of a run. ../tables/ has what real daemons make of it.

The drivers pass $RELEASE_ON_ERROR.
"""

import time

from harness import holds, until

from .fake import Node, order


class Reports:
    def offering(self, *words, **variables):
        node = self.enterContext(Node())
        driver = self.start(node, *words, **variables)
        until(lambda: node.sessions, "it wants to lead")
        return node, driver

    def test_a_shard_that_must_keep_its_token_reports_its_end_at_once(self):
        node, driver = self.offering("shards", 12, FORKS="1")
        returned, failed, stopped, _ = (self.grant(node, driver, shard) for shard in (0, 1, 3, 4))
        node.revoke(shard=4)
        driver.until_says("ended 4")
        until(lambda: len(node.ends) == 2, "it reports two ends")
        self.assertEqual(driver.stop(), self.after_sigterm)
        self.assertEqual((node.ends, node.stops), ({returned: "0", failed: "1", stopped: "143"}, []))

    def test_stuck_work_is_reported_at_once_and_has_given_no_sign_of_life(self):
        node, _ = self.offering("lead", "jobs", STUCK_AFTER="1")
        token = node.grant(600)
        until(lambda: node.ends == {token: "stuck"}, "it reports the end")
        self.assertEqual((node.sessions[0]["reports_start"], node.starts, node.stops), ("1", [], []))

    def test_a_call_that_gives_up_says_that_it_has_begun_nothing(self):
        for words, variables, status in ((("lead", "jobs"), {"TIMEOUT": "1"}, {}), (("once", 60), {"TIMEOUT": "1"}, {}),
                                         (("lead", "jobs"), {}, {"status": "143"}),
                                         (("shards", 12), {}, {"status": "143"})):
            node = self.enterContext(Node())
            driver = self.start(node, *words, **variables)
            if variables:
                self.assert_ends(driver, 1, r"(?m)did not lead .*(1 ?s\)?|1000 ms)$")  # It guesses no cause.
            else:
                until(lambda: node.sessions, "it wants to lead")
                holds(lambda: not node.stops, "it waits", 1)
                driver.stop()
            self.assertEqual((node.stops, node.notes), ([{"secret": node.secret, "unused": "1", **status}], []))

    def test_a_call_that_gives_up_before_it_has_joined_waits_for_its_secret(self):
        def reports(words, is_cancelled):
            node = self.enterContext(Node())
            lead, drivers = node._lead, []

            def join_late(*request):
                if is_cancelled:
                    until(lambda: drivers)[0].terminate()
                time.sleep(0.4)
                lead(*request)

            node._lead = join_late
            drivers.append(self.start(node, *words, **({} if is_cancelled else {"TIMEOUT": "0.2"})))
            drivers[0].wait()
            return [stop.get("unused") for stop in node.stops] == ["1"]

        for call in (("lead", "jobs"), False), (("once", 60), False), (("lead", "jobs"), True), (("shards", 2), True):
            until(lambda: reports(*call), f"{call} reports")  # It waits a second, which a busy host may exceed.


class Exceptions:
    """For the packages in which an exception may leave parts of the work running."""

    def test_a_service_reports_its_exception_and_keeps_the_token(self):
        node, driver = self.offering("lead", "jobs")
        token = node.grant(600)
        order(driver, "fail")
        self.assert_ends(driver, 1, "the work has failed")
        self.assertEqual((node.ends, node.stops), ({token: "1"}, []))

    def test_release_on_error_covers_an_exception_but_no_stuck_work(self):
        node, driver = self.offering("shards", 12, RELEASE_ON_ERROR="1", STUCK_AFTER="2")
        failed, stuck = (self.grant(node, driver, shard) for shard in (1, 3))
        node.await_stopped(failed)
        until(lambda: node.ends == {stuck: "stuck"}, "it reports the stuck shard")
        holds(lambda: not node.has_stopped(stuck), "it keeps that token", 0.5)
        self.assertEqual(node.status(failed), 1)

    def test_release_on_error_is_refused_with_forks(self):
        node = self.enterContext(Node())
        for words in ("lead", "jobs"), ("shards", 12):
            self.assert_ends(self.start(node, *words, FORKS="1", RELEASE_ON_ERROR="1"), 1, "cannot be used with forks")
        self.assertEqual(node.sessions, [])

    def assert_reports(self, program, end, shard=None, sigterm=False):
        """The program reports that end of its run, and keeps the token."""
        node, process = self.offering(program=program)
        token = node.grant(600, shard=shard)
        if sigterm:
            process.until_says("leads")
            process.terminate()
        process.wait()
        self.assertEqual((node.ends, node.stops), ({token: end}, []), process.output())
