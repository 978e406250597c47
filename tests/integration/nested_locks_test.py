#!/usr/bin/env python3
"""Locks inside locks at a drain, in each package, with real daemons. The folder nested/ has the programs."""

import tempfile
from pathlib import Path

import harness
from harness import until
from integration.ends import ways
from integration.waiting.ways import PACKAGES

THREADS = 4


class _Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent / "nested", "Nester"


class _Drain(harness.SteadyCase):
    @classmethod
    def setUpClass(cls):
        cls.programs = _Programs(Path(tempfile.mkdtemp()))

    def start_all(self, host, shape):
        self.place = self.folder()
        return {way: host.spawn(*self.programs.command(way, {}), cwd=self.place, env={
            "ELECTION": way, "SHAPE": shape, "BELLWETHER_RUN_DIR": str(host.run_dir)}) for way in PACKAGES}

    def until_each_says(self, programs, word, count):
        for way, program in programs.items():
            until(lambda: program.output().count(word) >= count, f"{way} says {word} {count} times")

    def test_each_holder_gets_its_inner_lock_and_no_outer_lock_begins(self):
        host = self.host()
        programs = self.start_all(host, "threads")
        self.until_each_says(programs, "holds", THREADS)
        drain = host.spawn("bellwether", "drain", "--timeout", "1h")
        until(lambda: host.status()["draining"], "the drain has begun")
        (self.place / "go").touch()
        self.until_each_says(programs, "books", THREADS)
        self.assertEqual(drain.wait(), 0, drain.output())
        for way, program in programs.items():
            self.assertEqual(program.output().split(), THREADS * ["holds"] + THREADS * ["books"], way)
        host.cli("undrain")
        self.until_each_says(programs, "books", 3 * THREADS)

    def test_tasks_that_begin_each_other_under_locks_let_the_drain_end(self):
        host = self.host()
        programs = self.start_all(host, "chain")
        self.until_each_says(programs, "visits", 4)
        host.cli("drain", "--timeout", "1h")
        visits = max(program.output().count("visits") for program in programs.values())
        host.cli("undrain")
        self.until_each_says(programs, "visits", visits + 1)


class OnAVoter(_Drain):
    def host(self):
        return self.mesh("a b c")["a"]


class OnAWorker(_Drain):
    def host(self):
        worker = self.mesh("a b c", workers=1).worker("w")
        worker.start()
        worker.until_ready()
        return worker


if __name__ == "__main__":
    harness.main()
