"""What broken workers and an outage of the database cost 24 shards on four healthy workers, with the timing `cloud`.

No shard rests for more than 10 s. After the first 30 s, each broken worker stops healthy shards at most 4 times.

BELLWETHER_LONG=1 watches for 3 minutes in place of 1, and lets the outage last for 45 s in place of 15. It has the
lease of 1.1 s, which needs a quiet host; the short form has 3 s. BELLWETHER_FAILS_AFTER says after how many seconds a
broken consumer fails.
"""

import os
import time

import harness
from harness import until
from harness.consumers import Consumers, seconds

WATCHED, OUTAGE, LEASE = (180, 45, 1.1) if os.environ.get("BELLWETHER_LONG") else (60, 15, 3)
FAILS_AFTER = float(os.environ.get("BELLWETHER_FAILS_AFTER", 1))
SHARDS = 24
GRACE = 30


class _Workers(harness.TestCase):
    def setUp(self):
        self.voters = mesh = self.mesh(workers=8, lease=LEASE, judged=False, synced=False, start=False)
        mesh.timing = {"lease": f"{LEASE}s", "heartbeat": "100ms"}
        mesh.start(file=mesh.file())
        mesh.settle()
        self.orders = Consumers("orders", SHARDS, self.folder(), package=self.PACKAGE)
        self.healthy = self.join("w1", "w2", "w3", "w4")
        self.until_well()

    def join(self, *names, **release):
        workers = [self.voters.worker(name) for name in names]
        for worker in workers:
            worker.start()
        self.orders.start(*workers, **release)
        return workers

    def until_well(self):
        self.orders.until_even(*self.healthy)
        until(lambda: all(worker.http("/ready/orders").status == 200 for worker in self.healthy), "all are ready",
              pause=0.5)
        self.orders.until_even(*self.healthy)

    def tearDown(self):
        """The figures of a host that was too busy for this lease say little."""
        codes = {finding["code"] for finding in self.voters["a"].findings()}
        print("leases were lost" if codes & {"lease_lost", "job_killed", "job_froze"} else "no lease was lost")

    def watch(self, *names):
        begin = seconds()
        self.join(*names, fails_after=FAILS_AFTER)
        time.sleep(WATCHED)
        rest, stops = self.orders.longest_rest(begin), [each.at - begin for each in self.orders.entries("stop", begin)]
        late = sum(at > GRACE for at in stops)
        print(f"\n{len(names)} broken for {WATCHED} s: the longest rest was {rest:.1f} s; {len(stops) - late} stops in "
              f"the first {GRACE} s, and {late} after them; they came at {[round(at) for at in stops]} s")
        self.assertEqual({each.host for each in self.orders.entries("bad")}, set(names))
        self.assertLessEqual(rest, 10)
        self.assertLessEqual(late, 4 * len(names))

    def test_one_broken_worker(self):
        self.watch("bad1")

    def test_two_broken_workers(self):
        self.watch("bad1", "bad2")

    def test_the_shares_are_even_after_an_outage(self):
        self.orders.spoil()
        time.sleep(OUTAGE)
        self.orders.mend()
        end = seconds()
        until(lambda: self.orders.shares().total() == SHARDS, "all shards work", pause=0.25)
        working = seconds() - end
        self.orders.until_even(*self.healthy)
        even = seconds() - end
        self.until_well()
        print(f"\nafter an outage of {OUTAGE} s, all shards work after {working:.1f} s, the shares are even after "
              f"{even:.1f} s, and all are ready after {seconds() - end:.1f} s; "
              f"{len(self.orders.entries('stop', end))} stops")


class ThroughRun(_Workers):
    PACKAGE = None


class ThroughThePackage(_Workers):
    PACKAGE = Consumers.PACKAGE


if __name__ == "__main__":
    harness.main()
