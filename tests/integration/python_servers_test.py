"""The recipes of the README for Python, under uvicorn and gunicorn, as Debian has them and in new versions."""

import os
import re
import signal
import socket
import time

import harness
from harness import PYTHON, ROOT, until
from integration.python_service_test import ASYNC_WORK, NEW_PYTHON, _Ends, mesh_of, need_modules, under_uvicorn
from integration.script_examples_test import STEP, TIMED_STEP, python_sample
from integration.spring_test import replaced

OPTIONS = re.search(r"`uvicorn app:app(.*?)`", (ROOT / "client/python/README.md").read_text())[1].split()
# Each step fails while the file `fail` exists in the folder of its host.
FAILING_STEP = TIMED_STEP + """def step_or_fail(lead):
    if os.path.exists("fail"):
        raise OSError("the database is away")
    step(lead, %s)
"""
EVENTS = """
from starlette.responses import StreamingResponse
from starlette.routing import Route
async def ticks():
    while True:
        yield "data: tick\\n\\n"
        await asyncio.sleep(1)
app.router.routes.append(Route("/events", lambda _: StreamingResponse(ticks(), media_type="text/event-stream")))
"""
# A user's test of work that has a bug. It leaves the lifespan after the work has failed.
USERS_TEST = """
import os, time
from bellwether.testing import FakeNode
from starlette.testclient import TestClient
async def work(lead):
    raise ValueError("a bug in the work")
def fail():
    node.grant()
    time.sleep(1)
async def in_this_thread():
    async with lifespan(app):
        await asyncio.to_thread(fail)
def with_a_client(**options):
    with TestClient(app, backend_options=options):
        fail()
with FakeNode() as node:
    os.environ["BELLWETHER_RUN_DIR"] = str(node.run_dir)
    try:
        %s
    except ValueError as error:
        print("the test has got", error)
"""
WORK = """def work(lead):
    while lead.may_act():
        step_or_fail(lead)
"""
# The page `/export` is a request that outlasts the test.
FLASK = """import flask, logging.config, pathlib, time
logging.config.dictConfig({"version": 1, "handlers": {"plain": {"class": "logging.StreamHandler"}},
                           "root": {"handlers": ["plain"]}})
app = flask.Flask("shop")
app.route("/")(lambda: "open")
@app.route("/export")
def export():
    pathlib.Path("exports").touch()
    time.sleep(600)
"""
IN_FLASK = WORK + """        assert flask.current_app.name == "shop"
"""
ASGI = """async def app(scope, receive, send):
    assert scope["type"] == "http", "like Django, this application has no lifespan"
    await send({"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"4")]})
    await send({"type": "http.response.body", "body": b"open"})
"""
UVICORN_WORKER = ["--worker-class", "uvicorn.workers.UvicornWorker"]
DJANGO = """from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path
settings.configure(ROOT_URLCONF="shop", SECRET_KEY="test", ALLOWED_HOSTS=["*"])
def export(_):
    open("exports", "w").close()
    time.sleep(600)
urlpatterns = [path("", lambda _: HttpResponse("open")), path("export", export)]
app = get_wsgi_application()
"""


class _Server(_Ends):
    def stop_in_a_step(self, server, host):
        """The service must end after the present step, while the server still waits for a connection."""
        self.services = {host: server}
        self.young_step(above=0)
        steps = len(self.job.acts())
        server.send_signal(signal.SIGTERM)
        until(lambda: not host.leads("jobs"), "the service has let go")
        self.assertEqual([line.word for line in self.job.lines()], ["start", "stop"] * steps)
        self.assertTrue(server.is_running())


