"""Each read of a file fails once at the start of a daemon, as on a network disk. No such error may do lasting harm."""

import os
import re
import shutil
from collections import Counter
from unittest import SkipTest

import harness
from harness import until
from harness.clock import NOON
from harness.places import QUARANTINE_MS, can_shorten_quarantine

SECTION = '"Unreadable disks" in docs/recovery.md'
READS = "/^(p?read(64)?|open(at)?|f?access(at2?)?|(newf|f|l)?stat(at|x)?)$"  # The system calls, for strace.
AT_ONCE = {QUARANTINE_MS: "0"}
TRACED = {"ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":detect_leaks=0"}  # That check traces the process, too.


class _Reads(harness.TestCase):
    def setUp(self):
        harness.need("strace")
        if harness.run("strace", "true", status=None).status != 0:
            raise SkipTest("strace may not trace processes here")

    def start_traced(self, host, files, flags, *options):
        """Returns the daemon, which answers or has ended. Only the main thread is traced, which does the start."""
        paths = [word for file in files for word in ("-P", file)]
        tracer = "strace", "-D", "-o", host.home / "trace", *paths, "-e", f"trace={READS}", *options
        host.start(*flags, through=tracer, env=AT_ONCE | TRACED, wait=False)
        daemon = host.daemon
        until(lambda: daemon.poll() is not None or host.glance(0.1), f"{host} answers or ends")
        return daemon

    def failed_starts(self, host, files, *flags):
        """Starts from the same disk for each read, and yields whether the daemon has stopped. Else it still runs."""
        disk = host.state_dir.exists() and shutil.copytree(host.state_dir, self.folder() / "disk")
        self.start_traced(host, files, flags)
        calls = Counter(re.findall(r"(?m)^(\w+)\(", (host.home / "trace").read_text()))
        self.assertTrue(calls["read"] or calls["pread64"], calls)
        for call, count in calls.items():
            # SQLite tells EIO from the other errors of a read.
            errors = ["EIO", "ESTALE"] if "read" in call else ["EMFILE"] if "open" in call else ["EIO"]
            for fault in (f"{call}:error={error}:when={number + 1}" for error in errors for number in range(count)):
                if host.daemon:
                    host.kill()
                if disk:
                    host.wipe()
                    shutil.copytree(disk, host.state_dir)
                print(fault, flush=True)
                daemon = self.start_traced(host, files, flags, "-e", f"inject={fault}")
                until(lambda: "INJECTED" in (host.home / "trace").read_text(), "the read has failed")
                if daemon.poll() is not None:
                    host.until_exit(1)
                    self.assertIn(SECTION, daemon.output())
                self.assertEqual(list(host.state_dir.glob("*damaged*")), [])
                yield host.daemon is None


class _OfOneVoter(_Reads):
    """No other voter can make up for what this one forgets."""

    def setUp(self):
        super().setUp()
        self.one = self.mesh("a", lease=1, judged=False)
        self.a = self.one["a"]
        self.token = max(self.next_token() for _ in range(3))

    def next_token(self):
        stream = self.a.stream("/lead/fenced")
        token = stream.until("granted")["token"]
        stream.close()
        until(lambda: not self.a.leads("fenced"), "the term is over")
        return token

    def assert_token_rises(self):
        stream = self.a.stream("/lead/fenced")
        self.assertGreater(stream.until("granted")["token"], self.token)
        stream.close()

    def stored(self, *names):
        return [self.a.state_dir / (name + part) for name in names for part in ("", "-wal")]


class State(_OfOneVoter):
    def check_each_read(self, end):
        a = self.a
        a.cli("run", "--election", "bills", "--once-per", "1d", "--", "true", env=NOON)
        a.cli("pause", "imports", "--force")
        a.reload(self.one.file(observers="gone"))
        a.reload(self.one.file())
        end()
        (a.state_dir / "undrained").rename(a.state_dir / "drained")  # `drain` refuses the only voter.
        for has_stopped in self.failed_starts(a, self.stored("state.sqlite3", "jobs.sqlite3", "id", "drained")):
            if has_stopped:
                a.start(env=AT_ONCE)
            status = a.status()
            self.assertTrue(status["draining"] and status["pauses"] and not status["new_state"], status)
            self.assertIn("succeeded", [job["result"] for job in status["jobs"]])
            self.assertIn("gone", (a.state_dir / "id").read_text())
            self.assertGreaterEqual(a.election("fenced")["term"], self.token // 1000)
        a.cli("undrain")
        self.assert_token_rises()

    def test_after_a_stop(self):
        self.check_each_read(self.a.stop)

    def test_after_a_crash_that_leaves_the_votes_in_the_log(self):
        self.check_each_read(self.a.kill)


class History(_OfOneVoter):
    def setUp(self):
        super().setUp()
        self.a.stop()
        self.files = self.stored("history.sqlite3")

    def test_a_voter_with_its_state_starts_without_it(self):
        self.assertFalse(any(self.failed_starts(self.a, self.files)))
        self.a.restart()
        self.a.cli("why", self.token // 1000, "--election", "fenced")

    def test_the_only_voter_without_a_state_takes_its_tokens_from_it(self):
        if not can_shorten_quarantine(self.a.bin):
            self.skipTest("these programs cannot shorten the quarantine, so its many starts would take 15 minutes")
        for file in self.stored("state.sqlite3"):
            file.unlink()
        for has_stopped in self.failed_starts(self.a, self.files):
            if has_stopped:
                self.a.start(env=AT_ONCE)
            self.assert_token_rises()

    def test_the_only_voter_needs_it_for_one_start_only(self):
        for lost in self.stored("state.sqlite3"), self.files:
            if self.a.daemon:
                self.a.kill()
            for file in lost:
                file.unlink()
            self.a.start()
            self.a.until_ready()
        self.assert_token_rises()

    def test_a_node_that_adopts_voters_needs_it_or_the_steps_of_the_manual(self):
        daemon = self.start_traced(self.a, self.files, ["--adopt-voters"], "-e", "inject=pread64:error=EIO:when=2+")
        self.a.until_exit(1)
        self.assertIn(SECTION, daemon.output())
        for file in self.files:
            file.rename(self.a.home / file.name)
        self.a.start("--adopt-voters", "--tokens-above", self.token)
        self.assert_token_rises()


class ConfigurationAndKey(_Reads):
    """After the status 2 of a wrong file, systemd would not start the daemon again."""

    def test_of_a_voter_and_of_a_worker(self):
        mesh = self.mesh("a", workers=1, start=False, judged=False)
        for host in mesh["a"], mesh.worker("w"):
            for file in host.file, *host.home.rglob("*.secret"):
                self.assertGreaterEqual(sum(self.failed_starts(host, [file])), 3)
                if host.daemon:
                    host.kill()


if __name__ == "__main__":
    harness.main()
