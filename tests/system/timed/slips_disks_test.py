"""Disks that are empty, or that come from a backup, found no second mesh and let no token fall.

The harness fails each test in which two nodes lead or a token falls; the tests assert what must happen besides.
"""

import re
import shutil

import harness
from harness import holds, until

ALL = 'first_boot = "all"'

YESTERDAY = """
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* time) {
    int result = syscall(SYS_clock_gettime, clock, time);
    if (clock == CLOCK_REALTIME) time->tv_sec -= 86400;
    return result;
}
"""


class _Disks(harness.TestCase):
    def old_mesh(self, nodes, config=ALL, **options):
        """Its tokens are far above those of a new mesh. The lease is short, as an empty disk costs four of them."""
        mesh = self.mesh(nodes, config, lease=1, start=False, **options)
        mesh.start(nodes, "--tokens-above", 48003)
        return mesh, mesh.settle().token

    def expect_to_stay_out(self, mesh, names):
        nodes = mesh.nodes(names)
        until(lambda: all(node.status()["quarantine_left_ms"] == 0 for node in nodes), "the quarantine is over")
        holds(lambda: not any(node.status()["votes"] or node.leads() for node in nodes), f"{names} stay out",
              3 * mesh.lease)


class GuessedTokens(harness.TestCase):
    HIGHEST = (2 ** 43 - 1) * 1000
    WARNING = " warn the tokens are near the end of their range"

    def test_the_highest_guess_that_the_manual_allows_leaves_room_for_elections(self):
        digits, = re.findall(r"at most (\d+) digits", (harness.ROOT / "docs/recovery.md").read_text())
        guess = int("9" * int(digits))
        a, = mesh = self.mesh("a", lease=1, start=False)
        mesh.start(mesh, "--tokens-above", guess)
        for _ in range(3):
            token = a.cli("run", "--election", "migrate", "--lock", "--", "printenv", "BELLWETHER_TOKEN").out
            self.assertGreater(int(token), guess)
        self.assertNotIn(self.WARNING, a.log())

    def test_a_refusal_does_not_name_the_end_of_the_range(self):
        a, = self.mesh("a", start=False)
        for number in self.HIGHEST + 1, 10 ** 30:
            said = a.refused_start("--tokens-above", number)
            self.assertEqual(re.findall(r"\d+", said), [str(number)])
            self.assertIn("the highest token that a resource has seen", said)

    def test_each_start_near_the_end_of_the_range_warns_until_the_state_is_deleted(self):
        a, = mesh = self.mesh("a", lease=1, start=False)
        for flags in ["--tokens-above", self.HIGHEST], []:
            a.start(*flags)
            a.daemon.until_says(self.WARNING)
            a.kill()
        a.wipe()
        a.start()
        self.assertLess(mesh.leader().token, 10_000)
        self.assertNotIn(self.WARNING, a.daemon.output())


class EmptyDisks(_Disks):
    def test_two_empty_disks_wait_for_the_third_host(self):
        """That host has only followed the last leader, and was away when it was elected."""
        mesh, _ = self.old_mesh("a b c")
        mesh["c"].stop()
        until(lambda: mesh["a"].cli("transfer", "b", status=None).status == 0, "b takes over")
        mesh.start("c")
        token = mesh.until_leads("b").token
        until(lambda: mesh["c"].election("default")["term"] == token // 1000, "c knows the term")
        mesh["c"].cli("drain", "--keep")  # It is answered when the state is on disk.
        mesh.kill()
        for node in mesh.nodes("a b"):
            node.wipe()
            node.start()
        self.expect_to_stay_out(mesh, "a b")
        self.assertRegex(mesh["a"].until_finding("first_boot_waits")["sentence"], r"\bc\b")
        mesh.start("c")
        self.assertGreater(mesh.leader().token, token)

    def test_a_rolling_restart_with_empty_disks_keeps_the_leader_if_it_waits_until_each_is_ready(self):
        mesh = self.mesh("a b c", ALL, lease=2)
        leader = mesh.leader()
        for node in mesh.nodes("c b"):
            node.stop()
            node.wipe()
            node.start()
            until(lambda: node.cli("status", "--ready", status=None).status == 0, f"{node} is ready")
        self.assertEqual(mesh.settle(), leader)


class Growing(_Disks):
    def test_new_hosts_wait_while_the_only_old_one_restarts(self):
        mesh, token = self.old_mesh("a", keys=True)
        mesh.stop()
        mesh.start("b c", file=mesh.file("a b c"))
        self.expect_to_stay_out(mesh, "b c")
        mesh.start("a", file=mesh.file("a b c"))
        mesh.until_voters("a b c")
        self.assertGreater(mesh.leader().token, token)

    def test_a_majority_of_new_hosts_waits_for_old_ones_whose_file_lacks_it(self):
        mesh, token = self.old_mesh("a b")
        five = mesh.file("a b c d e")
        mesh.start("c d e", file=five)
        self.expect_to_stay_out(mesh, "c d e")
        for node in mesh:
            node.restart(file=five)
        mesh.until_voters("a b c d e")
        self.assertGreater(mesh.leader().token, token)


class FreshKeys(_Disks):
    """The operator repeats `init` and `keygen` in a new folder, so the new hosts expect another key of the old one."""

    def grow(self, config):
        mesh, token = self.old_mesh("a", config, keys=True)
        mesh["a"].new_key()
        mesh.start("b c", file=mesh.file("a b c"))
        self.expect_to_stay_out(mesh, "b c")
        self.assertIn("Only if this mesh has never run", mesh["b"].until_finding("first_boot_waits")["remedy"])
        self.assertIn("wrong key", mesh["b"].cli("status", status=None).text)
        mesh["a"].restart(file=mesh.file("a b c"))
        mesh.until_voters("a b c")
        self.assertGreater(mesh.leader().token, token)

    def test_the_new_hosts_wait(self):
        self.grow(ALL)

    def test_they_also_wait_with_a_file_that_has_no_first_boot(self):
        self.grow("")


class Restores(_Disks):
    def test_a_restored_host_whose_state_is_deleted_waits_for_the_term_that_it_forgot(self):
        """With the state of the backup, a and c would give the token of the second leader again."""
        mesh, token = self.old_mesh("a b c", ALL + "\n[election]\npreempt = false")
        a = mesh.leader().node
        a.kill()
        b, token = mesh.leader(above=token)
        c, = set(mesh) - {a, b}
        a.start()
        mesh.settle()
        mesh.kill()
        c.wipe()
        mesh.start([a, c])
        self.expect_to_stay_out(mesh, [c])
        b.start()
        self.assertGreater(mesh.leader().token, token)

    def test_a_host_that_is_restored_with_the_time_of_its_backup_says_why_it_stays_out(self):
        harness.need("cc")
        harness.places.need_preloading()
        _, _, c = mesh = self.mesh("a b c", ALL, lease=1, start=False)
        c.run("cc", "-shared", "-fPIC", "-x", "c", "-o", "yesterday.so", "-", input=YESTERDAY)
        yesterday = {"LD_PRELOAD": f"{c.home}/yesterday.so", "ASAN_OPTIONS": "verify_asan_link_order=0"}
        mesh.start("a b")
        c.start(env=yesterday)
        mesh.settle()
        c.stop()
        backup = shutil.copytree(c.state_dir, c.home / "backup")
        c.start()
        mesh.settle()
        c.stop()
        c.wipe()
        backup.rename(c.state_dir)
        c.start(env=yesterday)
        self.assertIn("time of day", str(c.until_finding("old_state")))
        c.restart()
        mesh.settle()


if __name__ == "__main__":
    harness.main()
