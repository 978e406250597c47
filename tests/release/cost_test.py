"""The static programs beside etcd and the programs of the package, measured as tools/compare.py does. See run.sh."""

import statistics
from argparse import Namespace
from contextlib import ExitStack

import harness

import compare  # harness makes tools/ importable.

PROGRAMS = {"static": harness.BIN, "package": harness.ROOT / "build/package/bin"}
TURNS = 3
NOISE = 1.1  # Between two runs of the same programs on a quiet host.


class Cost(harness.TestCase):
    def measure(self, name):
        options = Namespace(fast=False, rounds=6, seconds=15)
        with ExitStack() as stack:
            if name == "etcd":
                return compare.measure_etcd(stack, self.folder(), options)
            options.bellwether = PROGRAMS[name] / "bellwether"
            return compare.measure_bellwether(stack, self.folder(), options)

    def test_it_needs_a_third_of_the_memory_of_etcd_and_is_no_slower_than_the_package(self):
        runs = {name: [] for name in [*PROGRAMS, "etcd"]}
        for name in [*PROGRAMS] * TURNS + ["etcd"]:  # In turns, so that a change of the load hits both.
            runs[name].append(self.measure(name))
        medians = {name: {key: statistics.median(run[key] for run in each) for key in each[0]}
                   for name, each in runs.items()}
        for name, figures in medians.items():
            print("\n{:8} failover {crash:5.0f} ms, idle {idle:.2f} s/min, {memory:4.1f} MB".format(name, **figures))
        static, package, etcd = medians.values()
        self.assertLessEqual(static["memory"] / etcd["memory"], 0.35)
        self.assertLessEqual(static["crash"], NOISE * package["crash"])
        self.assertLessEqual(static["idle"], NOISE * package["idle"])


if __name__ == "__main__":
    harness.main()
