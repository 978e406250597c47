"""Scheduled jobs with real daemons: `run --once-per`, and `once_per` over HTTP."""

import os
import pty
import time
from datetime import datetime

import harness
from harness.clock import NOON, OFFSET, clock_ahead
from harness.scheduled import UNTIL_TOLD, codes, job_of, line


class TheSameLineOnAllHosts(harness.TestCase):
    def test_runs_once_prints_nothing_else_and_is_remembered(self):
        a, b, c = mesh = self.mesh(keys=True, lease=3)
        backup = line("echo $HOST $BELLWETHER_SLOT")
        calls = [node.spawn(*backup, env=NOON) for node in (a, a, b, c)]
        self.assertEqual([call.wait() for call in calls], [0] * 4)
        host, slot = "".join(call.output() for call in calls).split()
        for node in mesh:
            job = job_of(node, "succeeded")
            self.assertEqual((job["host"], job["slot"], job["period_s"]), (host, int(slot), 86400))
        self.assertRegex(b.cli("status").text, rf"backups +1d +\S+ 00:00:00 \S+ +{host} +succeeded")
        harness.until(lambda: "needs no leader between its runs" in b.cli("why", "--election", "backups").text,
                      "`why` takes the end of the run for no outage")
        self.assertIn(f'bellwether_job_last_run{{election="backups",host="{host}",result="succeeded"}} 1',
                      c.http("/metrics").text)

        mesh.kill()
        mesh.start()
        for node in mesh:
            self.assertEqual(node.run(*backup, env=NOON).text, "")

        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        self.assertEqual(a.spawn(*backup, env=NOON, stderr=terminal).wait(), 0)
        shown = bytearray()
        harness.until(lambda: shown.extend(os.read(screen, 4096)) or f"has started on {host}".encode() in shown,
                      "the terminal shows where the job ran")

    def test_a_daemon_that_hangs_is_named(self):
        a, = self.mesh("a")
        a.pause()
        self.assertIn("does not answer", a.run(*line("true", "--wait", "1s"), status=124).text)

    def test_the_result_is_known_although_run_exits_at_once(self):
        a, = self.mesh("a")
        for number in range(30):
            a.cli("run", "--election", f"job{number}", "--once-per", "1d", "--", "true")
        self.assertEqual([job["result"] for job in a.status()["jobs"]], ["succeeded"] * 30)


class AJobThatRuns(harness.TestCase):
    def test_is_waited_for_by_operators_and_later_slots(self):
        a, b, c = mesh = self.mesh(lease=3)
        job = c.spawn(*line(UNTIL_TOLD, per="1s"))
        slot = job_of(a, "running")["slot"]
        self.assertNotIn("no_successor", codes(a))
        self.assertEqual(a.cli("forecast", "--json").json["survivable_failures"], 1)
        harness.until(lambda: time.time() > slot + 1, "the next slot begins")
        self.assertIn("still runs on c", a.run(*line("true", "--wait", "5s", per="1s"), status=124).text)

        self.assertIn("work has not stopped yet", c.cli("drain", "--timeout", "3s", status=1).text)
        c.until_finding("handover_waits")
        orders = [c.spawn("bellwether", "drain"), c.spawn("bellwether", "stepdown", "--election", "backups"),
                  b.spawn("bellwether", "transfer", "a", "--election", "backups")]
        for order in orders:
            order.until_says('"backups" runs on c; waiting')
        self.assertEqual([each.poll() for each in (job, *orders)], [None] * 4)
        (mesh.folder / "end").touch()
        self.assertEqual([each.wait() for each in (job, *orders)], [0] * 4)

    def test_ends_with_123_when_its_daemon_stops_or_loses_the_majority(self):
        a, b, c = self.mesh(lease=3)
        for host, fault in ((a, a.stop), (b, c.kill)):
            job = host.spawn(*line(UNTIL_TOLD, per="1s"))
            slot = job_of(b, "running")["slot"]
            fault()
            self.assertEqual(job.wait(), 123)
            job_of(b, "interrupted")
            harness.until(lambda: time.time() > slot + 1, "the next slot begins")
        self.assertIn("no majority", b.run(*line("true", "--wait", "4s", per="1s"), status=124).text)


