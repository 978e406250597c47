"""One session with the daemon: the requests of docs/http.md, "Lead"."""

from __future__ import annotations

import contextlib
import errno
import json
import math
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple, cast
from urllib.parse import quote, urlencode

from bellwether import _platform
from bellwether._http import Answer, UnknownParameter
from bellwether._node import Error
from bellwether._outcome import Outcome

REPORT_TIMEOUT = 2.0  # Seconds.
RETRY_AFTER = 0.2
RETRY_LATER = 5.0
LONGEST_PARTING = 5.0  # A program that ends waits so long at most for a deadline, in order to say `stopped`.
LONGEST_SHORTAGE = 5.0  # The report of a job's end waits so long at most for a free descriptor.
# A daemon up to 0.4.0 does not send `final` with `lost`. These of its reasons are final.
FINAL = {"node_stands", "observer", "forbidden", "exists", "bad_request", "clock", "overlap", "other_command"}


class Request(NamedTuple):
    """What opens a session."""

    election: str
    path: str
    wishes: dict[str, object]
    metadata: str


def request(election: str, metadata: Mapping[str, object] | None, **wishes: object) -> Request:
    given = {name: wish for name, wish in wishes.items() if wish is not None}
    return Request(election, f"/lead/{quote(election, safe='')}", given, json.dumps(dict(metadata or {})))


class Later(ConnectionError):
    """An attempt right now would fail in the same way, and would disturb the other hosts."""


def refusal(lost: Mapping[str, Any]) -> Exception:
    return Error(lost["text"]) if lost.get("final", lost["reason"] in FINAL) else ConnectionError(lost["text"])


def pause_after(error: OSError) -> float:
    return RETRY_LATER if isinstance(error, Later) else RETRY_AFTER


def _open(node: Path, asked: Request, timeout: float) -> Answer:
    def post(wishes: Mapping[str, object]) -> Answer:
        return Answer(node, "POST", f"{asked.path}?{urlencode(wishes)}", asked.metadata, timeout=timeout)

    answer = post(asked.wishes)
    if answer.is_ok or asked.wishes.keys().isdisjoint({"reports_end", "time_form", "grace_ms"}):
        return answer
    with answer, contextlib.suppress(UnknownParameter):
        answer.message(REPORT_TIMEOUT)  # Raises any other refusal.
    wishes = dict(asked.wishes)
    if wishes.pop("reports_end", None):  # A daemon up to 0.6.0 takes no such reports.
        wishes.pop("reports_start", None)
        return _open(node, asked._replace(wishes=wishes), timeout)
    if wishes.pop("time_form", None):  # A daemon up to 0.5.0 counts days at the offset of the call.
        return _open(node, asked._replace(wishes=wishes), timeout)
    _check_grace(node, asked.election, cast(int, wishes.pop("grace_ms")))
    return post(wishes)


def _check_grace(node: Path, election: str, grace_ms: int) -> None:
    """A daemon up to 0.4.0 takes no grace, and waits for the handover_timeout of its file."""
    with Answer(node, "GET", "/mesh", timeout=REPORT_TIMEOUT) as answer:
        if answer.status == b"503":
            raise ConnectionError("the daemon does not tell its handover_timeout now")
        elections = answer.message(REPORT_TIMEOUT)["status"]["elections"] if answer.is_ok else []
    timeouts = {each["name"]: each.get("handover_timeout_ms") for each in elections}
    timeout_ms = timeouts.get(election, timeouts.get("default"))
    if not timeout_ms:
        raise Error("this daemon is too old for a grace: upgrade bellwetherd")
    if grace_ms >= timeout_ms - 1000:
        raise Error(f"the grace must be more than 1 s below handover_timeout, which is {timeout_ms} ms, or a hand-over "
                    "never succeeds; raise that in the file, or upgrade the daemon")


class Session:
    def __init__(self, node: Path, asked: Request, timeout: float) -> None:
        self.stream = _open(node, asked, timeout)
        self.token = 0  # The newest: the daemon grants another one if the work is slow to stop.
        self.is_lost = False
        self.reports_end = self.reports_start = False  # This process has promised that, and the daemon offers it.
        self._wishes = asked.wishes
        self._node = node
        self._path = asked.path
        self._secret = ""
        self._late_since = math.inf

    def next_event(self, timeout: float) -> dict[str, Any]:
        heard = self.stream.message(timeout)
        if heard["event"] == "joined":
            self._secret = heard.get("secret", "")
            if heard.get("reports"):
                self.reports_end, self.reports_start = "reports_end" in self._wishes, "reports_start" in self._wishes
        elif heard["event"] == "granted":
            self.token = heard["token"]
        elif heard["event"] == "lost":
            self.is_lost = True
        return heard

    def deadlines(self, heard: Mapping[str, Any]) -> tuple[float, float]:
        """The deadline of this line, and the time by which the next one is due.

        The two are the same, unless the line has waited for a paused process. The daemon may hold newer deadlines back
        until that line is read, so its time to send the next one counts from now.
        """
        now, sent_at, valid_until = _platform.now(), heard["clock_ns"] / 1e9, heard["valid_until_ns"] / 1e9
        if now < sent_at:
            raise Error("the clock of the daemon is ahead of that of this process, so its deadlines mean nothing here: "
                        "run both on one kernel and in one time namespace")
        if now < valid_until:
            self._late_since = math.inf
        elif now - self._late_since > valid_until - sent_at:
            raise Later("each deadline has passed when it arrives, so this process gives up the lead: its clock is "
                        "ahead of the daemon's (run both on one kernel and in one time namespace), or this host is too "
                        "slow for the lease")
        else:
            self._late_since = min(self._late_since, now)
        return valid_until, now + valid_until - sent_at

    def report(self, what: str, **more: object) -> bool:
        """Says `started`, `ended` or `stopped` of the newest token, and returns whether the daemon has accepted it.

        If it has not, it waits until the last deadline has passed. But the result of a job would be lost for good, so
        that report is repeated while this process lacks a descriptor.
        """
        ends_job = what == "stopped" and "once_per" in self._wishes
        give_up_at = _platform.now() + LONGEST_SHORTAGE
        while True:
            try:
                return bool(self.token) and self.post(f"/{what}", token=self.token, **more)
            except OSError as error:
                if not ends_job or error.errno not in (errno.EMFILE, errno.ENFILE) or _platform.now() >= give_up_at:
                    return False
            time.sleep(RETRY_AFTER)

    def report_end(self, outcome: Outcome) -> None:
        """Says how the run has ended, and keeps the token."""
        if self.reports_end and outcome:
            self.report("ended", **outcome)

    def withdraw(self) -> None:
        """A clean stop of a process in which no work runs. It gives up all tokens."""
        with contextlib.suppress(OSError):
            if self._secret:
                self.post("/stopped")

    def post(self, suffix: str, **fields: object) -> bool:
        target = f"{self._path}{suffix}?" + urlencode({**fields, "secret": self._secret})
        with Answer(self._node, "POST", target, timeout=REPORT_TIMEOUT) as answer:
            return answer.is_ok
