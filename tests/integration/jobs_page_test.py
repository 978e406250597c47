#!/usr/bin/env python3
"""Runs the commands and the SQL of docs/jobs.md, as the page prints them."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import time
from pathlib import Path

import harness
from harness import BIN, ROOT, run, until
from harness.places import environment


def blocks(language):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", (ROOT / "docs/jobs.md").read_text())


class Recipes(harness.TestCase):
    def setUp(self):
        self.home = self.folder()
        self.backups = self.home / "backups"
        self.install("backup", f'echo "$HOST $BELLWETHER_SLOT $*" >>{self.backups}')
        self.noon = {"TZ": f"NOON{time.gmtime().tm_hour - 12:+d}"}  # So that no day ends during the test.

    def install(self, name, script):
        (self.home / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.home / name).chmod(0o755)

    def localized(self, text):
        return text.replace("/usr/bin/", f"{BIN}/").replace("/usr/local/bin/", f"{self.home}/")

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
        mesh = self.mesh("a b c", lease=1)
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
        a, b, c = self.mesh("a b c")
        a.kill()
        self.assertIn(self.host_of_the_one_backup([b, c], *command), ("b", "c"))


class Fencing(harness.TestCase):
    """With a server of its own, which listens on a Unix socket only."""

    @classmethod
    def setUpClass(cls):
        programs = max(Path("/usr/lib/postgresql").glob("*/bin"), default=Path("/usr/bin"))
        harness.need(str(programs / "postgres"))
        home, as_user = cls().folder(), []
        if os.geteuid() == 0:  # The server refuses to run as root.
            shutil.chown(home, 65534)
            as_user = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
        run(*as_user, programs / "initdb", "--no-sync", "--no-locale", "--username=test", home / "data", cwd=home)
        cls.env = {name: value for name, value in environment().items() if not name.startswith("PG")}
        cls.env |= {"PGHOST": str(home), "PGUSER": "test", "PGDATABASE": "postgres", "PSQLRC": os.devnull,
                    "PATH": f"{programs}:{cls.env['PATH']}"}
        server = harness.Process([*as_user, programs / "postgres", "-D", home / "data", "-k", home, "-h", "", "-F"],
                                 home / "server.log", cwd=home, env=cls.env)
        cls.addClassCleanup(server.stop, signal.SIGINT)
        server.until_says("ready to accept connections")
        cls.sql(blocks("sql")[0] + "CREATE TABLE reports (body text);")

    def setUp(self):
        self.sql("TRUNCATE fence, reports")

    @classmethod
    def sql(cls, text):
        return run("psql", "-qAt", "-v", "ON_ERROR_STOP=1", input=text, env=cls.env).out.strip()

    def write(self, token, election="reports", status=0):
        given = {"BELLWETHER_ELECTION": election, "BELLWETHER_TOKEN": str(token)}
        return run("sh", "-c", blocks("sh")[0], env=self.env | given, status=status).text

    def open_transaction(self, token, then=""):
        psql = harness.Process(["psql"], self.folder() / "psql.log", env=self.env, stdin=subprocess.PIPE)
        self.addCleanup(psql.close)
        print(f"BEGIN; CALL pass_fence('reports', {token}); {then} INSERT INTO reports VALUES ('open');",
              file=psql.stdin, flush=True)
        return psql

    def test_a_late_write_of_the_previous_leader_is_rejected(self):
        mesh = self.mesh("a b c")
        tokens = []
        for node in mesh.nodes("a b"):
            run("bellwether", "run", "--run-dir", node.run_dir, "--election", "reports", "--",
                "sh", "-c", blocks("sh")[0], env=self.env)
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

    def test_an_old_token_that_has_waited_for_the_row_is_rejected(self):
        self.write(1001)
        new = self.open_transaction(2001, then="SET LOCAL idle_in_transaction_session_timeout = 0;")
        new.until_says("INSERT")
        old = self.open_transaction(1001)
        until(lambda: self.sql("SELECT 1 FROM pg_locks WHERE NOT granted"), "the old leader waits")
        new.communicate("COMMIT;\n")
        old.communicate("COMMIT;\n")
        self.assertIn("token 1001 is outdated", old.output())
        self.assertEqual(self.sql("SELECT count(*) FROM reports"), "2")


if __name__ == "__main__":
    harness.main()
