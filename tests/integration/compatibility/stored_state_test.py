"""Today's daemon opens the state of each release with nothing lost. make_state.py has written the files in states/."""

import json
import sqlite3
import tarfile
import time
from contextlib import closing
from pathlib import Path

import harness
from harness import until
from harness.clock import clock_ahead
from harness.mesh import LONG_LEASE, SHORT_LEASE
from harness.places import QUARANTINE_MS, can_shorten_quarantine
from harness.scheduled import line
from integration.compatibility.make_state import CONFIG, facts_of

STATES = Path(__file__).with_name("states")


def identity_of(node):
    """0 if the mesh has none. No status shows it."""
    with closing(sqlite3.connect(node.state_dir / "state.sqlite3")) as database:
        return database.execute("PRAGMA application_id").fetchone()[0]


class _States(harness.TestCase):
    def for_each_release(self, check):
        files = sorted(STATES.glob("*.json"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file.stem):
                check(file.with_suffix(".tar.xz"), json.loads(file.read_text()))

    def restore(self, archive):
        """The mesh has new ports and no keys, which the state must not mind."""
        lease = LONG_LEASE if can_shorten_quarantine(harness.BIN) else SHORT_LEASE
        a, _ = mesh = self.mesh("a b", f'{CONFIG}\n[local]\nsession_timeout = "1h"', lease=lease, start=False)
        mesh.give(mesh.file(observers="c"))
        with tarfile.open(archive) as packed:
            packed.extractall(a.state_dir.parent)
        return mesh

    def start(self, mesh, env):
        mesh.start(env={QUARANTINE_MS: "0", **env})
        self.assertEqual([node for node in mesh if node.status()["new_state"]], [])
        mesh.until_linked()

    def assert_says(self, node, said, *subjects):
        """A later version may say more about each fact."""
        def lost():
            facts = facts_of(node)
            return [old for subject in subjects for old in said[subject]
                    if not any(old.items() <= new.items() for new in facts[subject])]

        try:
            until(lambda: not lost(), f"{node} says all that the release said", pause=0.2)
        except AssertionError:
            self.fail(f"lost: {lost()}\n{node} says: {facts_of(node)}")

    def finish(self, mesh):
        for node in mesh:
            self.assertNotIn(".sqlite3", node.log(), "the daemon complains of a file")
        mesh.close()


class VotesAndHistory(_States):
    """These do not age, so the daemons have the real time of day."""

    def assert_knows_the_ids(self, mesh):
        """The file has the own id, and in later releases a line for each node."""
        a = mesh["a"]
        file, ids = a.file.read_text(), a.state_dir / "id"
        lines = ids.read_text().splitlines() if ids.exists() else []
        if lines:
            self.assertIn("has the id 1 in its state", a.refused_start(file=mesh.file(a={"id": 7})))
        if len(lines) > 1:
            self.assertIn("Renumbering", a.refused_start(file=mesh.file(b={"id": 3})))
        a.file.write_text(file)

    def check(self, archive, said):
        a, b = mesh = self.restore(archive)
        self.assert_knows_the_ids(mesh)
        self.start(mesh, {})
        self.assert_says(a, said, "node", "history")
        self.assertGreater(mesh.leader().token, said["tokens"].pop("default"))
        for election, token in said["tokens"].items():
            self.assertGreater(b.stream(f"/lead/{election}").until("granted")["token"], token, election)
        mesh.kill()
        for node, untouched in zip(mesh, self.restore(archive)):
            self.assertEqual(identity_of(node), identity_of(untouched))
        self.finish(mesh)

    def test_tokens_voters_identity_ids_drain_and_history_are_kept(self):
        self.for_each_release(self.check)


class JobsAndPauses(_States):
    """These end with time, so the clock goes back to a minute after the state was made."""

    def check(self, archive, said):
        if not said["jobs"]:
            return
        clock = clock_ahead(said["unix_s"] + 60 - int(time.time())) | {"TZ": said["zone"]}
        a, b = mesh = self.restore(archive)
        self.start(mesh, clock)
        self.assert_says(a, said, "jobs", "runs", "orders")
        self.assertEqual(b.run(*line("echo again"), env=clock).out, "", "a slot has run twice")
        self.finish(mesh)

    def test_jobs_past_runs_and_pauses_are_kept(self):
        harness.places.need_preloading()
        self.for_each_release(self.check)


if __name__ == "__main__":
    harness.main()
