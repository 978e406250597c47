"""Workers with distinct names come and go, in waves. Each wave takes the shards from the one before.

Half of each wave is killed, and the other half is stopped. The first waves fill the history, because a voter's memory
grows until then. After the later waves, each voter has the descriptors and the metric series that it had before them,
and at most a tenth more memory. Its history keeps to the limit.

BELLWETHER_LONG=1 plays 1,000 later workers in place of 100, and BELLWETHER_LEASE=1 suits a quiet host.
"""

import os
import signal
import sqlite3
import time
from collections import Counter
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

import harness
from harness import until
from lab.mesh import worker_command

WAVES = 40 if os.environ.get("BELLWETHER_LONG") else 4
LEASE = float(os.environ.get("BELLWETHER_LEASE", 3))
WAVE = 25
SHARDS = 48
HISTORY_LIMIT = 5250  # Then a node drops at least 250 records at once.
FILLING_WAVES = 28  # Each wave leaves four records for each shard.
SETTLING_S = 20  # A daemon completes its history, and gives free memory back, only after some seconds.
COMMAND = "echo $BELLWETHER_SHARD $BELLWETHER_NODE >>journal; exec sleep infinity"


class _Use(NamedTuple):
    descriptors: int
    series: frozenset
    memory_kb: int

    def __str__(self):
        return f"{self.descriptors} descriptors, {len(self.series)} series, {self.memory_kb} kB"


def use_of(voter):
    process = Path(f"/proc/{voter.daemon.pid}")
    descriptors = len(os.listdir(process / "fd"))
    words = (process / "smaps_rollup").read_text().split()
    passing = ("#", "bellwether_finding", "bellwether_last_gap_seconds")  # These two tell of the last changes.
    lines = [line for line in voter.http("/metrics").text.splitlines() if not line.startswith(passing)]
    return _Use(descriptors, frozenset(line.rpartition(" ")[0] for line in lines),
                int(words[words.index("Rss:") + 1]))


def records_of(voter):
    """Its daemon must have ended, as it locks the file."""
    with closing(sqlite3.connect(voter.state_dir / "history.sqlite3")) as history:
        return history.execute("SELECT count(*) FROM account").fetchone()[0]


class ManyWorkers(harness.TestCase):
    def test_they_leave_nothing_behind_but_history(self):
        config = '[elections.orders]\ncandidate = "session"'
        self.hosts = mesh = self.mesh(config=config, workers=256, lease=LEASE, judged=False, synced=False)
        self.host = mesh.worker("host")  # All workers run there.
        (self.host.home / "journal").touch()
        self.present = {}
        before = self.use_after([f"filling{number}" for number in range(FILLING_WAVES)])
        begin = time.monotonic()
        after = self.use_after([f"wave{number}" for number in range(WAVES)])
        owners = {name for _, name in self.starts() if name.startswith("wave")}
        print(f"{WAVES * WAVE} workers in {time.monotonic() - begin:.0f} s, of which {len(owners)} led shards")
        for voter, first, last in zip(mesh, before, after):
            print(f"{voter} before: {first}\n{voter} after:  {last}")
            with self.subTest(voter):
                self.assertEqual(last.descriptors, first.descriptors)
                self.assertEqual(last.series, first.series)
                self.assertLessEqual(last.memory_kb, 1.1 * first.memory_kb)
        mesh.stop()
        records = [records_of(voter) for voter in mesh]
        print(f"records in the histories: {records}")
        self.assertLessEqual(max(records), HISTORY_LIMIT)

    def starts(self):
        return [line.split() for line in (self.host.home / "journal").read_text().split("\n")[:-1]]

    def use_after(self, waves):
        """The least of each voter at rest, when a single worker has taken over from the last wave."""
        for wave in waves:
            self.replace_by([f"{wave}-{number}" for number in range(WAVE)])
        self.replace_by(["resident"])
        for voter in self.hosts:
            until(lambda: voter.status()["workers"]["count"] == 1, f"{voter} has forgotten the others")
        samples = {voter: [] for voter in self.hosts}
        for _ in range(SETTLING_S // 2):
            time.sleep(2)
            for voter, uses in samples.items():
                uses.append(use_of(voter))
        return [_Use(min(use.descriptors for use in uses), uses[-1].series, min(use.memory_kb for use in uses))
                for uses in samples.values()]

    def replace_by(self, names):
        leaving, self.present = self.present, {name: self.start(name) for name in names}
        until(lambda: all(map(self.is_linked, names)), "the new workers reach the voters")
        self.end(leaving)
        until(lambda: sum(name in names for name in dict(self.starts()).values()) == SHARDS, "they have all shards")

    def run_dir(self, name):
        return self.hosts.folder / "run/demo" / name

    def start(self, name):
        return (self.host.spawn(*worker_command(harness.BIN, self.host.file, name, self.hosts.folder)),
                self.host.spawn("bellwether", "run", "--run-dir", self.run_dir(name), "--election", "orders",
                                "--shards", SHARDS, "--restart", "--", "sh", "-c", COMMAND))

    def is_linked(self, name):
        try:
            return harness.request(self.run_dir(name) / "http.sock", "/ready").status == 200
        except OSError:  # It does not listen yet.
            return False

    def end(self, workers):
        """The daemon of a killed worker dies alone, and its `run` then stops the commands."""
        signals = [(signal.SIGKILL, signal.SIGTERM)[number % 2] for number in range(len(workers))]
        for (daemon, run), how in zip(workers.values(), signals):
            daemon.send_signal(how)
            run.terminate()
        ends = Counter(daemon.wait() for daemon, _ in workers.values())
        self.assertEqual(ends, Counter(0 if how == signal.SIGTERM else -how for how in signals))
        for _, run in workers.values():
            run.wait()


if __name__ == "__main__":
    harness.main()
