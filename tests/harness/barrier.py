"""Keeps a test from asking a host before that host has heard what the test did or saw on another one."""

from collections.abc import Callable, Iterable
from typing import Any, Protocol

from .waiting import polling, until, waits

Status = dict[str, Any]
Pair = frozenset[str]
# What a daemon says of a peer to which no link will come up.
_OBJECTIONS = ("other_mesh", "rival_list", "knows_later_life", "namesakes")


class Host(Protocol):
    name: str

    def is_in_touch(self) -> bool: ...
    def should_reach(self, peer: Any) -> bool: ...
    def glance(self) -> Status | None: ...


class Barrier:
    def __init__(self, hosts: Callable[[], Iterable[Host]]) -> None:
        self._hosts = hosts
        self._last: tuple[Host, int] | None = None

    def before_asking(self, host: Host) -> None:
        """A test that stays with one host needs no barrier, and neither does a condition that is polled."""
        if waits.depth == 0:
            if self._last != (host, waits.ended):
                self.sync(host)
            self._last = (host, waits.ended)

    def after_change(self) -> None:
        self._last = None

    def sync(self, asked: Host | None = None) -> None:
        """Waits until each host has exchanged heartbeats with each voter, all of them sent after this call.

        A worker hears of other workers only through the voters, so it gets a second round.
        """
        with polling():
            hosts = [host for host in self._hosts() if host.is_in_touch()]
            if len(hosts) > 1:
                workers = self._round(hosts, hosts)
                if len(workers) > 1:
                    self._round([worker for worker in workers if asked in (worker, None)], hosts)

    @staticmethod
    def _round(listeners: list[Host], hosts: list[Host]) -> list[Host]:
        """Returns those of the listeners that are workers."""
        refused: set[Pair] = set()
        rounds = [_Round(listener, hosts, refused) for listener in listeners]
        try:
            until(lambda: not [each for each in rounds if each.look()], pause=0.03)
        except AssertionError:
            missing = {each.host.name: each.missing for each in rounds if each.missing}
            raise AssertionError(f"these hosts have not heard their peers: {missing}") from None
        return [each.host for each in rounds if each.is_worker]


class _Round:
    """One host waits until each peer echoes a heartbeat that the host has sent since its first status."""

    def __init__(self, host: Host, hosts: list[Host], refused: set[Pair]) -> None:
        self.host, self.is_worker = host, False
        self._refused = refused  # Often only one of the two hosts knows that.
        self.missing = {peer.name: peer for peer in hosts if peer is not host}
        self._begin_ns = 0
        self._before: Status | None = None

    def look(self) -> bool:
        """Returns whether a peer is still missing."""
        if self.missing and (status := self.host.glance()):
            self._begin_ns = self._begin_ns or status["clock_ns"]
            self.is_worker = bool(status.get("worker"))
            self.missing = {name: self.missing[name] for name, peer in _peers(status).items() if name in self.missing
                            and self._is_awaited(status, peer) and not self._has_echoed(peer)}
            self._before = status
        self.missing = {name: peer for name, peer in self.missing.items()
                        if self.host.is_in_touch() and peer.is_in_touch()}
        return bool(self.missing)

    def _is_awaited(self, status: Status, peer: Status) -> bool:
        """The link is up, or neither the test nor one of the two daemons knows a reason against it."""
        pair = frozenset((self.host.name, peer["name"]))
        if (any(map(peer.get, _OBJECTIONS)) or peer.get("link_fault") not in ("none", "no_answer")
                or (peer["heard_ago_ms"] is not None and not peer["same_membership"])
                or peer["name"] in status.get("workers", {}).get("full_voters", ())):
            self._refused.add(pair)
        may_link = peer["voter"] and (status["voter"] or self.is_worker) and pair not in self._refused
        return bool(peer["link_up"] or (may_link and self.host.should_reach(self.missing[peer["name"]])))

    def _has_echoed(self, peer: Status) -> bool:
        """A new round trip means an echo after the last look, so a heartbeat that is at most that much older."""
        before = self._before and _peers(self._before).get(peer["name"])
        if not (self._before and before and peer["link_up"]) or before["round_trip_us"] == peer["round_trip_us"]:
            return False
        return bool(self._before["clock_ns"] - 1000 * peer["round_trip_us"] >= self._begin_ns)


def _peers(status: Status) -> dict[str, Status]:
    return {peer["name"]: peer for peer in status["peers"]}
