"""Tells which node leads."""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple
from urllib.parse import quote

from bellwether._http import SILENCE, Answer
from bellwether._log import log
from bellwether._node import Error, Folder, find
from bellwether._refusals import NAME_RULE

RETRY_AFTER = 0.2  # Seconds.
ASK_EVERY = 0.02


class Announcement(NamedTuple):
    """What the node of this host knows about the leader. docs/announcements.md explains the fields."""

    leader: str | None
    is_leader: bool
    token: int
    reason: str
    metadata: Mapping[str, Any]


UNKNOWN = Announcement(None, False, 0, "unknown", {})


def _announcement(said: Mapping[str, Any]) -> Announcement:
    return Announcement(*(said[field] for field in Announcement._fields))


def leader(election: str, *, run_dir: Folder = None) -> Announcement:
    """Asks once. `leader` is None if there is no leader or none is known."""
    if not election:  # The daemon would answer with the list of all elections.
        raise Error(NAME_RULE)
    try:
        with Answer(find(run_dir), "GET", "/elections/" + quote(election, safe=""), timeout=SILENCE) as answer:
            return _announcement(answer.message(SILENCE))
    except OSError as error:
        raise Error(str(error)) from error


def owner(election: str, shard: int, *, wait: float = 0, run_dir: Folder = None) -> Announcement:
    """Asks which node owns a shard.

    In a failover there is no owner for a moment, and its metadata may arrive after its name. The call waits up to
    `wait` seconds for both, and then returns what is known.
    """
    give_up_at = time.monotonic() + wait
    while True:
        news = leader(f"{election}-{shard}", run_dir=run_dir)
        if news.leader and news.metadata or time.monotonic() >= give_up_at:
            return news
        time.sleep(ASK_EVERY)


def watch(election: str, *, run_dir: Folder = None) -> Iterator[Announcement]:
    """Yields the present state at once, and then each change, for ever. Without a daemon the leader is unknown."""
    last = None
    said = ""
    while True:
        try:
            for news in _follow(election, run_dir):
                if news != last:
                    yield news
                last = news
        except OSError as error:
            if str(error) != said:
                log.warning("the leader is unknown: %s", error)
                said = str(error)
        if last != UNKNOWN:
            yield UNKNOWN
        last = UNKNOWN
        time.sleep(RETRY_AFTER)


def _follow(election: str, run_dir: Folder) -> Iterator[Announcement]:
    with Answer(find(run_dir), "GET", "/events/" + quote(election, safe=""), timeout=SILENCE) as answer:
        if not answer.is_ok:
            answer.message(SILENCE)  # Raises what the daemon objects.
        while True:
            try:
                field, _, value = answer.line(SILENCE).partition(b":")
            except socket.timeout as error:
                raise ConnectionError("the daemon is silent: it was stopped, or this host is too busy") from error
            if field == b"data":
                yield _announcement(json.loads(value))
