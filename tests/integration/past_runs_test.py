"""`bellwether jobs` and `run --slot` with real daemons, and the remedies that the findings of jobs print."""

import shlex
import time
from datetime import datetime, timedelta, timezone

import harness
import manual
from harness import until
from harness.clock import clock_ahead
from system.once_test import NOON, OFFSET, codes, job_of, line

DAY = 86400
NOTE = "echo $BELLWETHER_SLOT >>../succeeded"


def runs(node):
    return node.cli("jobs", "backups", "--json").json["runs"]


class _Job(harness.TestCase):
    def remedy(self, node, code):
        """The printed command, with one that notes its slot."""
        printed = until(lambda: (text := node.until_finding(code)["remedy"]).count("`") == 2 and text).split("`")[1]
        return printed.replace("COMMAND", "sh -c " + shlex.quote(NOTE))

    def assert_succeeded_once(self, mesh, slots):
        self.assertEqual(sorted(map(int, (mesh.folder / "succeeded").read_text().split())), slots)


class Days(_Job):
    """The mesh lives through the last days, a restart for each."""

    def go_to(self, mesh, days_ago):
        self.clock = NOON | (clock_ahead(-days_ago * DAY) if days_ago else {})
        mesh.kill()
        for node in mesh:
            node.start(env=self.clock)
        for node in mesh:
            node.until_ready()

    def test_the_manual_finds_the_run_that_failed_last_week_and_makes_up_for_it(self):
        a, = mesh = self.mesh("a", start=False)
        for days_ago, script, status in ((6, "exit 3", 3), (4, NOTE, 0), (3, NOTE, 0), (2, NOTE, 0), (1, NOTE, 0)):
            self.go_to(mesh, days_ago)
            a.run(*line(script), env=self.clock, status=status)
            job_of(a, "failed" if status else "succeeded")
        self.go_to(mesh, 0)
        today = datetime.now(timezone(timedelta(hours=OFFSET))).replace(hour=0, minute=0, second=0, microsecond=0)
        day = [str((today - timedelta(days=ago)).date()) for ago in range(8)]

        listing, make_up = (next(block for block in manual.blocks("docs/jobs.md", "sh") if word in block)
                            for word in ("bellwether jobs", "--slot"))
        self.assertRegex(a.cli("jobs").out, r"backups +1d")
        self.assertRegex(a.run("sh", "-c", listing).out,
                         rf"\n{day[6]}T00:00:00\S+ +a +{day[6]} \S+ +\d+ s +failed \(3\)\n{day[5]}.* not called\n")

        def for_day(ago, status):
            command = make_up.replace("2026-03-23", day[ago]).replace("/usr/local/bin/backup --all", f"sh -c '{NOTE}'")
            return a.run("sh", "-c", command, env=NOON, status=status).text

        for_day(6, 0)
        for_day(5, 0)
        self.assertIn("has succeeded on a", for_day(4, 124))
        self.assertIn("on record only since", for_day(7, 124))
        self.assertIn("left to its regular call", for_day(0, 124))
        a.run(*line(NOTE), env=NOON)
        self.assert_succeeded_once(mesh, [int(today.timestamp()) - ago * DAY for ago in range(6, -1, -1)])
        until(lambda: a.http("/runs/backups").json["runs"] == runs(a), "HTTP has the same list")


