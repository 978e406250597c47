"""A fake node to test programs that lead or follow. It has no mesh, and does what the test tells it to do.

    with FakeNode() as node:
        start_my_service(run_dir=node.run_dir)  # Or set BELLWETHER_RUN_DIR.
        token = node.grant()
        ...
        node.revoke()
        node.await_stopped(token)
"""

from __future__ import annotations

import contextlib
import json
import secrets
import socket
import socketserver
import tempfile
import threading
import time
from collections.abc import Callable, Mapping
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

PATIENCE = 5.0  # Seconds that a test waits for the program.


class FakeNode:
    """Any thread may call its functions. It knows one election, whatever the program calls it.

    It speaks to the process that asked last to lead. Deadlines are in seconds from now. Each call of once() has a slot
    of its own, which begins with the call.
    """

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="bellwether-")
        self.run_dir = Path(self._folder.name)
        self.metadata: Mapping[str, Any] = {}  # Of the process that asked last to lead.
        self._changed = threading.Condition()
        self._candidates: list[_Request] = []
        self._watchers: list[_Request] = []
        self._news: dict[str, Any] = {}
        self._token = 1000
        self._held = 0  # The token that a process may act with.
        self._holder: _Request | None = None
        self._is_revoked = False
        self._secret = secrets.token_hex(16)
        self._started: set[int] = set()
        self._stopped: dict[int, int | None] = {}  # For each token, the status of its job.
        self._server: _Server | None = None
        self.announce(None, reason="unknown")
        self.appear()

    def __enter__(self) -> FakeNode:
        return self

    def __exit__(self, *_: object) -> None:
        self.vanish()
        self._folder.cleanup()

    def grant(self, seconds: float = 60) -> int:
        """Waits until a process wants to lead, and lets it. Returns the token."""
        with self._changed:
            self._await(lambda: bool(self._candidates), "no process wants to lead")
            self._token += 1
            self._held, self._holder, self._is_revoked = self._token, self._candidates[-1], False
            self._say("granted", **_lease(seconds))
            self.announce("fake", is_leader=True, token=self._token, reason="elected", metadata=self.metadata)
            return self._token

    def extend(self, seconds: float = 60) -> None:
        """Moves the deadline of the last grant."""
        self._say("extended", **_lease(seconds))

    def revoke(self, seconds: float = 60, reason: str = "stepdown") -> None:
        """Asks the process to stop. As with a real node, the process may finish what it has begun."""
        self._is_revoked = True
        self._say("revoke", reason=reason, deadline_ns=_lease(seconds)["valid_until_ns"])

    def lose(self, reason: str = "unknown", text: str = "this node knows no session of this connection") -> None:
        """Ends the session of the process, which must stop at once."""
        with self._changed:
            self._await(lambda: bool(self._candidates), "no process wants to lead")
            self._say("lost", reason=reason, text=text)
            self._drop(self._candidates[-1])

    def skip(self) -> None:
        """Tells a call of once() that the job of its slot has started on another host."""
        self.lose("done", "the job of this slot has started on another host")

    def await_stopped(self, token: int) -> None:
        """Waits until the process says that it has stopped acting with this token."""
        with self._changed:
            self._await(lambda: token in self._stopped, f"no process has stopped acting with token {token}")

    def has_stopped(self, token: int) -> bool:
        return token in self._stopped

    def has_started(self, token: int) -> bool:
        """Whether a call of once() has begun its job with this token."""
        return token in self._started

    def status(self, token: int) -> int | None:
        """How the job of a call of once() has ended: 0 for success, None if it did not say."""
        return self._stopped.get(token)

    def announce(self, leader: str | None, *, is_leader: bool = False, token: int = 0, reason: str = "elected",
                 metadata: Mapping[str, Any] | None = None) -> None:
        """Tells all that ask which node leads."""
        with self._changed:
            self._news = {"leader": leader, "is_leader": is_leader, "token": token, "reason": reason,
                          "metadata": dict(metadata or {})}
            for watcher in self._watchers:
                watcher.write(self._event())

    def vanish(self) -> None:
        """Ends like a daemon that was killed."""
        if self._server is None:
            return
        self._server.shutdown()
        self._server.server_close()
        self._server = None
        with self._changed:
            for request in self._candidates + self._watchers:
                request.hang_up()
            self._await(lambda: not self._candidates + self._watchers, "a connection does not end")

    def appear(self) -> None:
        """Starts again after vanish()."""
        path = self.run_dir / "http.sock"
        path.unlink(missing_ok=True)
        self._server = _Server(str(path), self)
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def _await(self, condition: Callable[[], bool], complaint: str) -> None:
        if not self._changed.wait_for(condition, PATIENCE):
            raise TimeoutError(f"{complaint} within {PATIENCE:.0f} s")

    def _say(self, event: str, **fields: object) -> None:
        with self._changed:
            if self._candidates:
                self._candidates[-1].write(_line(event=event, token=self._token, **fields))

    def _drop(self, candidate: _Request) -> None:
        """Forgets it at once, so that the next grant() waits for a new session."""
        candidate.hang_up()
        self._forget(candidate, self._candidates)

    def _event(self) -> str:
        return f"event: leader\ndata: {json.dumps(self._news)}\n\n"

    # What a program asks.

    def _lead(self, request: _Request, query: Mapping[str, str], metadata: Mapping[str, Any]) -> None:
        slot = {"slot": int(query.get("time", time.time()))} if "once_per" in query else {}
        with self._changed:
            if request.server is not self._server:
                return  # It was accepted just before vanish().
            self.metadata = metadata
            self._candidates.append(request)
            request.reply(_line(event="joined", session=1, secret=self._secret, **slot))
            self._changed.notify_all()
        request.await_end('{"event": "alive"}\n')
        self._forget(request, self._candidates)

    def _follow(self, request: _Request) -> None:
        with self._changed:
            if request.server is not self._server:
                return
            self._watchers.append(request)
            request.reply(self._event())
        request.await_end(":\n\n")
        self._forget(request, self._watchers)

    def _forget(self, request: _Request, requests: list[_Request]) -> None:
        with self._changed:
            if request in requests:
                requests.remove(request)
            self._changed.notify_all()

    def _start(self, request: _Request, query: Mapping[str, str]) -> None:
        self._started.add(int(query["token"]))
        request.reply(_line(started=int(query["token"])))

    def _stop(self, request: _Request, query: Mapping[str, str]) -> None:
        token = int(query["token"])
        with self._changed:
            if token != self._held:
                request.reply(_line(error="no process leads here with this token"), 404)
                return
            self._held = 0
            self._stopped[token] = int(query["status"]) if "status" in query else None
            self._changed.notify_all()
            self.announce(None, reason="session_ended")
            request.reply(_line(stopped=token))
            if self._holder and not self._is_revoked:
                self._drop(self._holder)


