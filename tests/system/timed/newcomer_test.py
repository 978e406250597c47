"""The three uses of the README together, on a file of one's own."""

import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import msgpack
import zmq

import harness
from harness import BIN, ROOT, manual, now, until
from harness.places import environment
from harness.process import living_processes
from harness.user import NewUser

SAFE = "never two leaders, tokens only grew"
HEARTBEAT = 0.3
ONCE = "--for", "1ms", "--every", "1s"


class _OwnFile(harness.TestCase):
    def setUp(self):
        self.home = self.folder()
        self.file = self.home / "mine.toml"
        self.env = environment() | {"BELLWETHER_BIN": str(BIN), "BELLWETHER_MESH_DIR": str(self.home / "m")}

    def write(self, top="", nodes="abc", lease="1.5s", host="127.0.0.1"):
        text = f'cluster = "mine"\n{top}\n[timing]\nheartbeat = "{HEARTBEAT}s"\nlease = "{lease}"\n'
        for number, name in enumerate(nodes, 1):
            text += f'[[node]]\nname = "{name}"\nid = {number}\npriority = {10 - number}\n'
            text += "".join(f'{key} = "tcp://{host}:{harness.free_port()}"\n' for key in ("heartbeat", "vote"))
        self.file.write_text(text)

    def spawn(self, *command, **options):
        process = harness.Process(command, self.folder() / "terminal.log", env=self.env, **options)
        self.addCleanup(process.close)
        return process

    def subscribe(self, address):
        socket = self.enterContext(zmq.Context.instance().socket(zmq.SUB))
        socket.linger, socket.rcvhwm, socket.rcvtimeo = 0, 0, int(1000 * harness.PATIENCE)
        socket.connect(address)
        socket.subscribe("leader/default/")
        return socket

    def next_leader(self, socket, above=0):
        def news():
            said = msgpack.unpackb(socket.recv_multipart()[1])
            return said["token"] > above and said

        return until(news, "a leader is announced", pause=0)

    def chaos(self, script, *words, status=0):
        return harness.run(ROOT / f"tools/chaos/{script}.sh", self.file, *ONCE, *words, env=self.env, status=status,
                           timeout=150).text

    def mesh_sh(self, command, *words, status=0):
        return harness.run(ROOT / "tools/mesh.sh", command, self.file, *words, env=self.env, status=status).text

    def assert_failover(self, report, *phrases):
        for phrase in ("The leader was killed once.", "The next one led after", SAFE, *phrases):
            self.assertIn(phrase, report)


class Newcomer(_OwnFile):
    def test_each_chaos_script_takes_the_file_of_running_nodes_and_leaves_them_alone(self):
        self.write(lease="2.5s")
        run_dir, daemons = self.home / "run", {}
        for name in "abc":
            daemons[name] = self.spawn("bellwetherd", "--config", self.file, "--node", name, "--run-dir", run_dir,
                                       "--state-dir", self.home / "state")
            until((run_dir / "mine" / name / "leader.sock").exists, f"{name} runs")
        socket = self.subscribe(f"ipc://{run_dir}/mine/c/leader.sock")
        watch = self.spawn("bellwether", "watch", "--run-dir", run_dir)
        watch.until_says("a leads")
        until(lambda: harness.run("bellwether", "forecast", "--run-dir", run_dir, status=None).status == 0, pause=0.3)
        first = harness.run("bellwether", "leader", "--run-dir", run_dir, "--json").json
        daemons.pop("a").close()  # Its ports are free now, so a careless script could start it again.
        second = self.next_leader(socket, above=first["token"])
        watch.until_says("b leads")

        self.assert_failover(self.chaos("kill_leader"), "running a copy", "of b is in use", "has free ports\n")
        self.assertIn(SAFE, self.chaos("kill_random", "--signal", "TERM"))
        self.assertIn(SAFE, self.chaos("workers", "--workers", 2, "--shards", 2, "--max-wait", "1m"))
        with self.subTest("network.sh"):
            harness.need_root("for network namespaces")
            harness.need("ip", "nft")
            self.assertIn("The next one led after", self.chaos("network", "--fault", "partition", "--for", "500ms"))

        self.assertTrue(all(daemon.is_running() for daemon in daemons.values()))
        heard = set()
        while socket.poll(0):
            heard.add(msgpack.unpackb(socket.recv_multipart()[1])["token"])
        self.assertEqual(heard, {second["token"]})


