"""`run --shards` with real daemons, judged by the journal of the commands."""

import os
import re
import signal
from collections import Counter

import harness
import msgpack
import zmq
from harness import holds, manual, until
from system.drill.hardware import little_memory

# The lock is the work: a second owner would find it taken.
CONSUMER = """exec 9>../$BELLWETHER_ELECTION.lock
flock -n 9 || echo $BELLWETHER_SHARD >>../twice
echo $BELLWETHER_SHARD $BELLWETHER_SHARDS $HOST $BELLWETHER_TOKEN $$ >>../journal
exec sleep 1000"""


def lock_of(pid):
    try:
        return os.readlink(f"/proc/{pid}/fd/9")
    except OSError:  # The process has ended.
        return ""


class _Shards(harness.TestCase):
    def begin(self, nodes="a b c", config="", lease=3, **options):
        self.hosts = self.mesh(nodes, config, lease=lease, **options)
        self.addCleanup(lambda: self.assertFalse((self.hosts.folder / "twice").exists(), "UNSAFE: two owners"))
        (self.hosts.folder / "journal").touch()
        return self.hosts

    def run_on(self, node, shards, *flags):
        return node.spawn("bellwether", "run", "--election", "orders", "--shards", shards, "--restart", *flags, "--",
                          "sh", "-c", CONSUMER)

    def starts(self):
        return [line.split() for line in (self.hosts.folder / "journal").read_text().splitlines()]

    def living(self):
        """The newest start of each shard, if it still works. A process id may have been used again."""
        newest = {start[0]: start for start in self.starts()}
        return [start for shard, start in newest.items() if lock_of(start[-1]).endswith(f"/orders-{shard}.lock")]

    def until_shares(self, **shares):
        until(lambda: Counter(host for _, _, host, *_ in self.living()) == shares, f"the shares are {shares}")

    def until_bundled(self, node, sessions):
        until(lambda: node.status()["counters"]["bundled_sessions"] == sessions, f"{sessions} sessions are bundled")

    def assert_rests(self, seconds):
        starts = self.starts()
        holds(lambda: self.starts() == starts, "no command starts again", seconds)


class TheSameLineOnAllHosts(_Shards):
    def test_shares_the_shards_evenly_and_moves_only_those_of_a_host_that_leaves(self):
        a, b, c = self.begin(config=manual.blocks("docs/shards.md", "toml")[0])
        line = manual.blocks("docs/shards.md", "sh")[0].split(" -- ")[0].split()
        self.assertIn(" ".join(line), (harness.ROOT / "README.md").read_text())
        runs = {node: node.spawn(*line, "--", "sh", "-c", CONSUMER) for node in (c, b, a)}
        self.until_shares(a=4, b=4, c=4)
        self.assertCountEqual([start[:2] for start in self.living()], [[str(shard), "12"] for shard in range(12)])
        self.assertEqual(len(os.listdir(f"/proc/{runs[a].pid}/task")), 3)  # Two are those of ZeroMQ.
        self.assertEqual(len(runs[a].session()), 1 + 2 * 4)  # A guardian and a command for each shard that it owns.
        until(lambda: b.cli("status", "--check", status=None).status == 0, "all is well")
        at_first = len(self.starts())  # More than 12 if a host came late; tests/virtual/rules/ checks a start in time.

        a.cli("drain")
        self.until_shares(b=6, c=6)
        a.cli("undrain")
        self.until_shares(a=4, b=4, c=4)
        self.assertEqual(runs[c].stop(), -signal.SIGTERM)
        self.until_shares(a=6, b=6)
        self.assertEqual(len(self.starts()), at_first + 4 + 4 + 4)
        self.assertEqual([each for each in b.findings() if each["severity"] != "info"], [])

    def test_a_host_whose_check_fails_gets_none(self):
        a, b, _ = self.begin()
        (b.home / "fit").touch()
        for node in (a, b):
            self.run_on(node, 4, "--check", "test -e fit", "--check-interval", "1s")
        self.until_shares(b=4)
        until(lambda: "4 shards of orders does not pass its check on a" in b.cli("status", status=None).text)
        (a.home / "fit").touch()
        self.until_shares(a=2, b=2)

    def test_a_shard_that_was_handed_back_returns_also_without_restart(self):
        a, b = self.begin("a b")
        for node in (a, b):
            node.spawn("bellwether", "run", "--election", "orders", "--shards", 2, "--", "sh", "-c", CONSUMER)
        self.until_shares(a=1, b=1)
        for _ in range(2):
            until(lambda: a.cli("drain", status=None).status == 0, "b stands for the shard of a")
            self.until_shares(b=2)
            a.cli("undrain")
            self.until_shares(a=1, b=1)

    def test_a_signal_that_ends_one_command_ends_the_whole_run(self):
        a, b = self.begin("a b")
        runs = [self.run_on(node, 2) for node in (a, b)]
        self.until_shares(a=1, b=1)
        self.assertEqual(runs[0].stop(signal.SIGHUP), 128 + signal.SIGHUP)
        self.until_shares(b=2)

    def test_the_count_is_changed_host_by_host(self):
        a, b, _ = self.begin()
        runs = {node: self.run_on(node, 2) for node in (a, b)}
        until(lambda: len(self.living()) == 2)
        runs[a].stop()
        self.run_on(a, 3)
        self.assertIn("does not start as 3 shards on a", b.until_finding("shard_counts_differ")["sentence"])
        self.until_shares(b=2)
        runs[b].stop()
        self.until_shares(a=3)


