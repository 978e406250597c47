"""What an operator does on purpose and in order raises no alert, and leaves no warning behind."""

from contextlib import closing

import harness
from harness import ROOT, manual, until
from harness.places import environment
from system.drill.prometheus import OF_A_BUSY_MACHINE, Recording, alerts_if_it_lasts, scrape

LOCK = "bellwether", "run", "--election", "sync", "--lock", "--"


def first_sample(package, language, election):
    return manual.blocks(f"client/{package}/README.md", language)[0].replace("jobs", election)


class PlannedWork(harness.TestCase):
    def services(self):
        """For each election, the command of a service that prints its token. Each README begins with one."""
        harness.need("go", "node")
        home = self.folder()
        (home / "service.py").write_text(first_sample("python", "python", "python"))
        (home / "service.mjs").write_text(first_sample("node", "js", "node"))
        (home / "node_modules").mkdir()
        (home / "node_modules/bellwether-client").symlink_to(ROOT / "client/node")
        (home / "main.go").write_text(first_sample("go", "go", "golang"))
        (home / "go.mod").write_text("module service\ngo 1.19\nrequire bellwether v0.0.0\n"
                                     f'replace bellwether => "{ROOT}/client/go"\n')
        harness.run("go", "build", cwd=home, env=environment() | {"GOPROXY": "off"}, timeout=300)
        return {"run": ["bellwether", "run", "--election", "run", "--restart", "--",
                        "sh", "-c", "echo work with token $BELLWETHER_TOKEN; exec sleep 3600"],
                "python": [harness.PYTHON, "-u", home / "service.py"],
                "golang": [home / "service"],
                "node": ["node", home / "service.mjs"]}

    def until_served(self, election):
        """All replicas are candidates, and one works with the present token."""
        def served():
            views = [node.election(election) for node in self.hosts]
            return all(len(view.get("candidates", [])) == 3 for view in views) and any(
                f"with token {views[0]['token']}" in self.replicas[election, node].output() for node in self.hosts)

        until(served, f"{election} is served")

    def step_is_over(self, step):
        def warnings():
            return [each for node in self.hosts for each in node.http("/mesh").json["findings"]
                    if each["severity"] != "info"]

        self.hosts.until_linked()
        for election in {election for election, _ in self.replicas}:
            self.until_served(election)
        try:
            until(lambda: not warnings(), f"no warning remains after {step}")
            until(lambda: not alerts_if_it_lasts(scrape(self.hosts)), f"no alert fires, long after {step}")
        except AssertionError as failure:
            failure.add_note(f"{warnings()}\n{alerts_if_it_lasts(scrape(self.hosts))}")
            raise

    def test_no_alert_fires_and_no_warning_remains(self):
        harness.need("promtool")
        services = self.services()
        a, b, c = mesh = self.hosts = self.mesh("a b c", 'first_boot = "all"', keys=True, start=False)
        self.replicas = {}
        recording = self.enterContext(closing(Recording(mesh)))

        mesh.start()
        mesh.settle()
        for election, command in services.items():
            self.replicas |= {(election, node): node.spawn(*command) for node in mesh}
        self.step_is_over("the first start")

        for order in ((c, b, a), (a, b, c)):
            for node in order:
                node.restart()
                until(lambda: node.http("/ready").status == 200, f"{node} is ready")
                mesh.until_linked()
            self.step_is_over("a rolling restart")

        for election, command in services.items():
            for _ in range(4):
                for node in mesh:
                    self.replicas[election, node].stop()
                    until(lambda: not node.election(election)["sessions"], f"{node} has no such process")
                    self.replicas[election, node] = node.spawn(*command)
                    until(lambda: node.election(election)["sessions"], f"the new process has joined {node}")
                    self.until_served(election)
            self.step_is_over(f"the deployments of {election}")

        for node in (a, b, c) * 2:
            node.run(*LOCK, "false", status=1)
            node.run(*LOCK, "true")
        self.step_is_over("calls of a lock")

        a.cli("drain")
        b.until_finding("drained")
        call = a.spawn(*LOCK, "true")
        until(lambda: a.election("sync")["sessions"], "a lock waits for the end of the drain")
        until(lambda: not alerts_if_it_lasts(scrape(mesh)), "no alert fires, however long the lock waits")
        a.cli("undrain")
        self.assertEqual(call.wait(), 0)
        self.step_is_over("a drain")

        mesh.settle().node.cli("transfer", "c")
        mesh.until_leads(c)
        self.step_is_over("a transfer")

        recording.close()
        self.assertTrue(any("bellwether_is_leader" in series for series in recording.scrapes[-1]))
        self.assertEqual(recording.alerts() - OF_A_BUSY_MACHINE, set())


if __name__ == "__main__":
    harness.main()
