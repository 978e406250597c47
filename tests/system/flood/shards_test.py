"""`run --shards` with hundreds of processes.

BELLWETHER_FAULTS=100 makes the campaign longer, and BELLWETHER_SEED=N plays other faults.
"""

from collections import Counter, defaultdict

import harness
from harness import campaign, until
from harness import faults as f
from system.timed.shards_test import _Shards


class AsManyAsAllowed(_Shards):
    def test_256_fit_the_usual_limit_of_descriptors_which_the_commands_keep(self):
        a, = self.begin("a")
        done = a.run("sh", "-c", "ulimit -Sn 1024; bellwether run --election all --shards 256 -- sh -c 'ulimit -n'")
        self.assertEqual(done.out.split(), ["1024"] * 256)


class _Owners(campaign.Work):
    """64 shards: none has two owners, no token falls, and at last the shares are even."""

    def __init__(self, test):
        super().__init__(test.hosts)
        self.test = test
        for node in self.mesh:
            self.start_on(node)
        self.until_even()

    def start_on(self, host):
        self.processes[host] = [self.test.run_on(host, 64)]

    def leader(self):
        return self.mesh[self.dice.choice(until(self.test.living, "a shard works"))[2]]

    def until_it_shows(self, victims):
        until(lambda: sum(self.mesh[start[2]] not in victims for start in self.test.living()) == 64,
              "the other hosts own all shards")

    def finish(self):
        self.mesh.until_linked()
        until(lambda: len(self.test.living()) == 64, "each shard works")
        self.until_even()
        acts = defaultdict(list)
        for order, (shard, _, host, token, _) in enumerate(self.test.starts()):
            acts[shard].append(harness.Act(order, order, int(token), host))
        for shard, starts in acts.items():
            harness.assert_never_two(starts, f"shard {shard}")

    def until_even(self):
        until(lambda: sorted(Counter(start[2] for start in self.test.living()).values()) == [12, 13, 13, 13, 13],
              "the shares are even", campaign.AT_LAST)


class Campaign(_Shards):
    def test_five_hosts_share_64_shards_through_faults(self):
        self.begin("a b c d e", lan=f.has_cables(), lease=3, start=False, synced=False)
        self.hosts.boot()
        ending = f.lose_power, f.kill_daemon, f.pause_daemon, f.cut_off, f.kill_work, f.stop_work
        campaign.Campaign(_Owners(self), [
            *f.each(*ending, of=f.the_leader, until_it_shows=True),
            *f.each(*ending, f.drain, of=f.a_voter) * 2,
            *f.each(f.cut_off, of=f.two_voters) * 2], longest=2).play(3)


if __name__ == "__main__":
    harness.main()
