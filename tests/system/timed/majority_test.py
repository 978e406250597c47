"""Planned steps mind the majority: clean stops of all hosts, the warning of `drain`, and `status --check`."""

import re
import signal

import harness
from harness import until

# It stops only when the test lets it, and then leaves a sign that it was not killed.
WORK = """trap 'touch "$0/told"; until [ -e "$0/may" ]; do sleep 0.1; done; touch "$0/stopped"; exit 0' TERM
touch "$0/started"; while :; do sleep 0.1; done"""
STOPS = "the daemon of b was told to stop and the daemon of c was told to stop"


class CleanStops(harness.TestCase):
    def setUp(self):
        super().setUp()
        self.hosts = self.mesh("a b c", lease=3)
        self.leading = self.start_work(self.hosts["a"])
        self.until_sign("started")

    def start_work(self, node):
        return node.spawn("bellwether", "run", "--election", "jobs", "--restart", "--grace", "1m", "--",
                          "sh", "-c", WORK, self.hosts.folder)

    def until_sign(self, name):
        until((self.hosts.folder / name).exists, f"the work leaves the sign '{name}'")

    def until_stops_are_named(self, node):
        until(lambda: STOPS in node.until_finding("lease_lost")["sentence"], f"{node} names the stops")
        found = node.findings()
        self.assertNotRegex(" ".join(each["remedy"] or "" for each in found), "lease|load")
        return node.until_finding("lease_lost")

    def test_the_steps_of_the_manual_let_the_work_finish_and_leave_no_warning(self):
        a, b, c = self.hosts
        standbys = [self.start_work(node) for node in (b, c)]
        until(lambda: len(a.election("jobs")["candidates"]) == 3, "all hosts are candidates")
        for run in (*standbys, self.leading):
            run.send_signal(signal.SIGTERM)
        self.until_sign("told")
        (self.hosts.folder / "may").touch()
        self.until_sign("stopped")
        until(lambda: not any(node.leads("jobs") for node in self.hosts), "the work has ended everywhere")
        self.hosts.stop("b c")
        until(lambda: not a.leads(), "the lease of the default election ends")
        a.stop()
        self.hosts.start()
        self.start_work(a)
        self.hosts.until_leads(a, "jobs")
        self.assertEqual(self.until_stops_are_named(a)["severity"], "info")

    def test_stops_that_kill_the_work_are_named_on_every_host(self):
        a = self.hosts["a"]
        self.hosts.stop("b c")
        until(lambda: STOPS in " ".join(a.cli("why", "--election", "jobs").text.split()), "a knows the cause at once")
        self.hosts.start("b c")
        self.hosts.until_leads(a, "jobs")
        for node in self.hosts:
            found = self.until_stops_are_named(node)
            self.assertEqual(found["severity"], "warning")
            self.assertIn("stop their work first", found["remedy"])

    def test_a_stop_of_all_hosts_that_cuts_the_grace_short_is_reported(self):
        a = self.hosts["a"]
        a.signal(signal.SIGTERM)
        self.until_sign("told")
        self.hosts.stop("b c")
        a.until_exit(0)
        self.hosts.start()
        self.hosts.until_leads(a, "jobs")
        self.assertEqual(self.until_stops_are_named(a)["severity"], "warning")


class Warnings(harness.TestCase):
    def test_drain_warns_and_its_examples_do_not_reboot_if_the_majority_needs_this_host(self):
        _, b, c = self.mesh("a b c")
        in_help = re.search("(?m)^  (bellwether .* drain --keep.*)", b.cli("drain", "--help").out)[1]
        in_manual = re.search("`([^`]* drain --keep.*?)`", (harness.ROOT / "docs/maintenance.md").read_text())[1]
        scripts = [f"reboot() {{ echo REBOOTED; }}; {line} && reboot" for line in (in_help, in_manual)]
        for script in scripts:
            until(lambda: b.cli("forecast", status=None).status == 0, "any host may fail")
            said = b.run("sh", "-c", script)
            self.assertEqual((said.out.split()[-1], said.err), ("REBOOTED", ""))
            b.cli("undrain")
        c.stop()
        until(lambda: b.cli("forecast", status=None).status == 1, "b misses c")
        for script in scripts:
            self.assertNotIn("REBOOTED", b.run("sh", "-c", script, status=1).text)
        said = b.cli("drain", "--keep", "--json", status=1)
        self.assertRegex(said.err, "is drained, but .* no majority without b.*bring back c first")
        self.assertTrue(b.status()["draining"])
        self.assertTrue(said.json)

    def test_a_drain_only_warns_in_a_mesh_that_can_never_spare_a_voter(self):
        _, b = self.mesh("a b")
        self.assertIn("warning: the mesh has no majority without b", b.cli("drain").err)

    def test_a_loop_of_drains_and_restarts_needs_no_wait(self):
        _, b, c = self.mesh("a b c")
        for host in c, b, c:
            self.assertEqual(host.cli("drain").err, "")
            host.restart()

    def test_a_drain_counts_a_voter_that_has_just_started(self):
        a, b, c = self.mesh("a b c")
        c.stop()
        b.restart()
        said = b.cli("drain", status=1).err
        self.assertRegex(said, "no majority without b.*bring back c first.*Maintenance of a host")
        self.assertFalse(b.status()["votes"])
        a.stop()
        b.restart()
        self.assertEqual(b.cli("drain").err, "", "a host that hears no other is of no use to the majority")

    def test_the_check_is_not_ok_while_a_voter_cannot_vote(self):
        mesh = self.mesh("a b c", lease=3)
        a, _, c = mesh
        mesh.timing["lease"] = "60s"  # So long its next start lasts.
        c.restart(file=mesh.file())
        mesh.timing["lease"] = f"{mesh.lease}s"
        c.restart(file=mesh.file())
        for node in (a, c):
            until(lambda: "c cannot vote yet" in node.cli("status", "--check", status=None).text, f"{node} says why")
            node.cli("status", "--check", status=1)


if __name__ == "__main__":
    harness.main()
