"""The lines of docs/run.md with the real programs: none loses its work at a planned step.

`tools/install-dependencies.sh --programs` installs them. A task takes 12 s, which is more than the default hand-over,
and with BELLWETHER_LONG=1 20 s.
"""

import os
import re
import shlex
import socket
import time

import harness
from harness import ROOT, Systemd, manual, until

SECONDS = 20 if os.environ.get("BELLWETHER_LONG") else 12


def line_for(program):
    return re.search(rf"(?m)^\| {program} \| `(.*?)` \|", (ROOT / "docs/run.md").read_text())[1]


class _Program(harness.TestCase):
    """A subclass starts the line on a node, begins some work there, and knows whether that was finished."""

    election = ""
    programs = ()

    def setUp(self):
        harness.need(*self.programs)

    def test_no_planned_step_loses_work(self):
        for step in ("stop", "transfer", "drain", "daemon"):
            with self.subTest(step):
                a, b, _ = self.hosts = self.mesh("a b c", "[election]\npreempt = false", lease=3)
                self.prepare()
                stop = self.start(a)
                until(lambda: a.leads(self.election))
                self.start(b)
                until(lambda: "b" in a.election(self.election)["candidates"])
                has_finished = self.begin_work(a)
                if step == "stop":
                    stop()
                elif step == "daemon":
                    a.stop()
                else:
                    a.cli(step, *(["b", "--election", self.election] if step == "transfer" else []))
                self.hosts.until_leads(b, self.election)
                self.assertTrue(has_finished())
                self.hosts.close()

    def prepare(self):
        pass

    def spawn_line(self, node, program, more=""):
        path = f".:{node.bin}:/usr/bin:/usr/sbin"  # Celery needs Debian's own Python.
        return node.spawn("sh", "-c", f"exec {line_for(program)} {more}", env={"PATH": path}).terminate

    def start_redis(self):
        path = self.hosts.folder / "redis.sock"
        self.hosts["a"].spawn("redis-server", "--port", 0, "--unixsocket", path, "--save", "").until_says("ready")
        return path

    def until_begun(self, node):
        until((node.home / "begun").exists, "the work has begun")
        return (node.home / "finished").exists

    def download(self, path, rate):
        """Returns a function that reads the rest, and says whether that was all."""
        connection = socket.socket(socket.AF_UNIX)
        self.addCleanup(connection.close)
        until(lambda: connection.connect_ex(str(path)) == 0, "the server listens")
        connection.sendall(b"GET /file HTTP/1.0\r\n\r\n")
        first = connection.recv(1)
        return lambda: (first + connection.makefile("rb").read()).endswith(b"\r\n\r\n" + b"x" * (3 * rate))


class Celery(_Program):
    election = "tasks"
    programs = "celery", "redis-server"
    APP = """import celery, pathlib, time
app = celery.Celery("shop", broker="redis+socket://{0}")
@app.task
def ship():
    pathlib.Path("begun").touch()
    time.sleep({1})
    pathlib.Path("finished").touch()
"""

    def setUp(self):
        super().setUp()
        if harness.run(harness.PYTHON, "-c", "import celery, redis", status=None).status != 0:
            self.skipTest("python3-celery or python3-redis is not installed")

    def prepare(self):
        self.app = self.APP.format(self.start_redis(), SECONDS)

    def start(self, node):
        (node.home / "shop.py").write_text(self.app)
        return self.spawn_line(node, "Celery")

    def begin_work(self, node):
        node.run(harness.PYTHON, "-c", "import shop; shop.ship.delay()")
        return self.until_begun(node)

    def test_a_task_that_has_begun_is_finished_in_a_blackout(self):
        harness.need("nft")
        self.hosts = self.mesh("a b c", lease=18, workers=1, lan=True, synced=False)
        worker = self.hosts.worker("w")
        worker.start()
        self.app = self.APP.format(self.start_redis(), 2)
        self.start(worker)
        run = worker.processes[-1]
        run.until_says("[queues]")
        self.hosts.lan.cut(self.hosts.lan.hosts, 60)
        end = time.monotonic() + 60
        sender = "import shop, sys, time; time.sleep(float(sys.argv[1]) - time.monotonic()); shop.ship.delay()"
        worker.run(harness.PYTHON, "-c", sender, end - 48.3)  # Less than a second before the stop signal.
        has_finished = self.until_begun(worker)
        run.until_says("asked to stop (no_quorum)")
        self.assertFalse(has_finished())
        time.sleep(end - time.monotonic())
        self.assertTrue(has_finished())
        until(lambda: run.output().count("leading tasks with token") == 2, "Celery starts again", 3)


