"""The recipe "Replacing each host" of docs/recipes.md. The test plays the cloud, and a script plays ssh."""

import json
import signal
from contextlib import ExitStack
from pathlib import Path

import harness
from harness import ROOT, manual, until
from harness.places import environment
from harness.scheduled import line
from integration import faults
from system.drill.hardware import Dials, Disk

LINE, = manual.blocks("docs/recipes.md", "sh", "Replacing each host")
SCRIPTS = {
    "ssh": 'while [ "$1" = -o ]; do shift 2; done; echo "$*" >>asked\n'
           'export BELLWETHER_RUN_DIR=run/demo/$1; shift; exec "$@"',
    "reimage": 'echo "$1" >>ordered; test ! -e broken',  # Like a cloud, it returns before anything has happened.
}


class _RollOut(harness.TestCase):
    starts = True

    def setUp(self):
        self.hosts = self.mesh("a b c", lease=2, start=self.starts)
        self.home = self.hosts.folder
        for name, text in SCRIPTS.items():
            (self.home / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.home / name).chmod(0o755)

    def roll_out(self, line=LINE, **variables):
        for name in "asked", "ordered":
            (self.home / name).write_text("")
        variables["PATH"] = f"{self.home}:{ROOT}/client/examples:{environment()['PATH']}"
        program = harness.Process(["sh", "-c", line], self.folder() / "log", cwd=self.home,
                                  env=environment() | variables)
        self.addCleanup(program.close)
        return program

    def lines(self, name):
        return (self.home / name).read_text().splitlines()

    def until_asked_twice(self):
        count = self.lines("asked").count
        again = f"{self.lines('ordered')[-1]} bellwether status --json"
        until(lambda: self.lines("asked").count(again) >= count(again) + 2, "it has looked at the host")

    def assert_stops(self, program, reason, ordered):
        self.assertEqual(program.wait(), 1)
        self.assertRegex(program.output(), f"(?s)({reason}).*Not done: c")
        self.assertEqual(self.lines("ordered"), ordered)
        self.assertEqual("c may still be drained" in program.output(), bool(ordered), program.output())


class ReplaceHosts(_RollOut):
    def test_it_takes_the_next_host_only_when_the_last_one_votes_again(self):
        job = self.hosts.job().run_on(*self.hosts.nodes("a b"))  # So a drain leaves only one candidate.
        job.working()
        program = self.roll_out()
        for number, node in enumerate(self.hosts.nodes("c b a"), 1):
            until(lambda: len(self.lines("ordered")) >= number, f"it orders {node}")
            self.assertTrue(all(each.status()["votes"] for each in self.hosts))
            self.assertTrue(node.status()["draining"])
            self.until_asked_twice()
            self.assertEqual(self.lines("ordered"), list("cba"[:number]))
            faults.kill(node)
            node.wipe()
            job.working()
            node.start()
            if node.name in job.runs:
                job.run_on(node)
        self.assertEqual(program.wait(), 0, program.output())
        self.assertNotIn("{", program.output())
        self.assertTrue(all(each.status()["votes"] for each in self.hosts))
        job.working()

    def test_it_stops_if_the_command_fails_or_a_voter_is_missing(self):
        a, _, c = self.hosts
        (self.home / "broken").touch()
        self.assert_stops(self.roll_out(), "exit status 1", ["c"])
        c.cli("undrain")

        a.kill()  # It is not among the hosts to replace.
        until(lambda: c.status()["linked"] == 2 and c.cli("status", "--ready", status=None).status == 0, "c knows it")
        program = self.roll_out(LINE.replace("c b a", "c"), WAIT_SECONDS="3")
        self.assert_stops(program, "c gets no vote from a|--json` on c says", [])
        self.assertFalse(c.status()["draining"])

    def test_no_process_of_the_command_outlives_an_interruption(self):
        line = """replace_hosts.py 'flock lock sh -c "reimage c; sleep 600"; true' c"""
        for number in signal.SIGTERM, signal.SIGHUP:
            program = self.roll_out(f"exec env --default-signal=HUP {line}")  # This test may run under nohup.
            until(lambda: self.lines("ordered"), "it orders c")
            until(lambda: "(sleeping)" in Path(f"/proc/{program.pid}/status").read_text(), "it waits for the command")
            program.stop(number)
            self.assertIn("Not done: c", program.output())
            harness.run("flock", "--wait", "30", self.home / "lock", "true")

    def test_it_stops_if_the_new_host_does_not_join(self):
        c = self.hosts["c"]
        program = self.roll_out(WAIT_SECONDS="20")
        until(lambda: self.lines("ordered"), "it orders c")
        c.kill()
        c.wipe()
        c.start(file=self.hosts.file("c") + '[election]\ncandidate = "session"\n')  # A mesh of its own, and ready.
        self.assert_stops(program, "come back with the voter_list|on c says", ["c"])
        self.hosts.leader(among="a b")


