"""Usage: make_state.py FOLDER

Runs a mesh with the programs of BELLWETHER_BIN, and lets it store one of each thing. Then it writes two files:

    FOLDER/VERSION.tar.xz   the state directories of the voters a and b: a was stopped, and b was killed
    FOLDER/VERSION.json     what those programs said of that state

tools/cut_release.sh runs it for each release, and stored_state_test.py opens what it has written. If the daemon learns
to store something new, add it to STEPS and to facts_of().
"""

import json
import sys
import tarfile
import time
from pathlib import Path

import harness
from harness import until
from harness.clock import NOON
from harness.scheduled import line
from harness.supervisor import supervise

CONFIG = '[elections.never-called]\ncandidate = "session"\noverdue_after = "100d"'
# The keys that a daemon takes from its disk. Sentences, and keys that follow the clock, are not among them.
OF_NODE = "voter_list", "membership", "stays_drained"
OF_PAUSE = "name", "user", "host", "reason", "since", "until"
OF_JOB = "election", "period_s", "slot", "host", "token", "result", "exit_status", "last_success", "missed_slot"
OF_RUN = "election", "slot", "result", "round", "host", "token", "started", "duration_s", "exit_status"
OF_CHANGE = "election", "leader", "term", "token", "previous", "previous_term", "reason", "cause", "shards", "vote_us"


def facts_of(node):
    """What the node says of its state, as lists of maps."""
    def pick(keys, maps):
        return [{key: each[key] for key in keys if key in each} for each in maps]

    status = node.status()
    jobs = status.get("jobs", [])
    runs = [{"election": job["election"], **run} for job in jobs
            for run in node.control("runs", election=job["election"]).get("runs", []) if run["host"]]
    changes = [change for change in node.control("history").get("changes", []) if change["leader"]]
    orders = pick(OF_PAUSE, status.get("pauses", [])) + [{"forgotten": name} for name in status.get("forgotten", [])]
    return {"node": pick(OF_NODE, [status]), "history": pick(OF_CHANGE, changes), "jobs": pick(OF_JOB, jobs),
            "runs": pick(OF_RUN, runs), "orders": orders}


class Story:
    def __init__(self, mesh):
        self.mesh = mesh
        self.a, self.b, self.c = mesh
        self.tokens = {}  # The highest one of each election.

    def work(self, host, election, *options, count=1):
        """Starts work, and waits until it has so many tokens."""
        run = host.spawn("bellwether", "run", "--election", election, *options, "--", "sh", "-c",
                         "echo GOT $BELLWETHER_ELECTION $BELLWETHER_TOKEN; exec sleep 600")
        until(lambda: run.output().count("GOT ") >= count, f"{election} works on {host}")
        grants = [each.split()[1:] for each in run.output().splitlines() if each.startswith("GOT ")]
        self.tokens |= {name: int(token) for name, token in grants}
        return run

    def call(self, host, election, script, status=0):
        time.sleep(1)  # For the next slot.
        host.cli("run", "--election", election, "--once-per", "1s", "--", "sh", "-c", script, status=status)

    def move_a_service(self):
        self.work(self.c, "indexer").stop()
        self.work(self.b, "indexer").stop()

    def own_shards(self):
        self.work(self.b, "orders", "--shards", 2, count=2).stop()

    def take_a_lock(self):
        self.work(self.a, "migrate", "--lock").stop()

    def run_jobs(self):
        self.a.run(*line("true"), env=NOON)
        for host, status in (self.c, 0), (self.b, 0), (self.a, 3):
            self.call(host, "report", f"exit {status}", status)

    def miss_a_slot(self):
        self.a.cli("run", "--election", "export", "--once-per", "1d", "--check", "false", "--wait", "1s", "--", "true",
                   env=NOON, status=None)

    def use_a_worker(self):
        worker = self.mesh.worker("w")
        worker.start()
        self.work(worker, "mailer").stop()
        self.call(worker, "cleanup", "true")
        self.call(worker, "cleanup", "exit 4", 4)
        worker.stop()

    def give_orders(self):
        self.call(self.b, "retired", "true")
        self.b.cli("forget", "retired")
        self.a.cli("pause", "report", "--reason", "a new schema")
        self.b.cli("pause", "cleanup", "--for", "1h")

    def remove_a_voter(self):
        self.mesh.reload(self.mesh.file("a b", observers="c"))
        self.mesh.until_voters("a b")
        self.c.stop()

    def keep_a_drain(self):
        self.a.cli("drain", "--keep", status=None)  # It holds even if no heir is ready yet.
        self.mesh.until_leads(self.b)


STEPS = [Story.move_a_service, Story.own_shards, Story.take_a_lock, Story.run_jobs, Story.miss_a_slot,
         Story.use_a_worker, Story.give_orders, Story.remove_a_voter, Story.keep_a_drain]


def without_owner(member):
    member.uid, member.gid, member.uname, member.gname = 0, 0, "", ""
    return member


def as_text(said):
    """JSON with one line for each fact."""
    def rows(value):
        is_list = isinstance(value, list) and value
        return "[\n  " + ",\n  ".join(map(json.dumps, value)) + "]" if is_list else json.dumps(value)

    return "{" + ",\n ".join(f'"{key}": {rows(value)}' for key, value in said.items()) + "}\n"


def make_state(mesh, steps, folder):
    story = Story(mesh)
    mesh.boot()
    for step in steps:
        step(story)
    story.tokens["default"] = mesh.settle().token
    time.sleep(3)  # The history and the ends of runs reach the disk in the background.
    version = story.a.status()["version"]
    said = {"unix_s": int(time.time()), "zone": NOON["TZ"], "tokens": story.tokens, **facts_of(story.a)}
    story.b.kill()
    story.a.stop()
    with tarfile.open(folder / f"{version}.tar.xz", "w:xz", format=tarfile.GNU_FORMAT) as archive:
        for node in story.a, story.b:
            archive.add(node.state_dir, node.name, filter=without_owner)
    (folder / f"{version}.json").write_text(as_text(said))
    mesh.close()


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1]).is_dir():
        sys.exit(__doc__)
    supervise()
    make_state(harness.Mesh("a b c", CONFIG, workers=1), STEPS, Path(sys.argv[1]))
