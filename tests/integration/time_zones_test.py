"""Schedules with their own time zone, as docs/schedules.md advises. The hosts keep UTC, and each run must happen once.

systemd computes when a schedule calls, and the test moves the clocks of all hosts from one call to the next. Each
mistake of which the page warns runs beside the advice, as another job.
"""

import calendar
import re
import time

import harness
from harness import ROOT, manual
from harness.scheduled import until_no_finding
from integration.cron import Cron
from system.drill.hardware import Dials

SECTION = "A schedule with its own time zone"
PAGE = (ROOT / "docs/schedules.md").read_text().split(f"## {SECTION}")[1]
LINE = manual.blocks("docs/schedules.md", "crontab", SECTION)[0].strip()
KEEP_ZONE = re.search("put `(.*?)` after the `--`", PAGE)[1]
NOTE = "sh -c 'echo \"$TZ\" >>../ran-{}'"
TABLE = '[elections.{}]\ncandidate = "session"\noverdue_after = "26h"'


def calls(schedule, after, count):
    """In seconds since 1970."""
    harness.need("systemd-analyze")
    said = harness.run("env", "TZ=UTC", "LC_ALL=C", "systemd-analyze", "calendar", f"--base-time={after}",
                       f"--iterations={count}", schedule).out
    times = re.findall(r"(?m)^ *(?:Next elapse|Iter\S* #\d+): \w+ (.*) UTC$", said)
    assert len(times) == count, said
    return [calendar.timegm(time.strptime(each, "%Y-%m-%d %H:%M:%S")) for each in times]


class _Zone(harness.TestCase):
    ZONE = ""
    TIME = ""  # In this zone, it is just after midnight in UTC in winter, and just before in summer.
    SPRING = AUTUMN = ""  # The Fridays before the clocks of the zone change.
    RISKY_TIME = ""  # In winter, it has another date in this zone than in UTC.
    CHANGED_HOSTS, SAME_NAME = "", []  # If these hosts add `TZ` under the old name, the next two days have these runs.

    def boot(self, first_call, config=""):
        self.hosts = self.mesh("a b c", config, start=False)
        self.clocks = [Dials(node) for node in self.hosts]
        for node in self.hosts:
            node.confine("env", "TZ=UTC")
        self.set_clocks(first_call - 3600)
        self.hosts.boot()

    def set_clocks(self, unix_s):
        for clock in self.clocks:
            clock.set(seconds_ahead=unix_s - int(time.time()))

    def line(self, job, election="", has_zone=True, per="1d", before=""):
        """The line of the page, whose command notes each run of this job."""
        line = LINE.split(maxsplit=5)[5].replace("/usr/local/bin/ledger", f"{before} {NOTE.format(job)}")
        line = line.replace("TZ=Europe/Berlin", f"TZ={self.ZONE}" if has_zone else "")
        return line.replace("ledger", election or job).replace("--once-per 1d", f"--once-per {per}")

    def noted(self, job):
        file = self.hosts.folder / f"ran-{job}"
        return file.read_text().splitlines() if file.exists() else []

    def runs(self, times, **jobs):
        """How often each job has run at each of these times. A job has one line, or a line for each host."""
        counts = {job: [] for job in jobs}
        for unix_s in times:
            self.set_clocks(unix_s)
            before = {job: len(self.noted(job)) for job in jobs}
            started = {job: [node.spawn("sh", "-c", lines if isinstance(lines, str) else lines[node.name])
                             for node in self.hosts] for job, lines in jobs.items()}
            for job, of_job in started.items():
                ends = {(call.wait(), "has used the slot" in call.output() or call.output()) for call in of_job}
                counts[job].append(len(self.noted(job)) - before[job])
                is_lost = job == "without_zone" and counts[job][-1] == 0
                self.assertEqual(ends, {(124, True) if is_lost else (0, "")}, job)
        return counts

    def test_a_new_job_runs_each_day_when_the_clocks_go_forward_and_back(self):
        spring = calls(f"{self.TIME} {self.ZONE}", self.SPRING, 5)
        self.boot(spring[0])
        advised = {"advised": self.line("advised"), "in_utc": self.line("in_utc", before=KEEP_ZONE)}
        runs = self.runs(spring, without_zone=self.line("without_zone", has_zone=False), **advised)
        self.assertEqual(sorted(runs.pop("without_zone")), [0, 1, 1, 1, 1])
        self.assertEqual(runs, dict.fromkeys(advised, [1] * 5))
        self.assertEqual((set(self.noted("advised")), set(self.noted("in_utc"))), ({self.ZONE}, {""}))
        autumn = calls(f"{self.TIME} {self.ZONE}", self.AUTUMN, 4)
        self.assertEqual(self.runs(autumn, advised=advised["advised"]), {"advised": [1] * 4})

    def test_a_job_that_already_runs_gets_its_zone_and_a_new_name_between_two_runs(self):
        times = calls(f"{self.RISKY_TIME} {self.ZONE}", "2035-01-10", 4)
        self.boot(times[0], TABLE.format("advised") + "\n" + TABLE.format("old_table"))
        old = {job: self.line(job, has_zone=False) for job in ("advised", "old_table", "same_name", "one_is_left")}
        self.assertEqual(self.runs(times[:2], **old), dict.fromkeys(old, [1, 1]))

        self.hosts.config = self.hosts.config.replace("advised", "advised-local")
        self.hosts.reload(self.hosts.file())
        new = {job: self.line(job, f"{job}-local") for job in ("advised", "old_table")}
        new["same_name"] = {host: self.line("same_name", has_zone=host in self.CHANGED_HOSTS) for host in "abc"}
        new["one_is_left"] = dict.fromkeys("ab", self.line("one_is_left", "renamed")) | {"c": old["one_is_left"]}
        runs = self.runs(times[2:], **new)
        self.assertEqual(runs, {"advised": [1, 1], "old_table": [1, 1], "same_name": self.SAME_NAME,
                                "one_is_left": [2, 2]})
        a = self.hosts["a"]
        self.assertEqual(a.until_finding("job_overdue")["elections"], ["old_table"])
        self.hosts.config = self.hosts.config.replace("old_table", "old_table-local")
        self.hosts.reload(self.hosts.file())
        until_no_finding(self.hosts, "job_overdue")
        self.assertEqual([each for each in a.findings() if each["severity"] != "info" and each["elections"]], [])
        a.cli(*re.search("`bellwether (forget .*?)`", PAGE)[1].replace("ledger", "advised").split())
        self.assertNotRegex(a.cli("status", status=None).out, r"advised(?!-local)")


