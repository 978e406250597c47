#!/usr/bin/env python3
"""Runs the commands of docs/jobs.md, schedules.md and locks.md, and the SQL of fencing.md, as they are printed."""

import itertools
import re
import shlex
import signal
import time
from pathlib import Path

import harness
from harness import BIN, ROOT, manual, run, scheduled, until
from integration.cron import Cron, calls
from integration.postgres import Postgres

PAGES = "docs/jobs.md", "docs/schedules.md", "docs/locks.md"
TEXT = "".join((ROOT / page).read_text() for page in PAGES)


def blocks(language):
    return [block for page in PAGES for block in manual.blocks(page, language)]


def fenced_write():
    return manual.blocks("docs/fencing.md", "sh")[0]


def cron_lines():
    """For each election."""
    return {re.search(r"--election (\S+)", line)[1]: line for line in "".join(blocks("crontab")).splitlines()}


def noon():
    """A time zone in which no day ends during the test."""
    return {"TZ": f"NOON{time.gmtime().tm_hour - 12:+d}"}


class Recipes(harness.TestCase):
    def setUp(self):
        self.home = self.folder()
        self.backups = self.home / "backups"
        self.install("backup", f'echo "$HOST $BELLWETHER_SLOT $*" >>{self.backups}')
        self.noon = noon()

    def install(self, name, script):
        (self.home / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.home / name).chmod(0o755)

    def localized(self, text):
        return text.replace("/usr/bin/", f"{harness.plain(BIN)}/").replace("/usr/local/bin/", f"{self.home}/")

    def command_of_units(self, *names):
        """systemd must accept the units without a warning."""
        harness.need("systemd-analyze")
        for unit in blocks("ini"):
            (self.home / Path(unit.splitlines()[0]).name).write_text(self.localized(unit))
        said = run("systemd-analyze", "verify", *(self.home / name for name in names)).text
        self.assertEqual([line for line in said.splitlines() if any(name in line for name in names)], [])
        return shlex.split(re.search("ExecStart=(.*)", (self.home / names[0]).read_text())[1])

    def host_of_the_one_backup(self, nodes, *command):
        for _ in range(2):
            for call in [node.spawn(*command, env=self.noon) for node in nodes]:
                self.assertEqual((call.wait(), call.output()), (0, ""))
        (backup,) = self.backups.read_text().splitlines()
        host, slot, arguments = backup.split()
        self.assertAlmostEqual((time.time() - int(slot)) / 3600, 12.5, delta=1, msg="the slot began at midnight")
        self.assertEqual(arguments, "--all")
        return host

    def test_the_service_moves_after_a_stop_and_after_a_crash(self):
        command = self.command_of_units("indexer.service")
        mesh = self.mesh("a b c", blocks("toml")[0], lease=1)
        mesh["a"].until_finding("no_process")
        job = mesh.job("indexer")
        self.install("indexer", "exec " + shlex.join(map(str, job.command)))
        units = {node.name: node.spawn(*command) for node in mesh}
        units.pop(job.working().node).stop()
        crashed = mesh[job.working().node]
        crashed.kill()
        (last,) = units.keys() - {crashed.name}
        job.working(on=mesh[last])

    def test_the_cron_line_makes_one_backup_while_the_best_host_is_drained(self):
        mesh = self.mesh("a b c")
        mesh["a"].cli("drain")
        line = self.localized(blocks("crontab")[0].split(maxsplit=5)[5])
        self.assertIn(self.host_of_the_one_backup(mesh, "sh", "-c", line), ("b", "c"))
        self.assertIn("backups", mesh["a"].cli("status", status=None).out)

    def test_the_timer_makes_one_backup_just_after_a_crash(self):
        command = self.command_of_units("backup.service", "backup.timer")
        a, b, c = self.mesh("a b c", lease=3)
        a.kill()
        self.assertIn(self.host_of_the_one_backup([b, c], *command), ("b", "c"))


