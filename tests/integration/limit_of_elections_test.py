"""An operator changes the file of a mesh whose nodes know as many elections as they may."""

import re
import sqlite3
from contextlib import closing

import harness
from harness import until

LIMIT = 1024
PATIENT = '[local]\nsession_timeout = "1h"'
MAILER = '\n[elections.mailer]\ncandidate = "session"\nrequired = true\n'


def take_and_release(node, names):
    """Returns the highest token."""
    tokens = []
    for name, stream in [(name, node.stream(f"/lead/{name}")) for name in names]:
        tokens.append(stream.until("granted")["token"])
        node.http(f"/lead/{name}/stopped?status=0&token={tokens[-1]}&secret={stream.events[0]['secret']}", "POST")
        stream.close()
    return max(tokens)


def stored_votes(node):
    with closing(sqlite3.connect(node.state_dir / "state.sqlite3")) as database:
        return database.execute("SELECT * FROM election").fetchall()


class FullState(harness.TestCase):
    """In a mesh of one, so that no other voter can make up for a record that is dropped."""

    def setUp(self):
        [self.a] = mesh = self.mesh("a", PATIENT, start=False)
        self.former = mesh.file()
        names = [f"tenant{number}" for number in range(1, LIMIT)]
        # A node forgets idle names long before the limit, unless its file declares them.
        mesh.give(self.former + "".join(f'\n[elections.{name}]\ncandidate = "session"' for name in names))
        mesh.boot()
        self.token = max(take_and_release(self.a, names[first:first + 32]) for first in range(0, len(names), 32))
        self.a.stop()

    def follow_refusal(self, file):
        """Returns what the reload says."""
        a = self.a
        votes = stored_votes(a)
        said = a.refused_start(file=file)
        self.assertRegex(said, "1025 elections.* start with the former file")
        self.assertEqual(stored_votes(a), votes)
        ready, reload = (command.split() for command in re.findall("`(.*?)`", said))
        a.start(file=self.former)
        until(lambda: a.run(*ready, status=None).status == 0, "a is ready", pause=0.3)
        a.file.write_text(file)
        return a.run(*reload).text

    def assert_tokens_rise(self):
        for name in "tenant1", f"tenant{LIMIT - 1}":
            self.assertGreater(take_and_release(self.a, [name]), self.token)

    def test_a_new_table_comes_by_a_reload(self):
        self.follow_refusal(self.former + MAILER)
        self.assertTrue(self.a.election("mailer")["required"])
        self.a.restart()
        self.assert_tokens_rise()

    def test_a_table_that_needs_a_restart_gets_room_as_the_manual_says(self):
        self.assertIn("after a restart", self.follow_refusal(self.former + '\n[elections.mailer]\ncandidate = "node"'))
        section = (harness.ROOT / "docs/recovery.md").read_text().partition("# Too many elections")[2]
        self.a.run(*re.search("`(bellwether run .*?)`", section)[1].split())
        self.a.restart()
        until(lambda: self.a.leads("mailer"), "a leads the new election")
        self.assert_tokens_rise()


class AllInUse(harness.TestCase):
    def fill(self, nodes):
        """Returns the mesh, and the stream of a session that can make room."""
        tables = "".join(f'\n[elections.e{number}]\ncandidate = "session"' for number in range(LIMIT - 2))
        mesh = self.mesh(nodes, PATIENT + tables, lease=5, start=False, judged=False, synced=False)
        mesh.timing["heartbeat"] = "1s"
        mesh.give(mesh.file())
        mesh.boot()
        spare = mesh["a"].stream("/lead/spare")
        spare.until("granted")
        return mesh, spare

    def test_a_change_of_the_voters_waits_for_room(self):
        mesh, spare = self.fill("a b")
        mesh.reload(mesh.file("a", observers="b"))
        for node in mesh:
            until(lambda: "waits for room on a, b" in node.cli("status", status=None).text, "status says why", pause=1)
        spare.close()
        mesh.until_voters("a", among="a")

    def test_a_table_that_found_no_room_holds_when_its_election_comes(self):
        mesh, spare = self.fill("a")
        a = mesh["a"]
        a.reload(mesh.file() + MAILER)
        self.assertEqual(a.election("mailer"), {})
        spare.close()
        until(lambda: a.stream("/lead/mailer") and a.election("mailer"), "a session has found room", pause=1)
        self.assertTrue(a.election("mailer")["required"])

    def test_a_table_that_found_no_room_gets_it_before_a_restart_as_the_manual_says(self):
        mesh, spare = self.fill("a")
        a = mesh["a"]

        self.assertIn("not in effect until there is room: elections.mailer", a.reload(mesh.file() + MAILER))
        self.assertEqual(a.until_finding("table_without_room")["elections"], ["mailer"])
        spare.close()
        until(lambda: a.election("mailer"), "the table has found room", pause=1)
        a.restart()
        self.assertTrue(a.election("mailer")["required"])


if __name__ == "__main__":
    harness.main()