class Figure(_OwnFile):
    def test_with_a_long_lease_the_report_has_the_failover_that_a_subscriber_measures(self):
        self.write(lease="5500ms")
        page = self.home / "report.html"
        script = self.spawn(ROOT / "tools/chaos/kill_leader.sh", self.file, *ONCE, "--report", page,
                            stdout=subprocess.PIPE)
        socket = self.subscribe(re.search(r"ipc://.*", script.stdout.readline())[0])
        first = self.next_leader(socket)
        self.assertIn(f"kill_leader: kill {first['leader']}\n", script.stdout)  # Reads up to that line.
        killed = now()
        self.next_leader(socket, above=first["token"])
        measured = (now() - killed) / 1e9

        report = script.stdout.read()
        self.assertEqual(script.wait(), 0, report + script.output())
        figure = re.search(r"([\d.]+) s after the kill", report)[1]
        self.assertEqual(report.count("after the kill"), 1, report)
        self.assertAlmostEqual(float(figure), measured, delta=HEARTBEAT)
        for text in report, page.read_text():
            self.assertIn(f"The next one led after {figure} s.", text)


class Copies(_OwnFile):
    def test_a_file_for_real_hosts_needs_no_root_and_none_of_its_keys(self):
        self.write('established = true\n[health]\ncommand = "false"', host="192.0.2.1")
        harness.run("bellwether", "keygen", "--mesh", self.file, "--workers")
        (self.home / "keys/a.secret").chmod(0)
        before = self.file.read_text()
        report = NewUser(self).run(ROOT / "tools/chaos/kill_leader.sh", self.file, *ONCE).out
        self.assert_failover(report, "belongs on another host", "new keys, and omits established, [health], [workers]")
        self.assertEqual(self.file.read_text(), before)

    def test_the_variable_in_the_help_of_mesh_sh_gives_debug_lines(self):
        self.write(nodes="a")
        self.env[re.search(r"(\w+)=debug", harness.run(ROOT / "tools/mesh.sh", "--help").text)[1]] = "debug"
        self.mesh_sh("up")
        self.addCleanup(self.mesh_sh, "down")
        until(lambda: any("Z debug " in log.read_text() for log in self.home.glob("m/mine/log/*")), "a debug line")

    def test_a_file_with_fewer_nodes_than_mesh_sh_has_run(self):
        self.write()
        self.mesh_sh("up")
        self.mesh_sh("down")
        self.write(nodes="a")
        self.assert_failover(self.chaos("kill_leader"), "the state of a mesh with other nodes")
        self.assertTrue((self.home / "m/mine/state/mine/c").exists())

    def test_a_file_in_which_only_processes_lead(self):
        self.write('[election]\ncandidate = "session"\n[elections.backup]\noverdue_after = "26h"')
        self.assert_failover(self.chaos("kill_leader"), "omits candidate of [election]")

    def test_a_node_that_does_not_start_here_starts_in_the_copy_and_ctrl_c_removes_that(self):
        self.write('[local]\ngroup = "no-such-group"')
        script = self.spawn(ROOT / "tools/chaos/kill_leader.sh", self.file)
        script.until_says("leader.sock")
        self.assertRegex(script.output(), "because a did not start: .*no-such-group")
        folder = Path(re.search(r"ipc://(.*?)/chaos-copy", script.output())[1])
        pids = {int(record.read_text().split()[0]) for record in folder.glob("*/pid/*")}
        self.assertEqual(len(pids), 3)
        self.assertEqual(script.stop(signal.SIGINT), 130)
        self.assertFalse(pids & {each.pid for each in living_processes()})
        self.assertFalse(folder.exists() or (self.home / "m").exists())