class TroubledVoter(_RollOut):
    """Scheduled jobs need two voters with room on their disks and the right time. So only c may go down."""

    starts = False
    REBOOT, = manual.blocks("docs/maintenance.md", "sh")

    def run_job(self):
        return self.hosts["a"].run(*line("echo ran", per="1s")).out

    def give_empty_disk(self, host, meanwhile=lambda: None):
        until(lambda: host.name in self.lines("ordered"), f"it orders {host}")
        faults.kill(host)
        meanwhile()
        for file in host.state_dir.iterdir():
            file.unlink()
        host.start()

    def expect_that_only_c_may_go(self, verdict, row, need):
        a, b, c = self.hosts
        for host in a, b:
            until(lambda: host.cli("forecast", status=None).status == 1, f"{host} knows of the trouble")
            said = host.run("bash", "-c", f"systemctl() {{ :; }}; reboot() {{ :; }}\n{self.REBOOT}", status=1).text
            self.assertIn(verdict.format(host), said)
            self.assertRegex(said, f"(?m)^{host} .*{row}$")
            self.assertFalse(host.status()["draining"])
            forecast = json.loads(host.cli("forecast", "--json", status=1).out)
            self.assertEqual((forecast["survivable_failures"], len(forecast["jobs_need_this_voter"])), (1, 1))
            host.cli("forecast", "--election", "default")
            host.cli("forecast", "--election", "backups", status=1)
        self.assertIn(f"but its scheduled jobs {need} a and b", c.cli("forecast").out)

    def test_a_full_disk_keeps_the_others_up_and_its_voter_is_replaced(self):
        c = self.hosts["c"]
        disk = Disk(c, self.enterContext(ExitStack()))
        self.hosts.boot()
        until(self.run_job, "the job runs")
        disk.use_up_room()
        c.until_finding("disk_full")
        self.expect_that_only_c_may_go("demo would start no scheduled job without {}, because the disk of c is full",
                                       "no scheduled job starts", "need")

        program = self.roll_out(LINE.replace("c b a", "c"))
        self.give_empty_disk(c, meanwhile=lambda: until(self.run_job, "the job runs without c"))
        self.assertEqual(program.wait(), 0, program.output())
        until(lambda: self.hosts["a"].cli("forecast", status=None).status == 0, "a may go down again")

    def test_two_voters_with_full_disks_are_replaced_in_one_call(self):
        a, b, c = self.hosts
        disks = [Disk(host, self.enterContext(ExitStack())) for host in (b, c)]
        self.hosts.boot()
        until(self.run_job, "the job runs")
        for disk in disks:
            disk.use_up_room()
        until(lambda: "but no scheduled job can start now" in a.cli("forecast", status=None).out, "a knows of both")
        program = self.roll_out(LINE.replace("c b a", "c b"))
        for host in c, b:
            self.give_empty_disk(host)
        self.assertEqual(program.wait(), 0, program.output())
        until(self.run_job, "the job runs again")

    def test_a_voter_that_is_replaced_out_of_turn_names_the_full_disk_that_it_waits_for(self):
        a, b, c = self.hosts
        disk = Disk(c, self.enterContext(ExitStack()))
        self.hosts.boot()
        until(self.run_job, "the job runs")
        disk.use_up_room()
        until(lambda: self.run_job() and "does not count for scheduled jobs" in c.log(), "c cannot write a record")
        a.kill()
        a.wipe()
        a.start()
        for host in a, b:
            until(lambda: "the disk of c is full" in host.until_finding("new_disk")["sentence"], f"{host} names c")
            self.assertRegex(host.until_finding("new_disk")["remedy"], "^make room .* of c$")
        disk.make_room()
        until(lambda: a.status()["votes"], "a votes")

    def test_a_wrong_clock_keeps_the_others_up(self):
        clock = Dials(self.hosts["c"])
        self.hosts.boot()
        until(self.run_job, "the job runs")
        clock.move_clock(-3600)
        self.expect_that_only_c_may_go("demo: scheduled jobs may not start without {}, because the clock of c is 60",
                                       "scheduled jobs may not start", "may need")


