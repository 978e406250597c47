"""The fake node of the tests of all packages, and the input of their drivers."""

import sys
from contextlib import suppress
from urllib.parse import parse_qsl

import harness

sys.path.insert(0, str(harness.ROOT / "client/python"))
from bellwether import testing  # noqa: E402

testing.PATIENCE = harness.PATIENCE


def order(driver, text):
    with suppress(BrokenPipeError):  # A call that skips its job needs no order.
        print(text, file=driver.stdin, flush=True)


class Node(testing.FakeNode):
    """Keeps the parameters of the requests."""

    lease = staticmethod(testing._lease)

    def __init__(self):
        self.sessions, self.starts, self.stops, self.notes = [], [], [], []
        self.heads = []  # For each session, its name and its headers.
        self.ends = {}  # For each token, the failure or else the status of `ended`.
        super().__init__()

    @property
    def secret(self):
        """That of the last session."""
        return self._last_session.secret

    def _lead(self, request, query, metadata):
        self._last_session = request
        self.heads.append((request.name, request.headers))
        self.sessions.append(query)
        super()._lead(request, query, metadata)

    def _start(self, request, query):
        self.starts.append(query)
        super()._start(request, query)

    def _note(self, request):
        path, _, text = request.path.partition("?")
        self.notes.append(path)
        if path.endswith("/ended"):
            query = dict(parse_qsl(text))
            self.ends[int(query["token"])] = query.get("failure", query["status"])
        super()._note(request)

    def _stop(self, request, query):
        self.stops.append(query)
        super()._stop(request, query)
