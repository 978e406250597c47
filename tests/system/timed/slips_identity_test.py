"""Files that renumber the nodes, and disks of another mesh: each slip is refused, harmless, or critical in `status`."""

import re
import shutil

import harness
from harness import holds, until


def stored(node):
    return {file.name: file.read_bytes() for file in node.state_dir.iterdir() if file.name != "lock"}


def is_critical(node):
    return node.cli("status", "--check", status=None).status == 2


class Ids(harness.TestCase):
    def refusal(self, node, file):
        """The start is refused, also at the second try, and changes nothing. The old file still works."""
        node.stop()
        old_file, before = node.file.read_text(), stored(node)
        node.refused_start(file=file)
        said = node.refused_start()
        self.assertTrue(stored(node) == before, "the refused start has written to the state")
        node.start(file=old_file)
        return said

    def test_a_second_init_gives_the_ids_of_running_hosts_to_new_ones(self):
        mesh = self.mesh("a b c", keys=True, lease=3)
        file = mesh.file("a d e", top="established = true", d={"id": 2}, e={"id": 3})
        mesh.start("d e", file=file)
        self.assertRegex(self.refusal(mesh["a"], file), r"\bd has the id 2\b.*\bb\b")
        mesh.until_leads("a", among="a b c")
        self.assertEqual(mesh.leaders(), [mesh["a"]])

    def test_a_second_init_gives_the_names_of_running_hosts_to_new_ones(self):
        a, b, c = mesh = self.mesh("a b c", lease=1, keys=True)
        for node in (b, c):
            node.new_endpoints()
            node.new_key()
        for said in (self.refusal(a, mesh.file()), a.reload(mesh.file(), status=1)):
            self.assertIn("b and c have both other endpoints and other keys", said)

    def test_a_single_host_may_get_another_address_and_another_key(self):
        _, _, c = mesh = self.mesh("a b c", lease=1, keys=True)
        c.stop()
        c.new_endpoints()
        c.new_key()
        mesh.reload(mesh.file())
        c.start(file=mesh.file())
        mesh.settle()

    def test_a_second_init_lists_the_hosts_in_another_order(self):
        a, b, _ = mesh = self.mesh("a b c", lease=3)
        file = mesh.file(b={"id": 3}, c={"id": 2})
        for node in (a, b):
            self.assertRegex(self.refusal(node, file), r"\bid [23]\b")
        mesh.settle()

    def test_the_id_of_a_host_that_left_before_the_last_restart_is_used_again(self):
        a, _, c = mesh = self.mesh("a b c", lease=1)
        mesh.reload(mesh.file("a b", observers="c"))
        mesh.until_voters("a b")
        c.stop()
        a.restart(file=mesh.file("a b"))
        file = mesh.file("a b d", d={"id": 3})
        self.assertRegex(self.refusal(a, file), r"\bd has the id 3\b.*\bc\b")
        self.assertRegex(a.reload(file, status=1), r"\bd has the id 3\b.*\bc\b")

    def test_a_host_gets_the_state_of_another_one(self):
        _, b, c = mesh = self.mesh("a b c", lease=1)
        mesh.stop("b c")
        c.wipe()
        shutil.copytree(b.state_dir, c.state_dir)
        self.assertRegex(c.refused_start(), r"\bb\b|\bid 2\b")

    def test_hosts_that_only_got_other_addresses_start(self):
        mesh = self.mesh("a b c", lease=1)
        token = mesh.leader().token
        mesh.stop()
        for node in mesh:
            node.new_endpoints()
        mesh.start(file=mesh.file())
        self.assertGreater(mesh.settle().token, token)


class ForeignState(harness.TestCase):
    def add_host_from(self, trial):
        """d is added by the book, with an unused id, but has its state of a trial mesh with the same name."""
        trial.stop()
        mesh = self.mesh("a b c", lease=2)
        leader, d = mesh.leader(), mesh["d"]
        shutil.copytree(trial["d"].state_dir, d.state_dir)
        file = mesh.file("a b c d", top="established = true")
        mesh.reload(file)
        d.start(file=file)
        for node in (leader.node, d):
            self.assertIn("--tokens-above", node.until_finding("other_mesh")["remedy"])
        holds(lambda: mesh.leaders() == [leader.node] and leader.node.status()["voter_list"] == ["a", "b", "c"],
              "nothing changes", 2 * mesh.lease)
        d.stop()
        d.wipe()
        d.start()
        mesh.until_voters("a b c d")
        self.assertEqual(mesh.leader(), leader)

    def trial(self):
        trial = self.mesh("d e f", lease=0.5, start=False)
        for node in trial:
            node.settings["id"] += 3
        trial.start(file=trial.file())
        trial.settle()
        return trial

    def test_a_newer_list_of_another_mesh_changes_nothing(self):
        trial = self.trial()
        trial.reload(trial.file("d e", observers="f"))
        trial.until_voters("d e")
        self.add_host_from(trial)

    def test_an_observer_stays_with_its_mesh_although_the_other_has_more_voters(self):
        trial = self.trial()
        trial.stop()
        mesh = self.mesh("a", lease=2, judged=False)  # d and e elect a leader of their own.
        observer = mesh["o"]
        mesh.reload(mesh.file("a", observers="o"))
        observer.start(file=mesh.file("a", observers="o"))
        mesh.until_leads("a")
        for node in trial:
            mesh[node.name].settings["id"] = node.settings["id"]
            shutil.copytree(node.state_dir, mesh[node.name].state_dir)
        file = mesh.file("a d e f", observers="o", top="established = true")
        mesh.reload(file)
        mesh.start("d e", file=file)
        observer.until_finding("other_mesh")
        holds(lambda: observer.status()["voter_list"] == ["a"], "the observer keeps its list", 2 * mesh.lease)

    def test_the_first_list_of_another_mesh_changes_nothing(self):
        self.add_host_from(self.trial())