class Waits(_RollOut):
    def work_on_c(self, grace):
        """After SIGTERM it works on until the test lets it finish."""
        worker = "sleep 1000 & trap 'until test -e finish; do sleep 0.1; done; exit' TERM; touch begun; wait"
        a, b, c = self.hosts
        line = ("bellwether", "run", "--election", "tasks", "--restart", "--grace", grace)
        c.spawn(*line, "--", "sh", "-c", worker)
        until((c.home / "begun").exists, "the work has begun")
        for node in a, b:
            node.spawn(*line, "--priority", 1, "--", "sleep", 1000)

    def test_it_waits_as_long_as_the_work_may_take_to_stop_and_says_so(self):
        c = self.hosts["c"]
        self.work_on_c("1h")
        until(lambda: c.cli("forecast", status=None).status == 0, "any host may fail")
        program = self.roll_out("exec replace_hosts.py 'sleep 7; reimage c' c", WAIT_SECONDS="6")
        until(lambda: program.output().count("waiting for the work of tasks on c to stop") >= 2, "it has waited 11 s")
        self.assertEqual(self.lines("ordered"), [])
        (c.home / "finish").touch()
        until(lambda: "waiting: c still runs its old daemon" in program.output(), "the slow command has ended")
        c.stop()
        c.start()
        self.assertEqual(program.wait(), 0, program.output())
        self.assertNotIn("killed", program.output())

    def test_it_passes_on_that_work_was_killed_and_that_the_new_daemon_is_drained(self):
        c = self.hosts["c"]
        self.work_on_c("1s")
        program = self.roll_out(LINE.replace("c b a", "c"))
        until(lambda: self.lines("ordered"), "it orders c")
        self.assertRegex(program.output(), "the work of tasks .* was killed: raise --grace")
        c.cli("drain", "--keep")
        c.stop()
        c.start()
        self.assertEqual(program.wait(), 0, program.output())
        self.assertIn("c: votes again, but is drained until `bellwether undrain`", program.output())

    def test_a_host_that_knows_no_leader_is_explained_in_a_sentence(self):
        a, b, c = self.hosts
        a.kill()
        b.kill()
        until(lambda: c.status()["linked"] == 1 and c.cli("status", status=None).status == 3, "c is alone")
        program = self.roll_out(WAIT_SECONDS="2")
        self.assert_stops(program, "waiting: c gets no vote from a, b\n", [])
        self.assertNotIn("{", program.output())


class TooFewHosts(harness.TestCase):
    def test_two_voters_are_refused_at_once(self):
        a, _ = self.mesh("a b", lease=2)
        ssh = f"env BELLWETHER_RUN_DIR={a.run_dir} sh -c 'exec \"$@\"'"
        said = harness.run(ROOT / "client/examples/replace_hosts.py", "false", "a", env=environment() | {"SSH": ssh},
                           status=1)
        self.assertIn("fewer than three voters", said.text)


if __name__ == "__main__":
    harness.main()
