"""What FakeNode knows of the calls for locks."""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable


class Call:
    """One call of lock(), until its stream ends."""

    PREFIX = "lock-"

    def __init__(self, name: str, write: Callable[[str], None]) -> None:
        self.name = name
        self.write = write
        self.secret = self.PREFIX + secrets.token_hex(16)
        self.token = 0  # While the call waits.
        self.knows_of_holder = False


class Locks:
    """The mutex of the node guards it."""

    def __init__(self) -> None:
        self.is_held_elsewhere = False
        self._calls: list[Call] = []

    def add(self, name: str, write: Callable[[str], None]) -> Call:
        self._calls.append(Call(name, write))
        return self._calls[-1]

    def remove(self, call: Call) -> None:
        self._calls.remove(call)
        self.tell_waiters()

    def could_grant(self, call: Call) -> bool:
        return not any(each.token for each in self._calls if each.name == call.name)

    def tell_waiters(self) -> None:
        """Sends `pending` to each call for which the answer has changed."""
        for call in self._calls:
            is_held = self.is_held_elsewhere or not self.could_grant(call)
            if not call.token and is_held != call.knows_of_holder:
                call.knows_of_holder = is_held
                reason, text = (("held", f'another call holds the lock "{call.name}"') if is_held
                                else ("not_leading", "the test has not called grant() yet"))
                call.write(json.dumps({"event": "pending", "reason": reason, "text": text}) + "\n")
