"""A scheduled job on voters whose clocks are 2 s apart.

No slot runs twice. A slot that does not run has a cause, and no call takes it for done.
"""

import itertools
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Sequence

from ..campaign import Fault, Strike, Work
from ..clock import clock_ahead
from ..mesh import Mesh
from ..node import Node
from ..places import environment
from ..process import Process
from ..waiting import now, until

_PERIOD = 2
_WAIT = 8
_AHEAD = {"a": _PERIOD, "b": _PERIOD, "c": 0}  # a and b compete, and c comes late.
_JOB = 'echo "$BELLWETHER_SLOT" >> ../starts; sleep 0.3'
_CAUSES = {"no start is known": "a fault of the host that had claimed it",
           "leadership is lost": "a fault of the host that had claimed it",
           "leadership is given up": "a fault of the host that had claimed it",
           "earlier slot": "an earlier job",
           "no majority": "no majority",
           "host is drained": "a drain",
           "no host has claimed the slot": "no call led in time"}


class Calls(Work):
    def __init__(self, mesh: Mesh) -> None:
        super().__init__(mesh)
        mesh.stop()
        for node in mesh:
            self.start_daemon(node)
        mesh.settle()
        (mesh.folder / "starts").touch()
        self._calls: dict[int, dict[Node, Process]] = defaultdict(dict)  # Of each slot.
        self._late: set[int] = set()
        self._faults: list[tuple[float, float]] = []  # From when until when, by the time of day.
        self._done = threading.Event()
        self._cron = threading.Thread(target=self._call_each_slot, daemon=True)
        self._cron.start()

    def start_daemon(self, host: Node) -> None:
        host.start(env=clock_ahead(_AHEAD[host.name]))

    def before(self, fault: Fault) -> None:
        """Most faults come in the moments in which a slot is claimed."""
        time.sleep(-time.time() % _PERIOD + self.dice.uniform(0, self.dice.choice([0.1, 0.1, 0.3, _PERIOD])))

    def until_it_shows(self, victims: Sequence[Node]) -> None:
        since = time.time() + _PERIOD

        def has_failed(victim: Node) -> bool:
            return any(slot > since and victim in calls and calls[victim].poll() in (122, 124)
                       for slot, calls in list(self._calls.items()))

        until(lambda: all(map(has_failed, victims)), f"a call fails on each of {victims}")

    def after(self, strike: Strike) -> None:
        self.mesh.until_linked()
        self._faults.append((time.time() - (now() - strike.begin) / 1e9, time.time()))

    def finish(self) -> None:
        end = self._faults[-1][1]
        until(lambda: max(self._starts(), default=0) > end + _PERIOD, "a slot runs after the faults")
        self._done.set()
        self._cron.join()
        for calls in self._calls.values():
            for call in calls.values():
                assert call.wait() in (0, 122, 123, 124), f"a call ended with {call.returncode}: {call.output()}"
        starts = self._starts()
        twice = [slot for slot, count in starts.items() if count > 1]
        assert not twice, f"UNSAFE: these slots ran twice: {twice}"
        print(dict(Counter("ran" if slot in starts else self._cause(slot) for slot in self._calls if slot <= end)))

    def _starts(self) -> Counter[int]:
        return Counter(map(int, (self.mesh.folder / "starts").read_text().split()))

    def _call_each_slot(self) -> None:
        first = (int(time.time()) // _PERIOD + 2) * _PERIOD
        for tick in itertools.count(first - _PERIOD, _PERIOD):
            if self._done.wait(tick - time.time()):
                return
            for node in self.mesh:
                if (slot := tick + _AHEAD[node.name]) >= first:
                    self._calls[slot][node] = self._call(node, slot)
                    if time.time() > tick + _PERIOD / 4:
                        self._late.add(slot)

    def _call(self, node: Node, slot: int) -> Process:
        """Without Node.spawn, which is for one thread only."""
        variables = environment() | clock_ahead(_AHEAD[node.name])
        return Process(["bellwether", "run", "--run-dir", node.run_dir, "--election", "job", "--once-per",
                        f"{_PERIOD}s", "--wait", f"{_WAIT}s", "--", "sh", "-c", _JOB],
                       node.home / f"{slot}.log", cwd=node.home, env=variables)

    def _cause(self, slot: int) -> str:
        if slot in self._late:
            return "the test was late, so a call may have been for the next slot"
        statuses = [call.returncode for call in self._calls[slot].values()]
        said = "".join(call.output() for call in self._calls[slot].values())
        # With 123 the command had started, and was ended before its first line.
        assert 0 not in statuses or 123 in statuses, f"slot {slot} was lost in silence: {said}"
        assert any(begin < slot + _WAIT and slot - _PERIOD < end for begin, end in self._faults), (
            f"slot {slot} was missed without a fault: {said}")
        causes = [cause for words, cause in _CAUSES.items() if words in said]
        causes += ["a daemon was down"] * statuses.count(122)
        assert causes, f"slot {slot} was missed without a cause: {said}"
        return causes[0]
