"""stop_at_signals(). Each program has a process of its own, because handlers belong to a process."""

from __future__ import annotations

import subprocess
import sys
import unittest
from pathlib import Path

from tests import PATIENCE

HEAD = """
import asyncio, multiprocessing, os, signal, sys, threading, time, bellwether
signal.signal(signal.SIGINT, signal.default_int_handler)  # A shell starts its background jobs with SIGINT ignored.
"""


@unittest.skipIf(sys.platform == "win32", "it has no such signals")
class StopAtSignalsTest(unittest.TestCase):
    def output_of(self, program: str) -> str:
        done = subprocess.run([sys.executable, "-Bc", HEAD + program], cwd=Path(__file__).resolve().parents[1],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=PATIENCE)
        return done.stdout.strip()

    def test_each_signal_wakes_all_waiters_even_if_another_thread_gets_it(self) -> None:
        self.assertEqual(self.output_of("""
stop = bellwether.stop_at_signals()
for number in signal.SIGTERM, signal.SIGINT:
    waiters = [threading.Thread(target=stop.wait) for _ in range(3)]
    [each.start() for each in waiters]
    print(stop.wait(0.01), end=" ")
    threading.Timer(0.1, lambda: signal.pthread_kill(threading.get_ident(), number)).start()
    print(stop.wait(), stop.is_set(), end=" ")
    [each.join() for each in waiters]
    stop.clear()
print(isinstance(stop, threading.Event), stop is bellwether.stop_at_signals())
"""), "False True True False True True True True")

    def test_a_signal_may_strike_at_each_line_of_the_event(self) -> None:
        """With a plain Event, this program hangs."""
        self.assertEqual(self.output_of("""
def strike(*_):
    signal.raise_signal(signal.SIGTERM)
    return strike

stop = bellwether.stop_at_signals()
sys.settrace(strike)
stop.set(), stop.clear(), stop.wait()
sys.settrace(None)
print(stop.is_set())
"""), "True")

    def test_another_handler_of_sigterm_is_refused_and_stays(self) -> None:
        for install in ("signal.signal(signal.SIGTERM, print)",
                        "asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, print)"):
            self.assertRegex(self.output_of(f"""
async def main():
    {install}
    before = signal.getsignal(signal.SIGTERM), signal.getsignal(signal.SIGINT)
    try:
        bellwether.stop_at_signals()
    except bellwether.Error as error:
        print(before == (signal.getsignal(signal.SIGTERM), signal.getsignal(signal.SIGINT)), error)
asyncio.run(main())
"""), "^True this program already has a handler of SIGTERM")

    def test_another_thread_is_told_to_use_the_main_one(self) -> None:
        self.assertIn("Error: only the main thread",
                      self.output_of("threading.Thread(target=bellwether.stop_at_signals).start()"))

    def test_a_forked_child_has_the_earlier_handlers_from_its_first_moment(self) -> None:
        self.assertEqual(self.output_of("""
stop = bellwether.stop_at_signals()
for _ in range(20):
    if not (child := os.fork()):
        time.sleep(20)
        os._exit(0)
    os.kill(child, signal.SIGTERM)
    assert os.waitpid(child, 0)[1] == signal.SIGTERM
if not os.fork():
    print(signal.getsignal(signal.SIGINT) is signal.default_int_handler, bellwether.stop_at_signals() is stop)
    sys.exit()
os.wait()
print(stop.is_set(), end=" ")
signal.raise_signal(signal.SIGTERM)
print(stop.is_set())
"""), "True False\nFalse True")

    def test_a_service_touches_no_handler(self) -> None:
        self.assertEqual(self.output_of("""
import tests
from bellwether.testing import FakeNode
def work(lead):
    print(signal.getsignal(signal.SIGTERM) is signal.SIG_DFL)
with FakeNode() as node:
    threading.Thread(target=node.grant).start()
    bellwether.lead_service("jobs", work, stop=threading.Event(), run_dir=node.run_dir)
"""), "True")


if __name__ == "__main__":
    unittest.main()
