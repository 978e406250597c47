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
from urllib.parse import parse_qsl, unquote, urlsplit

from bellwether import _platform
from bellwether._fake_locks import Call, Locks
from bellwether._refusals import FINAL_REASONS, refusal_of

PATIENCE = 5.0  # Seconds that a test waits for the program.
LEASE = 60.0
CLEAN_STOP = "143"  # It is no result of the work, so a test sees no status.


class FakeNode:
    """Any thread may call its functions. It knows one election, whatever the program calls it.

    It speaks to the process that asked last to lead. Deadlines are in seconds from now. Each call of once() has a slot
    of its own, which begins with the call. For lead_shards(), name the `shard`. It works on macOS and Windows, too.
    Like a daemon, it refuses a bad name, a bad period, and a fraction in the metadata.

    Calls of lock() get their turns in the order in which they have asked, one for each grant(). While one of them holds
    its lock, the node speaks to that call, and tells the other calls for that name that the lock is held. After
    announce("b") it tells all calls so, as if the host b held their locks.
    """

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="bellwether-")
        self.run_dir = Path(self._folder.name)
        self.metadata: Mapping[str, Any] = {}  # Of the process that asked last to lead.
        self._changed = threading.Condition()
        self._candidates: list[_Request] = []
        self._watchers: list[_Request] = []
        self._locks = Locks()
        self._news: dict[int | None, dict[str, Any]] = {}  # For each shard, and for the election.
        self._token = 1000
        self._tokens: dict[int | None, int] = {}  # The last one of each shard, and of the election.
        self._held: dict[int | None, int] = {}  # Those that a process may act with.
        self._holder: _Request | None = None
        self._is_revoked = False
        self._secrets: dict[int, str] = {}  # For each token, that of the session which got it.
        self._started: set[int] = set()
        self._stopped: dict[int, int | None] = {}  # For each token, the status of its job.
        self._stuck: set[int] = set()
        self._refused = ""  # For a test that waits in vain, while its program has swallowed the error.
        self._server: _Server | None = None
        self.announce(None, reason="unknown")
        self.appear()

    def __enter__(self) -> FakeNode:
        return self

    def __exit__(self, *_: object) -> None:
        self.vanish()
        self._folder.cleanup()

    def grant(self, seconds: float | None = None, *, shard: int | None = None) -> int:
        """Waits until a process wants to lead, or until a call waits for a free lock, and lets it. Returns the token.

        The process reports a shard that has failed, or work that is stuck, when its deadline has passed. Without
        `seconds` that deadline is a minute away, and the process reports at once.
        """
        with self._changed:
            self._await(lambda: bool(self._next()), "no process wants to lead")
            chosen = self._next()[0]
            if shard not in (range(chosen.shards) if chosen.shards else [None]):
                raise ValueError(f"the process stands for {chosen.shards or 'no'} shards, so shard={shard} does not "
                                 "fit")
            self._token += 1
            self._tokens[shard] = self._token
            self._secrets[self._token] = chosen.secret
            if chosen.lock:
                chosen.lock.token = self._token
            else:
                self._held[shard], self._holder, self._is_revoked = self._token, chosen, False
            chosen.write(_line(event="granted", token=self._token, **_named(shard),
                               **_lease(LEASE if seconds is None else seconds), nominal=seconds is None))
            self.announce("fake", is_leader=True, token=self._token, metadata=chosen.metadata, shard=shard)
            return self._token

    def extend(self, seconds: float = LEASE, *, shard: int | None = None) -> None:
        """Moves the deadline of the last grant. With shards it moves those of all, unless one is named."""
        with self._changed:
            shards = [each for each in self._held if each is not None and shard in (None, each)]
            self._say("extended", **({"shards": shards} if self._holder and self._holder.shards else {}),
                      **_lease(seconds))

    def revoke(self, seconds: float = LEASE, reason: str = "stepdown", *, shard: int | None = None) -> None:
        """Asks the process to stop. As with a real node, the process may finish what it has begun."""
        with self._changed:
            if self._holder and self._holder.shards and (shard is None or shard not in self._tokens):
                raise ValueError("name a shard that was granted, as in revoke(shard=3)")
            self._is_revoked = True
            self._say("revoke", token=self._tokens.get(shard, self._token), reason=reason,
                      deadline_ns=_lease(seconds)["valid_until_ns"], **_named(shard))

    def lose(self, reason: str = "unknown", text: str = "this node knows no session of this connection") -> None:
        """Ends the session of the process, which must stop at once."""
        with self._changed:
            self._await(lambda: bool(self._candidates), "no process wants to lead")
            self._say("lost", reason=reason, text=text, final=reason in FINAL_REASONS)
            self._drop(self._listener())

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
        """How the work with this token has ended: 0 for success, None if it did not say."""
        return self._stopped.get(token)

    def was_stuck(self, token: int) -> bool:
        """Whether the process has given up this token because of `stuck_after`. Its status is 1 then."""
        return token in self._stuck

    def announce(self, leader: str | None, *, is_leader: bool = False, token: int = 0, reason: str = "elected",
                 metadata: Mapping[str, Any] | None = None, shard: int | None = None) -> None:
        """Tells all that ask which node leads, or owns that shard."""
        with self._changed:
            self._news[shard] = {"leader": leader, "is_leader": is_leader, "token": token, "reason": reason,
                                 "metadata": dict(metadata or {})}
            for watcher in self._watchers:
                if self._shard_of(watcher) == shard:
                    watcher.write(self._event(watcher))
            if shard is None:
                self._locks.is_held_elsewhere = leader is not None and not is_leader
                self._locks.tell_waiters()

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
        self._server = _Server(self)
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def _await(self, condition: Callable[[], bool], complaint: str) -> None:
        if not self._changed.wait_for(condition, PATIENCE):
            raise TimeoutError(f"{complaint} within {PATIENCE:.0f} s{self._refused}")

    def _say(self, event: str, **fields: object) -> None:
        with self._changed:
            if self._candidates:
                listener = self._listener()
                listener.write(_line(**{"event": event, "token": listener.lock_token() or self._token, **fields}))

    def _listener(self) -> _Request:
        """The call that got a lock last and still holds it, or else the process that asked last."""
        return max(reversed(self._candidates), key=_Request.lock_token)

    def _next(self) -> list[_Request]:
        """Those that grant() could choose, the best first."""
        return ([each for each in self._candidates if each.lock and self._locks.could_grant(each.lock)]
                or [each for each in self._candidates[-1:] if not each.lock])

    def _drop(self, candidate: _Request) -> None:
        """Forgets it at once, so that the next grant() waits for a new session."""
        candidate.hang_up()
        self._forget(candidate, self._candidates)

    def _shard_of(self, request: _Request) -> int | None:
        """A name such as `orders-3` means a shard only if the test has spoken of that shard."""
        number = request.path.rpartition("-")[2]
        return int(number) if number.isdigit() and int(number) in self._news else None

    def _event(self, watcher: _Request) -> str:
        return f"event: leader\ndata: {json.dumps(self._news[self._shard_of(watcher)])}\n\n"

    # What a program asks.

    def _refuses(self, request: _Request, query: Mapping[str, str], metadata: str) -> bool:
        refusal = refusal_of(request.name, query, metadata)
        if refusal:
            self._refused = f"; the node has refused a request: {refusal.text}"
            request.reply(_line(error=refusal.text, code=refusal.code), refusal.status)
        return refusal is not None

    def _lead(self, request: _Request, query: Mapping[str, str], metadata: Mapping[str, Any]) -> None:
        request.is_job = "once_per" in query
        more = {"slot": int(query.get("time", time.time()))} if request.is_job else {}
        if "shards" in query:
            request.shards = more["shards"] = int(query["shards"])
        with self._changed:
            if request.server is not self._server:
                return  # It was accepted just before vanish().
            self.metadata = request.metadata = metadata
            self._candidates.append(request)
            request.secret = secrets.token_hex(16)
            if query.get("lock") == "1":
                request.lock = self._locks.add(request.name, request.write)
                request.secret, more["lock"] = request.lock.secret, True
            request.reply(_line(event="joined", session=1, secret=request.secret, unused=True, reports=True, **more))
            self._locks.tell_waiters()
            self._changed.notify_all()
        request.await_end('{"event": "alive"}\n')
        self._forget(request, self._candidates)

    def _tell(self, request: _Request) -> None:
        with self._changed:  # A process that was just granted the lead must find itself announced.
            request.reply(_line(**self._news[self._shard_of(request)]))

    def _follow(self, request: _Request) -> None:
        with self._changed:
            if request.server is not self._server:
                return
            self._watchers.append(request)
            request.reply(self._event(request))
        request.await_end(":\n\n")
        self._forget(request, self._watchers)

    def _forget(self, request: _Request, requests: list[_Request]) -> None:
        with self._changed:
            if request in requests:
                requests.remove(request)
                if request.lock:
                    self._locks.remove(request.lock)
            self._changed.notify_all()

    def _start(self, request: _Request, query: Mapping[str, str]) -> None:
        if self._holder and self._holder.is_job and self._holder.secret == query.get("secret"):
            self._started.add(int(query["token"]))
        request.reply(_line(started=int(query["token"])))

    def _note(self, request: _Request) -> None:
        """`ended` keeps the token. `leaving` and `ready` change nothing, because only the test grants shards."""
        request.reply(_line())

    def _stop(self, request: _Request, query: Mapping[str, str]) -> None:
        token = int(query.get("token", 0))  # Without one, a process gives up all its shards.
        query = {name: value for name, value in query.items() if (name, value) != ("status", CLEAN_STOP)}
        with self._changed:
            if query.get("secret", "").startswith(Call.PREFIX):
                self._unlock(request, query)
                return
            if "unused" in query and not token:
                self._give_up(request, query["secret"])
                return
            shards = [shard for shard, held in self._held.items() if token in (0, held)]
            if token and not shards:
                request.reply(_line(error="no process leads here with this token", code="no_session"), 404)
                return
            if query.get("failure") == "stuck":
                self._stuck.add(token)
            for shard in shards:
                self._stopped[self._held.pop(shard)] = int(query["status"]) if "status" in query else None
                self.announce(None, reason="session_ended", shard=shard)
            self._changed.notify_all()
            request.reply(_line(stopped=token))
            if self._holder and (not token if self._holder.shards else not self._is_revoked or "status" in query):
                self._drop(self._holder)

    def _give_up(self, request: _Request, secret: str) -> None:
        """The session has begun no work. It is gone before its call returns, so no later grant() chooses it."""
        for shard, token in list(self._held.items()):
            if self._secrets[token] == secret:
                self._stopped[self._held.pop(shard)] = None
                self.announce(None, reason="session_ended", shard=shard)
        for candidate in [each for each in self._candidates if each.secret == secret]:
            self._drop(candidate)
        self._changed.notify_all()
        request.reply(_line(stopped=0))

    def _unlock(self, request: _Request, query: Mapping[str, str]) -> None:
        call = next((each for each in self._candidates if each.lock and each.lock.secret == query["secret"]), None)
        if not call:
            request.reply(_line(error="no stream has this secret", code="no_session"), 404)
            return
        if token := call.lock_token():
            self._stopped[token] = int(query["status"]) if "status" in query else None
            if query.get("failure") == "stuck":
                self._stuck.add(token)
            self.announce(None, reason="session_ended")
        self._drop(call)
        request.reply(_line(stopped=token))


