"""The command line takes an election or a file with and without its option."""

import harness
from harness import until


class Arguments(harness.TestCase):
    def test_a_plain_word_names_the_election(self):
        a, b = mesh = self.mesh("a b", "[elections.orders]\n[elections.jobs]\n[elections.1]")
        for name in "orders", "jobs", "1":
            mesh.until_leads(a, name)
        a.cli("transfer", "--to", "b", "--election", "jobs", "--for", "1h")
        a.cli("transfer", "b", "orders", "--for", "1h")
        for name in "orders", "jobs":  # The second is also a subcommand.
            term = mesh.until_leads(b, name).token // 1000
            self.assertEqual(a.cli("leader", name).out, "b\n")
            b.cli("is-leader", name)
            self.assertIn(f"{name}  b leads", a.cli("watch", name, "--count", 1).out)
            until(lambda: a.cli("why", name, "--json").json["leader"] == "b", "the change is on record")
            for words in (name, term), (term, name), (term, "--election", name):
                change = a.cli("why", *words, "--json").json
                self.assertEqual((change["election"], change["term"]), (name, term))
            for command in "history", "forecast":
                told = a.cli(command, name, "--json", status=None).out
                self.assertIn(f'"{name}"', told)
                self.assertNotIn('"default"', told)
        self.assertIn('no election "typo"', a.cli("status", "typo", status=3).err)
        for node in "a", "b":
            self.assertRegex(a.cli("status", node, status=3).err, f"to ask the node {node}, write --node {node}")
        self.assertRegex(a.cli("why", 1, "--json", status=None).text, "election.{1,3}default")
        b.cli("stepdown", "orders")
        mesh.until_leads(a, "orders")

    def test_an_option_names_what_a_plain_word_does(self):
        a, = mesh = self.mesh("a")
        a.cli("run", "--election", "orders", "--once-per", "1d", "--", "true")
        self.assertIn("SLOT", a.cli("jobs", "--election", "orders").out)
        a.cli("pause", "--election", "orders")
        self.assertIn("paused", a.cli("status").out)
        a.cli("resume", "--election", "orders")
        a.cli("forget", "--election", "orders")
        self.assertNotIn("orders", a.cli("status").out)
        file = self.folder() / "mesh.toml"
        file.write_text(mesh.file())
        harness.run("bellwether", "keygen", "--config", file)
        self.assertEqual(harness.run("bellwether", "check", "--config", file, "--json").json["security"], "enforce")

    def test_a_call_with_two_meanings_is_refused(self):
        for call, hint in (("bellwether leader one --election two", "excludes"), ("bellwether why 0", "range"),
                           ("bellwether why one two", "named already"), ("bellwether why 1 2", "use --election"),
                           ("bellwether why one --election two", "named already"),
                           ("bellwether history mesh.toml", "no valid name"),
                           ("bellwether status --ready orders", "excludes"),
                           ("bellwether transfer orders --to b", "bellwether transfer b --election orders"),
                           ("bellwether forget one --election two", "--election"),
                           ("bellwetherd one.toml --config two.toml", "--config")):
            self.assertIn(hint, harness.run(*call.split(), status=2).err)

    def test_watch_chooses_a_node_only_to_show_the_leader(self):
        a, _ = self.mesh("a b")
        watch = "bellwether", "watch", "--run-dir", a.run_dir.parent, "--count", 1
        self.assertIn("a leads", harness.run(*watch).out)
        for words in ["--exec", "true"], ["--leader-topic"]:
            self.assertIn("several nodes", harness.run(*watch, *words, status=2).err)


if __name__ == "__main__":
    harness.main()
