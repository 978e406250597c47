import os
import subprocess
import sys
import unittest
from pathlib import Path

from bellwether.testing import FakeNode

FOLDER = Path(__file__).resolve().parents[1]


class ReadmeTest(unittest.TestCase):
    def test_the_service_leads_again_after_a_revoke_and_a_restart(self):
        program = (FOLDER / "README.md").read_text("utf-8").split("```python\n")[1].split("```")[0]
        with FakeNode() as node:
            environment = {**os.environ, "BELLWETHER_RUN_DIR": str(node.run_dir), "PYTHONPATH": str(FOLDER)}
            service = subprocess.Popen([sys.executable, "-u", "-c", program], env=environment, text=True,
                                       stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
            try:
                for _ in range(2):
                    token = node.grant()
                    self.assertTrue(any(str(token) in line for line in service.stdout))
                    node.revoke()
                    node.await_stopped(token)
                    node.vanish()
                    node.appear()
            finally:
                service.kill()
                service.communicate()


if __name__ == "__main__":
    unittest.main()