class Crontab(harness.TestCase):
    NOTE = 'echo "${0##*/}" "$@" >>/srv/ran'
    # Once `timeout` waits, SIGALRM tells it that the time is over.
    HANG = "until grep -q sleeping /proc/$PPID/status; do :; done; kill -ALRM $PPID; exec sleep 600"

    def call_on_all(self, mesh, lines, **scripts):
        """Returns the results of the hosts for each line, sorted."""
        self.srv = self.folder()
        crons = [[Cron(node, line, scripts, self.srv, noon()) for node in mesh] for line in lines]
        return [sorted(cron.result() for cron in of_line) for of_line in crons]

    def ran(self):
        return sorted((self.srv / "ran").read_text().splitlines())

    def test_the_line_of_the_readme_makes_one_backup_and_no_mail(self):
        (line,) = re.findall(r"(?m)^[\d*].* bellwether run .*", (ROOT / "README.md").read_text())
        self.assertEqual(line, cron_lines()["backups"])
        self.assertEqual(self.call_on_all(self.mesh("a b c"), [line], backup=self.NOTE), [[(0, "")] * 3])
        self.assertEqual(self.ran(), ["backup --all"])

    def test_each_other_line_runs_on_one_host(self):
        lines, mesh = cron_lines(), self.mesh("a b c", lease=3)
        del lines["backups"], lines["vacuum"], lines["reindex"], lines["upload"]
        results = self.call_on_all(mesh, lines.values(), report=self.NOTE, invoices=self.NOTE, ledger=self.NOTE,
                                   pg_dump=f"{self.NOTE}; echo the dump", **{"import": f"{self.NOTE}; {self.HANG}"})
        results = dict(zip(lines, results))
        status, mail = results["import"].pop()
        self.assertEqual(status, 124)
        self.assertRegex(mail, r"^timeout: sending signal TERM .*\n$")
        self.assertEqual({result for of_line in results.values() for result in of_line}, {(0, "")})
        self.assertEqual(self.ran(), ["import", "invoices", "ledger", "pg_dump shop", "report"])
        self.assertEqual((self.srv / "shop.sql").read_text(), "the dump\n")

    def test_the_retries_are_one_run_on_one_host_with_the_result_of_the_last_try(self):
        tries = ["upload", "sleep 60", "upload", "sleep 600", "upload"]
        for failures, status, result in (0, 0, "succeeded"), (1, 0, "succeeded"), (2, 0, "succeeded"), (3, 7, "failed"):
            with self.subTest(failures=failures):
                mesh = self.mesh("a b c")
                upload = f'{self.NOTE}; test "$(grep -c upload /srv/ran)" -gt {failures} || exit 7'
                results, = self.call_on_all(mesh, [cron_lines()["upload"]], upload=upload, sleep=self.NOTE)
                self.assertEqual([each for each, _ in results], [0, 0, status])
                self.assertEqual((self.srv / "ran").read_text().splitlines(), tries[:2 * failures + 1])
                scheduled.job_of(mesh["a"], result)

    def contend_for_lock(self, a, b):
        """The job on `b` holds the lock until /srv/end exists, and the job on `a` waits for the lock."""
        lines, self.srv = cron_lines(), self.folder()
        scripts = {"vacuum": f"touch /srv/begun; until test -e /srv/end; do sleep 0.1; done; {self.NOTE}",
                   "reindex": self.NOTE}
        first = Cron(b, lines["vacuum"], scripts, self.srv, noon())
        until((self.srv / "begun").exists, "the first job runs")
        second = Cron(a, lines["reindex"], scripts, self.srv, noon())
        until(lambda: "a" in b.election("db-lock")["candidates"], "the host of higher priority asks for the lock")
        return first, second

    def test_a_job_on_a_drained_host_gets_its_lock(self):
        a, b, _ = self.mesh("a b c")
        first, second = self.contend_for_lock(a, b)
        drain = a.spawn("bellwether", "drain")
        drain.until_says("waiting for its end")
        (self.srv / "end").touch()
        self.assertEqual(first.result()[0], 0)
        self.assertEqual(drain.wait(), 0)
        self.assertEqual((second.result()[0], self.ran()), (0, ["reindex", "vacuum"]))

    def test_two_jobs_on_two_hosts_wait_for_their_common_lock(self):
        a, b, _ = self.mesh("a b c")
        first, second = self.contend_for_lock(a, b)
        harness.holds(lambda: not (self.srv / "ran").exists(), "the second job waits beyond preempt_delay", 4)
        (self.srv / "end").touch()
        self.assertEqual([first.result()[0], second.result()[0]], [0, 0])
        self.assertEqual((self.srv / "ran").read_text().split(), ["vacuum", "reindex"])

    def test_each_duration_is_the_longest_that_is_not_above_the_shortest_gap(self):
        day = 86400
        allowed = [span for span in range(1, day) if (3600 if span <= 3600 else day) % span == 0]
        allowed += range(day, 8 * day, day)
        rows = re.findall(r"(?m)^\| `(\S+ \S+ \S+ \S+ \S+)` \|.*`(\d+)(\w)` \|$", TEXT)
        self.assertTrue(rows)
        rows += [(line, *re.search(r"--once-per (\d+)(\w)", line).groups()) for line in cron_lines().values()]
        for schedule, count, unit in rows:
            gap = min(later - earlier for earlier, later in itertools.pairwise(calls(schedule))).total_seconds()
            self.assertEqual(int(count) * {"m": 60, "h": 3600, "d": day}[unit],
                             max(span for span in allowed if span <= gap), schedule)

    def test_the_logger_of_a_script_writes_the_last_line(self):
        a, = self.mesh("a")
        scripts = re.findall(r"`([^`\n]*logger -t[^`\n]*)`", TEXT)
        self.assertEqual(len(scripts), 2)
        for name, text in {"logger": "sleep 0.1; exec cat >>log", "backup": "echo last line >&2; exit 3"}.items():
            (a.home / name).write_text(f"#!/bin/sh\n{text}\n")
            (a.home / name).chmod(0o755)
        for number, script in enumerate((f"{scripts[0]}; backup", scripts[1]), 1):
            call = a.cli("run", "--election", f"job{number}", "--once-per", "1d", "--",
                         "bash", "-c", f"PATH=$PWD:$PATH; {script}", status=3)
            self.assertEqual((call.text, (a.home / "log").read_text()), ("", number * "last line\n"))


