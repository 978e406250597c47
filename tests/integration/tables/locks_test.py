"""The lock of each package keeps each promise, on a voter and on a worker. The folder ../locks/ has the table.

The cells run side by side on one mesh. BELLWETHER_CELLS chooses some by a regular expression, such as `Go_stuck`.
BELLWETHER_NETWORK=patient gives the mesh that timing of `bellwether init`.
"""

import os
import re
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import harness
from integration.locks import table
from integration.locks.calls import Programs, Scene
from integration.locks.hosts import Hosts


def chosen(cells):
    return [cell for cell in cells if re.search(os.environ.get("BELLWETHER_CELLS", ""), cell.name)]


class _Cells(harness.TestCase):
    def set_up(self, cells):
        self.assertTrue(chosen(cells), "BELLWETHER_CELLS matches no cell")
        self.programs = Programs(self.folder())
        self.hosts = Hosts(self)

    def play(self, cell, barrier):
        """Returns what has gone wrong."""
        scene = Scene(cell, self.hosts, self.programs, self.folder(), barrier)
        try:
            with closing(scene):
                cell.story(scene)
        except Exception:
            barrier.abort()
            return f"--- {cell.name}: {traceback.format_exc(limit=4)}{scene.record.file.read_text()[-1500:]}\n"
        return ""

    def play_all(self, cells, at_once=10):
        cells = chosen(cells)
        barrier = threading.Barrier(len(cells) or 1, timeout=300)
        with ThreadPoolExecutor(at_once) as threads:
            plays = [threads.submit(self.play, cell, barrier) for cell in cells]
        if faults := "".join(each.result() for each in plays):
            self.fail("\n" + faults)


class Table(_Cells):
    def test_all_cells(self):
        self.set_up(table.TABLE)
        self.play_all(table.QUICK, at_once=1)
        self.play_all(table.ASLEEP + table.ORDINARY, at_once=len(table.ASLEEP) + 6)
        for host in self.hosts.all:
            # A mesh with a hundred names has that hint, whatever the work does.
            self.assertEqual([each for each in host.findings() if each["code"] != "large_heartbeat"], [])
            host.cli("status", "--check")
        self.play_all(table.ENDS)
        for row in table.OF_HOSTS:
            self.hosts.until_ready()
            self.play_all(row, at_once=len(row))  # They wait for each other.


if __name__ == "__main__":
    harness.main()
