"""bellwether-observe passes only a run in which it has heard each leader."""

import json

import harness
from harness import BIN, until


class UnheardLeader(harness.TestCase):
    def test_the_run_fails_until_the_observer_has_the_directory_of_that_node(self):
        a, b, _ = mesh = self.mesh(judged=False, lease=2)
        folder = self.folder()
        marks = folder / "marks"
        marks.touch()

        def observe(name, *flags):
            process = harness.Process([BIN / "bellwether-observe", "--run-dir", mesh.folder / "run", "--marks", marks,
                                       "--record", folder / f"{name}.jsonl", *flags], folder / f"{name}.log")
            self.addCleanup(process.close)
            return process

        def until_all_have_heard(leader):
            token = mesh.until_leads(leader).token
            for name in observers:
                until(lambda: f'"token":{token},' in (folder / f"{name}.jsonl").read_text(), f"{name} has heard that")

        def kill_a():
            with marks.open("a") as file:
                print("kill a", file=file)
            a.kill()
            until_all_have_heard(b)

        elsewhere = folder / "elsewhere"
        observers = {"deaf": observe("deaf", "--report", folder / "report.html"), "json": observe("json", "--json"),
                     "cured": observe("cured", "--run-dir", elsewhere)}
        observers["deaf"].until_says("a leads")
        observers["cured"].until_says("a leads")
        kill_a()
        a.run_dir = elsewhere / "demo" / "a"
        a.daemon = a.spawn(BIN / "bellwetherd", a.file, "--node", "a", "--state-dir", mesh.folder / "state",
                           "--run-dir", elsewhere)
        until_all_have_heard(a)
        observers["cured"].until_says("a leads because")
        kill_a()

        self.assertEqual({name: each.stop() for name, each in observers.items()}, {"deaf": 3, "json": 3, "cured": 0})
        report = observers["deaf"].output()
        self.assertRegex(report, "NOT HEARD: other nodes named a as the leader once; .* another --run-dir")
        self.assertNotRegex(report, "never two leaders|did not lead")
        self.assertIn("The leader a was not heard", (folder / "report.html").read_text())
        self.assertEqual(json.loads(observers["json"].output())["unheard"], {"a": 1})
        self.assertIn("The leader was killed 2 times", observers["cured"].output())


if __name__ == "__main__":
    harness.main()
