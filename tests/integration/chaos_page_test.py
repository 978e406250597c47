"""Runs the commands of docs/chaos.md as the page prints them."""

import re

import harness
from harness import BIN, ROOT
from harness.places import environment

PAGE = (ROOT / "docs/chaos.md").read_text()
KILL_LEADER, KILL_RANDOM, NETWORK = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE)
SAFE = re.search(r"(?m)^\| 0 \| `(.*?)`", PAGE)[1]


class Page(harness.TestCase):
    def setUp(self):
        """The files of the page, with free ports and a lease that outlasts a busy host."""
        self.home = self.folder()
        (self.home / "tools").symlink_to(ROOT / "tools")
        (self.home / "configs").mkdir()
        for name in ("configs/three-nodes.toml", "configs/five-nodes.toml"):
            config = re.sub(r':\d+"', lambda _: f':{harness.free_port()}"', (ROOT / name).read_text())
            (self.home / name).write_text(config + '[timing]\nlease = "1s"\n')

    def report_of(self, command):
        meshes = self.home / "meshes"
        env = environment() | {"BELLWETHER_BIN": str(BIN), "BELLWETHER_MESH_DIR": str(meshes)}
        report = harness.run("sh", "-c", command, cwd=self.home, env=env, timeout=120).out
        self.assertIn(SAFE, report)
        self.assertFalse(meshes.exists(), "the script removes its mesh")
        return report

    def assert_another_node_takes_over(self, report, fault, election):
        leads = rf"\d  {election}: (\w+) \(token (\d+)\) leads"
        before, node, after = re.split(rf"\d  {fault} (\w+)\n", report, maxsplit=1)
        old, old_token = re.findall(leads, before)[-1]
        self.assertEqual(old, node, report)
        self.assertTrue(any(new != old and int(token) > int(old_token) for new, token in re.findall(leads, after)),
                        report)
        self.assertIn(f"{election}: silenced -> next leader", report)

    def test_the_leader_is_killed_and_the_picture_shows_it(self):
        report = self.report_of(KILL_LEADER)
        self.assert_another_node_takes_over(report, "kill", "default")
        self.assertEqual(re.findall(r"\d  restart (\w+)", report), re.findall(r"\d  kill (\w+)", report))
        picture = (self.home / "kill.html").read_text()
        self.assertIn("Never two leaders", picture)
        self.assertIn("The leader was killed", picture)

    def test_the_same_seed_freezes_the_same_nodes_and_each_comes_back(self):
        runs = []
        for report in (self.report_of(KILL_RANDOM), self.report_of(KILL_RANDOM)):
            runs.append(re.findall(r"\d  stop (\w+)", report))
            self.assertTrue(runs[-1], report)
            self.assertEqual(re.findall(r"\d  cont (\w+)", report), runs[-1])
        for first, second in zip(*runs):  # A busy host has time for fewer.
            self.assertEqual(first, second)

    def test_the_job_leaves_a_host_that_is_cut_off(self):
        harness.need_root("for network namespaces")
        harness.need("ip", "nft")
        report = self.report_of(NETWORK.removeprefix("sudo "))
        self.assert_another_node_takes_over(report, "cut", "chaos-job")
        self.assertRegex(report, r"the job ran .* kills: [1-9]")


if __name__ == "__main__":
    harness.main()