class NoCopy(_OwnFile):
    def test_the_nodes_of_mesh_sh_are_killed_themselves_and_run_afterwards(self):
        self.write()
        self.mesh_sh("up")
        self.addCleanup(self.mesh_sh, "down")
        self.mesh_sh("kill", "--node=b")
        self.assert_failover(self.chaos("kill_leader"), "/m/mine/run/mine/c/leader.sock")
        self.mesh_sh("status")

    def test_ctrl_c_brings_the_killed_node_of_mesh_sh_back(self):
        self.write(nodes="a")
        self.mesh_sh("up")
        self.addCleanup(self.mesh_sh, "down")
        pid = int((self.home / "m/mine/pid/a").read_text().split()[0])
        script = self.spawn(ROOT / "tools/chaos/kill_leader.sh", self.file, "--every", "6s")
        until(lambda: pid not in {each.pid for each in living_processes()}, "the leader is killed")
        self.assertEqual(script.stop(signal.SIGINT), 130)
        self.mesh_sh("status")

    def test_a_mesh_that_cannot_start_says_why_in_one_line(self):
        self.write()
        self.env["BELLWETHERD_LOG_LEVEL"] = "loud"
        said = self.chaos("kill_leader", status=1)
        self.assertRegex(said, r"^kill_leader: a did not start: .*loud.*\Z")
        log = Path(re.search(r"\(see (/tmp/bw-chaos\.\w+/chaos-copy/log/a.log)\)", said)[1])
        self.addCleanup(shutil.rmtree, log.parents[2])
        self.assertIn("loud", log.read_text())

    def test_a_wrong_file_is_refused_with_its_line(self):
        for mistake in 'colour = "red"', "colour =", "security = 1":
            self.write(mistake)
            self.assertIn("mine.toml:2:", self.chaos("kill_random", status=2))


class WhileItRuns(_OwnFile):
    def start_script(self, every: str = "1m30s") -> harness.Process:
        script = self.spawn("env", "--default-signal=INT", ROOT / "tools/chaos/kill_leader.sh", self.file, "--for=1h",
                            "--every", every, "--signal", 9)
        script.until_says("kill_leader: kill ")
        return script

    def press_ctrl_c(self, script: harness.Process) -> str:
        os.killpg(script.pid, signal.SIGINT)
        self.assertEqual(script.wait(), 130, script.output())
        return script.output()

    def test_it_names_the_next_leader_keeps_its_mesh_from_a_second_script_and_reports_at_ctrl_c(self) -> None:
        self.write()
        script = self.start_script()
        figure = until(lambda: re.search(r"leads (?:about )?(.*) after the kill", script.output()),
                       "the next leader is named")[1]
        self.assert_failover(self.chaos("kill_leader"), "running a copy", "another chaos script uses the nodes")
        self.assert_failover(self.press_ctrl_c(script), f"led after {figure}.", "SIGKILL every 90 s for 3600 s")
        self.assertFalse((self.home / "m").exists())

    def test_an_unsafe_run_keeps_its_logs_after_ctrl_c(self) -> None:
        self.write()
        script = self.start_script()
        script.until_says("after the kill")
        other = self.home / "other.toml"
        other.write_text('cluster = "other"\n[[node]]\nname = "z"\nid = 1\n' +
                         "".join(f'{key} = "tcp://127.0.0.1:{harness.free_port()}"\n' for key in ("heartbeat", "vote")))
        self.spawn("bellwetherd", other, "--node", "z", "--run-dir", self.home / "m/mine/run", "--state-dir", self.home)
        script.until_says("z leads")
        logs = re.search(r"UNSAFE\n.*the logs are in (.*)", self.press_ctrl_c(script))[1]
        self.assertIn("leads", Path(logs, "b.log").read_text())

    def test_it_starts_no_node_after_mesh_sh_has_stopped_them(self) -> None:
        self.write(nodes="a")
        self.mesh_sh("up")
        daemon = Path("/proc", (self.home / "m/mine/pid/a").read_text().split()[0], "exe")
        script = self.start_script("10s")
        harness.until(lambda: not daemon.exists(), "the script has sent the signal that it has announced")
        script.send_signal(signal.SIGSTOP)
        self.mesh_sh("down")
        self.assertEqual(script.stop(signal.SIGCONT), 1)
        self.assertIn("tools/mesh.sh has stopped a meanwhile", script.output())
        self.assertEqual(list((self.home / "m/mine/pid").iterdir()), [])


