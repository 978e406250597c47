"""A new `cluster` in the file does not begin a new mesh by accident."""

import re
import shutil

import harness


class NewName(harness.TestCase):
    def setUp(self):
        self.a, = mesh = self.hosts = self.mesh("a", lease=3, judged=False)
        self.token = self.lock()
        self.a.stop()
        self.old = self.a.state_dir.parent
        self.renamed = mesh.file().replace('"demo"', '"shop"')

    def lock(self):
        return int(self.a.cli("run", "--election", "migrate", "--lock", "--", "sh", "-c", "echo $BELLWETHER_TOKEN").out)

    def start_as_shop(self, *flags):
        self.a.run_dir = self.a.run_dir.parents[1] / "shop" / "a"
        self.a.start(*flags, file=self.renamed)

    def forget_the_name(self):
        """As in a state of 0.14.0."""
        ids = self.a.state_dir / "id"
        ids.write_text(ids.read_text().replace("cluster demo\n", ""))

    def test_the_start_is_refused_and_its_remedy_keeps_the_tokens(self):
        self.old.with_name("shop").mkdir()  # As a tool that sets up the host may do.
        said = self.a.refused_start(file=self.renamed)
        self.assertIn('a has run in the cluster "demo", but the file says "shop"', said)
        checked = self.a.cli("check", self.a.file, "--state-dir", self.old.parent, status=2)
        self.assertIn("a has run in the cluster", checked.text)
        self.a.run("sh", "-c", re.search("`(mv .*?)`", said)[1])
        self.start_as_shop()
        self.assertGreater(self.lock(), self.token)

    def test_a_state_without_its_name_is_kept_too(self):
        self.forget_the_name()
        self.assertIn("a has run in the cluster", self.a.refused_start(file=self.renamed))

    def test_the_other_remedy_gives_the_state_up(self):
        self.assertIn(f"move it out of {self.old.parent}", self.a.refused_start(file=self.renamed))
        self.old.rename(self.a.home / "demo")
        self.start_as_shop()

    def test_a_floor_for_the_tokens_begins_a_new_mesh_on_purpose(self):
        self.start_as_shop("--tokens-above", "5000")
        self.assertGreater(self.lock(), 5000)
        self.a.restart(file=self.renamed)
        self.a.stop()
        self.old.with_name("shop").rename(self.old.with_name("broken"))
        self.start_as_shop()  # The state of demo is out of date, and must not come back.

    def test_a_state_that_was_set_aside_is_no_other_cluster(self):
        self.old.rename(self.old.with_name("backup"))
        self.a.start()
        self.a.stop()
        shutil.rmtree(self.old.with_name("backup"))
        self.forget_the_name()
        self.old.rename(self.old.with_name("demo-old"))
        self.a.start()

    def test_a_mesh_on_other_ports_starts_beside_it(self):
        self.a.new_endpoints()
        self.renamed = self.hosts.file().replace('"demo"', '"shop"')
        self.start_as_shop()


if __name__ == "__main__":
    harness.main()
