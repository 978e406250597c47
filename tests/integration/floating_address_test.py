"""floating_address.sh on three hosts, started by the line in its header, and judged by a caller on a fourth."""

import re
import signal

import harness
from harness import PYTHON, holds, until

SCRIPT = harness.ROOT / "client/examples/follow/floating_address.sh"
LINE = re.search(r"^# +(bellwether run .*)", SCRIPT.read_text(), re.MULTILINE)[1]
FLOATING = "192.0.2.10"
LIFETIME = 3


def has(node, address=FLOATING):
    return node.run("ip", "-oneline", "address", "show", "to", address).text


def install(node, before=""):
    """The callers come through eth1, and the mesh uses eth0."""
    return node.spawn("sh", "-c", f'{before}\nPATH="$PATH:$0"\nexec {LINE.replace("eth0", "eth1")}', SCRIPT.parent)


class Moving(harness.TestCase):
    def boot(self, config=""):
        harness.need("arping", "curl")
        self.hosts = self.mesh("a b c", config, lan=True, lease=3)
        self.caller = self.hosts["caller"]
        # It follows a move only if it is told, as it does not ask again by itself.
        self.caller.run("ip", "ntable", "change", "name", "arp_cache", "dev", "eth1", "base_reachable", 3600_000)
        for node in self.hosts:
            (node.home / "index.html").write_text(node.name)
            node.spawn(PYTHON, "-m", "http.server", 80)
            install(node)
        return self.hosts

    def reached(self, besides=None):
        """Waits until one host alone has the address, and the caller reaches it there."""
        def holder():
            holders = list(filter(has, self.hosts))
            answer = self.caller.run("curl", "--silent", "--max-time", 2, FLOATING, status=None).text
            return [node.name for node in holders] == [answer] and holders[0] != besides and holders[0]

        return until(holder, f"the caller reaches one host, and not {besides}")

    def test_it_follows_a_hand_over_and_leaves_a_frozen_host(self):
        mesh = self.boot("[election]\npreempt = false")
        first = self.reached()
        until(lambda: len(first.election("address")["candidates"]) == 3, "all are candidates")
        first.cli("stepdown", "--election", "address", "--for", "1h")
        self.assertFalse(has(first))
        second = self.reached(besides=first)
        for process in second.processes:  # Its kernel goes on.
            process.signal_all(signal.SIGSTOP)
        third = self.reached(besides=second)
        for process in second.processes:
            process.signal_all(signal.SIGCONT)
        mesh.until_leads(third, "address")
        self.assertEqual(self.reached(), third)
        holds(lambda: not has(second), f"{second} does not take the address back", 1)

    def test_it_leaves_a_dead_link_until_that_is_repaired(self):
        a, _, _ = mesh = self.boot()
        until(lambda: self.reached() == a, "the best host has the address")
        a.unplug("eth1")
        until(lambda: a.election("address")["health"] == "fails", "the check of a fails")
        self.reached(besides=a)
        holds(lambda: not a.leads("address"), "a does not preempt", 2 * mesh.lease)
        a.plug("eth1")
        until(lambda: self.reached() == a, "the address is back")


class OneHost(harness.TestCase):
    def setUp(self):
        harness.need("arping")
        self.a, = self.mesh("a", lan=True)

    def refusal(self, address, interface="eth1"):
        return self.a.cli("run", "--election", "address", "--", SCRIPT, address, interface, status=2).err

    def test_an_address_of_the_host_is_refused_and_stays(self):
        self.a.run(*"ip address add 192.0.2.77/24 dev eth1 valid_lft 3600 preferred_lft 3600".split())  # As by DHCP.
        for own in ("192.0.2.1", "192.0.2.77", self.a.address):
            self.assertIn(f"{own} is an address of this host", self.refusal(f"{own}/24"))
            self.assertRegex(has(self.a, own), r"valid_lft (forever|\d{4}sec)")

    def test_an_address_that_the_host_gets_later_stays(self):
        self.a.run(*"ip address flush dev eth1".split())
        self.a.run("sh", "-c", "cd /proc/sys/net/ipv4/conf; echo 0 | tee */promote_secondaries")
        run = install(self.a)
        until(lambda: has(self.a), "a has the address")
        self.a.run(*"ip address add 192.0.2.1/24 dev eth1".split())
        run.stop()
        self.assertTrue(has(self.a, "192.0.2.1"))

    def test_ipv6_and_a_wrong_interface_are_refused(self):
        self.assertIn("is not an IPv4 address", self.refusal("2001:db8::10/64"))
        self.assertIn("eth7 has no link", self.refusal(f"{FLOATING}/24", "eth7"))

    def test_the_renewal_does_not_wait_for_arping_and_a_stop_removes_the_address(self):
        run = install(self.a, before="echo 'sleep 600' >arping; chmod +x arping; PATH=$PWD:$PATH")
        until(lambda: has(self.a), "a has the address")
        holds(lambda: has(self.a), "a keeps the address", 2 * LIFETIME)
        run.stop()
        self.assertFalse(has(self.a))


class Docs(harness.TestCase):
    def test_the_manual_has_the_same_line(self):
        manual = (harness.ROOT / "docs/recipes.md").read_text()
        self.assertTrue(LINE in re.sub(r"\\\n *", "", manual), f"docs/recipes.md lacks: {LINE}")


if __name__ == "__main__":
    harness.main()
