"""Stands between a process and the two sockets of its daemon."""

import socket
import socketserver
import threading
from contextlib import suppress


class Relay:
    """The daemon takes the test for the caller, so the end of the real caller's process frees nothing.

    With `holds_grant`, the caller reads no deadline from the first `granted` on. For both sides that is the moment in
    which a grant is under way, however long it lasts.
    """

    def __init__(self, run_dir, node, holds_grant):
        self.run_dir, self.node, self.holds_grant = run_dir, node, holds_grant
        self.requests = []  # The first lines of those over HTTP.
        self.has_grant = False
        self._servers = [socketserver.ThreadingUnixStreamServer(str(run_dir / kind.name), kind)
                         for kind in (_OverHttp, _OverZeroMq)]
        for server in self._servers:
            server.relay, server.daemon_threads = self, True
            threading.Thread(target=server.serve_forever, args=(0.2,), daemon=True).start()

    def close(self):
        for server in self._servers:
            server.shutdown()
            server.server_close()


class _Connection(socketserver.BaseRequestHandler):
    def handle(self):
        self.relay = self.server.relay
        with socket.socket(socket.AF_UNIX) as daemon, suppress(OSError):
            daemon.connect(str(self.relay.node.run_dir / self.name))
            answering = threading.Thread(target=self.answer, args=(daemon,), daemon=True)
            answering.start()
            with suppress(OSError):
                while asked := self.request.recv(65536):
                    if asked.startswith(b"POST "):
                        self.relay.requests.append(asked.split()[1].decode())
                    daemon.sendall(asked)
            daemon.shutdown(socket.SHUT_RDWR)
            answering.join()

    def answer(self, daemon):
        with suppress(OSError):
            for part in self.parts_of(daemon):
                self.request.sendall(part)
            self.request.shutdown(socket.SHUT_WR)


class _OverHttp(_Connection):
    name = "http.sock"

    def parts_of(self, daemon):
        """The lines keep their length, because `joined` may share a chunk with the grant, and Go passes no part of a
        chunk on."""
        is_held = False
        with daemon.makefile("rb") as lines:
            for line in lines:
                if b'"granted"' in line:
                    is_held, self.relay.has_grant = self.relay.holds_grant, True
                yield b'{"event":"alive"}'.ljust(len(line) - 1) + b"\n" if is_held and line.startswith(b"{") else line


class _OverZeroMq(_Connection):
    name = "control.sock"

    def parts_of(self, daemon):
        """A session ignores a type that it does not know, and the extensions of a token that it does not hold."""
        while frames := daemon.recv(65536):
            self.relay.has_grant |= b"granted" in frames
            yield frames.replace(b"granted", b"unheard") if self.relay.holds_grant else frames