class _Uvicorn(_Server):
    def command(self, seconds=STEP):
        text = FAILING_STEP % seconds + replaced(python_sample("lifespan"), ASYNC_WORK, "step_or_fail, lead)") + EVENTS
        return [*under_uvicorn(self, text, self.python), *self.options]

    def open_stream(self, server):
        port = until(lambda: re.search(r"running on http://127.0.0.1:(\d+)", server.output()), "it listens")[1]
        browser = self.enterContext(socket.create_connection(("127.0.0.1", int(port)), harness.PATIENCE))
        browser.sendall(b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n")
        self.assertIn(b" 200 ", browser.recv(100))

    def test_the_service_stops_at_the_signal_beside_an_open_stream(self):
        mesh = a, = mesh_of(self, "a")
        self.job = mesh.job("jobs")
        server = self.start(a)
        self.open_stream(server)
        self.stop_in_a_step(server, a)


class OldUvicorn(_Uvicorn):
    python, options = PYTHON, []


class NewUvicorn(_Uvicorn):
    python, options = NEW_PYTHON, OPTIONS
    clean_exits = 0, -signal.SIGTERM  # A new uvicorn ends by the signal after its shutdown.

    def test_no_end_breaks_off_a_step(self):
        self.hosts = mesh_of(self, "a b c")
        self.play(self.hosts.nodes("a b"))

    def test_the_server_ends_beside_an_open_stream(self):
        mesh = a, = mesh_of(self, "a")
        self.job = mesh.job("jobs")
        for end in "SIGTERM", "an error of the work":
            server = self.start(a)
            self.job.working()
            self.open_stream(server)
            server.send_signal(signal.SIGTERM) if end == "SIGTERM" else (a.home / "fail").touch()
            server.wait()
            self.assertTrue(self.is_idle(), f"{end} has broken off a step")
        self.assertIn("the work of jobs has failed", server.output())


class InATestRunner(harness.TestCase):
    def test_an_error_of_the_work_reaches_the_test_and_kills_no_runner(self):
        need_modules(self, NEW_PYTHON, "httpx, starlette, uvloop")
        for run_app in "with_a_client()", "with_a_client(use_uvloop=True)", "asyncio.run(in_this_thread())":
            with self.subTest(run_app):
                said = harness.run(NEW_PYTHON, "-c", python_sample("lifespan") + USERS_TEST % run_app).out
                self.assertIn("the test has got a bug in the work", said)


class _Gunicorn(_Server):
    sessions, work, step = 2, WORK, STEP

    def setUp(self):
        need_modules(self, self.python, f"gunicorn, {self.framework}")
        self.hosts = mesh_of(self, "a b c")
        for host in self.hosts:
            (host.home / "gunicorn.conf.py").write_text(python_sample("post_worker_init"))
            (host.home / "shop.py").write_text(self.application + FAILING_STEP % self.step + self.work)

    def command(self):
        return [self.python, "-m", "gunicorn", "--workers", str(self.sessions), "--bind", "unix:web.sock",
                *self.options, "shop:app"]

    def start(self, host):
        """A new gunicorn keeps a socket in the home directory."""
        return host.spawn("env", "--default-signal=INT", *self.command(),
                          env={"JOURNAL": str(self.job.journal), "HOME": str(host.home)})

    def ends(self):
        def to_all(number):  # As from systemd, or from a terminal.
            return lambda host: self.replace(host, lambda server: os.killpg(server.pid, number))

        ends = super().ends()
        return {"SIGHUP": self.reload, "SIGTERM": ends["SIGTERM"], "a drain": ends["a drain"],
                "SIGTERM to all processes": to_all(signal.SIGTERM), "Ctrl-C": to_all(signal.SIGINT)}

    def reload(self, host):
        before = self.job.acts()[-1]
        self.services[host].send_signal(signal.SIGHUP)
        until(lambda: not os.path.exists(f"/proc/{before.pid}"), "the old process has ended")
        self.assert_serves(host)

    def assert_serves(self, host):
        self.assertEqual(harness.request(host.home / "web.sock", "/").text, "open")


class _EachEnd(_Gunicorn):
    def test_no_end_breaks_off_a_step(self):
        self.play(self.hosts.nodes("a b"))
        for pid in {line.pid for line in self.job.lines()}:
            words = [line.word for line in self.job.lines() if line.pid == pid]
            self.assertEqual(words[-1], "stop", "a step was broken off")

    def test_after_errors_of_the_work_the_server_serves_and_new_processes_lead(self):
        self.job, a = self.hosts.job("jobs"), self.hosts["a"]
        (a.home / "fail").touch()
        server = self.start(a)
        until(lambda: server.output().count("the work of jobs has failed") >= self.sessions, "each process has failed")
        self.assert_serves(a)
        (a.home / "fail").unlink()
        self.job.working(on=a)
        self.assert_serves(a)
        self.assertEqual(server.stop(), 0, server.output())
        self.assertTrue(self.is_idle(), "a step was broken off")


class _WithThreads(_Gunicorn):
    def test_the_service_stops_at_the_signal_beside_a_long_request(self):
        self.job, a = self.hosts.job("jobs"), self.hosts["a"]
        self.sessions = 1  # So the request reaches the process that leads.
        server = self.start(a)
        self.job.working()
        with socket.socket(socket.AF_UNIX) as browser:
            browser.connect(str(a.home / "web.sock"))
            browser.sendall(b"GET /export HTTP/1.1\r\nHost: localhost\r\n\r\n")
            until((a.home / "exports").exists, "the request runs")
            self.stop_in_a_step(server, a)


class FlaskWithPreload(_EachEnd):
    python, framework, application, work, options = PYTHON, "flask", FLASK, IN_FLASK, ["--preload"]


class FlaskWithThreads(_WithThreads):
    python, framework, application, work, options = PYTHON, "flask", FLASK, IN_FLASK, ["--threads", "2"]


class FlaskUnderGevent(_EachEnd):
    python, framework, application, work, options = PYTHON, "flask, gevent", FLASK, IN_FLASK, ["-k", "gevent"]

    def ends(self):
        """At Ctrl-C, this worker exits a second time, which breaks off the wait for the step."""
        return {name: end for name, end in super().ends().items() if name != "Ctrl-C"}


class DjangoWithThreads(_EachEnd, _WithThreads):
    python, framework, application, options = NEW_PYTHON, "django", DJANGO, ["--threads", "2"]


class OldWorkerOfUvicorn(_EachEnd):
    python, framework, application, options = PYTHON, "uvicorn", ASGI, UVICORN_WORKER


class NewWorkerOfUvicorn(_EachEnd):
    python, framework, application, options = NEW_PYTHON, "uvicorn", ASGI, UVICORN_WORKER


class LongSteps(_Gunicorn):
    """A step outlasts the usual grace, and half of gunicorn's `timeout`."""

    python, framework, application, options = PYTHON, "flask", FLASK, ["--timeout", "18"]
    sessions, step = 1, 13

    def begin(self, *hosts):
        self.job = self.hosts.job("jobs")
        self.services = {host: self.start(host) for host in hosts}
        self.job.working()

    def test_a_drain_waits_for_the_step(self):
        self.begin(*self.hosts.nodes("a b"))
        self.drain(self.hosts[self.young_step(above=0).node])
        self.assertEqual([line.word for line in self.job.lines()][:2], ["start", "stop"])

    def test_the_reload_of_an_idle_server_lets_the_step_finish(self):
        self.begin(a := self.hosts["a"])
        time.sleep(self.step - 8)  # The last sign of life will be 8 s old, so that 10 s of `timeout` are left.
        self.assert_serves(a)
        until(lambda: len(self.job.acts()) == 2, "the second step begins")
        self.reload(a)
        self.assertEqual([line.word for line in self.job.lines()][:4], ["start", "stop"] * 2)


class RecycledWorker(_Gunicorn):
    """uvicorn's worker gives a sign of life only after half of gunicorn's `timeout`, and none while it ends."""

    python, framework, application, options = NEW_PYTHON, "uvicorn", ASGI, [*UVICORN_WORKER, "--max-requests", "1"]
    sessions, step = 1, 25
    work = WORK.replace("    while", "    lead.wait(12)  # The last sign of life grows old.\n    while")

    def test_a_step_that_the_recipe_allows_finishes(self):
        self.job, a = self.hosts.job("jobs"), self.hosts["a"]
        self.start(a)
        pid = until(self.job.lines, "the step begins")[0].pid
        self.assert_serves(a)
        until(lambda: not os.path.exists(f"/proc/{pid}"), "the process has ended")
        self.assertEqual([line.word for line in self.job.lines() if line.pid == pid], ["start", "stop"])


if __name__ == "__main__":
    harness.main()
