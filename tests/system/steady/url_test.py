"""--url and BELLWETHER_URL: what they change, what they never change, and servers that are no daemon."""

import json
import socketserver
import threading
from contextlib import suppress

import harness
from harness import until
from harness.places import environment

READERS = ("status", "forecast", "jobs", "workers", "history", "why")
OK = b"HTTP/1.1 200 OK\r\n\r\n"


def url_of(*nodes):
    return ",".join(f"http://{node.address}:{node.http_port}" for node in nodes)


def serve(test, answer):
    """The URL of a server that sends the parts which `answer(path)` gives."""
    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            path = self.rfile.readline().split()[1].decode()
            while self.rfile.readline().strip():
                pass
            with suppress(OSError):
                for part in answer(path):
                    self.wfile.write(part)

    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return f"http://127.0.0.1:{server.server_address[1]}"


def refusal(status, code, text):
    return [f"HTTP/1.1 {status} No\r\n\r\n{json.dumps({'error': text, 'code': code})}".encode()]


def only_line(*words, status=4):
    result = harness.run("bellwether", *words, status=status)
    assert result.out == "" and result.err.count("\n") == 1, result
    return result.err


class TheVariable(harness.SteadyCase):
    def test_it_sends_the_readers_to_a_voter_and_nothing_else(self):
        a, = self.mesh("a", http=True)
        asked = []
        env = {"BELLWETHER_URL": serve(self, lambda path: asked.append(path) or [])}
        a.spawn("bellwether", "run", "--election", "work", "--restart", "--", "sleep", "inf", env=env)
        a.spawn("bellwether", "watch", env=env).until_says("token")
        until(lambda: a.leads("work"), "the work runs")
        for line in ("status --ready", "status --check", "is-leader", "leader", "transfer a", "undrain", "reload",
                     "pause work", "status --ready-for work", "resume work", "forget work", "drain", "stepdown",
                     "why --node a", "status --config mesh.toml", f"jobs --run-dir {a.run_dir}"):
            a.cli(*line.split(), env=env, status=None)
            self.assertEqual(asked, [], line)
        a.cli("status", "--ready", "--timeout", "1m", env={"BELLWETHER_URL": "nonsense"})
        a.cli("jobs", "--timeout", "1m", env={"BELLWETHER_URL": ""})

        for reader in READERS:  # The harness has set BELLWETHER_RUN_DIR, too.
            self.assertIn(env["BELLWETHER_URL"], a.cli(reader, env=env, status=4).err)
        self.assertEqual(a.cli("jobs", "--url", url_of(a), "--timeout", "1m", env=env)[1:],
                         ("no scheduled jobs\n", f"bellwether: this is the answer of a at {url_of(a)}\n"))


class Mistakes(harness.TestCase):
    def test_a_command_that_finds_no_daemon_says_that_it_ignores_the_variable(self):
        for url in f"http://127.0.0.1:{harness.free_port()}", "":
            env = environment() | {"BELLWETHER_URL": url, "BELLWETHER_RUN_DIR": str(self.folder())}
            for command in "pause", "leader", "why":
                said = harness.run("bellwether", command, "work", env=env, status=4).err
                self.assertEqual("ignores BELLWETHER_URL" in said, bool(url) and command != "why", said)

    def test_a_wrong_call_is_told_what_would_be_right(self):
        place = f"127.0.0.1:{harness.free_port()}"
        for line, remedy in {f"why --url https://{place}": "use http://",
                             f"why --url {place}": "write http://HOST:PORT",
                             f"why --url http://{place}/mesh": "without a path",
                             "why --url ,": "write http://HOST:PORT",
                             f"why --url https://me:secret@{place}": "no user or password",
                             f"why --url http://{place} --node a": "leave out --run-dir",
                             f"status --ready --url http://{place}": "only the daemon of this host",
                             f"status --check --url http://{place}": "only the daemon of this host",
                             f"pause work --url http://{place}": "on a host of the mesh",
                             f"leader --url http://{place}": "`bellwether status --url URL` names the leaders",
                             f"drain --url=http://{place}": "on a host of the mesh",
                             f"--url http://{place} status": "write it after status"}.items():
            with self.subTest(line):
                said = only_line(*line.split(), status=2)
                self.assertIn(remedy, said)
                self.assertNotIn("secret", said)

    def test_a_server_that_is_no_daemon_gives_one_line(self):
        for parts, words in (([b"HTTP/1.1 502 Bad Gateway\r\n\r\n<html>\n</html>"], "HTTP status 502"),
                             ([b"HTTP/1.1 302 Found\r\nLocation: /login\r\n\r\n"], "HTTP status 302"),
                             ([OK, b"<html>Sign in</html>"], "[http] listen"),
                             ([OK, b'{"status": "UP"}'], "[http] listen"),
                             ([OK, b'{"status": {}}'], "[http] listen"),
                             ([OK, b'{"status": {"cluster": "de'], "whole reply"),
                             ([OK, b"[" * 10**6], "whole reply"),
                             ([OK] + [b" " * 2**20] * 10**5, "more than 32 MiB"),
                             ([b"SSH-2.0\r\n"], "does not speak HTTP"),
                             ([], "without an answer"),
                             (refusal(503, "hangs", "two\nlines \x1b[2J"), r"lines \x1b[2J")):
            with self.subTest(words):
                self.assertIn(words, only_line("status", "--url", serve(self, lambda _: parts), "--timeout", "1m"))


if __name__ == "__main__":
    harness.main()
