#!/usr/bin/env python3
"""Each package gives the reason `held` for a timeout at a busy lock, also between two holders."""

import re
import subprocess
import tempfile
import time
from pathlib import Path

import harness
from harness import until
from integration.clients.fake import order
from integration.locks.calls import Programs
from integration.locks.table import HELD

WAYS = ("Python", "Go", "Node", "Java", "Cpp")
TRIES = 3  # The best try counts, because the host may stall.


def results(*programs):
    return [result for program in programs for result in re.findall(r"(?m)^call\d+ \d+ gives (.*)\n", program.output())]


class BusyLock(harness.SteadyCase):
    @classmethod
    def setUpClass(cls):
        cls.programs = Programs(Path(tempfile.mkdtemp()))

    def start(self, node, way):
        return node.spawn(*self.programs.command(way, {}), stdin=subprocess.PIPE,
                          env={"BELLWETHER_RUN_DIR": str(node.run_dir), "PYTHONPATH": ""})

    def timeouts_of_a_rush(self, mesh, way, calls=80):
        """A call holds the lock for 50 ms, and each host asks twenty times a second."""
        programs = [self.start(node, way) for node in mesh]
        for program in programs:
            order(program, f"call0 return\ncall0 lock {way}")
            program.until_says("gives result")
        for call in range(1, calls + 1):
            for program in programs:
                order(program, f"call{call} return\ncall{call} lock {way} timeout=1000")
                time.sleep(0.017)
        until(lambda: len(results(*programs)) == len(programs) * (calls + 1), "all calls have ended")
        for program in programs:
            program.kill()
        return [result for result in results(*programs) if result.startswith("timeout")]

    def test_at_most_one_timeout_in_fifty_lacks_the_reason(self):
        mesh = self.mesh("a b c")

        def is_right(way):
            timeouts = self.timeouts_of_a_rush(mesh, way)
            others = [each for each in timeouts if not re.match(rf"timeout \(held\).*{HELD}", each)]
            print(f"{way}: {len(others)} of {len(timeouts)} timeouts do not name the holder: {set(others)}")
            return len(timeouts) >= 50 and 50 * len(others) <= len(timeouts)

        self.assertEqual([way for way in WAYS if not any(is_right(way) for _ in range(TRIES))], [])

    def test_the_reason_ends_when_the_lock_has_long_been_free(self):
        """A voter with the priority 0 never grants the lock, so its call waits on beside a free lock."""
        mesh = a, b = self.mesh("a b", start=False)
        b.settings["priority"] = 0
        mesh.give(mesh.file())
        mesh.boot()
        for way in WAYS:
            holder, waiter = self.start(a, way), self.start(b, way)
            order(holder, f"call0 lock {way}")
            holder.until_says("begins")
            until(lambda: b.election(way).get("leader") == "a", "the other host knows of the holder")
            order(waiter, f"call0 lock {way} timeout=1000")
            self.assertRegex(until(lambda: results(waiter), "it gives up")[0], r"^timeout \(held\)")
            order(waiter, f"call1 lock {way} timeout=6000")
            until(lambda: b.election(way).get("sessions"), "the call waits")
            order(holder, "call0 return")
            timeout = until(lambda: results(waiter)[1:], "it gives up again")[0]
            self.assertRegex(timeout, r"^timeout \(\)")
            self.assertNotIn(HELD, timeout)


if __name__ == "__main__":
    harness.main()
