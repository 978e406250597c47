"""The examples of a service for Python and Node.js: no step overlaps the next host's, and a signal is a clean stop."""

import signal
import time

import harness
from harness import PYTHON, ROOT, manual, until
from integration.service_examples_test import CONFIG, EXAMPLES, LEASE, _Example
from integration.spring_test import replaced

SIGNALS = signal.SIGTERM, signal.SIGINT
STEP = 3  # Seconds.
LONGEST_EXIT = STEP + 1
WORK = 'print("a short piece of work, with token", lead.token)'
SHARD_WORK = 'print("a short piece of shard", lead.shard, "with token", lead.token)'
# An exception or a cancellation ends the wait for these steps, but not the steps.
IN_THREAD = """import concurrent.futures, os, subprocess, time
def step(lead):
    subprocess.run([os.environ["STEP"], str(lead.token)])
def in_thread(lead):
    concurrent.futures.ThreadPoolExecutor().submit(step, lead).result()
"""
IN_WORKER = """import { once as waitFor } from 'node:events';
import { Worker } from 'node:worker_threads';
const step = (workerData) => waitFor(new Worker(
  `require('child_process').spawnSync(process.env.STEP, [require('worker_threads').workerData])`,
  { eval: true, workerData: String(workerData) }), 'exit');
"""
TIMED_STEP = """import os, time
def step(lead, seconds):
    def note(word):
        with open(os.environ["JOURNAL"], "a") as journal:
            now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
            print(word, now, lead.token, os.getpid(), os.environ["HOST"], file=journal)
    note("start")
    time.sleep(seconds)
    note("stop")
"""
# As a new uvicorn does, it ends by the signal after its shutdown, so no handler of the exit runs.
SERVER = """import asyncio, contextlib, signal, bellwether
async def serve():
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    with contextlib.suppress(asyncio.CancelledError):
        async with bellwether.lead("jobs", stop=stop) as lead:
            print("with token", lead.token)
            await stop.wait()
            raise asyncio.CancelledError
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.raise_signal(signal.SIGTERM)
asyncio.run(serve())
"""


def python_sample(word):
    return next(each for each in manual.blocks("client/python/README.md", "python") if word in each)


def node_sample(word):
    return next(each for each in manual.blocks("client/node/README.md", "js") if word in each)


def node_command(folder, text):
    harness.need("node")
    (folder / "node_modules").mkdir()
    (folder / "node_modules/bellwether-client").symlink_to(ROOT / "client/node")
    (folder / "service.mjs").write_text(text)
    return "node", folder / "service.mjs"


class _Signals(harness.TestCase):
    def start(self, node, command, **env):
        """A shell starts its background jobs with SIGINT ignored."""
        return node.spawn("env", "--default-signal=INT", *command, env=env)

    def until_candidates(self, mesh, election, count):
        until(lambda: all(len(node.election(election).get("candidates", [])) == count for node in mesh),
              f"{election} has {count} candidates")

    def assert_stops(self, program, by):
        since = time.monotonic()
        self.assertEqual(program.stop(by), 0, program.output())
        self.assertLess(time.monotonic() - since, LONGEST_EXIT, f"the exit after {by!r}")
        self.assertNotIn("Traceback", program.output())

    def assert_no_death(self, mesh, election="jobs"):
        for node in mesh:
            self.assertNotRegex(node.cli("status", status=None).text, "died|failed|grace")
            self.assertNotRegex(node.cli("history", "--election", election).out, "died|interrupted|lost|closed")


class AsyncioHandOvers(_Signals):
    def test_a_step_in_a_thread_overlaps_no_other_in_20_hand_overs(self):
        mesh = self.mesh("a b c", CONFIG, lease=LEASE)
        job = mesh.job("jobs")
        text = TIMED_STEP + replaced(python_sample("asyncio.run("), WORK.replace("print(", "print, "),
                                     f"step, lead, {STEP})")

        def start(node):
            return self.start(node, (PYTHON, "-c", text), JOURNAL=str(job.journal))

        def young_step(above):
            """The next hand-over must come in the middle of a step."""
            return until(lambda: [act for act in job.acts() if act.token > above
                                  and harness.now() - act.begin < STEP * 1e9 / 2], "a step has just begun")[-1]

        def is_idle():
            words = [line.word for line in job.lines()]
            return words.count("start") == words.count("stop")

        services = {node: start(node) for node in mesh.nodes("a b")}
        self.until_candidates(mesh, "jobs", 2)
        before = young_step(above=0)
        for way in (7 * ["drain", "pause", signal.SIGTERM])[:20] + [signal.SIGINT]:
            leader = mesh[before.node]
            if way == "drain":
                leader.cli("drain")
                leader.cli("undrain")
            elif way == "pause":
                leader.cli("pause", "jobs")
                self.assertTrue(is_idle(), "UNSAFE: pause has returned while a step runs")
                leader.cli("resume", "jobs")
            else:
                self.assert_stops(services[leader], way)
                services[leader] = start(leader)
            self.until_candidates(mesh, "jobs", 2)
            before = young_step(above=before.token)
            job.judge()
        self.assert_no_death(mesh)


