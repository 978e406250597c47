#!/usr/bin/env python3
"""A service in several replicas: one hands out tickets, and the others send callers to it.

Usage: tickets.py HTTP_SOCK ADDRESS:PORT URL

HTTP_SOCK is the socket of the bellwetherd of this host. The replica listens on ADDRESS:PORT, and callers reach it at
URL. No two tickets are equal, though the replicas share no storage: a ticket is the token of a leadership and a count
within it.
"""

from __future__ import annotations

import json
import sys
import threading
import time
from http.client import HTTPConnection, HTTPException, HTTPResponse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socket import AF_UNIX, socket

ELECTION = "tickets"


def ask(http_sock: str, method: str, path: str, body: str = "") -> HTTPResponse:
    node = HTTPConnection("localhost")
    node.sock = socket(AF_UNIX)
    node.sock.settimeout(5)  # The node writes at least one line per second.
    node.sock.connect(http_sock)
    node.request(method, path, body)
    return node.getresponse()


class Leadership:
    """What this replica may do now."""

    def __init__(self, http_sock: str, url: str) -> None:
        self.http_sock = http_sock
        self.url = url
        self.secret = ""  # Proves to the node that `stopped` comes from this replica.
        self.lock = threading.Lock()  # Held while a ticket is made, so that `revoke` waits for that.
        self.token = self.valid_from = self.valid_until = self.count = 0

    def next_ticket(self) -> str | None:
        with self.lock:
            now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
            if not self.token or not self.valid_from <= now < self.valid_until:
                return None
            self.count += 1
            return f"{self.token}-{self.count}"

    def stand(self) -> None:
        """Is a candidate for ever, also after a restart of the node."""
        while True:
            try:
                for line in ask(self.http_sock, "POST", f"/lead/{ELECTION}", json.dumps({"url": self.url})):
                    self.hear(json.loads(line))
            except (OSError, HTTPException, ValueError) as error:
                print("no answer from the node:", error, file=sys.stderr)
            self.stop()
            time.sleep(0.5)

    def stop(self) -> None:
        with self.lock:
            self.token = 0

    def hear(self, news: dict[str, int | str]) -> None:
        event = news.get("event")
        if event == "joined":
            self.secret = str(news.get("secret", ""))
        elif event == "granted" or event == "extended" and news["token"] == self.token:
            with self.lock:
                if event == "granted":
                    self.token, self.count = int(news["token"]), 0
                self.valid_from, self.valid_until = int(news["clock_ns"]), int(news["valid_until_ns"])
        elif event == "revoke":
            self.stop()  # First stop, then say so.
            ask(self.http_sock, "POST", f"/lead/{ELECTION}/stopped?token={news['token']}&secret={self.secret}")
        elif event == "lost" or "error" in news:
            print("not a candidate now:", news.get("text", news.get("error")), file=sys.stderr)

    def url_of_leader(self) -> str | None:
        try:
            url = json.load(ask(self.http_sock, "GET", f"/elections/{ELECTION}"))["metadata"].get("url")
        except (OSError, HTTPException, ValueError):
            return None
        return None if url == self.url else url  # It leads no more, or not yet.


def main() -> None:
    http_sock, listen, url = sys.argv[1:]
    address, _, port = listen.rpartition(":")
    leadership = Leadership(http_sock, url)

    class Caller(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if ticket := leadership.next_ticket():
                self.answer(200, ticket)
            elif leader := leadership.url_of_leader():
                self.answer(307, f"ask {leader}", {"Location": leader + self.path})
            else:
                self.answer(503, "no replica leads at the moment", {"Retry-After": "1"})

        def answer(self, status: int, text: str, headers: dict[str, str] | None = None) -> None:
            body = f"{text}\n".encode()
            self.send_response(status)
            for name, value in {"Content-Length": str(len(body)), **(headers or {})}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

    threading.Thread(target=leadership.stand, daemon=True).start()
    ThreadingHTTPServer((address, int(port)), Caller).serve_forever()


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit((__doc__ or "").strip())
    main()
