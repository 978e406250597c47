"""Clients that exit within 1 ms of their request: hasty_clients.py RUN_DIR SEED COUNT

Each is a process of its own, and is reaped at once, so its entry in /proc vanishes while the daemon looks at it. They
write the frames of ZeroMQ by hand, because its library would send them later.
"""

import os
import random
import socket
import sys
import time
import traceback
from collections.abc import Callable
from functools import partial
from typing import Any

import msgpack


def connect(name: str) -> socket.socket:
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(name)
    return connection


def send_frame(connection: socket.socket, body: bytes, flags: int = 0) -> None:
    connection.sendall(bytes([flags, len(body)]) + body)


def read_frame(connection: socket.socket) -> bytes:
    is_long = connection.recv(1)[0] & 2
    return connection.recv(int.from_bytes(connection.recv(8 if is_long else 1, socket.MSG_WAITALL)), socket.MSG_WAITALL)


def shake_hands(name: str, kind: bytes) -> socket.socket:
    connection = connect(name)
    connection.sendall((b"\xff" + bytes(8) + b"\x7f\3\0NULL").ljust(64, b"\0"))
    connection.recv(64, socket.MSG_WAITALL)
    read_frame(connection)
    send_frame(connection, b"\5READY\x0bSocket-Type" + len(kind).to_bytes(4) + kind, flags=4)
    return connection


def say(connection: socket.socket, kind: str, **fields: Any) -> socket.socket:
    send_frame(connection, msgpack.packb({"v": 1, "type": kind, **fields}))
    return connection


def ask(kind: str, **fields: Any) -> socket.socket:
    return say(shake_hands("control.sock", b"DEALER"), kind, **fields)


def join() -> socket.socket:
    connection = ask("campaign", election="hasty")
    return say(connection, "answer", nonce=msgpack.unpackb(read_frame(connection))["nonce"])


def name_a_process() -> socket.socket:
    return say(join(), "holds", pid=os.getpid())


def subscribe() -> socket.socket:
    connection = shake_hands("leader.sock", b"SUB")
    send_frame(connection, b"\1view/")
    return connection


def write(name: str, text: str) -> socket.socket:
    connection = connect(name)
    connection.sendall(text.encode())
    return connection


def http(request: str) -> socket.socket:
    return write("http.sock", f"{request} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n")


Client = Callable[[], socket.socket]
CANDIDATES: list[Client] = [
    partial(ask, "campaign", election="hasty"), join, name_a_process,
    *(partial(http, f"POST /lead/{work}") for work in ("hasty", "hasty_set?shards=8", "hasty_job?once_per=1s"))]
OTHERS: list[Client] = [
    subscribe, partial(write, "kill.sock", "hasty 1\n"), partial(ask, "status"), partial(ask, "history"),
    *(partial(http, f"GET {path}") for path in ("/events/hasty", "/mesh", "/history", "/ready"))]


def live(client: Client, seconds: float) -> None:
    try:
        with client():
            time.sleep(seconds)
            os._exit(0)
    finally:
        traceback.print_exc()
        os._exit(1)


def main(run_dir: str, seed: str, count: str) -> None:
    os.chdir(run_dir)
    dice = random.Random(seed)
    for number in range(int(count)):
        client, seconds = dice.choice(4 * CANDIDATES + OTHERS), dice.random() ** 2 / 1200
        if os.fork() == 0:
            live(client, seconds)
        if os.wait()[1] != 0:
            sys.exit(f"client {number} could not make its request")
        time.sleep(0.01)  # A daemon that lags behind would see only clients that are long gone.


if __name__ == "__main__":
    main(*sys.argv[1:])
