#!/usr/bin/env python3
"""A single active instance in Python, with nothing but pyzmq and msgpack.

Usage: service.py RUN_DIR ELECTION
"""

import os
import signal
import sys
import time

import msgpack
import zmq


def now_ns() -> int:
    return time.clock_gettime_ns(7)  # CLOCK_BOOTTIME. Some builds of Python lack that name.


def main() -> None:
    socket = zmq.Context().socket(zmq.DEALER)
    socket.connect(f"ipc://{sys.argv[1]}/control.sock")

    def say(kind: str, **fields: object) -> None:
        socket.send(msgpack.packb({"v": 1, "type": kind, **fields}))

    stop_signals: list[int] = []  # Not a threading.Event: its set() takes a lock, which can hang a handler.
    for number in signal.SIGTERM, signal.SIGINT:
        signal.signal(number, lambda received, _: stop_signals.append(received))
    token, valid_until_ns, stands, next_word = 0, 0, False, time.monotonic()
    while not stop_signals:
        if time.monotonic() >= next_word:
            say("alive") if stands else say("campaign", election=sys.argv[2])
            stands, next_word = True, time.monotonic() + 1
        socket.poll(50)
        while socket.poll(0):  # All that waits, because a revoke may be behind the messages of a long step.
            heard = msgpack.unpackb(socket.recv())
            kind = heard["type"]
            if kind == "challenge":
                say("answer", nonce=heard["nonce"])
            elif kind == "granted" or kind == "extended" and heard["token"] == token:
                if heard["clock_ns"] <= now_ns():
                    token, valid_until_ns = heard["token"], heard["valid_until_ns"]
            elif kind == "revoke":
                token = 0  # No work is in progress here, because there is only one thread.
                say("revoked", token=heard["token"])
            elif kind == "refused":
                if heard["reason"] not in ("unknown", "leaving", "limit", "silent"):
                    sys.exit(heard["text"])
                # Messages that were sent while the daemon was away have waited for the next daemon, which refuses each
                # of them. So campaign again only after the last refusal.
                token, stands, next_word = 0, False, time.monotonic() + 0.2
        if token and now_ns() < valid_until_ns:
            print(token, os.getpid(), flush=True)  # The work, a short piece at a time, with its token.
    say("resign", status=143)  # A clean stop.
    socket.close(linger=500)  # Milliseconds for that message, in case that no daemon runs.
    socket.context.term()


if __name__ == "__main__":  # A pool of processes imports this file again.
    main()
