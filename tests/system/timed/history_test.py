"""What `why` says of processes, and a history that is full or damaged."""

import signal
import sqlite3
from contextlib import closing

import msgpack

import harness
from harness import until
from harness.process import living_processes

SERVICE = """
import time, bellwether
with bellwether.lead("jobs"):
    print("leading", flush=True)
    time.sleep(3600)
"""
SILENCE_US = 4_000_000
IMPATIENT = '[local]\nsession_timeout = "4s"'


def why(node, **fields):
    """Waits until the newest change of `jobs` has these fields."""
    def change():
        told = node.cli("why", "--election", "jobs", "--json").json
        return fields.items() <= told.items() and told

    return until(change, f"`why` on {node} says {fields}")


def until_known_unasked(nodes, cause):
    for node in nodes:
        until(lambda: any(change["cause"] == cause for change in node.http("/mesh").json["changes"]),
              f"{node} knows of {cause}")


def freeze_leader(node):
    service = node.spawn(harness.PYTHON, "-c", SERVICE)
    service.until_says("leading")
    service.send_signal(signal.SIGSTOP)


class WhyOfFrozenProcesses(harness.TestCase):
    def test_another_host_takes_over(self):
        a, b, c = mesh = self.mesh(config=IMPATIENT, lease=3)
        freeze_leader(a)
        b.stream("/lead/jobs").until("granted")
        until_known_unasked(mesh, "session_silent")
        change = why(c, leader="b", cause="session_silent", planned=False)
        self.assertGreater(change["process_gap_us"] - change["gap_us"], SILENCE_US)
        self.assertRegex(change["sentence"], "without a leader, .* s after the old process was last heard: .* a froze")

    def test_another_process_of_the_same_host_takes_over(self):
        a, b = mesh = self.mesh("a b", IMPATIENT, lease=3)
        freeze_leader(a)
        token = a.stream("/lead/jobs").until("granted")["token"]
        until_known_unasked(mesh, "session_silent")
        self.assertGreater(why(b, token=token, cause="session_silent")["process_gap_us"], SILENCE_US)
        self.assertEqual(b.cli("why", token // 1000, "--election", "jobs", "--json").json["cause"], "first")
        a.http(f"/lead/jobs/stopped?token={token}", "POST")
        b.stream("/lead/jobs")
        why(b, leader="b", cause="session_ended")
        self.assertRegex(b.cli("history", "--election", "jobs").out, "first\n.*session silent\n.*session ended\n")


class WhyOfJobs(harness.TestCase):
    def test_a_job_was_killed_because_its_lease_was_late(self):
        a, b = mesh = self.mesh("a b", '[local]\nsession_timeout = "1h"', lease=3)
        job = mesh.job().run_on(a, options=())
        worker = job.working().pid
        job.runs["a"].send_signal(signal.SIGSTOP)
        until(lambda: all(each.pid != worker for each in living_processes()), "the guardian kills the command")
        self.assertEqual(job.runs["a"].stop(by=signal.SIGCONT), 123)
        until_known_unasked(mesh, "lease_late")
        self.assertIn("the work on a was killed", why(b, leader=None, cause="lease_late")["sentence"])

    def test_no_leader_is_promised_without_a_candidate(self):
        a, b, _ = mesh = self.mesh(lease=3)
        mesh.job().run_on(a).working()
        mesh.until_leads(a, "jobs")
        a.kill()
        self.assertNotIn("being elected", why(b, leader=None)["sentence"])
        until(lambda: "b hears no node that may lead" in b.cli("why", "--election", "jobs").out)


class HistoryFile(harness.TestCase):
    def setUp(self):
        """The node has 4,998 accounts of three nodes, with the fields that the first version of the file had."""
        [self.a] = self.mesh("a", lease=3)
        self.a.stop()
        self.file = self.a.state_dir / "history.sqlite3"
        with closing(sqlite3.connect(self.file)) as database, database:
            for term in range(1, 1667):
                old, new = term % 3 + 1, (term + 1) % 3 + 1
                for node in (1, 2, 3):
                    account = ["jobs", old, term, new, 1000 * term + 1001, 1_700_000_000_000 + term, 0, 3, 0, 0, "", [],
                               2_000_000, 1_000_000, 1_000_000, [[node, new, term + 1, 0, 0]], 0]
                    database.execute("INSERT INTO account VALUES(NULL, ?, 'jobs', ?, ?, ?)",
                                     (node, term, term, msgpack.packb([account])))

    def test_one_change_is_told_without_all_others(self):
        self.a.start()
        whole = {each["term"]: each for each in self.a.control("history")["changes"] if each["election"] == "jobs"}
        for asked, term in ((0, 1667), (1667, 1667), (800, 800)):
            self.assertEqual(self.a.control("history", election="jobs", term=asked)["changes"], [whole[term]])
        self.assertEqual(why(self.a), whole[1667])
        self.assertIn("ask for term 800", self.a.cli("why", 800001, "--election", "jobs", status=1).text)
        self.assertIn("no change to term 1700 is", self.a.cli("why", 1700, "--election", "jobs", status=1).text)
        self.assertIn("term must be", self.a.control("history", term="last")["text"])

    def test_a_file_with_a_damaged_index_is_set_aside(self):
        with closing(sqlite3.connect(self.file)) as database:
            [(page, size)] = database.execute("SELECT rootpage, page_size FROM sqlite_schema, pragma_page_size "
                                              "WHERE name = 'account_position'")
        with self.file.open("r+b") as file:
            file.seek((page - 1) * size)
            file.write(bytes(size))
        damaged = self.file.read_bytes()
        self.a.start()
        term = until(lambda: self.a.control("history")["changes"], "the history goes on")[0]["term"]
        self.a.restart()
        self.a.cli("why", term)
        self.assertTrue(self.file.with_suffix(".sqlite3.damaged").read_bytes() == damaged)
        self.assertEqual(self.a.log().count("set aside"), 1)
        self.assertNotIn("in memory only", self.a.log())


if __name__ == "__main__":
    harness.main()
