"""HTTP over a Unix socket or a port of this host."""

import json
import socket
import threading
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException, HTTPMessage
from pathlib import Path
from typing import Any, NamedTuple

from .waiting import PATIENCE, until

Place = Path | int  # A Unix socket, or a port of 127.0.0.1.
Headers = dict[str, str] | None


class Response(NamedTuple):
    status: int
    headers: HTTPMessage
    text: str

    @property
    def json(self) -> Any:
        return json.loads(self.text)


class _Connection(HTTPConnection):
    def __init__(self, place: Place) -> None:
        super().__init__("localhost")
        self.place = place

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_INET if isinstance(self.place, int) else socket.AF_UNIX)
        self.sock.connect(("127.0.0.1", self.place) if isinstance(self.place, int) else str(self.place))
        self.sock.settimeout(PATIENCE)


def request(place: Place, path: str, method: str = "GET", body: str | None = None, headers: Headers = None) -> Response:
    with closing(_Connection(place)) as connection:
        connection.request(method, path, body and body.encode(), headers or {})
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read().decode())


class Stream:
    """The answer to `POST /lead` or `GET /events`. A thread collects its JSON in `events`."""

    def __init__(self, place: Place, path: str, method: str, body: str | None = None, headers: Headers = None) -> None:
        self.events: list[dict[str, Any]] = []
        self._connection = _Connection(place)
        self._connection.request(method, path, body and body.encode(), headers or {})
        self._socket = self._connection.sock.dup()
        self._response = self._connection.getresponse()
        self.status = self._response.status
        self._thread = threading.Thread(target=self._read, daemon=True)
        self._thread.start()

    def named(self, event: str) -> list[dict[str, Any]]:
        return [each for each in self.events if each.get("event") == event]

    def until(self, event: str, count: int = 1) -> dict[str, Any]:
        """Waits for the first event of this name, or the second, and so on."""
        return until(lambda: self.named(event)[count - 1:], f"the stream has {count} of {event!r}")[0]

    def close(self) -> None:
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)
        self._thread.join()
        self._socket.close()

    def _read(self) -> None:
        with closing(self._connection), self._response, suppress(OSError, HTTPException):
            for line in self._response:
                if line.startswith((b"{", b"data: {")):
                    self.events.append(json.loads(line.removeprefix(b"data: ")))