class Nginx(_Program):
    election = "web"
    programs = "nginx",
    CONFIG = """user root; pid {0}/pid; error_log stderr; events {{}}
http {{ access_log off; server {{ listen unix:{0}/web.sock; root {0}; limit_rate 20000; }} }}"""

    def setUp(self):
        super().setUp()
        harness.need_root("for the temporary folders of Debian's nginx")

    def start(self, node):
        (node.home / "nginx.conf").write_text(self.CONFIG.format(node.home))
        (node.home / "file").write_text("x" * 60000)
        return self.spawn_line(node, "nginx", shlex.join(["-c", f"{node.home}/nginx.conf"]))

    def begin_work(self, node):
        return self.download(node.home / "web.sock", 20000)


class _InAUnit(_Program):
    def setUp(self):
        super().setUp()
        harness.need_root("to run systemd")

    def start_unit(self, node, line, settings=""):
        unit, _ = manual.blocks("docs/run.md", "ini")
        unit = re.sub("ExecStart=.*", f"ExecStart=/usr/bin/{line}\nWorkingDirectory={node.home}\n{settings}", unit)
        systemd = Systemd(node, {"work.service": unit})
        systemd.ctl("start", "work")
        return lambda: systemd.ctl("stop", "work")


class Gunicorn(_InAUnit):
    election = "api"
    programs = "gunicorn",
    APP = """import time
def app(_, respond):
    respond("200 OK", [])
    for _ in range(3):
        yield b"x"
        time.sleep(1)
"""

    def start(self, node):
        (node.home / "shop.py").write_text(self.APP)
        # Debian's gunicorn says READY=1, and feeds no watchdog.
        return self.start_unit(node, f"{line_for('gunicorn')} --bind unix:{node.home}/api.sock", "WatchdogSec=0")

    def begin_work(self, node):
        return self.download(node.home / "api.sock", 1)


class Sidekiq(_InAUnit):
    election = "mail"
    programs = "sidekiq", "redis-server"
    APP = f"""require "sidekiq"
class Mail
  include Sidekiq::Worker
  def perform = (File.write("begun", ""); sleep {SECONDS}; File.write("finished", ""))
end
"""

    def prepare(self):
        self.redis = f"unix://{self.start_redis()}"

    def start(self, node):
        (node.home / "mail.rb").write_text(self.APP)
        return self.start_unit(node, line_for("Sidekiq"), f"Environment=REDIS_URL={self.redis}\nWatchdogSec=4")

    def begin_work(self, node):
        token = node.election("mail")["token"]
        time.sleep(10)
        self.assertEqual(node.election("mail")["token"], token, "it was replaced though it reports")
        node.run("ruby", "-r", "./mail.rb", "-e", "Mail.perform_async", env={"REDIS_URL": self.redis})
        return self.until_begun(node)


class AWorkerBelowAShell(_Program):
    WORKER = """#!/bin/sh
trap 'sleep 3; touch finished-$1; exit' TERM
touch begun-$1; sleep 1000 & wait
"""
    election = "orders-0"

    def start(self, node):
        (node.home / "worker").write_text(self.WORKER)
        (node.home / "worker").chmod(0o755)
        return self.spawn_line(node, "a program below a shell")

    def begin_work(self, node):
        until((node.home / "begun-0").exists)
        return (node.home / "finished-0").exists


if __name__ == "__main__":
    harness.main()