class East(_Zone):
    ZONE, TIME, RISKY_TIME = "Europe/Berlin", "01:15", "00:30"
    SPRING, AUTUMN = "2035-03-23", "2035-10-26"
    CHANGED_HOSTS, SAME_NAME = "a", [2, 1]

    def test_a_weekly_timer_runs_each_week(self):
        times = calls(f"Mon {self.TIME} {self.ZONE}", "2035-03-15", 3)
        self.boot(times[0])
        bare = self.line("{}", has_zone=False, per="7d")
        variable = re.search("`Environment=(.*?)`", PAGE)[1]
        runs = self.runs(times, advised=f"export {variable}; " + bare.replace("{}", "advised"),
                         without_zone=bare.replace("{}", "without_zone"))
        self.assertEqual(runs, {"advised": [1, 1, 1], "without_zone": [1, 0, 1]})


class West(_Zone):
    ZONE, TIME, RISKY_TIME = "America/New_York", "19:30", "19:30"
    SPRING, AUTUMN = "2035-03-09", "2035-11-02"
    CHANGED_HOSTS, SAME_NAME = "abc", [0, 1]


class DebianCron(harness.TestCase):
    def test_it_calls_by_the_zone_of_the_host_whatever_cron_tz_says(self):
        """The clock of this cron begins just before the time of the line in UTC."""
        a, = self.mesh("a")
        srv = self.folder()
        cron = Cron(a, LINE.replace("TZ=Europe/Berlin", ""), {"ledger": "date +%Z >/srv/zone"}, srv,
                    {"CRON_TZ": "Europe/Berlin"})
        self.assertEqual((cron.result(), (srv / "zone").read_text()), ((0, ""), "UTC\n"))


if __name__ == "__main__":
    harness.main()
