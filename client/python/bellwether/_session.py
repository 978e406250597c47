"""One session with the daemon: the requests of docs/http.md, "Lead"."""

from __future__ import annotations

import contextlib
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from bellwether._http import Answer

REPORT_TIMEOUT = 2.0  # Seconds.


class Session:
    def __init__(self, node: Path, path: str, wishes: str, metadata: str, timeout: float) -> None:
        self.stream = Answer(node, "POST", f"{path}?{wishes}", metadata, timeout=timeout)
        self._node = node
        self._path = path
        self._secret = ""
        self._token = 0  # The newest: the daemon grants another one if the work is slow to stop.

    def next_event(self, timeout: float) -> dict[str, Any]:
        heard = self.stream.message(timeout)
        if heard["event"] == "joined":
            self._secret = heard.get("secret", "")
        elif heard["event"] == "granted":
            self._token = heard["token"]
        return heard

    def report(self, what: str, **more: int) -> None:
        """Says `started` or `stopped`. If that fails, the daemon waits until the last deadline has passed."""
        if not self._token:
            return
        target = f"{self._path}/{what}?" + urlencode({"token": self._token, "secret": self._secret, **more})
        with contextlib.suppress(OSError), Answer(self._node, "POST", target, timeout=REPORT_TIMEOUT):
            pass
