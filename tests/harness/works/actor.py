"""Processes that act as the leader, each through another interface: actor.py ROLE ELECTION JOURNAL

They write the beginning and the end of each act to a journal (see job.py). An act that has ended in time was permitted
from its beginning to its end. Any other act gets no end, as a deadline cannot stop a process that stands still in it.
"""

import os
import random
import sys
import time
from collections.abc import Iterator
from typing import Any


def now() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class Actor:
    def __init__(self, election: str, journal: str) -> None:
        self._election, self._journal = election, os.open(journal, os.O_WRONLY | os.O_APPEND)

    def library(self) -> None:
        """Leads over HTTP. It reads the clock first, and then asks whether it may act."""
        import bellwether

        while True:
            with bellwether.lead(self._election) as lead:
                while (begin := now()) and lead.may_act():
                    end = self._act(begin, lead.token)
                    if lead.seconds_left() > 0:
                        self._write("stop", end, lead.token)

    def command(self) -> None:
        """`bellwether run` kills it before its time is over."""
        token = int(os.environ["BELLWETHER_TOKEN"])
        while True:
            self._write("stop", self._act(now(), token), token)

    def follower(self) -> None:
        """Acts on the deadlines of the leader topic."""
        for begin, deadline, token in self._deadlines():
            if (end := self._act(begin, token)) < deadline:
                self._write("stop", end, token)

    def believer(self) -> None:
        """Takes all the time that the leader topic gives."""
        for begin, deadline, token in self._deadlines():
            self._write("start", begin, token)
            self._write("stop", deadline, token)

    def _deadlines(self) -> Iterator[tuple[int, int, int]]:
        """For each deadline that arrives in time: its arrival, the deadline, and the token."""
        import msgpack
        import zmq

        socket: Any = zmq.Context().socket(zmq.SUB)
        socket.connect(f"ipc://{os.environ['BELLWETHER_RUN_DIR']}/leader.sock")
        socket.subscribe(f"leader/{self._election}/")
        while True:
            news = msgpack.unpackb(socket.recv_multipart()[1])
            if news["clock_ns"] <= (arrival := now()) < news.get("valid_until_ns", 0):
                yield arrival, news["valid_until_ns"], news["token"]

    def _act(self, begin: int, token: int) -> int:
        """Returns its end."""
        self._write("start", begin, token)
        time.sleep(random.choice([0.001, 0.01, 0.05]))
        return now()

    def _write(self, word: str, moment: int, token: int) -> None:
        os.write(self._journal, f"{word} {moment} {token} {os.getpid()} {os.environ['HOST']}\n".encode())


if __name__ == "__main__":
    getattr(Actor(*sys.argv[2:]), sys.argv[1])()
