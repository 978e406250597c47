"""The examples of --help do what an operator wants, and the table of exit statuses holds for a daemon that hangs."""

import re

import harness
from harness import ROOT, until


def examples(subcommand):
    text = harness.run("bellwether", subcommand, "--help").out.partition("\nExample")[2]
    return re.findall(r"(?m)^  ([^# ].*)", text)


class Examples(harness.SteadyCase):
    def service_on_two_of_three(self):
        self.a, self.bravo, self.c = mesh = self.mesh("a bravo c")
        self.service = mesh.job("billing").run_on(self.a, self.bravo)
        until(lambda: "bravo" in self.a.election("billing").get("candidates", []), "bravo could take over")
        return self.service.working(on=self.a)

    def test_that_of_transfer_moves_the_service(self):
        first = self.service_on_two_of_three()
        self.c.run("sh", "-c", *examples("transfer"))
        self.service.working(on=self.bravo, after=first)

    def test_that_of_stepdown_moves_the_service(self):
        first = self.service_on_two_of_three()
        self.a.run("sh", "-c", *examples("stepdown"))
        self.service.working(on=self.bravo, after=first)

    def test_those_of_drain_move_the_service_and_bring_it_back(self):
        first = self.service_on_two_of_three()
        a, service = self.a, self.service
        until(lambda: a.cli("forecast", status=None).status == 0, "any host may fail")
        before, after, _ = examples("drain")
        self.assertRegex(a.cli("drain", "--help").out, r"To\sreboot\sa\svoter[^.]*docs/maintenance.md")
        until(lambda: a.cli("status", "--wait", "1s", status=None).status == 0, "all voters are ready")
        a.run("sh", "-c", before)
        second = service.working(on=self.bravo, after=first)
        a.run("sh", "-c", after)
        service.working(on=a, after=second)


class HangingDaemon(harness.SteadyCase):
    def test_each_subcommand_exits_as_the_table_says(self):
        table = (ROOT / "docs/programs.md").read_text().split("with a daemon that hangs")[1].split("\n\n")[0]
        expected = {name: int(status) for status, cell in re.findall(r"(?m)^\| (\d) \|.*\|(.*)\|$", table)
                    for name in re.findall(r"`(.*?)`", cell)}
        in_help = re.findall(r"(?m)^  ([a-z][a-z-]*)  ", harness.run("bellwether", "--help").out)
        needs_no_daemon_or_waits = {"init", "keygen", "member", "check", "bench", "alive", "run", "watch"}
        self.assertCountEqual(expected, set(in_help) - needs_no_daemon_or_waits)

        _, b, _ = self.mesh("a b c")
        b.pause()
        arguments = {"transfer": ["c"], "pause": ["billing"], "resume": ["billing"], "forget": ["billing"]}
        calls = {name: b.spawn("bellwether", name, *arguments.get(name, []), *["--timeout", "2s"] * (status == 1))
                 for name, status in expected.items()}
        statuses = {name: call.wait() for name, call in calls.items()}
        b.resume()
        self.assertEqual(statuses, expected)


if __name__ == "__main__":
    harness.main()