class Survivors(harness.TestCase):
    def scale_down(self, **options):
        """As `replicas: 1` does in Kubernetes, which keeps the volumes of b and c."""
        a, _, _ = mesh = self.mesh("a b c", lease=2, **options)
        mesh.stop("c b")
        self.assertIn("A majority is lost for good", a.reload(mesh.file("a"), status=1))
        a.restart("--adopt-voters")
        mesh.leader()
        return mesh

    def test_hosts_that_return_with_their_state_give_way_to_the_survivor(self):
        mesh = self.scale_down()
        mesh.start("b c")
        for node in mesh.nodes("b c"):
            until(lambda: node.status()["voter_list"] == ["a"], f"{node} has the list of the survivor")
        mesh["a"].reload(mesh.file(top="established = true"))
        mesh.until_voters("a b c")
        mesh.settle()

    def test_with_keys_they_give_way_once_the_survivor_has_their_keys_again(self):
        mesh = self.scale_down(keys=True, judged=False)  # Until then they cannot hear it, and elect a leader.
        mesh.start("b c")
        mesh.leader(among="b c")
        for node in mesh.nodes("b c"):
            self.assertEqual(node.until_finding("rival_voters")["severity"], "critical")
        mesh["a"].reload(mesh.file(top="established = true"))
        mesh.until_voters("a b c")
        mesh.settle()

    def test_the_remedy_for_rivals_ends_with_a_token_above_those_of_both_sides(self):
        a, b, c = mesh = self.scale_down(keys=True, judged=False)
        mesh.start("b c", "--tokens-above", 48003)
        highest = mesh.leader(among="b c", above=48003).token
        self.assertRegex(b.until_finding("rival_voters")["remedy"], "delete their state.*--tokens-above.*restart its")
        mesh.stop("b c")
        a.reload(mesh.file(top="established = true"))
        for node in (b, c):
            node.wipe()
            node.start("--tokens-above", highest, file=a.file.read_text())
        mesh.until_voters("a b c")
        mesh.until_linked()
        a.restart()
        mesh.leader(above=highest)

    def test_two_survivors_that_each_adopted_a_list_become_one_mesh_when_they_meet(self):
        mesh = self.mesh("a b", lease=1, judged=False)
        mesh.stop()
        for node in mesh:
            node.start("--adopt-voters", file=mesh.file([node]))
        until(lambda: len(mesh.leaders()) == 2, "both lead")
        for node in mesh:
            node.restart(file=mesh.file())
        mesh.until_voters("a b")
        mesh.settle()


class WrongFile(harness.TestCase):
    def test_a_restart_with_a_file_of_one_voter_makes_no_second_leader(self):
        a, _, _ = mesh = self.mesh("a b c", lease=1)
        a.restart(file=mesh.file("a"))
        mesh.until_leads("b", among="b c")
        holds(lambda: not a.leads(), "a stays out", 3 * mesh.lease)
        self.assertTrue(is_critical(a))

    def test_adopt_voters_on_one_host_of_a_running_mesh_makes_no_second_leader(self):
        mesh = self.mesh("a b c", lease=2)
        mesh["c"].restart("--adopt-voters", file=mesh.file("c"))
        mesh.until_leads("c")


class HarmIsShown(harness.TestCase):
    """No rule can prevent these, so the nodes that see them say so."""

    def test_a_host_that_is_reinstalled_with_its_old_file_of_one_voter_is_a_rival(self):
        a, = mesh = self.mesh("a", lease=1, judged=False)
        three = mesh.file("a b c", top="established = true")
        mesh.start("b c", file=three)
        a.reload(three)
        mesh.until_voters("a b c")
        a.stop()
        a.wipe()
        a.start(file=mesh.file("a"))
        for node in mesh.nodes("b c"):
            self.assertEqual(node.until_finding("rival_voters")["severity"], "critical")
        a.restart(file=three)
        mesh.until_voters("a b c")
        mesh.settle()

    def test_a_token_that_has_fallen_is_critical_until_the_repair(self):
        a, b, c = mesh = self.mesh("a b c", lease=2, start=False, judged=False)  # The file has no first_boot.
        mesh.start(mesh, "--tokens-above", 48003)
        token = mesh.settle().token
        until(lambda: re.search(f"a (leads|took over).* token {token}", c.log()), "c has written that into its history")
        mesh.kill()
        for node in (a, b):
            node.wipe()
            node.start()
        self.assertLess(mesh.settle().token, token)
        c.start()
        for node in mesh:
            remedy = node.until_finding("token_fell")["remedy"]
            self.assertTrue(is_critical(node))
        command, host = re.search(r"`(.*)` on (\w+)", remedy).groups()
        mesh.until_linked()
        mesh[host].run(*command.split())
        mesh.leader(above=token)
        until(lambda: not any(map(is_critical, mesh)), "all is well again")

    def test_a_voter_that_was_only_cut_off_repairs_the_token_or_says_that_it_has_fallen(self):
        a, b, c = mesh = self.mesh("a b c", lease=1, start=False, judged=False)
        mesh.start(mesh, "--tokens-above", 48003)
        token = mesh.settle().token
        c.pause()
        mesh.kill()
        for node in (a, b):
            node.wipe()
            node.start()
        self.assertLess(mesh.settle().token, token)
        c.resume()  # If it has heard the highest term of the leader, that one learns of its lost state, and lets go.
        until(lambda: a.election()["token"] > token or f"knew {token}" in c.cli("status", status=None).text,
              "the token is higher again, or c reports it")


if __name__ == "__main__":
    harness.main()