class OneHost(_Shards):
    def test_a_dead_command_or_guardian_ends_only_its_shard(self):
        a, = self.begin("a")
        self.run_on(a, 3)
        self.until_shares(a=3)
        first, second, third = (int(start[-1]) for start in self.starts())
        os.kill(first, signal.SIGKILL)
        os.kill(int(harness.run("ps", "-o", "ppid=", "-p", second).text), signal.SIGKILL)
        until(lambda: len(self.starts()) == 5)
        self.until_shares(a=3)
        self.assertIn(str(third), [start[-1] for start in self.living()])

    def test_a_kill_for_memory_explains_the_end_of_one_command_only(self):
        a, = self.begin("a", start=False)
        script = """echo STARTED $BELLWETHER_SHARD $$
            until [ $BELLWETHER_SHARD = 1 ] && rm eat 2>/dev/null; do sleep 0.1; done
            exec choom -n 1000 tail /dev/zero"""

        def living_neighbour():  # A first boot restarts the daemon, and with it the commands.
            started = re.findall(r"STARTED 0 (\d+)\n", run.output())
            return next((pid for pid in started if os.path.exists(f"/proc/{pid}")), None)

        with little_memory() as entrance:
            run = a.spawn("bellwether", "run", "--election", "orders", "--shards", 2, "--restart", "--",
                          "sh", "-c", script)
            run.until_says("waiting")
            entrance.write_text(str(run.pid))  # Only now, because a sanitizer takes more than the limit to start.
            self.hosts.boot()
            neighbour = until(living_neighbour)
            (a.home / "eat").touch()
            run.until_says("orders-1: the kernel has killed the command")
            os.kill(int(neighbour), signal.SIGKILL)
            run.until_says("orders-0: the command ended with status 137")
            run.stop()
        self.assertNotIn("orders-0: the kernel has killed", run.output())

    def test_nothing_outlives_a_run_that_is_killed_or_a_daemon_that_hangs(self):
        a, = self.begin("a")
        run = self.run_on(a, 20)
        self.until_shares(a=20)
        self.until_bundled(a, 20)
        a.pause()
        self.until_shares()
        a.resume()
        self.until_shares(a=20)
        self.until_bundled(a, 20)
        run.stop(signal.SIGKILL)
        self.until_shares()

    def test_wrong_calls_are_refused_once(self):
        a, = self.begin("a")
        for flags, words in ((["--shards", "257"], "257"), (["--shards", "2", "--once-per", "1d"], "has no shards"),
                             (["--shards", "2", "--priority", "5"], "[elections.default]"),
                             (["--shards", "9"], "add --election")):
            self.assertEqual(a.cli("run", *flags, "--", "true", status=125).text.count(words), 1, flags)


