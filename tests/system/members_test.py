#!/usr/bin/env python3
"""Changing the file of a mesh: `init`, `check`, `member`, and the ids that a start refuses."""

import os
import re
import shutil
import tempfile
import tomllib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness


class Files(harness.TestCase):
    def setUp(self):
        super().setUp()
        self.here = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = self.here / "mesh.toml"

    def cli(self, line, status=0):
        return harness.run(harness.BIN / "bellwether", *line.split(), cwd=self.here, status=status)

    def check(self, status=0):
        return self.cli("check mesh.toml --run-dir . --state-dir none", status).text

    def init(self, hosts="a,b,c"):
        self.file.write_text(self.cli(f"init --hosts {hosts}").out)
        self.cli("keygen --mesh mesh.toml")
        return self.file.read_text()

    def read(self):
        return tomllib.loads(self.file.read_text(encoding="utf-8-sig"))

    def ids(self):
        return {node["name"]: node["id"] for node in self.read()["node"]}

    def test_first_boot_is_written_and_recommended_unless_all_hosts_are_loopback(self):
        self.assertNotIn("first_boot", self.init("localhost,localhost,localhost") + self.check())
        text = self.init()
        self.assertEqual(self.read()["first_boot"], "all")
        self.assertNotIn("warning", self.check())
        self.file.write_text(text.replace('first_boot = "all"', ""))
        self.assertIn('write first_boot = "all"', self.check())

    def test_check_refuses_http_on_a_port_that_bind_takes(self):
        self.file.write_text(self.init() + '[http]\nlisten = "127.0.0.1:7102"\n')
        self.assertIn('HTTP of "a" and votes of "a"', self.check(2))

    def test_what_check_proposes_for_listen_is_accepted(self):
        text = self.init()
        for wrong in (":7180", "localhost:7180", "7180", "http://a/"):
            self.file.write_text(f'{text}[http]\nlisten = "{wrong}"\n')
            _, one, other = re.findall('"[^"]*"', self.check(2))
            for proposal in (one, other):
                self.file.write_text(f"{text}[http]\nlisten = {proposal}\n")
                self.check()

    def test_a_new_member_gets_a_key_and_an_id_that_the_file_never_had(self):
        before = self.init()
        self.assertIn("keys/d.secret", self.cli("member add d").out)
        self.assertTrue(self.file.read_text().startswith(before))
        self.cli("member remove d")
        self.assertEqual(self.read()["node"][3]["role"], "observer")
        self.cli("member add d")
        self.assertEqual(self.read()["node"][3]["role"], "voter")
        self.cli("member remove d --lost")
        self.assertIn("d.secret exists", self.cli("member add d", 1).err)
        self.assertEqual(self.cli("member add e=10.0.0.5 --json").json["nodes"][0]["id"], 5)
        self.assertIn("secret key here of a, b, c, e", self.check())

    def test_the_commands_of_the_container_page_grow_and_shrink_a_mesh(self):
        page = (harness.ROOT / "docs/containers.md").read_text()
        grow, shrink, drop = re.findall(r"(?m)^bellwether (member [^#\n]+)", page)
        self.init(",".join(f"bellwether-{number}.bellwether" for number in range(3)))
        for line, result in ((grow, "5 voters,"), (shrink, "3 voters, 2 observers"), (drop, "3 voters, quorum")):
            self.cli(line)
            self.assertIn(result, self.check())

    def test_calls_at_the_same_time_get_different_ids(self):
        self.init()
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(self.cli, [f"member add {name}" for name in "defg"]))
        self.assertEqual(sorted(self.ids().values()), [1, 2, 3, 4, 5, 6, 7])

    def test_a_refused_call_changes_nothing(self):
        before = self.init()
        for line, status in (("add d a", 1), ("add d=a:7101", 1), ("add ../d=d", 2), ("add localhost", 2),
                             ("add d mesh.toml", 2), ("remove a z", 2), ("remove a b c", 1), ("add", 2)):
            self.cli(f"member {line}", status)
            self.assertEqual(self.file.read_text(), before, line)
            self.assertEqual(len(os.listdir(self.here / "keys")), 3, line)

    def test_the_steps_name_what_a_reload_would_refuse(self):
        self.init("localhost")
        self.assertIn("established = true", self.cli("member add b c").out)
        self.assertIn("--adopt-voters", self.cli("member remove --lost b c").out)

    def test_the_steps_of_a_move_keep_the_new_hosts_from_founding_a_mesh(self):
        self.init()
        self.cli("member add d e f g")
        self.assertNotIn("established", self.cli("member remove g").out)
        self.assertRegex(self.cli("member remove a b c").out, r"1\. .*established = true")

    def test_comments_and_all_other_values_stay_however_the_file_is_written(self):
        def keys(name, number):
            return [f"name = '{name}'", f"id = {number}", f"heartbeat = 'tcp://localhost:7{number}01'",
                    f"vote = 'tcp://localhost:7{number}02'"]

        a, b = keys("a", 1), keys("b", 2)
        tables = "\n".join(["[[node]]", *a, "# Zürich", "[[node]]", "# rack 4", *b, "metadata.x = [\n1,\n2]",
                            "[elections.j.priority]", "b = 3", "a = 2", "[[node.metadata.more]]", "y = 1"])
        inline = f"node = [\n  {{ {', '.join(a)} }},  # Zürich\n  {{ {', '.join(b)} }}\n]  # rack 4\n"
        for text in (tables, *(f"{inline}[elections.j]\n{priority}\n" for priority in (
                "priority = { a = 2, b = 3 }", "priority = {'b'=3,a=2}", "priority.b = 3\npriority.a = 2"))):
            for encoding, newline in (("utf-8", "\n"), ("utf-8-sig", "\r\n")):
                self.file.write_text("cluster = 'demo'\n" + text, encoding=encoding, newline=newline)
                first = self.read()["node"][0]
                for line in ("remove b", "remove b", "add c"):
                    self.cli(f"member {line}")
                self.assertEqual(self.ids(), {"a": 1, "c": 3})
                self.assertEqual(self.read()["node"][0], first)
                self.assertEqual(self.read()["elections"], {"j": {"priority": {"a": 2}}})
                written = self.file.read_bytes().decode()
                self.assertRegex(written, "(?s)# Zürich.*# rack 4")
                self.assertEqual(written.count("\n"), written.count(newline))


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
            self.assertRegex(a.refused_start(file=file), f"{mistake}.*--adopt-voters")
            self.assertIn(mistake, a.cli("check", a.file, "--state-dir", a.state_dir.parents[1], status=2).err)
            self.assertEqual(state(), before)
        for node in mesh:
            node.new_endpoints()
        a.start(file=mesh.file())
        self.assertIn("which is that of d", a.reload(reuses_d, status=None))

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
