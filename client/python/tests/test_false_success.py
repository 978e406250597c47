"""Work that was cut short or never ran does not look like a success, and the log is not silenced."""

import asyncio
import concurrent.futures
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import bellwether
from bellwether.testing import FakeNode
from tests import PATIENCE

HEAD = """
import asyncio, concurrent.futures, functools, os, signal, sys, threading, bellwether
os.environ["BELLWETHER_RUN_DIR"] = sys.argv[1]
once = functools.partial(bellwether.once, "report", per="1d")
def terminate():
    signal.raise_signal(signal.SIGTERM)
"""
HANDLERS = """
def leave(status, number, frame):
    sys.exit(status)
def only_once(*_):
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    sys.exit()
class Handler:
    def __call__(self, number, frame):
        sys.exit()
"""


def run(node, program):
    return subprocess.Popen([sys.executable, "-Bc", HEAD + program, node.run_dir], cwd=Path(__file__).parents[1],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


@unittest.skipIf(sys.platform == "win32", "it has no such signals")
class JobAtSigtermTest(unittest.TestCase):
    def check(self, program, status):
        with self.subTest(program), FakeNode() as node, run(node, program) as process:
            token = node.grant()
            said = process.communicate(timeout=PATIENCE)[0]
            self.assertEqual((process.returncode, node.has_stopped(token), node.status(token)), (0, True, status), said)
            self.assertEqual("recorded as interrupted" in said, status is None)

    def test_an_exit_in_a_handler_is_no_success(self):
        for handler in "lambda *_: sys.exit(0)", "functools.partial(leave, 0)", "only_once", "Handler()":
            self.check(f"{HANDLERS}signal.signal(signal.SIGTERM, {handler})\nwith once(): terminate()", None)

    def test_a_job_that_has_seen_the_event_is_no_success(self):
        for block in ("with once(stop=stop): terminate(); stop.is_set()", "with once(): terminate(); stop.wait(1)",
                      "with once(): terminate(); concurrent.futures.ThreadPoolExecutor().submit(stop.is_set).result()",
                      "async def main():\n async with once(): terminate(); stop.is_set()\nasyncio.run(main())"):
            self.check(f"stop = bellwether.stop_at_signals()\n{block}", None)

    def test_an_event_of_the_program_counts_if_it_is_set(self):
        self.check("stop = threading.Event()\nwith once(stop=stop): stop.set()", None)
        self.check("with once(stop=threading.Event()): pass", 0)

    def test_a_job_that_has_not_seen_the_event_succeeds(self):
        for block in "with once(stop=stop): stop.is_set(); terminate()", "terminate(); stop.wait()\nwith once(): pass":
            self.check(f"stop = bellwether.stop_at_signals()\n{block}", 0)

    def test_a_job_that_the_main_thread_lets_finish_succeeds(self):
        self.check("""
stop, has_woken = bellwether.stop_at_signals(), threading.Event()
def job():
    with once(stop=stop):
        terminate()
        has_woken.wait()
threading.Thread(target=job).start()
stop.wait()
has_woken.set()
""", 0)


async def consume(lead):
    raise AssertionError("it never runs")


async def forgets_to_await(lead):
    return consume(lead)


def produce(lead):
    yield lead


async def stream(lead):
    yield lead


class WorkThatNeverRanTest(unittest.TestCase):
    def check(self, call, text, shard=None):
        with FakeNode() as node, concurrent.futures.ThreadPoolExecutor() as pool, self.assertLogs("bellwether"):
            granted = pool.submit(node.grant, shard=shard)
            with self.assertRaisesRegex(TypeError, text):
                call(run_dir=node.run_dir)
            if shard is not None:
                self.assertEqual(node.status(granted.result()), 1)

    def test_a_plain_call_raises(self):
        for work, text in (lambda lead: consume(lead), "coroutine consume"), (produce, "yield"), (stream, "yield"):
            with self.subTest(text):
                self.check(lambda work=work, **at: bellwether.lead_service("mail", work, **at), text)
                self.check(lambda work=work, **at: bellwether.lead_shards("orders", 2, work, **at), text, shard=1)

    def test_an_async_call_raises(self):
        self.check(lambda **at: asyncio.run(bellwether.lead_service_async("mail", forgets_to_await, **at)), "await")
        self.check(lambda **at: asyncio.run(bellwether.lead_shards_async("orders", 2, forgets_to_await, **at)), "await",
                   shard=1)


class LogTest(unittest.TestCase):
    def test_a_configuration_after_the_import_does_not_silence_the_package(self):
        with FakeNode() as node:
            with run(node, """
import logging.config
logging.config.dictConfig({"version": 1, "handlers": {"plain": {"class": "logging.StreamHandler"}},
                           "root": {"handlers": ["plain"]}})
import asyncio
async def block():
    with bellwether.lock("stock", timeout=0):
        pass
asyncio.run(block())
""") as process:
                self.assertIn("blocks the running event loop", process.communicate(timeout=PATIENCE)[0])


class MistakeTest(unittest.TestCase):
    def test_a_leadership_without_a_block_is_no_condition(self):
        with self.assertRaisesRegex(TypeError, "write `with bellwether.lead"):
            bool(bellwether.lead("jobs"))

    def test_a_service_that_a_pool_imports_names_the_missing_line(self):
        with FakeNode() as node, tempfile.NamedTemporaryFile("w", suffix=".py") as file:
            print("""
import bellwether, concurrent.futures, multiprocessing
def work(lead):
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        pool.submit(abs, -1).result()
bellwether.lead_service("reports", work)""", file=file, flush=True)
            with run(node, f"import runpy; runpy.run_path({file.name!r}, run_name='__main__')") as process:
                node.grant()
                self.assertIn('below `if __name__ == "__main__":`', process.communicate(timeout=PATIENCE)[0])


if __name__ == "__main__":
    unittest.main()
