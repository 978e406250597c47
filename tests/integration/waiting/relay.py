"""Stands between a process and the HTTP socket of its daemon."""

import socket
import socketserver
import threading
from contextlib import suppress


class Relay(socketserver.ThreadingUnixStreamServer):
    """The daemon takes the test for the caller, so the end of the real caller's process frees nothing.

    With `holds_grant`, the caller reads only `alive` from the first `granted` on. For both sides that is the moment in
    which a grant is under way, however long it lasts. The lines keep their length, because `joined` may share a chunk
    with the grant, and Go passes no part of a chunk on.
    """

    daemon_threads = True

    def __init__(self, run_dir, node, holds_grant):
        super().__init__(str(run_dir / "http.sock"), _Connection)
        self.run_dir, self.node, self.holds_grant = run_dir, node, holds_grant
        self.requests = []  # Their first lines.
        self.has_grant = False
        threading.Thread(target=self.serve_forever, args=(0.2,), daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class _Connection(socketserver.BaseRequestHandler):
    def handle(self):
        with socket.socket(socket.AF_UNIX) as daemon, suppress(OSError):
            daemon.connect(str(self.server.node.run_dir / "http.sock"))
            answering = threading.Thread(target=self.answer, args=(daemon,), daemon=True)
            answering.start()
            with suppress(OSError):
                while asked := self.request.recv(65536):
                    if asked.startswith(b"POST "):
                        self.server.requests.append(asked.split()[1].decode())
                    daemon.sendall(asked)
            daemon.shutdown(socket.SHUT_RDWR)
            answering.join()

    def answer(self, daemon):
        is_held = False
        with suppress(OSError), daemon.makefile("rb") as lines:
            for line in lines:
                if b'"granted"' in line:
                    is_held, self.server.has_grant = self.server.holds_grant, True
                if is_held and line.startswith(b"{"):
                    line = b'{"event":"alive"}'.ljust(len(line) - 1) + b"\n"
                self.request.sendall(line)
            self.request.shutdown(socket.SHUT_WR)
