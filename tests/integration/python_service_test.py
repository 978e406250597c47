"""The services of the README for Python, with a step of 3 s in a thread, on a voter, on a worker and under uvicorn.

Whatever ends a leadership, no step overlaps another, no step is broken off, and the mesh reports no death.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable

import harness
from harness import PYTHON, Act, Node, Process, manual, until
from harness.process import Word
from integration.clients.fake import order
from integration.script_examples_test import STEP, TIMED_STEP, WORK, python_sample
from integration.spring_test import replaced

CONFIG = '[election]\npreempt = false\n[elections.jobs]\ncandidate = "session"\nrequired = true'
ASYNC_WORK = WORK.replace("print(", "print, ")
LEASE = 2  # Seconds. A step outlasts it, so only the package keeps the next leader from beginning too early.
STORM = 0.3  # Seconds.


def under_uvicorn(test: harness.TestCase, text: str) -> list[Word]:
    if harness.run(PYTHON, "-c", "import starlette, uvicorn", status=None).status:
        test.skipTest("it needs uvicorn and python3-starlette")
    folder = test.folder()
    (folder / "app.py").write_text(text)
    return [PYTHON, "-u", "-m", "uvicorn", "app:app", "--app-dir", folder, "--port", "0"]


class _Service(harness.TestCase):
    def command(self) -> list[Word]:
        raise NotImplementedError

    def test_on_a_voter(self) -> None:
        self.hosts = self.mesh("a b c", CONFIG, lease=LEASE)
        self.play(self.hosts.nodes("a b"))

    def test_on_a_worker(self) -> None:
        self.hosts = self.mesh("a b c", CONFIG, lease=LEASE, workers=2)
        workers: list[Node] = [self.hosts.worker("w1"), self.hosts.worker("w2")]
        for worker in workers:
            worker.start()
        self.play(workers)

    def play(self, hosts: list[Node]) -> None:
        self.job, self.voter = self.hosts.job("jobs"), self.hosts["c"]
        self.services = {host: self.start(host) for host in hosts}
        ends: dict[str, Callable[[Node], None]] = {
            "a drain": self.drain, "a pause": self.pause, "a restart of the daemon": self.restart_daemon,
            "SIGTERM": lambda host: self.replace(host, lambda service: service.send_signal(signal.SIGTERM)),
            "SIGINT": lambda host: self.replace(host, lambda service: service.send_signal(signal.SIGINT)),
            "a storm of signals": lambda host: self.replace(host, self.storm, (0, -signal.SIGTERM, -signal.SIGINT))}
        token = 0
        for name, end in ends.items():
            step = self.young_step(above=token)
            token = step.token
            end(next(host for host in hosts if host.name == step.node))
            self.job.judge()
            self.assert_no_death(name)
        step = self.young_step(above=token)
        for host in sorted(hosts, key=lambda host: host.name == step.node):  # The standby goes first.
            self.assertEqual(self.services[host].stop(), 0, self.services[host].output())
        self.assertTrue(self.is_idle(), "a step was broken off")
        self.assert_no_death("the stop of both")

    def start(self, host: Node) -> Process:
        """A shell starts its background jobs with SIGINT ignored."""
        return host.spawn("env", "--default-signal=INT", *self.command(), env={"JOURNAL": str(self.job.journal)})

    def young_step(self, above: int) -> Act:
        """The next end must come in the middle of a step, and a standby must be ready to begin at once."""
        until(lambda: all(host.election("jobs").get("sessions") == 1 for host in self.services), "both services stand")
        return until(lambda: [act for act in self.job.acts() if act.token > above
                              and harness.now() - act.begin < STEP * 1e9 / 2], "a step has just begun")[-1]

    def is_idle(self) -> bool:
        words = [line.word for line in self.job.lines()]
        return words.count("start") == words.count("stop")

    def drain(self, host: Node) -> None:
        host.cli("drain")
        host.cli("undrain")

    def pause(self, _: Node) -> None:
        self.voter.cli("pause", "jobs")
        self.assertTrue(self.is_idle(), "UNSAFE: pause has returned while a step runs")
        self.voter.cli("resume", "jobs")

    def restart_daemon(self, host: Node) -> None:
        host.restart()
        host.until_ready()

    def storm(self, service: Process) -> None:
        """Python gives up its handlers while it exits, so a late signal may end the process after its clean stop."""
        end = time.monotonic() + STORM
        with contextlib.suppress(ProcessLookupError):
            while time.monotonic() < end:
                os.kill(service.pid, signal.SIGTERM)
                os.kill(service.pid, signal.SIGINT)
                time.sleep(0.00001)

    def replace(self, host: Node, send: Callable[[Process], None], statuses: tuple[int, ...] = (0,)) -> None:
        service = self.services[host]
        send(service)
        self.assertIn(service.wait(), statuses, service.output())
        self.assert_quiet_exit(service)
        self.services[host] = self.start(host)

    def assert_quiet_exit(self, service: Process) -> None:
        self.assertNotRegex(service.output(), "Traceback|failed|beside the next leader")

    def assert_no_death(self, after: str) -> None:
        for host in {self.voter, *self.services}:
            self.assertNotRegex(str(host.findings()), "job_died|job_failed|job_froze|grace_too_short", after)
        self.assertNotRegex(self.voter.cli("history", "--election", "jobs").out, "died|interrupted|lost|closed", after)


class Sync(_Service):
    def command(self) -> list[Word]:
        step = f"concurrent.futures.ThreadPoolExecutor().submit(step, lead, {STEP}).result()"
        text = replaced(python_sample("lead_service("), WORK, step)
        return [PYTHON, "-c", f"import concurrent.futures\n{TIMED_STEP}{text}"]


class Async(_Service):
    def command(self) -> list[Word]:
        return [PYTHON, "-c", TIMED_STEP + replaced(python_sample("asyncio.run("), ASYNC_WORK, f"step, lead, {STEP})")]


class Uvicorn(_Service):
    def command(self) -> list[Word]:
        text = replaced(python_sample("lifespan"), ASYNC_WORK, f"step, lead, {STEP})")
        return under_uvicorn(self, TIMED_STEP + text)

    def assert_quiet_exit(self, service: Process) -> None:
        self.assertIn("Application shutdown complete", service.output())
        super().assert_quiet_exit(service)


class ErrorUnderUvicorn(harness.TestCase):
    def test_an_error_of_the_work_ends_the_server_and_the_standby_takes_over(self) -> None:
        a, b = self.mesh("a b", CONFIG, lease=2)
        failing = a.spawn(*under_uvicorn(self, replaced(python_sample("lifespan"), ASYNC_WORK, "lambda: 1 / 0)")))
        failing.wait()
        self.assertRegex(failing.output(), "(?s)the work of jobs has failed.*ZeroDivisionError")
        a.until_finding("job_failed")
        b.spawn(*under_uvicorn(self, python_sample("lifespan"))).until_says("with token")


class CalledOffHandOver(harness.TestCase):
    def test_a_slow_step_is_not_warned_of_while_its_host_keeps_the_lease(self) -> None:
        a, b = self.mesh("a b", CONFIG, lease=3)
        step = 'print("begun", lead.token); lead.wait(); print("asked"); input()'
        text = replaced(replaced(python_sample("lead_service("), WORK, step), "stop=", "grace=60, stop=")
        service = a.spawn(PYTHON, "-uc", text, stdin=subprocess.PIPE)
        service.until_says("begun")
        successor = b.spawn("bellwether", "run", "--election", "jobs", "--", "sleep", "600")
        until(lambda: len(a.election("jobs")["candidates"]) == 2, "b could take over")
        transfer = a.spawn("bellwether", "transfer", "b", "--election", "jobs")
        service.until_says("asked")
        successor.stop()
        transfer.wait()
        harness.holds(lambda: a.leads("jobs"), "a leads beyond the last deadline of the step", 5)
        order(service, "return")
        until(lambda: service.output().count("begun") == 2, "the work begins again")
        self.assertNotIn("beside the next leader", service.output())


class Guide(harness.TestCase):
    def test_it_prints_the_programs_that_the_tests_above_run(self) -> None:
        first, *others = manual.blocks("docs/getting-started.md", "python")
        self.assertEqual([replaced(first, 'print("working, token", lead.token, flush=True)', WORK), *others],
                         manual.blocks("client/python/README.md", "python")[:3])


if __name__ == "__main__":
    harness.main()
