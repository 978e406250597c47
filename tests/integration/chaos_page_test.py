"""Runs the commands of docs/chaos.md as the page prints them."""

import os
import re
import signal
from pathlib import Path

import harness
from harness import BIN, ROOT, manual
from harness.places import environment
from harness.process import living_processes
from integration.browser import Browser

PAGE = (ROOT / "docs/chaos.md").read_text()
KILL_LEADER, KILL_RANDOM, NETWORK, WORKERS = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE)
SAFE = re.search(r"(?m)^\| 0 \| `(.*?)`", PAGE)[1]


class _Page(harness.TestCase):
    TIMING = 'lease = "1s"'

    def setUp(self):
        """The files of the page, with free ports and a lease that outlasts a busy host."""
        self.home = self.folder()
        (self.home / "tools").symlink_to(ROOT / "tools")
        (self.home / "configs").mkdir()
        for name in ("configs/three-nodes.toml", "configs/five-nodes.toml"):
            config = re.sub(r':\d+"', lambda _: f':{harness.free_port()}"', (ROOT / name).read_text())
            (self.home / name).write_text(f"{config}[timing]\n{self.TIMING}\n")
        self.meshes, self.temporary = self.home / "meshes", self.folder()
        self.env = environment() | {"BELLWETHER_BIN": str(BIN), "BELLWETHER_MESH_DIR": str(self.meshes),
                                    "TMPDIR": str(self.temporary)}

    def report_of(self, command, status=0):
        report = harness.run("sh", "-c", command, cwd=self.home, env=self.env, timeout=120, status=status).out
        self.assertIn(SAFE, report)
        self.assertFalse(self.meshes.exists(), "the script removes its mesh")
        return report


class Page(_Page):
    def assert_another_node_takes_over(self, report, fault, election):
        prefix = "" if election == "default" else f"{election}: "
        leads = rf"(?m)^  {prefix}(\w+) leads.*, token (\d+)$"
        before, node, after = re.split(rf"\w: {fault} (\w+)\n", report, maxsplit=1)
        old, old_token = re.findall(leads, before)[-1]
        self.assertEqual(old, node, report)
        self.assertTrue(any(new != old and int(token) > int(old_token) for new, token in re.findall(leads, after)),
                        report)
        self.assertIn(f"{election}: The next one led after", report)

    def test_the_leader_is_killed_and_the_picture_shows_it(self):
        report = self.report_of(KILL_LEADER)
        self.assert_another_node_takes_over(report, "kill", "default")
        self.assertEqual(re.findall(r"\w: restart (\w+)", report), re.findall(r"\w: kill (\w+)", report))
        picture = (self.home / "kill.html").read_text()
        self.assertIn("Never two leaders", picture)
        self.assertIn("The leader was killed", picture)

    def test_the_same_seed_freezes_the_same_nodes_and_each_comes_back(self):
        runs = []
        for report in (self.report_of(KILL_RANDOM), self.report_of(KILL_RANDOM)):
            runs.append(re.findall(r"\w: stop (\w+)", report))
            self.assertTrue(runs[-1], report)
            self.assertEqual(re.findall(r"\w: cont (\w+)", report), runs[-1])
        for first, second in zip(*runs):  # A busy host has time for fewer.
            self.assertEqual(first, second)

    def test_the_job_leaves_a_host_that_is_cut_off(self):
        harness.need_root("for network namespaces")
        harness.need("ip", "nft")
        report = self.report_of(NETWORK.removeprefix("sudo "))
        self.assert_another_node_takes_over(report, "cut", "chaos-job")
        self.assertRegex(report, r"the job ran .* kills: [1-9]")


