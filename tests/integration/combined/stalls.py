"""Measures when the mesh is slow by itself, as on a host that stalls or whose disk is busy."""

import threading
import time
from contextlib import closing

import harness

PAUSE, SLOW = 0.2, 0.7  # Seconds between two locks, and for a round that counts as a stall.


class Stalls:
    """Takes a free lock again and again. The time in which even that is slow does not count against a program."""

    def __init__(self, host):
        self._socket = host.run_dir / "http.sock"
        self._stalls, self._is_closed = [], threading.Event()
        self._watcher = threading.Thread(target=self._watch, daemon=True)
        self._watcher.start()

    def _watch(self):
        before = time.time()
        while not self._is_closed.wait(PAUSE):
            self._take_lock()
            if (now := time.time()) - before > SLOW:
                self._stalls.append((before, now))
            before = now

    def _take_lock(self):
        with closing(harness.Stream(self._socket, "/lead/probe?lock=1", "POST")) as stream:
            query = f"secret={stream.until('joined')['secret']}&token={stream.until('granted')['token']}"
            harness.request(self._socket, f"/lead/probe/stopped?{query}", "POST")

    def between(self, begin, end):
        return sum(max(0, min(end, last) - max(begin, first)) for first, last in self._stalls)

    def close(self):
        self._is_closed.set()
        self._watcher.join()