class Remedies(_Job):
    PER = 2

    def call(self, node, script, *flags, status=0):
        """The regular call, early in the next slot."""
        time.sleep(self.PER - time.time() % self.PER)
        node.run(*line(script, *flags, per=f"{self.PER}s"), status=status)

    def test_those_of_a_failed_and_of_a_missed_run_name_its_slot_also_after_later_runs(self):
        a, b, c = mesh = self.mesh()
        self.call(a, "exit 3", status=3)
        of_failure = self.remedy(b, "last_run_failed")
        self.call(a, "true", "--grace", "2h", status=125)
        of_miss = self.remedy(b, "job_missed")
        self.call(a, NOTE)
        for remedy in (of_failure, of_miss):
            c.run("sh", "-c", remedy)
        self.assertIn("has succeeded on c", b.run("sh", "-c", of_miss, status=124).text)
        slots = sorted({run["slot"] for run in runs(b) if run["result"] != "not_called"})
        self.assertEqual(len(slots), 3)
        self.assert_succeeded_once(mesh, slots)

    def test_that_of_an_overdue_job_leaves_the_next_run_alone(self):
        a, = mesh = self.mesh("a", '[elections.backups]\ncandidate = "session"\noverdue_after = "26h"', start=False)
        today = (int(time.time()) + 3600 * OFFSET) // DAY * DAY - 3600 * OFFSET
        before = NOON | clock_ahead(-2 * DAY)
        a.start(env=before)
        a.run(*line(NOTE), env=before)
        job_of(a, "succeeded")
        a.stop()
        a.start()
        a.run("sh", "-c", self.remedy(a, "job_overdue"), env=NOON)
        until(lambda: "job_overdue" not in codes(a), "the finding ends")
        a.run(*line(NOTE), env=NOON)
        self.assert_succeeded_once(mesh, [today - 2 * DAY, today - DAY, today])

    def test_that_of_an_overdue_job_runs_the_present_slot_if_only_its_call_is_late(self):
        a, = mesh = self.mesh("a", '[elections.backups]\ncandidate = "session"\noverdue_after = "23h"', start=False)
        before = NOON | clock_ahead(-DAY)
        a.start(env=before)
        a.run(*line(NOTE), env=before)
        first = job_of(a, "succeeded")["slot"]
        a.stop()
        a.start()
        a.run("sh", "-c", self.remedy(a, "job_overdue"), env=NOON)
        self.assert_succeeded_once(mesh, [first, first + DAY])

    def test_that_of_a_second_command_in_a_slot_ends_the_finding_and_repeats_no_work(self):
        a, = mesh = self.mesh("a")
        a.run(*line(NOTE), env=NOON)
        slot = job_of(a, "succeeded")["slot"]
        a.run(*line("echo other"), env=NOON, status=124)
        a.run("sh", "-c", self.remedy(a, "job_missed"), env=NOON)
        until(lambda: "job_missed" not in codes(a), "the finding ends")
        self.assert_succeeded_once(mesh, [slot])

    def test_that_of_a_run_without_a_known_end_repeats_it(self):
        a, = mesh = self.mesh("a", lease=3)
        lost = a.spawn(*line("sleep 600"), env=NOON)
        slot = job_of(a, "running")["slot"]
        a.kill()
        lost.wait()
        a.start()
        self.assertIn("may have succeeded", a.run(*line(NOTE, "--slot", str(slot)), env=NOON, status=124).text)
        a.run("sh", "-c", self.remedy(a, "last_run_failed"), env=NOON)
        self.assert_succeeded_once(mesh, [slot])


class Interrupted(_Job):
    def test_a_run_that_may_have_finished_in_its_grace_is_not_made_up_for(self):
        a, = mesh = self.mesh("a", lease=3)
        run = a.spawn(*line(f"trap '{NOTE}; exit 0' TERM; echo STARTED; while :; do sleep 0.1; done"), env=NOON)
        run.until_says("STARTED")
        slot = job_of(a, "running")["slot"]
        a.restart()
        run.wait()
        self.assertIn("may have succeeded", a.run(*line(NOTE, "--slot", str(slot)), env=NOON, status=124).text)
        self.assert_succeeded_once(mesh, [slot])


class Mistakes(harness.TestCase):
    def test_each_says_what_would_be_right(self):
        a, = self.mesh("a")
        self.assertEqual(a.cli("jobs", "--json").json, {"jobs": []})
        a.run(*line("true"), env=NOON)
        self.assertIn("the mesh knows backups", a.cli("jobs", "backup", status=1).text)
        for words, advice in ((line("true", "--slot", "monday"), "like 2026-03-29"),
                              (line("true", "--slot", "2026-03-29", per="1h"), "give --slot a time"),
                              (line("true", "--slot", "2026-03-29", "--again"), "leave out --again or --slot"),
                              (["bellwether", "run", "--slot", "2026-03-29", "--", "true"], "add the --once-per")):
            self.assertIn(advice, a.run(*words, status=125).text)
        self.assertIn("needs time", a.http("/lead/backups?once_per=1d&make_up=1", "POST").text)


class BesideTheLastRelease(_Job):
    def test_it_refuses_and_reads_the_records_and_after_the_upgrade_the_last_failure_can_be_run(self):
        a, b, c = mesh = self.mesh(start=False)
        b.bin = c.bin = harness.release("d66b8d2")
        mesh.boot()
        a.run(*line("exit 3"), env=NOON, status=3)
        slot = job_of(b, "failed")["slot"]
        make_up = [harness.BIN / "bellwether", *line(NOTE, "--slot", str(slot))[1:]]
        self.assertIn("cannot make up for a slot", b.run(*make_up, env=NOON, status=125).text)
        self.assertIn("keeps no runs", b.run(harness.BIN / "bellwether", "jobs", "backups", status=1).text)
        self.assertIn("upgrade b, c", a.run(*make_up, env=NOON, status=124).text)
        self.assertIn("--again", self.remedy(a, "last_run_failed"))
        b.bin = harness.BIN
        b.restart()
        b.run(*make_up, env=NOON)
        job_of(c, "succeeded")
        self.assert_succeeded_once(mesh, [slot])


if __name__ == "__main__":
    harness.main()