class OwnFaults(_Page):
    BY_HAND, = manual.blocks("docs/chaos.md", "", "Kill one node by hand")
    SCRIPT, = manual.blocks("docs/chaos.md", "bash", "A script of your own")
    MESH = "tools/mesh.sh {} configs/three-nodes.toml"

    def setUp(self):
        super().setUp()
        self.env["BELLWETHER_RUN_DIR"] = str(self.meshes / "three/run/three/charlie")
        self.addCleanup(self.shell, self.MESH.format("down"))

    def shell(self, script, status=0):
        return harness.run("bash", "-c", script, cwd=self.home, env=self.env, timeout=240, status=status).out

    def until_leads(self, node):
        harness.until(lambda: self.shell("bellwether leader", status=None) == f"{node}\n", f"{node} leads")

    def test_a_node_is_killed_by_hand_and_comes_back(self):
        kill, start = self.BY_HAND.splitlines()
        self.shell(self.MESH.format("up"))
        self.until_leads("alpha")
        self.shell(kill)
        self.until_leads("bravo")
        self.shell(start)
        self.until_leads("alpha")

    def test_the_observer_times_the_failovers_of_the_script(self):
        report = self.shell(self.SCRIPT)
        self.assertIn(SAFE, report)
        self.assertRegex(report, r"(?s)leads .*after the kill.*The leader was killed.*The next one led after")
        self.shell(self.MESH.format("status"))  # All nodes run again.

    def test_the_script_fails_if_its_kills_hit_no_daemon(self):
        report = self.shell(self.SCRIPT.replace("kill -KILL", "kill -0"), status=3)
        self.assertIn('MISSED 3 times: "kill alpha" ended no daemon', report)
        self.assertNotIn("was killed", report)

    def test_ctrl_c_leaves_no_node_dead(self):
        script = harness.Process(["bash", "-c", self.SCRIPT.replace("sleep 2", "echo dead; sleep 600")],
                                 self.folder() / "log", cwd=self.home, env=self.env)
        self.addCleanup(script.close)
        harness.until(lambda: "dead" in script.output(), "the leader is killed")
        os.killpg(script.pid, signal.SIGINT)
        self.assertNotEqual(script.wait(), 0)
        self.shell(self.MESH.format("status"))

    def test_the_script_fails_if_its_faults_break_a_rule(self):
        """In the last round all nodes lose their disks, so the tokens begin anew."""
        fault = f'sleep 2; if ((round == 3)); then {self.MESH.format("kill")}; rm -r "$mesh"/state/*; fi'
        self.assertIn("TOKEN WENT BACK", self.shell(self.SCRIPT.replace("sleep 2", fault), status=1))


class Workers(_Page):
    # Each heartbeat renews each shard, and an observer without optimization must keep up with that.
    TIMING = 'lease = "2s"\nheartbeat = "400ms"\ncampaign_timeout = "600ms"'
    SCRIPT = "tools/chaos/workers.sh configs/three-nodes.toml"

    def test_shards_follow_the_workers_and_the_picture_shows_their_owners(self):
        report = self.report_of(WORKERS)
        self.assertIn("no shard waited too long, the shares are even", report)
        printed = re.findall(r"(?m)^workers: \w+ \w+$", PAGE)
        self.assertIn("\n".join(printed), report, "the same seed takes the same steps")
        self.assertEqual(list(self.temporary.iterdir()), [])
        harness.need("chromium")
        with Browser() as browser:
            browser.open((self.home / "workers.html").as_uri())
            self.assertEqual(browser.run("document.title"), "Never two owners, no long wait, and even shares")
            bars = browser.wait_for("[...document.querySelectorAll('.owners title')].map((bar) => bar.textContent)"
                                    ".join(' ')")
        self.assertEqual(set(re.findall(r"owned shard (\d+)", bars)), set(map(str, range(12))))
        self.assertLessEqual(set(re.findall(r"(\w+) got", report)), set(re.findall(r"(\w+) owned", bars)))

    def test_a_long_wait_fails_the_run_and_keeps_the_logs(self):
        report = self.report_of(f"{self.SCRIPT} --for 1s --workers 3 --shards 2 --max-wait 100ms --seed 2", status=1)
        self.assertRegex(report, r"(?s)kill w\d.*WAITED TOO LONG")
        self.assertTrue(Path(re.search("the logs are in (.*)", report)[1], "alpha.log").read_text())

    def test_ctrl_c_leaves_nothing_behind(self):
        script = harness.Process(self.SCRIPT.split(), self.home / "log", cwd=self.home, env=self.env)
        self.addCleanup(script.close)
        script.until_says("join w2")
        sessions = {each.session for each in living_processes() if each.parent == script.pid}
        self.assertEqual(script.stop(signal.SIGINT), 130)
        self.assertGreater(len(sessions), 5)
        harness.until(lambda: not any(each.session in sessions for each in living_processes()), "all have ended")
        self.assertEqual(list(self.temporary.iterdir()), [])


if __name__ == "__main__":
    harness.main()