class _Server(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    daemon_threads = True

    def __init__(self, path: str, node: FakeNode) -> None:
        super().__init__(path, _Request)
        self.node = node


class _Request(BaseHTTPRequestHandler):
    server: _Server

    def do_GET(self) -> None:
        if self.path.startswith("/events/"):
            self.server.node._follow(self)
        else:
            self.reply(_line(**self.server.node._news))

    def do_POST(self) -> None:
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        query = dict(parse_qsl(url.query))
        if "token" not in query:
            self.server.node._lead(self, query, json.loads(body or b"{}"))
        elif url.path.endswith("/started"):
            self.server.node._start(self, query)
        else:
            self.server.node._stop(self, query)

    def reply(self, text: str, status: int = 200) -> None:
        with contextlib.suppress(OSError):  # The program may have gone.
            self.send_response(status)
            self.end_headers()
            self.write(text)

    def write(self, text: str) -> None:
        with contextlib.suppress(OSError):
            self.wfile.write(text.encode())

    def await_end(self, sign_of_life: str) -> None:
        self.connection.settimeout(1)
        while True:
            try:
                self.connection.recv(1)
                return
            except socket.timeout:
                self.write(sign_of_life)
            except OSError:
                return

    def hang_up(self) -> None:
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)

    def log_message(self, *_: object) -> None:
        pass


def _line(**fields: object) -> str:
    return json.dumps(fields) + "\n"


def _lease(seconds: float) -> dict[str, int]:
    now, monotonic, span = time.clock_gettime_ns(time.CLOCK_BOOTTIME), time.monotonic_ns(), int(seconds * 1e9)
    return {"clock_ns": now, "valid_until_ns": now + span,
            "monotonic_clock_ns": monotonic, "monotonic_valid_until_ns": monotonic + span}
