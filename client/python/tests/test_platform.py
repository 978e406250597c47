import subprocess
import sys
import unittest
from pathlib import Path

from tests import PATIENCE

# Takes away what macOS or Windows lack. The standard library is loaded first, as it would look for their modules.
PROGRAM = """
import asyncio, http.server, os, socket, socketserver, sys, tempfile, threading, time
del time.CLOCK_BOOTTIME, time.clock_gettime_ns, os.geteuid, socket.AF_UNIX, socketserver.UnixStreamServer
sys.platform = "win32"

import bellwether
from bellwether import testing

testing.PATIENCE = 60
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
    def test_without_linux_the_fake_works_and_leading_names_linux(self):
        done = subprocess.run([sys.executable, "-B", "-c", PROGRAM], cwd=Path(__file__).resolve().parents[1],
                              capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.stdout, 2 * "True fake\n", done.stderr)
        self.assertIn("Error: bellwether needs Linux, and this is win32", done.stderr)


if __name__ == "__main__":
    unittest.main()
