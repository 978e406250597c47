#!/usr/bin/python3
"""Gives out rising tickets for each key. Any replica takes a request, and forwards it to the owner of the key.

Usage: router.py HOST:PORT

The other replicas must reach this one at HOST:PORT. It needs the package for Python. `POST /KEY` is answered by a line
with the token of the owner, a number that rises under that token, and the address of the owner.
"""

from __future__ import annotations

import http.client
import itertools
import sys
import threading
import time
import zlib
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import bellwether

SHARDS = 12
PATIENCE = 10  # Seconds for one request. That must outlast a failover.
ATTEMPT = 1  # Seconds for one attempt. An owner that is cut off does not even refuse.

owned: dict[int, tuple[bellwether.Shard, Iterator[int]]] = {}


def own(lead: bellwether.Shard) -> None:
    owned[lead.shard] = lead, itertools.count(1)
    lead.wait()
    del owned[lead.shard]


def answer_here(shard: int) -> str | None:
    if state := owned.get(shard):
        lead, numbers = state
        number = next(numbers)
        if lead.may_act():  # After the number is drawn: so it was drawn before the next owner began.
            return f"{lead.token} {number} {sys.argv[1]}\n"
    return None


def ask_owner(shard: int, path: str) -> str | None:
    try:
        address = bellwether.owner("tickets", shard, wait=ATTEMPT).metadata["address"]
        connection = http.client.HTTPConnection(address, timeout=ATTEMPT)
        try:
            connection.request("POST", path, headers={"X-Forwarded-By": sys.argv[1]})
            response = connection.getresponse()
            return response.read().decode() if response.status == 200 else None
        finally:
            connection.close()
    except (KeyError, OSError, http.client.HTTPException, bellwether.Error):
        return None


class Request(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        shard = zlib.crc32(self.path.encode()) % SHARDS  # Not hash(), which differs between processes.
        give_up_at = time.monotonic() + PATIENCE
        ticket = answer_here(shard)
        # Only the first replica forwards. In a hand-over, two may take each other for the owner.
        while not ticket and "X-Forwarded-By" not in self.headers and time.monotonic() < give_up_at:
            if not (ticket := ask_owner(shard, self.path) or answer_here(shard)):
                time.sleep(0.05)
        self.send_response(200 if ticket else 503)
        self.end_headers()
        self.wfile.write((ticket or "the owner of this key cannot be reached\n").encode())


if __name__ == "__main__":
    if len(sys.argv) != 2 or not (port := sys.argv[1].rpartition(":")[2]).isdigit():
        sys.exit(__doc__)
    stop = bellwether.stop_at_signals()
    threading.Thread(target=ThreadingHTTPServer(("", int(port)), Request).serve_forever, daemon=True).start()
    bellwether.lead_shards("tickets", SHARDS, own, metadata={"address": sys.argv[1]}, stop=stop)