class Fencing(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = Postgres()
        cls.addClassCleanup(cls.server.close)
        cls.sql = cls.server.sql
        cls.sql(manual.blocks("docs/fencing.md", "sql")[0] + "CREATE TABLE reports (body text);"
                "CREATE ROLE app LOGIN; GRANT ALL ON fence, reports TO app;")
        cls.server.env["PGUSER"] = "app"  # No superuser.

    def setUp(self):
        self.addCleanup(self.server.end_sessions)
        self.sql("TRUNCATE fence, reports")

    def write(self, token, election="reports", status=0):
        given = {"BELLWETHER_ELECTION": election, "BELLWETHER_TOKEN": str(token)}
        return run("sh", "-c", fenced_write(), env=self.server.env | given, status=status).text

    def open_transaction(self, token, then="", level="READ COMMITTED"):
        """The server does not end it for being idle."""
        return self.server.session(f"BEGIN ISOLATION LEVEL {level}; CALL pass_fence('reports', {token});"
                                   "SET LOCAL idle_in_transaction_session_timeout = 0;"
                                   f"INSERT INTO reports VALUES ('open'); {then}")

    def until_active(self, condition):
        until(lambda: self.sql(f"SELECT 1 FROM pg_stat_activity WHERE state = 'active' AND {condition}"), condition)

    def test_a_late_write_of_the_previous_leader_is_rejected(self):
        mesh = self.mesh("a b c", lease=3)
        tokens = []
        for node in mesh.nodes("a b"):
            run("bellwether", "run", "--run-dir", node.run_dir, "--election", "reports", "--",
                "sh", "-c", fenced_write(), env=self.server.env)
            tokens.append(self.sql("SELECT token FROM fence"))
        self.assertIn("reports has a newer leader", self.write(tokens[0], status=3))
        self.assertEqual(self.sql("SELECT count(*) FROM reports"), "2")

    def test_a_leader_writes_again_and_each_election_has_its_own_fence(self):
        self.write(2001)
        self.write(2001)
        self.write(1001, "mail")
        self.write("NULL", status=3)
        self.assertEqual(self.sql("SELECT count(*) FROM reports"), "3")

    def test_a_leader_that_is_paused_in_a_transaction_neither_blocks_nor_commits(self):
        paused = self.open_transaction(1001)
        paused.until_says("INSERT")
        self.write(2001)
        paused.communicate("COMMIT;\n")
        self.assertEqual(self.sql("SELECT body FROM reports"), "all is well")

    def test_a_leader_that_is_paused_in_a_copy_does_not_block(self):
        paused = self.open_transaction(1001, then="COPY reports FROM STDIN;\na row")
        self.until_active("query LIKE 'COPY%'")
        paused.send_signal(signal.SIGSTOP)
        self.write(2001)
        self.assertEqual(self.sql("SELECT body FROM reports"), "all is well")

    def test_a_leader_that_is_killed_in_a_long_statement_does_not_block_nor_do_its_waiting_sessions(self):
        killed = self.open_transaction(1001, then="SELECT pg_sleep(3600);")
        self.until_active("wait_event = 'PgSleep'")
        self.open_transaction(1001, then="SELECT pg_sleep(3600);")
        self.until_active("wait_event_type = 'Lock'")
        killed.close()
        self.write(2001)
        self.assertEqual(self.sql("SELECT body FROM reports"), "all is well")

    def test_sessions_of_other_elections_and_outside_a_transaction_go_on(self):
        between = self.open_transaction(1001, then="COMMIT;")
        between.until_says("COMMIT")
        within = self.open_transaction(2001)
        within.until_says("INSERT")
        self.write(3001, "x" * 64)
        for psql in (between, within):
            psql.communicate("INSERT INTO reports VALUES ('more'); COMMIT;\n")
        self.assertEqual(self.sql("SELECT count(*) FROM reports"), "5")

    def test_an_old_token_is_rejected_before_the_next_leader_has_committed(self):
        self.write(1001)
        new = self.open_transaction(2001)
        new.until_says("INSERT")
        self.assertIn("token 1001 is outdated", self.write(1001, status=3))
        new.communicate("COMMIT;\n")
        self.assertEqual(self.sql("SELECT count(*) FROM reports"), "2")

    def test_an_old_snapshot_does_not_let_an_old_token_pass(self):
        for token, level in ((1001, "REPEATABLE READ"), (3001, "SERIALIZABLE")):
            self.write(token)
            old = self.server.session(f"BEGIN ISOLATION LEVEL {level}; SELECT token FROM fence;")
            old.until_says("1 row")
            self.write(token + 1000)
            old.communicate(f"CALL pass_fence('reports', {token}); INSERT INTO reports VALUES ('late'); COMMIT;\n")
            self.assertIn("40001", old.output())
        self.assertEqual(self.sql("SELECT DISTINCT body FROM reports"), "all is well")

    def test_overlapping_transactions_of_one_leader_wait_or_must_be_repeated(self):
        for level, end in (("READ COMMITTED", "COMMIT"), ("REPEATABLE READ", "40001"), ("SERIALIZABLE", "40001")):
            earlier = self.open_transaction(1001, level=level)
            earlier.until_says("INSERT")
            later = self.open_transaction(1001, level=level)
            self.until_active("wait_event_type = 'Lock'")
            for psql in (earlier, later):
                psql.communicate("COMMIT;\n")
            self.assertIn("COMMIT", earlier.output())
            self.assertIn(end, later.output())


if __name__ == "__main__":
    harness.main()
