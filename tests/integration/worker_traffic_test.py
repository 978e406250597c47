"""tools/worker_traffic.py measures what docs/networks.md states. Only the lease of `patient` bears a busy host."""

import re

import harness
from harness import BIN, ROOT
from lab.network import require_namespaces
from lab.process import Failure


class WorkerTraffic(harness.TestCase):
    def test_the_figures_of_the_page_are_measured(self):
        try:
            require_namespaces()
        except Failure as failure:
            self.skipTest(f"it {failure}")
        row = re.search(r"(?m)^\| `patient` \| (\d+) GB \| (\d+) GB \|$", (ROOT / "docs/networks.md").read_text())
        said = harness.run(ROOT / "tools/worker_traffic.py", "--bellwether", BIN / "bellwether", "--network", "patient",
                           "--seconds", 10, timeout=400).out
        for worker, stated in zip(("that runs a service", "without work"), map(int, row.groups())):
            measured = int(re.search(rf"a worker {worker} .* (\d+) GB in 30 days", said)[1])
            self.assertAlmostEqual(measured, stated, delta=stated / 2, msg=said)


if __name__ == "__main__":
    harness.main()