class ChangedFile(_OwnFile):
    def setUp(self):
        super().setUp()
        self.write()
        self.first = self.file.read_text()
        self.addCleanup(self.mesh_sh, "kill")
        self.addCleanup(self.file.write_text, self.first)
        self.mesh_sh("up")

    def running(self):
        return {folder.name for folder in (self.home / "m").glob("*/run/*/*")
                if harness.run("bellwether", "status", "--run-dir", folder, status=None).status != 4}

    def test_a_restart_stops_a_node_that_was_renamed_unless_nodes_are_named(self):
        self.file.write_text(self.first.replace('"a"', '"first"'))
        self.assertIn("a still runs", self.mesh_sh("status", status=1))
        self.mesh_sh("down", "--node", "b")
        self.assertEqual(self.running(), {"a", "c"})
        self.mesh_sh("restart")
        self.assertEqual(self.running(), {"first", "b", "c"})

    def test_another_cluster_is_only_named_and_the_advice_stops_it(self):
        self.file.write_text(self.first.replace('"mine"', '"other"').replace('"a"', '"first"'))
        said = self.mesh_sh("down")
        self.assertIn('no node of the cluster "other"', said)
        self.assertEqual(self.running(), {"a", "b", "c"})
        self.file.write_text(self.file.read_text().replace('cluster = "other"', re.search("cluster = .*", said)[0]))
        self.mesh_sh("down")
        self.assertEqual(self.running(), set())


class Durations(_OwnFile):
    def test_all_scripts_take_the_same(self) -> None:
        good = [f"--{flag}={time}" for flag in ("for", "every") for time in ("0", "60", "1.5s", "1m30s", "5min", "2d")]
        for script in "kill_leader", "kill_random", "network", "workers":
            self.assertIn("Example:", self.chaos(script, *good, "--help"))
            for bad in "", "soon", "-1s", "1m30":
                self.assertIn(f"--for: '{bad}' is not a duration such as", self.chaos(script, f"--for={bad}", status=2))


class SlowSubscriber(harness.TestCase):
    def test_each_example_skips_what_has_queued_up_while_it_worked(self):
        harness.need("g++")
        folder = self.folder()
        harness.run("g++", "-std=c++23", "-DMSGPACK_NO_BOOST", ROOT / "client/examples/subscriber.cpp", "-lzmq",
                    cwd=folder, timeout=180)
        in_python, = manual.blocks("docs/announcements.md", "python")
        for topic, *command in ((b"leader/default/", folder / "a.out", f"ipc://{folder}/leader.sock"),
                                (b"view/default/", harness.PYTHON, "-c", in_python, folder)):
            with self.subTest(command[0]), zmq.Context() as context, context.socket(zmq.XPUB) as daemon:
                daemon.linger = 0
                daemon.bind(f"ipc://{folder}/leader.sock")
                # Each line is longer than the pipe, so the example waits for its slow reader.
                subscriber = harness.Process(command, folder / "log", stdout=subprocess.PIPE, pipesize=4096)
                self.addCleanup(subscriber.close)
                self.assertTrue(daemon.poll(1000 * harness.PATIENCE), "the example subscribes")
                for token, leader in enumerate(["old" * 5000] * 500 + ["new"]):
                    daemon.send_multipart([topic, msgpack.packb({"leader": leader, "token": token, "reason": ""})])
                until(lambda: subscriber.stdout.readline().startswith("new"), "it names the newest leader", pause=1)
                subscriber.kill()  # Otherwise it would subscribe in the place of the next example.
                subscriber.wait()


if __name__ == "__main__":
    harness.main()