class OneConnectionForTheDeadlines(_Shards):
    def test_keeps_leaders_and_standbys_alive_also_after_a_restart_of_the_daemon(self):
        a, b, _ = self.begin(config='[local]\nsession_timeout = "4s"')
        runs = [self.run_on(node, 4) for node in (a, b)]
        self.until_bundled(a, 4)
        a.kill()
        self.until_shares(b=4)
        a.start()
        self.until_shares(a=2, b=2)
        for node in (a, b):
            self.until_bundled(node, 4)
        until(lambda: (text := runs[1].output()).count("leadership is given up") >= text.count("asked to stop"),
              "b has reported its hand-overs")
        said = [run.output() for run in runs]
        self.assert_rests(6)
        self.assertEqual([run.output() for run in runs], said)  # It would report a session that was refused.

    def test_the_commands_of_a_stopped_run_end_while_its_daemon_goes_on_extending(self):
        a, = self.begin("a", config='[local]\nsession_timeout = "10m"')
        run = self.run_on(a, 4)
        self.until_shares(a=4)
        self.until_bundled(a, 4)
        run.send_signal(signal.SIGSTOP)
        self.until_shares()
        run.send_signal(signal.SIGCONT)
        self.until_shares(a=4)
        self.assertIn("the lease was not extended in time", run.output())

    def test_the_frames_are_those_of_the_manual(self):
        a, = self.begin("a", config='[local]\nsession_timeout = "10m"')
        *sessions, bundle = sockets = [zmq.Context.instance().socket(zmq.DEALER) for _ in range(3)]
        for socket in sockets:
            self.addCleanup(socket.close, 0)
            socket.connect(f"ipc://{a.run_dir}/control.sock")

        def say(socket, kind, **fields):
            socket.send(msgpack.packb({"v": 1, "type": kind, **fields}))

        def hear(socket, kind):
            def next_one():
                frame = msgpack.unpackb(socket.recv()) if socket.poll(100) else {}
                return frame.get("type") == kind and frame
            return until(next_one, f"the daemon says {kind}")

        tokens = {}
        for shard, socket in enumerate(sessions):
            say(socket, "campaign", election="orders", shards=2, shard=shard)
            say(socket, "answer", nonce=hear(socket, "challenge")["nonce"])
            joined = hear(socket, "joined")
            self.assertIs(joined["may_bundle"], True)
            tokens[joined["session"]] = hear(socket, "granted")["token"]

        say(bundle, "bundle", incarnation=joined["incarnation"], sessions="all")
        self.assertIn("sessions must be a list of at most 256", hear(bundle, "refused")["text"])
        say(bundle, "bundle", incarnation=joined["incarnation"] ^ 1, sessions=[*tokens])
        self.assertEqual(hear(bundle, "bundled")["sessions"], [])
        say(bundle, "bundle", incarnation=joined["incarnation"], sessions=[*tokens, 99])
        self.assertEqual(hear(bundle, "bundled")["sessions"], [*tokens])
        both = until(lambda: len((frame := hear(bundle, "extensions"))["sessions"]) == 2 and frame)
        self.assertEqual(dict(zip(both["sessions"], both["tokens"])), tokens)
        self.assertGreater(min(both["valid_until_ns"]), both["clock_ns"])

        bundle.close(0)
        closed = harness.now()
        until(lambda: hear(sessions[0], "extended")["clock_ns"] > closed, "the session is extended by itself again")


if __name__ == "__main__":
    harness.main()
