"""A mesh moves to other hosts while a command runs, its hosts are cut off, and its daemons are killed.

Each host is a network of its own, with a cable to one switch. BELLWETHER_SEED chooses other faults.
"""

import math
import os
import random
import time
from itertools import pairwise

import harness
from harness import now, until

CONFIG = '[election]\npreempt = false\n[elections.work]\ncandidate = "session"'


class Moving(harness.TestCase):
    def setUp(self):
        self.hosts = self.mesh("a b c", CONFIG, lease=2, keys=True, lan=True)
        self.job = self.hosts.job("work")
        self.job.command = ["only-one", self.hosts.folder / "lock", self.job.journal]
        self.dice = random.Random(int(os.environ.get("BELLWETHER_SEED", "1")))
        self.reasons = []  # For a host to lead no more: from when until when, which, and why.

    def survives_one_failure(self):
        """As the host says on which the command runs."""
        said = self.hosts[self.job.lines()[-1].node].cli("forecast", "--json", status=None)
        return said.out and said.json["survivable_failures"] > 0

    def disturb(self, nodes):
        """One host at a time, as a majority must live."""
        until(self.survives_one_failure, "any host may fail")
        victim, begun = self.dice.choice(nodes), now()
        if self.dice.random() < 0.5:
            victim.kill()
            time.sleep(self.hosts.lease * self.dice.random())
            victim.start()
            self.reasons.append((begun, now(), victim.name, "was killed"))
        else:
            victim.unplug()
            time.sleep(2 * self.hosts.lease * self.dice.random())
            victim.plug()
            self.reasons.append((begun, now(), victim.name, "was cut off"))

    def move(self, voters, observers=""):
        mesh = self.hosts
        file = mesh.file(voters, observers, top="established = true")
        joining = [node for node in mesh.nodes(voters) if not node.daemon]
        mesh.start(joining, file=file)
        self.job.run_on(*joining)
        nodes = mesh.running()
        self.dice.shuffle(nodes)
        self.reasons += [(now(), math.inf, name, "left") for name in observers.split()]
        for node in nodes:
            node.reload(file)
            if self.dice.random() < 0.2:
                self.disturb(nodes)
        for _ in range(2):  # While the voters change.
            time.sleep(mesh.lease * self.dice.random())
            self.disturb(nodes)
        mesh.until_voters(voters)
        until(lambda: (last := self.job.lines()[-1]).word == "start" and last.node in voters.split(),
              "the command runs on a voter")
        for name in observers.split():
            self.job.runs[name].stop()
            mesh[name].stop()

    def expect_reasons(self):
        """The command moves only from a host that was killed or cut off, or that leaves and hands over."""
        for old, new in pairwise(self.job.acts()):
            self.assertGreater(new.token, old.token, "UNSAFE: the command started twice with one token")
            found = {why for since, end, victim, why in self.reasons
                     if victim == old.node and since < new.begin and end > old.begin}
            self.assertTrue(found, f"{new} took over from {old} for no reason")
            if found == {"left"}:
                self.assertGreater(old.end, old.begin, f"{old.node} left, and did not ask its command to stop")

    def test_a_mesh_moves_to_other_hosts_while_a_command_runs(self):
        until(self.job.run_on(*self.hosts).lines, "the command starts")
        self.move("a b c d e")
        self.move("f g h i j", observers="a b c d e")
        self.move("f g h", observers="i j")
        self.expect_reasons()


if __name__ == "__main__":
    harness.main()
