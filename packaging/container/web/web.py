#!/usr/bin/env python3
"""Stands for your service. It knows nothing of elections: `bellwether run` starts and stops it."""

import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Caller(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{os.environ['BELLWETHER_NODE']} has token {os.environ['BELLWETHER_TOKEN']}\n".encode())


ThreadingHTTPServer(("", 8080), Caller).serve_forever()
