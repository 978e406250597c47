"""Runs the commands of docs/getting-started.md as the page prints them, and tests `bellwetherd --dev`."""

import re
import signal
import subprocess
from datetime import datetime, timedelta
from pathlib import Path

import harness
from harness import ROOT, until
from harness.user import NewUser

PAGE = (ROOT / "docs/getting-started.md").read_text()
DEV, JOB, SERVICE, UP, KILL, DOWN = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE)


def token_of(process):
    return int(until(lambda: re.search(r"working, token (\d+)\n", process.output()), "it works")[1])


class Page(harness.TestCase):
    def test_a_job_and_a_program_survive_a_kill_on_one_node(self):
        user = NewUser(self)
        (user.home / "client").symlink_to(ROOT / "client")
        (user.home / "service.py").write_text(re.search(r"(?ms)^```python\n(.*?)^```", PAGE)[1])
        user.spawn("sh", "-c", DEV).until_says("bellwether run --election")
        user.run("bellwether", "leader", "--wait", "30s")
        for command in (JOB, SERVICE):
            first = user.spawn("sh", "-c", f"exec env {command}")
            token = token_of(first)
            second = user.spawn("sh", "-c", f"exec env {command}")
            first.stop(signal.SIGKILL)
            self.assertGreater(token_of(second), token)
            second.stop()
        self.assertIn("add --election NAME", user.run("bellwether", "run", "--", "true", status=125).err)

    def test_a_job_survives_the_kill_of_its_node(self):
        user = NewUser(self)
        (user.home / "configs").mkdir()
        config = re.sub(r':\d+"', lambda _: f':{harness.free_port()}"', (ROOT / "configs/three-nodes.toml").read_text())
        (user.home / "configs/three-nodes.toml").write_text(config + '[timing]\nlease = "3s"\n')
        trials = self.folder()
        shell = user.spawn("env", f"TMPDIR={trials}", "bash", "-e", stdin=subprocess.PIPE)
        for commands, node in ((UP, "alpha"), (KILL, "bravo")):
            print(commands, file=shell.stdin, flush=True)
            until(lambda: re.findall(r"working on (\w+)", shell.output())[-1:] == [node], f"{node} works")
        # `status` fails while the election `default` has no leader.
        user.run("bellwether", "leader", "--run-dir", *trials.glob("*/run"), "--node", "bravo", "--wait", "30s")
        print(DOWN, "exit", file=shell.stdin, flush=True)
        self.assertEqual(shell.wait(), 0, shell.output())
        self.assertRegex(shell.output(), "(?s)took over from.*2 of 3 voters")
        self.assertEqual(list(trials.iterdir()), [])


class Help(harness.TestCase):
    def test_it_fits_80_columns(self):
        commands = [["bellwetherd"], ["bellwether-observe"], ["bellwether"]]
        for command in commands:
            text = harness.run(*command, "--help").out
            self.assertLessEqual(max(map(len, text.splitlines())), 80, text)
            listed = "".join(re.findall(r"(?im)^subcommands.*:\n((?:.+\n)+)", text))
            commands += [[*command, name] for name in re.findall(r"(?m)^  ([a-z-]+) ", listed)]
        self.assertIn(["bellwether", "member", "add"], commands)

    def test_it_groups_the_subcommands_of_the_manual_by_task_with_run_first(self):
        groups = re.findall(r"(?m)^Subcommands that .*:\n((?:.+\n)+)", harness.run("bellwether", "--help").out)
        names = [re.findall(r"(?m)^  ([a-z-]+) ", group) for group in groups]
        self.assertEqual([group[0] for group in names[:3]], ["run", "status", "init"])
        rows = (harness.ROOT / "docs/programs.md").read_text().partition("| subcommand |")[2].partition("\n\n")[0]
        cells = " ".join(re.findall(r"(?m)^\| (.*?) \|", rows))
        self.assertCountEqual(sum(names, []), set(re.findall(r"`([a-z][a-z-]*)[a-z ]*`", cells)))

    def test_a_default_follows_the_options_that_were_given(self):
        node = self.mesh("a", '[election]\nhandover_timeout = "3s"')["a"]
        run = ["run", "--election", "jobs", "--check", "true", "--check-interval", "500ms"]
        self.assertEqual(node.cli(*run, "--", "echo", "ran").out, "ran\n")
        self.assertIn("at most --check-interval", node.cli(*run, "--check-timeout", "1s", "--", "true", status=125).err)
        slow = ["run", "--election", "jobs", "--check", "sleep 2.5", "--check-timeout", "15s"]
        self.assertEqual(node.cli(*slow, "--", "echo", "ran").out, "ran\n")
        self.assertIn("handover_timeout", node.cli(*run, "--grace", "5s", "--", "true", status=125).err)


class Variables(harness.TestCase):
    def test_a_wrong_value_is_refused_with_the_name_of_its_variable(self):
        """From version 2.4 on, CLI11 ignores such a value."""
        def start(variable, *options):
            return harness.run("env", variable, "bellwetherd", self.folder() / "missing.toml", *options, status=2).err

        self.assertIn('BELLWETHERD_TOKENS_ABOVE: "48,003" is no whole number', start("BELLWETHERD_TOKENS_ABOVE=48,003"))
        self.assertIn("no usable token", start("BELLWETHERD_TOKENS_ABOVE=-1"))
        for name in "BELLWETHERD_ADOPT_VOTERS", "BELLWETHERD_AUTO_RELOAD":
            self.assertIn(f'{name}: "ture" is neither true nor false', start(f"{name}=ture"))
            for value in "true", "0", "":
                self.assertIn("missing.toml", start(f"{name}={value}"))
        self.assertIn("missing.toml", start("BELLWETHERD_TOKENS_ABOVE=48,003", "--tokens-above", "48003"))


