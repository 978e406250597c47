"""A scheduled job that does not run, with real daemons: what each host reports, and how `--again` makes up for it."""

import signal
import time

import harness
from harness import manual
from harness.clock import NOON, OFFSET
from harness.scheduled import UNTIL_TOLD, codes, job_of, line, until_no_finding


class MissedRuns(harness.TestCase):
    def test_a_run_that_hangs_is_the_cause_on_every_host(self):
        a, b, c = mesh = self.mesh()
        hanging = a.spawn(*line(UNTIL_TOLD, per="1s"))
        slot = job_of(b, "running")["slot"]
        harness.until(lambda: time.time() > slot + 1, "the next slot begins")
        b.run(*line("true", "--wait", "4s", per="1s"), status=124)
        for node in mesh:
            self.assertIn("still runs on a", node.until_finding("job_missed")["sentence"])
        self.assertIn('code="job_missed",severity="warning",election="backups"} 1', c.http("/metrics").text)
        self.assertIn("was missed", c.cli("status", "--check", status=1).text)
        self.assertIn("still runs on a", c.run(*line("true", "--again", per="1s"), status=124).text)

        (mesh.folder / "end").touch()
        self.assertEqual(hanging.wait(), 0)
        job_of(c, "succeeded")
        self.assertIn("job_missed", codes(c))
        c.run(*line("true", per="1s"))
        until_no_finding(mesh, "job_missed")

    def test_the_remedy_makes_up_for_a_missing_command(self):
        a, b, c = mesh = self.mesh()
        for node in mesh:
            node.cli("run", "--election", "backups", "--once-per", "1d", "--", "/no/backup", env=NOON, status=127)
        finding = harness.until(lambda: "a, b and c" in (found := c.until_finding("job_missed"))["sentence"] and found)
        self.assertIn("/no/backup: there is no such command", finding["sentence"])
        remedy = finding["remedy"].split("`")[1].replace("COMMAND", "echo ran")
        self.assertEqual(b.run("sh", "-c", remedy).out.strip(), "ran")
        until_no_finding(mesh, "job_missed")
        self.assertEqual(a.run(*line("echo twice"), env=NOON).text, "")

    def test_a_line_that_does_not_fit_the_settings_of_the_daemon_is_a_cause(self):
        a, b, _ = self.mesh()
        a.run(*line("true", "--grace", "2h"), env=NOON, status=125)
        self.assertIn("handover_timeout", b.until_finding("job_missed")["sentence"])
        self.assertIn("--wait 2s or more", a.run(*line("true", "--again", "--wait", "1s"), status=125).text)


class OverdueJobs(harness.TestCase):
    def test_a_job_that_is_not_called_is_overdue_until_it_succeeds(self):
        table = manual.blocks("docs/jobs.md", "toml", "A cron job")[0].replace("26h", "3s")
        a, b, _ = mesh = self.mesh(config=table)
        self.assertIn("since it was declared", b.until_finding("job_overdue")["sentence"])
        harness.until(lambda: a.run(*line("true", per="1s")) and all("job_overdue" not in codes(node) for node in mesh),
                      "a success ends the finding")
        self.assertIn("last succeeded", b.until_finding("job_overdue")["sentence"])

        a.run(*line("true", per="1s"))
        harness.until(lambda: 'only a calls the job "backups"' in b.cli("forecast", status=None).text)

    def test_the_key_needs_processes_as_candidates(self):
        a, = mesh = self.mesh("a", '[elections.backups]\noverdue_after = "2d"', start=False)
        self.assertIn('candidate = "session"', a.refused_start(file=mesh.file()))


class Repetitions(harness.TestCase):
    def test_two_at_once_start_one_run_of_the_slot_that_failed(self):
        a, b, c = mesh = self.mesh()
        slot = a.run(*line("echo $BELLWETHER_SLOT; false"), env=NOON, status=1).out.split()
        c.until_finding("last_run_failed")
        calls = [node.spawn(*line("echo $BELLWETHER_SLOT; sleep 2", "--again"), env=NOON) for node in (b, c)]
        self.assertEqual([call.wait() for call in calls], [0, 0])
        self.assertEqual([word for call in calls for word in call.output().splitlines() if word.isdigit()], slot)
        until_no_finding(mesh, "last_run_failed")


class WhereItRuns(harness.TestCase):
    def test_the_best_fit_host_runs_it(self):
        """That it does so also if its call comes last is a matter of time, which tests/virtual/rules/ checks."""
        a, b, c = mesh = self.mesh(config='[health]\ncommand = "test ! -e unfit"\ninterval = "2s"\nfall = 1')

        def host_of(election, wait="1m"):
            calls = []
            for node in mesh:
                calls.append(node.spawn("bellwether", "run", "--election", election, "--once-per", "1d", "--wait",
                                        wait, "--", "sh", "-c", "echo $HOST", env=NOON))
                harness.until(lambda: calls[-1].poll() is not None or node.election(election).get("sessions"))
            return [call.wait() for call in calls], "".join(call.output() for call in calls).strip()

        self.assertEqual(host_of("first"), ([0, 0, 0], "a"))
        (a.home / "unfit").touch()
        for node in mesh:
            node.until_finding("host_check_fails")
        self.assertEqual(host_of("second"), ([0, 0, 0], "b"))
        for node in (b, c):
            (node.home / "unfit").touch()
        harness.until(lambda: codes(a).count("host_check_fails") == len(mesh.running()), "all are unfit")
        self.assertEqual(host_of("third", "5s")[0], [124] * 3)
        self.assertIn("does not pass its check", b.until_finding("job_missed")["sentence"])


class UnusedTokens(harness.TestCase):
    def test_a_call_that_was_paused_before_its_start_still_runs_the_job(self):
        a, b, c = mesh = self.mesh(lease=1)
        mesh.kill("b c")
        call = a.spawn(*line("echo ran"), env=NOON)
        harness.until(lambda: a.election("backups").get("sessions"), "the call has joined")
        call.send_signal(signal.SIGSTOP)
        mesh.start("b c")
        job_of(b, "starting")
        time.sleep(1.5)  # The deadline in its first grant passes.
        call.send_signal(signal.SIGCONT)
        self.assertEqual((call.wait(), call.output().strip()), (0, "ran"))

    def test_only_the_word_unused_frees_the_slot(self):
        a, = self.mesh("a")
        for words, is_free in (("&unused=1", True), ("", False)):
            call = a.stream(f"/lead/backups?once_per=1d&utc_offset={3600 * OFFSET}")
            secret, token = call.until("joined")["secret"], call.until("granted")["token"]
            self.assertEqual(a.http(f"/lead/backups/stopped?token={token}&secret={secret}{words}", "POST").status, 200)
            call.close()
            harness.until(lambda: a.status()["jobs"][0]["result"] == ("none" if is_free else "claimed"))
        self.assertIn("no start is known", a.run(*line("true", "--wait", "4s"), env=NOON, status=124).text)


if __name__ == "__main__":
    harness.main()
