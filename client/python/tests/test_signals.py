"""The kernel may give a signal to another thread than the main one, which alone runs the handler."""

import subprocess
import sys
import unittest
from pathlib import Path

from bellwether.testing import FakeNode
from tests import PATIENCE

PROGRAM = """
import asyncio, signal, sys, threading, bellwether

def signal_soon():
    threading.Timer(0.3, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM)).start()

async def lead_until_the_end():
    async with lead:
        signal_soon()
        await lead.ended()

signal.signal(signal.SIGTERM, lambda *_: sys.exit(7))
lead = bellwether.lead("jobs", run_dir=sys.argv[1])
"""


@unittest.skipIf(sys.platform == "win32", "it cannot signal a thread")
class SignalsTest(unittest.TestCase):
    def check_stop(self, line: str, leads: bool = False) -> None:
        with self.subTest(line), FakeNode() as node, subprocess.Popen(
                [sys.executable, "-Bc", PROGRAM + line, node.run_dir], cwd=Path(__file__).parents[1]) as program:
            try:
                if leads:
                    node.grant(3600)
                self.assertEqual(program.wait(PATIENCE), 7)
            finally:
                program.kill()

    def test_it_ends_a_program_that_waits(self) -> None:
        for call in ("lead.__enter__()", "asyncio.run(lead_until_the_end())",
                     "bellwether.lead_shards('orders', 4, print, run_dir=sys.argv[1])",
                     "asyncio.run(bellwether.lead_shards_async('orders', 4, print, run_dir=sys.argv[1]))"):
            self.check_stop(f"signal_soon(); {call}")

    def test_it_ends_a_program_that_leads(self) -> None:
        for line in ("with lead: signal_soon(); lead.wait()", "with lead: signal_soon(); lead.wait(3600)",
                     "asyncio.run(lead_until_the_end())"):
            self.check_stop(line, leads=True)


if __name__ == "__main__":
    unittest.main()
