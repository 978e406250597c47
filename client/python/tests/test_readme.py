import os
import subprocess
import sys
import unittest
from pathlib import Path

from bellwether.testing import FakeNode
from tests import PATIENCE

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

    def test_the_lock_runs_its_block_once(self):
        blocks = (FOLDER / "README.md").read_text("utf-8").split("```python\n")[1:]
        program, = (code for block in blocks if "bellwether.lock(" in (code := block.split("```")[0]))
        with FakeNode() as node:
            environment = {**os.environ, "BELLWETHER_RUN_DIR": str(node.run_dir), "PYTHONPATH": str(FOLDER)}
            with subprocess.Popen([sys.executable, "-Bc", program], env=environment, text=True,
                                  stdout=subprocess.PIPE) as call:
                token = node.grant()
                self.assertEqual(call.communicate(timeout=PATIENCE)[0], f"the migration, with token {token}\n")
            self.assertEqual((call.returncode, node.has_stopped(token)), (0, True))


if __name__ == "__main__":
    unittest.main()