class Exits(_Signals):
    """The services pause for an hour after their first step."""

    def play(self, command, election="jobs", sign="with token"):
        mesh = a, b = self.mesh("a b", CONFIG, lease=LEASE)
        for by in SIGNALS:
            leader = self.start(a, command(a))
            until(lambda: a.leads(election) and sign in leader.output(), "the service works")
            standby = self.start(b, command(b))
            self.until_candidates(mesh, election, 2)
            self.assert_stops(standby, by)
            self.assert_stops(leader, by)
            until(lambda: not any(node.leads(election) for node in mesh), "the leader has left")
        self.assert_no_death(mesh, election)

    def test_python(self):
        text = replaced(python_sample("lead_service("), "wait(1)", "wait(3600)")
        self.play(lambda _: (PYTHON, "-uc", text))

    def test_asyncio(self):
        text = replaced(python_sample("asyncio.run("), "timeout=1)", "timeout=3600)")
        self.play(lambda _: (PYTHON, "-uc", text))

    def test_shards_in_python(self):
        text = replaced(replaced(python_sample("lead_shards("), "wait(0.1)", "wait(3600)"), ", 12,", ", 1,")
        self.play(lambda _: (PYTHON, "-uc", text), "orders-0")

    def test_node(self):
        command = node_command(self.folder(), replaced(node_sample("await lead("), "sleep(100,", "sleep(3600000,"))
        self.play(lambda _: command)

    def test_the_router(self):
        self.play(lambda _: (PYTHON, "-c", replaced((EXAMPLES / "router.py").read_text(), "SHARDS = 12", "SHARDS = 1"),
                             f"127.0.0.1:{harness.free_port()}"), "tickets-0", "")

    def test_the_replicas(self):
        self.play(lambda node: (PYTHON, EXAMPLES / "http/replicas/tickets.py", node.run_dir / "http.sock",
                                f"127.0.0.1:{harness.free_port()}", f"http://{node}"), "tickets", "")

    def test_the_first_program_of_a_newcomer(self):
        text = manual.blocks("docs/getting-started.md", "python")[0]
        self.play(lambda _: (PYTHON, "-c", text), sign="token")

    def test_the_quick_start_for_zeromq(self):
        text, = manual.blocks("docs/sessions.md", "python")
        self.play(lambda node: (PYTHON, "-c", replaced(text, "/run/bellwether/demo/a", str(node.run_dir))))

    def test_the_client_of_http(self):
        self.play(lambda node: (PYTHON, EXAMPLES / "http/lead.py", node.run_dir / "http.sock"))

    def test_the_client_of_zeromq(self):
        self.play(lambda node: (PYTHON, EXAMPLES / "service.py", node.run_dir, "jobs"), sign="\n")


class SlowSteps(_Signals):
    """These clients have one thread, so the messages of the daemon pile up during a step."""

    def play(self, example, work, arguments):
        mesh = a, b = self.mesh("a b", '[election]\npreempt = false\n[elections.jobs]\ncandidate = "session"')
        job = mesh.job("jobs")
        step = f"step(type('Lead', (), {{'token': token}}), {STEP})"
        text = TIMED_STEP + replaced((EXAMPLES / example).read_text(), work, step)
        self.start(a, (PYTHON, "-c", text, *arguments(a)), JOURNAL=str(job.journal))
        until(job.lines, "the first step has begun")
        self.start(b, (PYTHON, "-c", text, *arguments(b)), JOURNAL=str(job.journal))
        self.until_candidates(mesh, "jobs", 2)
        steps = len(job.acts())
        until(lambda: len(job.acts()) > steps, "another step has just begun")
        a.cli("drain")
        self.assertEqual([act.node for act in job.acts()].count("a"), steps + 1, "a step has begun after the revoke")

    def test_the_client_of_http(self):
        self.play("http/lead.py", 'print("a short step with token", token, flush=True)',
                  lambda node: [node.run_dir / "http.sock"])

    def test_the_client_of_zeromq(self):
        self.play("service.py", "print(token, os.getpid(), flush=True)", lambda node: [node.run_dir, "jobs"])


class Python(_Example):
    def play_text(self, text, election="jobs"):
        self.play(lambda *_: (PYTHON, "-c", IN_THREAD + text), election)

    def test_the_service(self):
        self.play_text(replaced(python_sample("lead_service("), WORK, "in_thread(lead)"))

    def test_the_shards(self):
        text = replaced(python_sample("lead_shards("), SHARD_WORK, "in_thread(lead)")
        self.play_text(replaced(text, ", 12,", ", 1,"), "orders-0")

    def test_the_shards_in_asyncio(self):
        text = replaced((EXAMPLES / "shards.py").read_text(), "        reason = await",
                        "        while lead.may_act(): await asyncio.to_thread(step, lead)\n        reason = await")
        self.play(lambda *_: (PYTHON, "-c", IN_THREAD + text, "orders", "1"), "orders-0")


class UnderAServer(_Signals):
    def test_a_task_that_raises_its_cancellation_stops_cleanly(self):
        mesh = a, = self.mesh("a", CONFIG, lease=LEASE)
        for _ in range(2):
            server = self.start(a, (PYTHON, "-uc", SERVER))
            server.until_says("with token")
            self.assertEqual(server.stop(), -signal.SIGTERM)
        until(lambda: not a.leads("jobs"), "the leader has left")
        self.assert_no_death(mesh)


class NodeJs(_Example):
    def play_text(self, text, work, election="jobs"):
        command = node_command(self.folder(), IN_WORKER + replaced(text, work, "await step(token);"))
        self.play(lambda *_: command, election)

    def test_the_service(self):
        self.play_text(node_sample("await lead("), "console.log('a short piece of work, with token', token);")

    def test_the_shards(self):
        self.play_text(replaced(node_sample("leadShards("), ", 12,", ", 1,"),
                       "console.log('a short piece of shard', shard, 'with token', token);", "orders-0")


if __name__ == "__main__":
    harness.main()
