"""Each example for Python that leads gets a result from a pool of processes, although the pool imports its file again.

From Python 3.14 on, every pool does that. Under an older Python, the test chooses the same way to start processes.
"""

import harness
from harness import PYTHON, manual
from integration.python_service_test import CONFIG, NEW_PYTHON
from integration.service_examples_test import EXAMPLES
from integration.spring_test import replaced

# Each example prints in its step.
PRINT_WITH_A_POOL = """import builtins, concurrent.futures, multiprocessing, sys
def print(*_, **__):
    context = None if sys.version_info >= (3, 14) else multiprocessing.get_context("forkserver")
    with concurrent.futures.ProcessPoolExecutor(1, context) as pool:
        builtins.print("the pool has answered", pool.submit(abs, -7).result(), flush=True)
"""


class Pools(harness.TestCase):
    def setUp(self):
        self.node, = self.mesh("a", CONFIG)

    def play(self, python, text, *arguments):
        file = self.folder() / "example.py"
        file.write_text(PRINT_WITH_A_POOL + text)
        program = self.node.spawn(python, file, *arguments)
        program.until_says("the pool has answered 7")
        program.stop()  # It must end, too.

    def test_the_examples_of_the_package(self):
        python = NEW_PYTHON if NEW_PYTHON.exists() else PYTHON
        blocks = manual.blocks("client/python/README.md", "python") + manual.blocks("docs/getting-started.md", "python")
        # A server imports its own files, and starts no work by that.
        programs = [text for text in blocks if "print" in text and "lifespan" not in text]
        self.assertEqual(len(programs), 7)
        for text in programs:
            with self.subTest(text):
                self.play(python, text.replace(", 12,", ", 1,"))
        self.play(python, (EXAMPLES / "shards.py").read_text(), "orders", "1")

    def test_the_examples_without_the_package(self):
        """Only the Python of the tests has the modules for ZeroMQ."""
        quick_start, = manual.blocks("docs/sessions.md", "python")
        self.play(PYTHON, replaced(quick_start, "/run/bellwether/demo/a", str(self.node.run_dir)))
        self.play(PYTHON, (EXAMPLES / "service.py").read_text(), self.node.run_dir, "jobs")
        self.play(PYTHON, (EXAMPLES / "http/lead.py").read_text(), self.node.run_dir / "http.sock")


if __name__ == "__main__":
    harness.main()
