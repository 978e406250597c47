#!/usr/bin/env python3
"""Changing the voters of a mesh that runs, and the ids that a start refuses."""

import shutil

import harness


class Moving(harness.TestCase):
    def test_the_steps_of_member_replace_the_leader_of_an_encrypted_mesh(self):
        mesh = self.mesh("a b c", keys=True, lease=3)
        a, b, d = mesh["a"], mesh["b"], mesh["d"]
        b.cli("member", "add", f"d=127.0.0.1:{harness.free_port(2)}")
        mesh.reload(b.file.read_text())
        shutil.move(b.home / "keys/d.secret", d.home / "keys/d.secret")
        d.start(file=b.file.read_text())
        mesh.until_voters("a b c d")
        b.cli("member", "remove", "a")
        mesh.reload(b.file.read_text())
        mesh.until_voters("b c d")
        a.stop()
        b.cli("member", "remove", "a")
        mesh.reload(b.file.read_text())
        mesh.until_leads(b)


class Retiring(harness.TestCase):
    def test_a_node_keeps_its_settings_for_as_long_as_it_votes(self):
        mesh = self.mesh("a", '[health]\nfile = "ready"\ninterval = "1s"', lease=1, start=False)
        a = mesh["a"]
        a.settings["metadata"] = {"api": "a:8080"}
        (a.home / "ready").touch()
        a.start(file=mesh.file())
        mesh.until_leads(a)
        moved = mesh.file("b", observers="a", top="established = true")
        a.reload(moved)
        self.assertEqual(a.status()["priority"], a.settings["priority"])
        harness.until(lambda: a.http("/elections/default").json.get("metadata") == {"api": "a:8080"})
        (a.home / "ready").unlink()
        harness.until(lambda: "ready" in a.status()["check"], "the check goes on")
        a.restart()
        harness.until(lambda: "ready" in a.status()["check"], "the check goes on after a restart")
        (a.home / "ready").touch()
        (mesh["b"].home / "ready").touch()
        mesh["b"].start(file=moved)
        mesh.until_voters("b")
        (a.home / "ready").unlink()
        harness.until(lambda: a.status()["health"] == "passes")
        harness.holds(lambda: a.status()["health"] == "passes", "an observer makes no check", 2)


class Ids(harness.TestCase):
    def test_a_start_refuses_wrong_ids_and_writes_nothing(self):
        mesh = self.mesh("a b c", start=False)
        a = mesh["a"]
        a.start()
        a.reload(mesh.file(observers="d"))
        a.reload(mesh.file())
        a.kill()

        def state():
            return {file: file.read_bytes() for file in a.state_dir.iterdir()}

        before = state()
        reuses_d = mesh.file("a b c e", e={"id": 4})
        for file, mistake in ((mesh.file(a={"id": 9}), "a has the id 1 in its state, and 9"),
                              (mesh.file("a b e", e={"id": 3}), "e has the id 3, which is that of c"),
                              (reuses_d, "e has the id 4, which is that of d")):
            self.assertRegex(a.refused_start(file=file), f'{mistake}.*Restore the old file.*"Ids"')
            self.assertIn(mistake, a.cli("check", a.file, "--state-dir", a.state_dir.parents[1], status=2).err)
            self.assertEqual(state(), before)
        for node in mesh:
            node.new_endpoints()
        a.start(file=mesh.file())
        self.assertIn("which is that of d", a.reload(reuses_d, status=None))

    def test_a_remedy_that_a_heartbeat_carries_keeps_its_warning(self):
        for name in "a", 32 * "a":
            with self.subTest(name=name):
                node, b, _ = mesh = self.mesh(f"{name} b c", start=False)
                node.file = self.folder() / (250 * "f")
                mesh.start(mesh, file=mesh.file())
                node.file.write_text(mesh.file(**{name: {"id": 65000}}))
                for host in node, b:
                    self.assertRegex(host.until_finding("reload_refused")["sentence"],
                                     r"Restore the old file\. Renumbering can make two leaders: .*changes\.md$")
                    self.assertNotIn("delete", host.cli("status", status=None).text)
                node.stop()
                self.assertRegex(node.refused_start(), "Only if .* delete its state directory, with the votes and "
                                                       r"records in it\. Renumbering can make two leaders")
                mesh.stop()

    def test_a_stopped_mesh_can_be_renumbered_on_purpose(self):
        mesh = self.mesh("a b c", lease=1)
        before = mesh.leader().token
        mesh.stop()
        mesh.start("a b c", "--adopt-voters", file=mesh.file(a={"id": 2}, b={"id": 3}, c={"id": 1}))
        renumbered = mesh.leader(above=before)
        renumbered.node.restart()
        mesh.leader(above=renumbered.token)


if __name__ == "__main__":
    harness.main()
