import subprocess
import sys
import time
import unittest
from pathlib import Path
from unittest import mock

from bellwether import _platform
from tests import PATIENCE

# Takes away what macOS or Windows lack. The standard library is loaded first, as it would look for their modules.
PROGRAM = """
import asyncio, http.server, os, socket, socketserver, sys, tempfile, threading, time
del time.CLOCK_BOOTTIME, time.clock_gettime_ns, os.geteuid, socket.AF_UNIX, socketserver.UnixStreamServer
sys.platform = "win32"

import bellwether
from bellwether import testing

import tests  # For its patience.
with testing.FakeNode() as node:
    for _ in range(2):
        threading.Thread(target=node.grant).start()
        with bellwether.lead("jobs", run_dir=node.run_dir) as lead:
            print(lead.may_act(), bellwether.leader("jobs", run_dir=node.run_dir).leader)
        node.await_stopped(lead.token)
        node.vanish()
        node.appear()
with bellwether.lead("jobs"):
    pass
"""


class PlatformTest(unittest.TestCase):
    @unittest.skipUnless(_platform.IS_LINUX, "only Linux has this clock")
    def test_the_clock_goes_on_while_the_host_sleeps(self):
        before = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
        self.assertTrue(before <= _platform.now_ns() <= time.clock_gettime_ns(time.CLOCK_BOOTTIME))

    @unittest.skipUnless(_platform.IS_LINUX, "only Linux has this clock")
    def test_a_python_that_does_not_name_the_clock_reads_it(self):
        before = _platform.now_ns()
        with mock.patch.dict(vars(time)):
            del time.CLOCK_BOOTTIME
            self.assertLessEqual(before, _platform.now_ns())

    def test_without_linux_the_fake_works_and_leading_names_linux(self):
        done = subprocess.run([sys.executable, "-B", "-c", PROGRAM], cwd=Path(__file__).resolve().parents[1],
                              capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.stdout, 2 * "True fake\n", done.stderr)
        self.assertIn("Error: bellwether needs Linux, and this is win32", done.stderr)


if __name__ == "__main__":
    unittest.main()
