"""A file that was edited between runs makes two meshes. One stands aside, and the printed remedy joins them."""

import itertools
import re

import harness
from harness import holds, until

REMEDY = r"delete the state directory of (.+)\. Then stop all other daemons, .* once with (--tokens-above \d+)"


class _Case(harness.TestCase):
    def setUp(self):
        self.highest_token = 0

    def hosts(self, **options):
        """Tokens fall when the lead changes sides, so the harness must not judge them."""
        return self.mesh("a b c", lease=1, start=False, judged=False, synced=False, **options)

    def note_token(self, node):
        self.highest_token = max(self.highest_token, node.election().get("token", 0))

    def try_alone(self, mesh, node, runs=1):
        for _ in range(runs):
            node.start(file=mesh.file([node]))
            until(node.leads, f"{node} leads alone")
            self.note_token(node)
            node.stop()

    def only_leader(self, mesh, node):
        until(lambda: mesh.leaders() == [node], f"only {node} leads")
        holds(lambda: mesh.leaders() in ([], [node]), "no other node leads", 2 * mesh.lease)
        self.note_token(node)

    def follow_the_remedy(self, mesh, side):
        for node in mesh:
            until(lambda: re.search(f"error.*side of {side} may lead.*{REMEDY}", node.log()), f"{node} logs it")
            self.assertIn(f"only the side of {side} may lead", node.cli("status", "--check", status=2).text)
        (names, option), = {re.search(REMEDY, node.until_finding("other_mesh")["remedy"]).groups() for node in mesh}
        for name in names.split(" and "):
            mesh[name].stop()
            mesh[name].wipe()
        mesh.stop()
        mesh.start("c b a", *option.split())

    def assert_sound(self, mesh):
        mesh.until_voters("a b c")
        self.assertGreater(mesh.settle().token, self.highest_token)
        for node in mesh:
            until(lambda: node.cli("status", "--check", status=None).status == 0, f"all is well on {node}")


class OneNodeGrowsToThree(_Case):
    def test_each_order_of_the_starts_ends_with_one_leader(self):
        for order in itertools.permutations("abc"):
            with self.subTest(order):
                self.setUp()
                a, b, _ = mesh = self.hosts()
                self.try_alone(mesh, a, runs=3)
                for name in order[:2]:
                    mesh[name].start("--log-level", "error", file=mesh.file())
                until(mesh.leaders, "the first two have a leader")
                mesh[order[2]].start("--log-level", "error", file=mesh.file())
                if order[2] == "a":
                    self.only_leader(mesh, b)
                    self.assertEqual(a.election()["wins"], 0)
                    self.follow_the_remedy(mesh, "b and c")
                self.assert_sound(mesh)
                mesh.close()


class ThreeNodesRanAlone(_Case):
    def test_the_lowest_id_leads(self):
        a, *_ = mesh = self.hosts()
        for runs, node in enumerate(mesh, 1):
            self.try_alone(mesh, node, runs)
        mesh.start("c b a", file=mesh.file())
        self.only_leader(mesh, a)
        self.assertNotRegex(a.cli("history").out, r"\b[bc]\b")
        self.follow_the_remedy(mesh, "a")
        self.assert_sound(mesh)


class TheSideThatStandsAside(_Case):
    def test_stops_all_kinds_of_work_and_says_why(self):
        a, b, _ = mesh = self.hosts(workers=4)
        self.try_alone(mesh, a)
        mesh.start("b c", file=mesh.file())
        mesh.leader()
        mesh.stop()
        a.start(file=mesh.file())
        worker = mesh.worker("w")
        worker.start()
        shards = self.shard_set(2)
        shards.run_on(a)
        lasting = [mesh.job("indexer").run_on(a), mesh.job("mailer").run_on(worker), *shards.jobs]
        backup = mesh.job("backup").run_on(a, options=("--once-per", "1d"))
        for job in (*lasting, backup):
            job.working()

        mesh.start("b c")
        self.only_leader(mesh, b)
        for job in (*lasting, backup):
            self.assertLess(job.acts()[-1].end, harness.now() - 10**9, f"{job.election} works on")
        self.assertEqual(backup.lines()[-1].word, "stop")
        self.assertIn("stand aside", backup.runs["a"].output())
        self.assertIn("stands aside", a.cli("status", "--ready", status=1).text)
        self.assertIn("stands aside", a.cli("why", status=None).text)
        self.assertNotIn("undrain", a.cli("status", status=None).text)
        self.assertNotRegex(a.log().partition("stands aside")[2], "no majority")

        mesh.stop("b c")
        for job in lasting:
            job.working()


class TheFileOfANodeThatStandsAside(_Case):
    def test_is_not_sent_to_established_which_would_let_it_lead(self):
        a, b, _ = mesh = self.hosts()
        self.try_alone(mesh, a)
        mesh.start("b c", file=mesh.file())
        mesh.leader()
        a.start(file=mesh.file())
        until(lambda: a.status()["stands_aside_for"], "a stands aside")
        check = "check", a.file, "--run-dir", a.run_dir
        for voters, of_reload, of_check in ("a b c d", 1, 2), ("a b c", 0, 0):
            for said in a.reload(mesh.file(voters), status=of_reload), a.cli(*check, status=of_check).text:
                self.assertIn('"Two meshes" in docs/recovery.md', said)
                self.assertNotIn("established", said)
        self.only_leader(mesh, b)
        a.file.write_text(mesh.file(top="established = true"))
        self.assertIn("both may lead", a.cli(*check).text)


if __name__ == "__main__":
    harness.main()
