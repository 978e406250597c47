"""Voters in network namespaces, of which only some hear each other. No host reports an outage that is none."""

import harness
from harness import holds, until

BRIDGE = ["ad", "ae", "bd", "be"]  # Only c hears all.
RING = ["ac", "ad", "bd", "be", "ce"]  # Each hears its two neighbours.
OF_AN_OUTAGE = {"lease_lost", "leader_died", "no_leader", "no_candidate", "no_process", "service_gone"}


def faults(node):
    """Without `no_successor`, because only a has a process of the service."""
    return {each["code"]: each for each in node.http("/mesh").json["findings"]
            if each["severity"] != "info" and each["code"] != "no_successor"}


class _Cut(harness.TestCase):
    links = behind = None

    def setUp(self):
        harness.need("nft")
        self.hosts = self.mesh("a b c d e", "[election]\npreempt = false", lease=3, lan=True, synced=False)
        self.leader = self.hosts.settle()
        if self.leader.node.name != "a":
            self.leader.node.cli("transfer", "a", "--for", "1ms")
        self.leader = self.hosts.until_leads("a")
        self.hosts.job("indexer").run_on(self.hosts["a"]).working()
        self.hosts.until_leads("a", "indexer")
        self.hosts.lan.cut_links(self.links)
        for node in self.hosts.nodes(self.behind):
            until(lambda: "partial_cut" in faults(node), f"{node} reports the cut")

    def test_no_host_reports_a_loss_and_each_is_well_after_the_repair(self):
        holds(lambda: not any(OF_AN_OUTAGE & faults(node).keys() for node in self.hosts), "no host sees an outage", 8)
        for node in self.hosts.nodes(self.behind):
            self.assertIn(f"the link between a and {node} is down", faults(node)["partial_cut"]["sentence"])
            self.assertIn('a may lead "default" and "indexer"', node.cli("status", "--check", status=1).text)
            self.assertIn("a is not heard here, and may still lead", node.cli("why", status=None).text)
            self.assertIn("other voters support a", node.cli("leader", status=None).text)
            self.assertIn("cannot tell what a failure would do", node.cli("forecast", status=1).text)
            self.assertIn("may run on a", node.cli("forget", "indexer", status=1).text)
            self.assertEqual(node.election()["reason"], "lease_lost")
            self.assertNotIn("fell silent", node.log())
        self.hosts.lan.heal()
        self.assertEqual(self.hosts.leader(), self.leader)
        for node in self.hosts:
            until(lambda: not faults(node), f"{node} is well")

    def test_the_hosts_that_are_left_report_a_leader_that_is_killed(self):
        self.leader.node.kill()
        for node in self.hosts.running():
            until(lambda: "leader_died" in faults(node), f"{node} reports the death")
            until(lambda: "lease_lost" not in faults(node), f"{node} has no other cause")
            self.assertNotIn("whether a leads", str(faults(node)))


class BehindABridge(_Cut):
    links, behind = BRIDGE, "d e"


class InARing(_Cut):
    links, behind = RING, "c d"


class BadLinks(harness.TestCase):
    def setUp(self):
        harness.need("nft")

    def test_a_daemon_that_others_hear_is_not_said_to_hang(self):
        a, b, c = mesh = self.mesh(lease=3, lan=True, synced=False)
        mesh.lan.cut_links(["ac"], only_data=True)
        found = until(lambda: (each := faults(c).get("node_silent")) and "no data" in each["sentence"] and each)
        self.assertIn("though b hears it", found["sentence"])
        self.assertIn("repair the connection from c to a", found["remedy"])
        self.assertNotIn("hangs", c.cli("status", "--verbose", status=None).text + c.log())

    def test_a_loss_that_was_recorded_ends_when_the_same_token_returns(self):
        a, b, c, d, e = mesh = self.mesh("a b c d e", lease=3, lan=True, synced=False)
        leader = mesh.settle()
        mesh.lan.cut(["e"])
        until(lambda: "e knows no leader: a is not heard here" in e.log(), "e records a loss")
        mesh.lan.heal()
        self.assertEqual(mesh.leader(), leader)
        until(lambda: not faults(e), "e is well")
        self.assertRegex(e.cli("why").out, "^a ")


if __name__ == "__main__":
    harness.main()
