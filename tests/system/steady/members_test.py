"""Changing the members of a mesh: `init`, `check`, `member` and `reload`."""

import os
import re
import signal
import tempfile
import tomllib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness
from harness import until


class Files(harness.SteadyCase):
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

    def test_first_boot_is_written_unless_all_hosts_are_loopback(self):
        self.assertNotIn("first_boot", self.init("localhost,localhost,localhost") + self.check())
        self.init()
        self.assertEqual(self.read()["first_boot"], "all")
        self.assertNotIn("warning", self.check())

    def test_check_refuses_http_on_a_port_that_bind_takes(self):
        self.file.write_text(self.init() + '[http]\nlisten = "127.0.0.1:7102"\n')
        self.assertIn('HTTP of "a" and votes of "a"', self.check(2))

    def test_a_table_without_a_name_is_an_error_with_its_line(self):
        self.file.write_text("[=a]\n")
        self.assertIn("mesh.toml:1:2: not TOML", self.check(2))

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
        self.assertIn("has the secret keys of a, b, c, e", self.check())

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


class Reloads(harness.SteadyCase):
    def test_an_observer_is_admitted_changed_and_removed(self):
        mesh = self.mesh(keys=True)
        leader = mesh.leader()
        file = mesh.file(observers="d", d={"heartbeat": None, "vote": None, "priority": None})
        self.assertEqual(mesh.reload(file, "c a b"), "in effect now: node d is new")
        mesh.start("d", file=file)
        self.assertEqual(mesh.leader(), leader)
        said = mesh.reload(file.replace('"d"', '"watcher"'), "a")
        self.assertEqual(said, "in effect now: node d is gone, node watcher is new")
        self.assertEqual(mesh.reload(mesh.file(), "c a b"), "in effect now: node d is gone")
        until(lambda: "refuses the key" in mesh["d"].cli("status", status=None).text, "d is refused")
        self.assertEqual(mesh.leader(among="a b c"), leader)

    def test_a_file_that_leaves_two_voters_is_applied_with_the_warning_of_check(self):
        a, b, c = mesh = self.mesh()
        c.kill()
        file = mesh.file("a b")
        said = a.reload(file)
        warning, = re.findall("two voters: .*", a.cli("check", a.file).text)
        self.assertRegex(said, f"^in effect now: node c is gone\n.*\nwarning: .*{re.escape(warning)}$")
        self.assertRegex(a.reload(file), "^nothing has changed in .*$")
        b.file.write_text(file)
        b.signal(signal.SIGHUP)
        until(lambda: re.search(f" warn .*{re.escape(warning)}", b.log()), "the log of b has the warning")

    def test_a_file_that_would_break_the_mesh_is_refused(self):
        mesh = self.mesh(keys=True)
        leader = mesh.leader()
        a = mesh["a"]
        for file, advice in ((mesh.file("a d"), "keep b and c in the file"),
                             (mesh.file("c d e", observers="a b"), "established = true")):
            self.assertIn(advice, a.reload(file, status=1))
            self.assertIn(advice, checked := a.cli("check", a.file, "--run-dir", a.run_dir, status=None).text)
            self.assertIn(checked, a.reload(file, status=1))
        self.assertIn("d has the id 3, which is that of c", a.reload(mesh.file("a b d", d={"id": 3}), status=1))
        self.assertEqual(mesh.leader(), leader)


class Removal(harness.SteadyCase):
    def test_a_leader_that_is_removed_hands_over(self):
        a, b, _ = mesh = self.mesh(keys=True)
        before = mesh.until_leads(a)
        b.cli("member", "remove", "a")
        mesh.reload(b.file.read_text())
        self.assertGreater(mesh.until_leads(b).token, before.token)
        until(lambda: all(node.status()["voter_list"] == ["b", "c"] for node in mesh), "a votes no more",
              seconds=mesh.lease + harness.PATIENCE)


if __name__ == "__main__":
    harness.main()