class _Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = socket.SOMAXCONN  # With the default of 5, the waiters of a lock could shut out its release.

    def __init__(self, node: FakeNode) -> None:
        self.node = node
        if _platform.IS_LINUX:
            path: Any = str(node.run_dir / "http.sock")
            Path(path).unlink(missing_ok=True)
            self.address_family = socket.AF_UNIX
            super().__init__(path, _Request)
        else:
            super().__init__(("127.0.0.1", 0), _Request)
            draft = node.run_dir / "draft"  # So that a program never reads half a number.
            draft.write_text(str(self.server_address[1]))
            draft.replace(node.run_dir / _platform.PORT_FILE)


class _Request(BaseHTTPRequestHandler):
    server: _Server
    shards = 0
    is_job = False
    secret = ""
    lock: Call | None = None
    metadata: Mapping[str, Any] = {}

    @property
    def name(self) -> str:
        return unquote(urlsplit(self.path).path[1:].partition("/")[2])

    def lock_token(self) -> int:
        return self.lock.token if self.lock else 0

    def do_GET(self) -> None:
        if self.server.node._refuses(self, {}, ""):
            return
        if self.path.startswith("/events/"):
            self.server.node._follow(self)
        else:
            self.server.node._tell(self)

    def do_POST(self) -> None:
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        query = dict(parse_qsl(url.query, keep_blank_values=True))
        if "token" not in query and "secret" not in query:
            if not self.server.node._refuses(self, query, body.decode()):
                self.server.node._lead(self, query, json.loads(body or b"{}"))
        elif url.path.endswith("/started"):
            self.server.node._start(self, query)
        elif url.path.endswith("/stopped"):
            self.server.node._stop(self, query)
        else:
            self.server.node._note(self)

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


def _named(shard: int | None) -> dict[str, int]:
    return {} if shard is None else {"shard": shard}


def _line(**fields: object) -> str:
    return json.dumps(fields) + "\n"


def _lease(seconds: float) -> dict[str, int]:
    now, monotonic, span = _platform.now_ns(), time.monotonic_ns(), int(seconds * 1e9)
    return {"clock_ns": now, "valid_until_ns": now + span,
            "monotonic_clock_ns": monotonic, "monotonic_valid_until_ns": monotonic + span}