class Clocks(harness.TestCase):
    def test_a_host_that_is_an_hour_off_fails_loudly_and_blocks_nothing(self):
        a, b, _ = mesh = self.mesh(lease=3)
        for wrong in (clock_ahead(3600), clock_ahead(-3600)):
            a.stop()
            a.start(env=wrong)
            mesh.until_linked()
            refused = a.run(*line("echo ran", per="1s"), env=wrong, status=124)
            self.assertIn("away from the time on b, c: check the clocks", refused.text)
            self.assertEqual(b.run(*line("echo ran", per="1s")).text, "ran")

    def test_an_hourly_call_from_a_host_that_is_an_hour_behind_fails_loudly(self):
        a, b, c = mesh = self.mesh(lease=3)
        to_next_hour = 3601 - int(time.time()) % 3600
        right, behind = clock_ahead(to_next_hour), clock_ahead(to_next_hour - 3600)
        mesh.stop()
        for node, clock in ((a, behind), (b, right), (c, right)):
            node.start(env=clock)
        mesh.until_linked()
        self.assertIn("check the clocks", a.run(*line("echo ran", per="1h"), env=behind, status=124).text)
        self.assertEqual(b.run(*line("echo ran", per="1h"), env=right).text, "ran")

    def test_a_day_with_a_change_of_daylight_saving_time_is_one_slot(self):
        a, = self.mesh("a", lease=2)
        for moment, output in (("2037-03-28T23:50+01:00", "ran"), ("2037-03-29T01:30+01:00", "ran"),
                               ("2037-03-29T03:00+02:00", ""), ("2037-03-30T00:10+02:00", "ran"),
                               ("2037-10-25T02:30+02:00", "ran"), ("2037-10-25T02:30+01:00", ""),
                               ("2037-10-25T23:50+01:00", ""), ("2037-10-26T00:10+01:00", "ran")):
            berlin = clock_ahead(int(datetime.fromisoformat(moment).timestamp() - time.time()))
            berlin["TZ"] = "CET-1CEST,M3.5.0,M10.5.0/3"
            a.stop()
            a.start(env=berlin)
            self.assertEqual(a.run(*line("echo ran"), env=berlin).text, output, moment)
            self.assertEqual(a.status()["jobs"][0]["disagreement"], "", moment)
            for flags in ([], ["--again"]) if moment[8:10] in ("29", "25") else [[]]:
                day = a.cli("run", "--election", f"at{int(datetime.fromisoformat(moment).timestamp())}", "--once-per",
                            "1d", *flags, "--", "sh", "-c", "date -d @$BELLWETHER_SLOT +%FT%R", env=berlin)
                self.assertEqual(day.out.strip(), moment[:11] + "00:00")
            call = a.stream("/lead/backups?once_per=1d")
            told = a.run("date", "-d", f"@{call.until('joined')['slot']}", "+%FT%R", env=berlin)
            self.assertEqual(told.out, day.out)


class OverHttp(harness.TestCase):
    def test_the_others_wait_until_the_start_is_reported(self):
        a, b, c = self.mesh()
        path = f"/lead/backups?once_per=1d&utc_offset={3600 * OFFSET}"
        first = a.stream(path)
        joined, token = first.until("joined"), first.until("granted")["token"]
        second = b.stream(f"{path}&time={int(time.time())}")
        self.assertEqual(second.until("joined")["slot"], joined["slot"])
        self.assertIn("was claimed by a, and no start is known",
                      c.run(*line("true", "--wait", "4s"), env=NOON, status=124).text)
        self.assertEqual(second.named("pending")[-1]["reason"], "claimed")

        proof = f"token={token}&secret={joined['secret']}"
        self.assertEqual(a.http("/lead/backups/started?token=1", "POST").status, 404)
        self.assertEqual(a.http(f"/lead/backups/started?{proof}", "POST").json, {"started": token})
        self.assertEqual(second.until("lost")["reason"], "done")
        self.assertEqual(a.http(f"/lead/backups/stopped?{proof}&status=256", "POST").status, 400)
        self.assertEqual(a.http(f"/lead/backups/stopped?{proof}&status=0", "POST").status, 200)
        job_of(c, "succeeded")

        for query in ("once_per=7m", "once_per=", "once_per=1d&time=1.5", "once_per=1d&utc_offset=99999", "time=1"):
            self.assertEqual(a.http(f"/lead/backups?{query}", "POST").status, 400, query)
        self.assertEqual(a.stream("/lead/backups?once_per=1d&time=0").until("lost")["reason"], "clock")
        for period in ("5min", "1m30s", "1.5h", "1w", "60"):
            self.assertIn("slot", a.stream(f"/lead/other?once_per={period}").until("joined"), period)


class OtherVoters(harness.TestCase):
    def test_a_run_is_remembered_when_the_mesh_has_moved_to_other_hosts(self):
        a, = mesh = self.mesh("a", lease=2)
        self.assertEqual(a.run(*line("echo ran"), env=NOON).text, "ran")
        mesh.reload(mesh.file("a b", top="established = true"))
        mesh.start("b", file=a.file.read_text())
        mesh.until_voters("a b")
        mesh.reload(mesh.file("b", observers="a", top="established = true"))
        mesh.until_voters("b", among="b")
        a.stop()
        self.assertEqual(mesh["b"].run(*line("echo again"), env=NOON).text, "")


if __name__ == "__main__":
    harness.main()