class DevNode(harness.TestCase):
    def test_it_stays_apart_from_a_real_mesh(self):
        user = NewUser(self)
        mesh = self.mesh("a", start=False, judged=False)
        dev = user.start_dev_node()
        self.assertEqual(list(user.home.iterdir()), [])
        self.assertIn("a --run-dir of its own", user.run("bellwetherd", "--dev", status=1).err)
        for place in (f"/tmp/bellwether-{user.uid}", "/run/bellwether/", user.dev_base / "run"):
            self.assertIn("outside", user.run("bellwetherd", "--dev", "--run-dir", place, status=2).err)
        for words in ([mesh["a"].file], ["--node", "a"], ["--state-dir", user.home]):
            self.assertIn("leave out", user.run("bellwetherd", "--dev", *words, status=2).err)
        self.assertIn("--dev", user.run("bellwetherd", status=2).err)

        real = user.spawn("bellwetherd", mesh["a"].file)  # Its only node needs no --node.
        until(lambda: '"node":"a"' in user.run("bellwether", "status", "--json", status=None).out, "a answers")
        real.stop()
        user.run("bellwether", "is-leader", status=4)
        user.run("env", f"XDG_RUNTIME_DIR={user.home}", "bellwether", "is-leader", status=4)

        dev.stop(signal.SIGKILL)
        advice = re.search(r"export .*", user.start_dev_node().output())[0]
        self.assertEqual(user.run("sh", "-c", f"{advice}; bellwether leader --wait 30s").text, "dev")

    def test_several_run_side_by_side_and_each_program_reaches_its_own(self):
        def in_terminal_of(node, command):
            advice = re.search(r"export .*", node.output())[0]
            return user.run("sh", "-c", f"cd /; {advice}; {command}").out

        user = NewUser(self)
        first = user.start_dev_node()
        holder = user.spawn("bellwether", "run", "--election", "db", "--lock", "--", "sh", "-c", "echo held; sleep 600")
        holder.until_says("held")
        others = [user.spawn("bellwetherd", "--dev", "--run-dir", name) for name in ("one", "it's two")]
        take_lock = "bellwether run --election db --lock -- printenv BELLWETHER_TOKEN"
        for node in others:
            node.until_says("role=leader")
            self.assertEqual(in_terminal_of(node, take_lock), "1001\n")
        self.assertIn("already", user.run("bellwetherd", "--dev", "--run-dir", "one", status=1).err)
        self.assertIsNone(holder.poll())

        others[0].stop(signal.SIGKILL)
        again = user.spawn("bellwetherd", "--dev", "--run-dir", "one")
        again.until_says("role=leader")
        self.assertGreater(int(in_terminal_of(again, take_lock)), 1001)
        first.stop()
        user.run("bellwether", "is-leader", status=4)

    def test_it_skips_the_quarantine_only_in_a_new_directory(self):
        def milliseconds_until_it_led():
            node = user.start_dev_node()
            node.until_says("role=leader")  # Another thread writes the log.
            node.stop(signal.SIGKILL)
            started, led = (datetime.fromisoformat(re.search(rf"(?m)^(\S+) info .*{words}", node.output())[1])
                            for words in ("starts the voter", "role=leader"))
            return (led - started) / timedelta(milliseconds=1)

        user = NewUser(self)
        self.assertLess(milliseconds_until_it_led(), 3000)  # The quarantine of new state would be 4 s.
        self.assertGreater(milliseconds_until_it_led(), 500)

    def test_it_opens_no_port_for_workers_whatever_its_file_says(self):
        """It may have skipped the quarantine that protects the lease of a worker."""
        user = NewUser(self)
        user.start_dev_node()
        file = user.dev_base / "mesh.toml"
        user.run("bellwether", "keygen", "--mesh", file, "--workers")
        port = harness.free_port()  # The dev node of another test may take the one that `keygen` has chosen.
        text, changes = re.subn(r'(?m)^(workers = "tcp://127.0.0.1:)\d+', rf"\g<1>{port}", file.read_text())
        self.assertEqual(changes, 1)
        file.write_text(text)
        self.assertIn("after a restart", user.run("bellwether", "reload", "--run-dir", user.dev_base).text)
        self.assertNotIn(f":{port:04X} 00000000:0000 0A", Path("/proc/net/tcp").read_text())

    def test_the_nodes_of_several_users_can_start_at_once(self):
        users = [NewUser(self) for _ in range(4)]
        for node in [user.spawn("bellwetherd", "--dev") for user in users]:
            node.until_says("role=leader")
            self.assertNotIn("the port is taken", node.output())

    def test_it_is_not_found_on_a_host_with_a_configuration(self):
        user = NewUser(self)
        user.start_dev_node()
        user.see_in_etc("bellwether/keys/a.secret")  # The package alone creates these folders.
        user.run("bellwether", "status")
        for file in ("bellwether/mesh.toml", "bellwether.toml"):
            user.see_in_etc(file)
            user.run("bellwether", "status", status=4)


if __name__ == "__main__":
    harness.main()
