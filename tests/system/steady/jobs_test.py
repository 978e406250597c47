"""Scheduled jobs: how a run that has failed or was missed is reported, and how it is made up for."""

import re
import signal

import harness
from harness.clock import NOON, OFFSET
from harness.scheduled import UNTIL_TOLD, codes, job_of, line


class FailedRuns(harness.SteadyCase):
    def test_a_failure_is_not_repeated_and_other_schedules_are_a_finding(self):
        a, b, c = self.mesh()
        a.run(*line("exit 7"), env=NOON, status=7)
        self.assertEqual(job_of(c, "failed")["exit_status"], 7)
        self.assertNotIn("job_schedules_differ", codes(c))
        self.assertEqual(b.run(*line("echo again"), env={"TZ": f"ZZZ{1 - OFFSET}"}).text, "")
        harness.until(lambda: "job_schedules_differ" in codes(c), "c reports the other time zone")
        hourly = b.run(*line("echo again", per="1h"), status=124)
        self.assertEqual(hourly.out, "")
        self.assertIn("once per 1h it runs again from", hourly.err)

    def test_a_job_has_an_unknown_end_if_run_is_killed(self):
        a, = self.mesh("a")
        job = a.spawn(*line(UNTIL_TOLD), env=NOON)
        job_of(a, "running")
        job.stop(signal.SIGKILL)
        job_of(a, "unknown")
        a.until_finding("last_run_failed")
        self.assertRegex(a.run(*line(UNTIL_TOLD), env=NOON, status=124).text, r"interrupted.* --slot \S+ --again")


class MissedRuns(harness.SteadyCase):
    def test_a_second_command_in_one_election_is_told_and_its_words_are_not_kept(self):
        a, b, _ = self.mesh()
        a.run(*line("true hunter2"), env=NOON)
        self.assertEqual(a.run(*line("true hunter2"), env=NOON).text, "")
        self.assertIn("an election of its own", a.run(*line("true swordfish"), env=NOON, status=124).text)
        self.assertIn("another command", b.until_finding("job_missed")["sentence"])
        harness.until(lambda: re.fullmatch("[^`]*has succeeded on a[^`]*", b.until_finding("job_missed")["remedy"]),
                      "the remedy repeats no success")
        b.run(*line("true", "--again"), env=NOON)
        harness.until(lambda: "was missed" not in b.cli("status", status=None).text, "the finding ends")
        for file in a.state_dir.parent.rglob("*"):
            if file.is_file():
                self.assertNotRegex(file.read_bytes(), b"hunter2|swordfish", file)

    def test_there_must_be_a_run_to_repeat(self):
        a, = self.mesh("a")
        self.assertIn("nothing to repeat", a.run(*line("true", "--again"), status=124).text)
        self.assertEqual(a.run(*line("echo ran")).text, "ran")
        self.assertIn("add the --once-per", a.cli("run", "--again", "--election", "x", "--", "true", status=125).text)


class Mistakes(harness.SteadyCase):
    def test_each_says_what_would_be_right(self):
        a, = self.mesh("a")
        self.assertEqual(a.cli("jobs", "--json").json, {"jobs": []})
        a.run(*line("true"), env=NOON)
        self.assertIn("the mesh knows backups", a.cli("jobs", "backup", status=1).text)
        for words, advice in ((line("true", "--slot", "monday"), "like 2026-03-29"),
                              (line("true", "--slot", "2026-03-29", per="1h"), "give --slot a time"),
                              (["bellwether", "run", "--slot", "2026-03-29", "--", "true"], "add the --once-per")):
            self.assertIn(advice, a.run(*words, status=125).text)
        self.assertIn("needs time", a.http("/lead/backups?once_per=1d&make_up=1", "POST").text)
        self.assertIn("need make_up=1", a.http("/lead/backups?once_per=1d&again=1", "POST").text)
        self.assertIn("must be date", a.http("/lead/backups?once_per=1d&make_up=1&time=9&time_form=x", "POST").text)

    def test_wrong_options_are_refused(self):
        self.assertIn("leave out --restart", harness.run(*line("true", "--restart"), status=125).text)
        self.assertIn("must divide an hour", harness.run(*line("true", per="7m"), status=125).text)
        self.assertIn("has no unit", harness.run(*line("true", per="5"), status=125).text)


if __name__ == "__main__":
    harness.main()
