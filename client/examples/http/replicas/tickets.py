#!/usr/bin/env python3
"""A service in several replicas: one hands out tickets, and the others send callers to it.

Usage: tickets.py HTTP_SOCK ADDRESS:PORT URL

HTTP_SOCK is the socket of the bellwetherd of this host. The replica listens on ADDRESS:PORT, and callers reach it at
URL. No two tickets are equal, though the replicas share no storage: a ticket is the token of a leadership and a count
within it. It needs the package for Python.
"""

from __future__ import annotations

import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import bellwether

ELECTION = "tickets"


class Counter:
    """Makes tickets while this replica leads."""

    def __init__(self, run_dir: Path, url: str) -> None:
        self.run_dir = run_dir
        self.url = url
        self.lock = threading.Lock()  # Held while a ticket is made, so that a hand-over waits for that.
        self.lead: bellwether.Lead | None = None
        self.count = 0

    def next_ticket(self) -> str | None:
        with self.lock:
            if not self.lead or not self.lead.may_act():
                return None
            self.count += 1
            return f"{self.lead.token}-{self.count}"

    def serve(self, lead: bellwether.Lead) -> None:
        self.use(lead)
        lead.wait()
        self.use(None)

    def use(self, lead: bellwether.Lead | None) -> None:
        with self.lock:
            self.lead, self.count = lead, 0

    def url_of_leader(self) -> str | None:
        try:
            url = bellwether.leader(ELECTION, run_dir=self.run_dir).metadata.get("url")
        except bellwether.Error:
            return None
        return None if url == self.url else url  # It leads no more, or not yet.


def main() -> None:
    http_sock, listen, url = sys.argv[1:]
    address, _, port = listen.rpartition(":")
    counter = Counter(Path(http_sock).parent, url)

    class Caller(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if ticket := counter.next_ticket():
                self.answer(200, ticket)
            elif leader := counter.url_of_leader():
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

    stop = bellwether.stop_at_signals()
    threading.Thread(target=ThreadingHTTPServer((address, int(port)), Caller).serve_forever, daemon=True).start()
    bellwether.lead_service(ELECTION, counter.serve, metadata={"url": url}, run_dir=counter.run_dir, stop=stop)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit((__doc__ or "").strip())
    main()
