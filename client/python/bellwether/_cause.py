"""Why a process does not lead yet."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from bellwether import _platform
from bellwether._http import SILENCE
from bellwether._log import log

QUIET = 60.0  # Seconds. Most causes pass sooner, as at the start of a mesh.
QUIET_AFTER_JOIN = 5.0  # A daemon that has just started has not heard its peers yet.
LONGEST_GAP = 1.0  # A busy lock is free for a moment between two holders, and still counts as held.


class Cause:
    """Follows the lines of one stream. The daemon sends one every second, so this needs no timer."""

    def __init__(self, election: str, is_job: bool, waits_since: float, is_lock: bool = False) -> None:
        self.text = ""  # Empty if the daemon names nothing that is wrong.
        self._word = ""
        self._word_ends_at = math.inf
        self._election = election
        self._is_job = is_job
        self._quiet_until = waits_since + QUIET
        self._goal = "for the lock" if is_lock else "to lead"
        self._logged = ""
        self._heard_at = waits_since

    @property
    def reason(self) -> str:
        """The word of the daemon. Unlike `text`, it also names the holder of a lock."""
        return self._word if _platform.now() < self._word_ends_at else ""

    def _name(self, word: str) -> None:
        """An empty word ends the cause."""
        if word or self._word != "held":
            self._word, self._word_ends_at = word, math.inf
        else:
            self._word_ends_at = min(self._word_ends_at, _platform.now() + LONGEST_GAP)

    def is_out_of_date(self) -> bool:
        """A daemon that hangs cannot say that its last cause has ended."""
        return _platform.now() - self._heard_at >= SILENCE

    def hear(self, heard: Mapping[str, Any]) -> None:
        self._heard_at = _platform.now()
        if heard["event"] == "pending":
            is_fault = heard["reason"] not in ("not_leading", "held") or "circle" in heard
            self.text = heard["text"] if self._is_job or is_fault else ""
            if "circle" in heard:
                self._quiet_until = self._heard_at
            self._name("" if heard["reason"] == "not_leading" else heard["reason"])
        elif heard["event"] == "granted":
            self.text = ""
            self._name("")
        elif heard["event"] == "joined":
            self._quiet_until = max(self._quiet_until, _platform.now() + QUIET_AFTER_JOIN)
        # A job is silent until it gives up, because cron mails each line.
        if self.text != self._logged and not self._is_job and _platform.now() >= self._quiet_until:
            self._logged = self.text
            log.warning("%s: %s", self._election,
                        f"waiting {self._goal}: {self.text}" if self.text else "the cause of the wait has ended")
