#!/usr/bin/env python3
"""The line of docs/locks.md that migrates with psql, as it is printed, with real daemons and PostgreSQL."""

import signal

import harness
from harness import manual, until
from integration.postgres import Postgres

# It hangs while the test has the advisory lock 1. A sequence also counts what is rolled back.
MIGRATION = """DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM applied) THEN
        IF NOT pg_try_advisory_xact_lock(2) THEN PERFORM nextval('side_by_side'); END IF;
        PERFORM pg_advisory_xact_lock_shared(1);
        INSERT INTO applied VALUES (current_setting('test.host'));
    END IF;
END $$;"""


class LostLock(harness.TestCase):
    def setUp(self):
        self.server = Postgres()
        self.addCleanup(self.server.close)
        self.server.sql(manual.blocks("docs/fencing.md", "sql")[0]
                        + "CREATE TABLE applied (host text); CREATE SEQUENCE side_by_side")

    def migrate(self, host, line):
        (host.home / "migration.sql").write_text(f"SET test.host = '{host}'; {MIGRATION}")
        variables = {name: value for name, value in self.server.env.items() if name.startswith(("PG", "PSQL", "PATH"))}
        return host.spawn("sh", "-c", f"exec {line}", env=variables, cwd=host.home)

    def held_sessions(self):
        return set(self.server.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'advisory'").split())

    def play(self, line, fault):
        """The first holder loses the lock in its statement. Returns the hosts whose migration was committed."""
        a, b, _ = self.mesh("a b c", lease=2)
        gate = self.server.session("SELECT pg_advisory_lock(1);")
        gate.until_says("1 row")
        first = self.migrate(a, line)
        of_first = until(self.held_sessions, "the first migration runs")
        second = self.migrate(b, line)
        fault(a)
        self.assertNotEqual(first.wait(), 0)
        until(lambda: self.held_sessions() - of_first, "the second migration runs")
        gate.communicate()
        self.assertEqual(second.wait(), 0, second.output())
        until(lambda: of_first.isdisjoint(self.server.sql("SELECT pid FROM pg_stat_activity").split()),
              "the first session has ended")
        return self.server.sql("SELECT host FROM applied").split()

    def printed(self):
        line, = (block for block in manual.blocks("docs/locks.md", "sh") if "psql" in block)
        return line

    def assert_once_and_alone(self, fault):
        self.assertEqual(self.play(self.printed(), fault), ["b"])
        self.assertEqual(self.server.sql("SELECT is_called FROM side_by_side"), "f")

    def test_a_stop_of_the_daemon(self):
        def stop(host):
            host.signal(signal.SIGTERM)
            host.until_exit(0)

        self.assert_once_and_alone(stop)

    def test_a_frozen_daemon(self):
        self.assert_once_and_alone(harness.Node.pause)

    def test_one_transaction_without_the_fence_is_applied_once_too(self):
        line = "bellwether run --election migrate --lock -- psql -1 -v ON_ERROR_STOP=1 -f migration.sql"
        self.assertEqual(self.play(line, harness.Node.kill), ["b"])


if __name__ == "__main__":
    harness.main()
