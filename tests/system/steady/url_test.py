"""--url and BELLWETHER_URL: what they change, what they never change, and servers that are no daemon."""

import json
import re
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
            _, path, version = self.rfile.readline().decode().split()
            while self.rfile.readline().strip():
                pass
            with suppress(OSError):
                for part in answer(path) if version == "HTTP/1.1" else [b"HTTP/1.1 426 Upgrade Required\r\n\r\n"]:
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


class BehindAProxy(harness.SteadyCase):
    def proxy(self, node, change=lambda text: text):
        """It sends chunks, and keeps the connection open. `self.asked` has the paths."""
        self.asked, is_over = [], threading.Event()
        self.addCleanup(is_over.set)

        def answer(path):
            self.asked.append(path)
            reply = node.http(path)
            body = change(reply.text).encode()
            yield b"HTTP/1.1 %d -\r\nTransfer-Encoding: chunked\r\n\r\n" % reply.status
            yield from (b"%x\r\n%s\r\n" % (len(part), part) for part in (body[:1], body[1:], b""))
            is_over.wait()

        return "--url", serve(self, answer)

    def test_the_history_asks_only_for_the_runs_that_it_needs(self):
        a, = self.mesh("a", http=True)
        for job in range(24):
            a.cli("run", "--election", f"job{job}", "--once-per", "1d", "--", "sh", "-c", f"exit {job % 2}",
                  status=job % 2)
        url = self.proxy(a)

        def is_short_and_right(lines, *words):
            self.asked.clear()
            table = a.cli("history", *url, *words, status=None).out
            return (table.startswith("a ran job23 for the slot") and self.asked == ["/mesh", "/history", "/runs/job23"]
                    and table.count("run succeeded") == table.count("run failed") == lines // 2)

        until(lambda: is_short_and_right(20), "the history has its last lines")
        until(lambda: is_short_and_right(24, "--since", "1d"), "the history has all lines")

    def test_no_text_of_a_server_moves_the_cursor(self):
        a, = mesh = self.mesh("a", http=True, workers=1)
        mesh.worker("w").start()
        a.cli("run", "--election", "job", "--once-per", "1d", "--", "true")
        a.cli("run", "--election", "lock", "--", "true")
        texts = r'("(cluster|node|name|host|version|sentence|hindrance|slot_text|previous)":"(?!default|job|lock)[^"]+)'
        url = self.proxy(a, lambda text: re.sub(texts, r"\1\\u001b[2J\\nforged", text))
        for line in *READERS, "status --verbose", "why lock", "jobs job":
            said = until(lambda: a.cli(*line.split(), *url, status=None).out, f"{line} has an answer")
            self.assertNotRegex(said, "\x1b|\nforged", line)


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
                             ([b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{}"], "before the end"),
                             ([b"HTTP/1.1 200 OK\r\nContent-Length: many\r\n\r\n"], "wrong length"),
                             ([b"SSH-2.0\r\n"], "does not speak HTTP"),
                             ([], "without an answer"),
                             (refusal(503, "hangs", "two\nlines \x1b[2J"), r"lines \x1b[2J")):
            with self.subTest(words):
                self.assertIn(words, only_line("status", "--url", serve(self, lambda _: parts), "--timeout", "1m"))


if __name__ == "__main__":
    harness.main()
