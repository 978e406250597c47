"""A host lacks descriptors or threads for a moment. The daemon gets over that, and `run` says what it cannot do."""

import os
import random
import resource
import shutil
import socket
from contextlib import ExitStack, contextmanager
from pathlib import Path

import harness
from harness import holds, until

SOCKETS = "control.sock", "http.sock", "kill.sock", "leader.sock"


@contextmanager
def no_free_descriptor(host):
    before = resource.prlimit(host.daemon.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(host.daemon.pid, resource.RLIMIT_NOFILE, (8, before[1]))
    yield
    resource.prlimit(host.living_daemon().pid, resource.RLIMIT_NOFILE, before)


class ADaemonWithoutAFreeDescriptor(harness.SteadyCase):
    def setUp(self):
        if b"__ubsan" in (harness.BIN / "bellwetherd").read_bytes():
            self.skipTest("the sanitizer itself needs free descriptors")
        (self.host,) = mesh = self.mesh("a", http=True)
        self.service = mesh.job().run_on(self.host)
        self.first = self.service.working()

    def assert_all_works(self):
        self.assertEqual(self.host.http("/elections").status, 200)
        self.assertEqual(harness.request(self.host.http_port, "/elections").status, 200)
        self.host.cli("leader", "--wait", "60s")
        self.assertNotIn("warning", self.host.cli("run", "--election", "later", "--", "true").text)
        self.assertEqual(self.service.working().pid, self.first.pid)

    def test_each_socket_answers_afterwards(self):
        # After a failed accept, libmicrohttpd would wait for the end of these.
        self.host.stream("/lead/work").until("granted")
        self.addCleanup(harness.Stream(self.host.http_port, "/events", "GET").close)
        with ExitStack() as clients, no_free_descriptor(self.host):
            clients.enter_context(socket.create_connection(("127.0.0.1", self.host.http_port)))
            for name in SOCKETS:
                clients.enter_context(socket.socket(socket.AF_UNIX)).connect(str(self.host.run_dir / name))
            self.assertIsNone(self.host.control("status", seconds=1))
        self.assert_all_works()

    def test_sockets_that_were_removed_meanwhile_return_and_the_umask_stays(self):
        with no_free_descriptor(self.host):
            shutil.rmtree(self.host.run_dir)
            self.host.daemon.until_says("making them again")
            holds(self.host.living_daemon, "the daemon runs", 0.5)

        def have_returned():
            self.assertIn("Umask:\t0027", Path(f"/proc/{self.host.living_daemon().pid}/status").read_text())
            return all((self.host.run_dir / name).exists() for name in SOCKETS)

        until(have_returned, "the sockets are there", pause=0)
        self.host.until_answers()
        self.assert_all_works()


class Run(harness.SteadyCase):
    def setUp(self):
        (self.host,) = self.mesh("a")

    def with_processes(self, limit):
        """The start of a call by a user who has no other process."""
        harness.need_root("to run as another user")
        harness.need("setpriv", "prlimit")
        if not (program := self.host.home / "bellwether").exists():
            shutil.copy(harness.BIN / "bellwether", program)
        return ["env", "ASAN_OPTIONS=detect_leaks=0",  # That check needs a thread.
                "setpriv", f"--reuid={random.randrange(40_000, 60_000)}", f"--regid={os.getgid()}", "--clear-groups",
                "prlimit", f"--nproc={limit}:100", program, "run"]

    def test_at_each_limit_of_processes_it_exits_with_125_until_the_command_runs(self):
        for name, *options in (["plain"], ["lock", "--lock"], ["job", "--once-per", "1d"]):
            with self.subTest(name):
                said = ""
                for limit in range(1, 20):
                    result = self.host.run(*self.with_processes(limit), "--election", name, *options, "--", "echo",
                                           "at work", status=None)
                    if result.status != 125:
                        break
                    said += result.text
                self.assertEqual((result.status, "at work" in result.text), (0, True), result.text)
                self.assertIn("run cannot start its threads", said)
                self.assertIn("the command cannot start: fork: Resource temporarily unavailable", said)

    def test_it_warns_if_the_command_starts_without_its_tripwire(self):
        with socket.socket(socket.AF_UNIX) as deaf:
            deaf.bind(str(self.host.run_dir / "deaf"))
            (self.host.run_dir / "deaf").rename(self.host.run_dir / "kill.sock")
        for name, *options in (["plain"], ["job", "--once-per", "1d"]):
            said = self.host.cli("run", "--election", name, *options, "--", "echo", "at work").text
            self.assertIn("at work", said)
            self.assertRegex(said, "warning: .*kill.sock.*Connection refused")


if __name__ == "__main__":
    harness.main()
