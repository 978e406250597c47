"""What a process tells of its runs: docs/http.md, "How a run has ended", and what `run` reports by itself."""

import harness
from harness import until


def work(host):
    return next(iter(host.status()["work"]), {})


def sentences(host, code):
    found = host.http("/mesh").json["findings"]
    return " ".join(each["sentence"] for each in found if each["code"] == code)


class ReportsOverHttp(harness.SteadyCase):
    def lead(self, host):
        self.stream = host.stream("/lead/feed?reports_end=1&reports_start=1")
        joined = self.stream.until("joined")
        self.assertIs(joined["reports"], True)
        return f"token={self.stream.until('granted')['token']}&secret={joined['secret']}"

    def test_an_error_shows_at_once_and_frees_nothing_and_a_clean_stop_clears_it(self):
        a, b = self.mesh("a b", '[elections.feed]\ncandidate = "session"\npreempt = false')
        proof = self.lead(a)
        standby = b.stream("/lead/feed")
        self.assertTrue(work(a)["awaits_sign"])
        a.http(f"/lead/feed/started?{proof}", "POST")
        until(lambda: not work(a)["awaits_sign"], "the trial has begun")

        self.assertEqual(a.http(f"/lead/feed/ended?{proof}&status=3", "POST").status, 200)
        until(lambda: "feed ended with status 3" in sentences(b, "job_failed"), "b names the failure")
        self.stream.until("extended", len(self.stream.named("extended")) + 2)
        self.assertEqual(standby.named("granted"), [])
        a.http(f"/lead/feed/stopped?{proof}&status=3", "POST")
        standby.until("granted")

        secret = a.stream("/lead/feed").until("joined")["secret"]
        self.assertEqual(work(a)["failures"], 1)
        self.assertEqual(a.http(f"/lead/feed/stopped?secret={secret}", "POST").status, 200)
        until(lambda: not work(a), "the session is over")
        a.stream("/lead/feed").until("joined")
        self.assertEqual((work(a)["standing"], work(a)["failures"]), ("untried", 0))

    def test_the_second_unasked_stop_is_a_failure_and_wrong_reports_are_refused(self):
        a, = self.mesh("a")
        proof = self.lead(a)
        for path, status in ((f"feed/ended?{proof}", 400), (f"feed/ended?{proof}&status=256", 400),
                             ("feed/ended?token=1&status=1", 404), ("feed/stopped?secret=wrong", 404),
                             (f"feed/leaving?{proof}", 404), ("feed?reports_end=yes", 400),
                             ("job?once_per=1h&reports_end=1", 400)):
            self.assertEqual(a.http(f"/lead/{path}", "POST").status, status, path)
        for failures in (0, 1):
            a.http(f"/lead/feed/stopped?{proof}&status=143&failure=unasked", "POST")
            proof = self.lead(a)
            self.assertEqual(work(a)["failures"], failures)


class ReportsOfRun(harness.SteadyCase):
    def test_a_command_that_keeps_ending_with_143_fails(self):
        a, = self.mesh("a")
        a.spawn("bellwether", "run", "--election", "feed", "--restart", "--", "sh", "-c", "exit 143")
        until(lambda: "ended with status 143 soon after" in sentences(a, "job_failed"), "the failure is named")

    def test_the_daemon_hears_of_the_first_sign_of_life(self):
        a, = self.mesh("a")
        loaded = self.folder() / "loaded"
        a.spawn("bellwether", "run", "--election", "feed", "--stuck-after", "1h", "--", "sh", "-c",
                'until test -e "$0"; do sleep 0.1; done; bellwether alive; exec sleep 3600', loaded)
        until(lambda: work(a).get("awaits_sign"), "the command loads")
        loaded.touch()
        until(lambda: not work(a)["awaits_sign"], "the trial has begun")

    def test_a_job_whose_tasks_were_killed_succeeds_and_is_reported(self):
        a, b = self.mesh("a b")
        a.cli("run", "--election", "tasks", "--once-per", "1d", "--grace", "100ms", "--", "sh", "-c", "sleep 3600 &")
        until(lambda: "within 100 ms, and was killed" in sentences(b, "grace_too_short"), "b reports the kill")
        self.assertEqual(a.status()["jobs"][0]["result"], "succeeded")


if __name__ == "__main__":
    harness.main()
