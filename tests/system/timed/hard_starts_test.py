"""Daemons that start at a bad moment: during a move of the voters, and after a lost majority."""

import harness
from harness import until


class ChangesThatWait(harness.TestCase):
    def test_one_that_cannot_finish_names_the_repair_with_its_risk(self):
        a, b, c = mesh = self.mesh(lease=1)
        before = mesh.leader()
        mesh.kill("b c")
        b.wipe()
        b.start()
        a.cli("member", "add", "d")
        a.cli("member", "remove", "--lost", "c")
        mesh.reload(a.file.read_text())

        def remedy():
            return a.until_finding("no_majority")["remedy"]

        until(lambda: "A majority is lost for good" in remedy(), "a names the repair")
        self.assertRegex(remedy(), "cannot finish without c.*restore the old file.*can lose tokens")
        self.assertNotIn("b leads", a.cli("forecast", status=None).text)
        mesh.stop()
        mesh.start("a b d", "--adopt-voters", file=a.file.read_text())
        mesh.leader(above=before.token)
        mesh.until_voters("a b d")

    def test_the_old_voters_lead_on_through_restarts_while_the_new_hosts_are_not_up(self):
        a, b, c = mesh = self.mesh(lease=3)
        mesh.reload(mesh.file("d e f", observers="a b c", top="established = true", c={"priority": 0}))
        for node in (a, b, a):
            node.restart()
            until(mesh.leaders, "a node leads within two leases", 2 * mesh.lease)
        self.assertIn("waits until it hears d, e, f", c.until_finding("voters_change")["sentence"])


if __name__ == "__main__":
    harness.main()
