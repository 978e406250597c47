"""A scheduled job that all workers call, with one fault in each slot. Meanwhile one voter at a time is killed.

By what the commands write, no slot runs twice. Each slot that did not succeed is reported: by the exit status of its
calls, and by the status and a finding of each voter that runs. A finding ends with the next run, so the next slot is
called only when the last one is judged.
"""

import signal
import time
from collections import Counter
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..campaign import Campaign, Fault, Strike, Work
from ..faults import no_fault
from ..mesh import Mesh
from ..node import Node
from ..process import Process
from ..waiting import poll, polling, until

_PERIOD = 2
_LATE = "not counted: a call came so late that it was for the next slot"
_JOB = ('note() { echo "$1 $BELLWETHER_SLOT $CALL" >>../journal; }; '
        "note start; sleep 0.3; [ $0 = 0 ] && note done; exit $0")


class _Call(NamedTuple):
    worker: Node
    process: Process


def _job_on(voter: Node) -> dict[str, Any]:
    return next(iter(voter.status()["jobs"]), {})


class WorkerCalls(Work):
    def __init__(self, mesh: Mesh, workers: Sequence[Node]) -> None:
        super().__init__(mesh, workers)
        self._journal = mesh.folder / "journal"
        self._journal.touch()
        self._calls: list[_Call] = []
        self._outcomes: Counter[str] = Counter()
        self._runs_cut_short = 0
        self._away: Node | None = None

    def before(self, fault: Fault) -> None:
        """Most faults come while the slot is claimed."""
        for worker in self.workers:
            worker.until_ready()
        self.processes.clear()
        self._slot, self._first_call = (int(time.time()) // _PERIOD + 1) * _PERIOD, len(self._calls)
        self._exit_status = 3 if self.dice.random() < 0.05 else 0
        time.sleep(max(0, self._slot - time.time()))
        for worker in self.dice.sample(self.workers, len(self.workers)):
            self._call(worker)
        time.sleep(self.dice.uniform(0, self.dice.choice([0.01, 0.05, 0.2])))
        if self.dice.random() < 0.5:
            with polling():  # A wait for a new copy of /ready would outlast the slot.
                self._kill_or_restart_voter()

    def some_workers(self, campaign: Campaign) -> list[Node]:
        """A target."""
        return campaign.dice.sample(self.workers, campaign.dice.choice([1, 3, 5]))

    def the_runner(self, campaign: Campaign) -> list[Node]:
        """A target: the worker that runs the slot, if one does within a lease."""
        call = poll(self._runner, self.mesh.lease, 0.005)
        return [call.worker] if call else self.some_workers(campaign)

    def after(self, strike: Strike) -> None:
        # A late call, also on a worker that knows nothing of the slot, must not start it again.
        for worker in self.workers[-2:]:
            if time.time() < self._slot + 0.6 * _PERIOD:
                self._call(worker)
        for _, process in self._calls[self._first_call:]:
            assert process.wait() in (0, 3, 122, 123, 124, -signal.SIGKILL), process.output()
        outcome = self._judge(struck=() if strike.fault.inject is no_fault else strike.victims)
        self._outcomes[outcome] += 1
        print(f"slot {self._slot}: {outcome}")

    def has_seen_enough(self, faults: int) -> bool:
        judged = self._outcomes.total() - self._outcomes[_LATE]
        return judged >= faults and self._outcomes["succeeded"] > faults / 4 and self._runs_cut_short > 0

    def finish(self) -> None:
        print(f"{dict(self._outcomes.most_common())}\n{len(self._calls)} calls, {len(self._notes('start'))} starts")

    def _call(self, worker: Node) -> None:
        words = ["--election", "job", "--once-per", f"{_PERIOD}s", "--wait", f"{3 + 3 * self.mesh.lease:.0f}s"]
        process = worker.spawn("bellwether", "run", *words, "--", "sh", "-c", _JOB, self._exit_status,
                               env={"CALL": str(len(self._calls))})
        self._calls.append(_Call(worker, process))
        self.processes[worker].append(process)

    def _kill_or_restart_voter(self) -> None:
        if self._away:
            self._away.start()
            self._away = None
        elif all(voter.http("/ready").status == 200 and voter.status()["votes"] for voter in self.mesh):
            self._away = self.dice.choice(list(self.mesh))
            self._away.kill()

    # --- The judge ---

    def _notes(self, word: str) -> list[tuple[int, _Call]]:
        """Pairs of a slot and a call."""
        lines = map(str.split, self._journal.read_text().split("\n")[:-1])
        return [(int(slot), self._calls[int(call)]) for first, slot, call in lines if first == word]

    def _runner(self) -> _Call | None:
        return dict(self._notes("start")).get(self._slot)

    def _judge(self, struck: Sequence[Node]) -> str:
        slot, runner = self._slot, self._runner()
        twice = [each for each, count in Counter(each for each, _ in self._notes("start")).items() if count > 1]
        assert not twice, f"UNSAFE: these slots ran twice: {twice}"
        if any(max(job["slot"], job["missed_slot"]) > slot for job in map(_job_on, self.mesh.running()) if job):
            return _LATE
        if runner and slot in dict(self._notes("done")):
            if runner.worker not in struck:
                assert runner.process.returncode == 0, runner.process.output()
                self._until_all_say({"succeeded"})
            return "succeeded"
        statuses = {process.returncode for _, process in self._calls[self._first_call:]}
        if runner:
            assert runner.process.returncode != 0, f"the call that ran slot {slot} took it for done"
            self._runs_cut_short += runner.worker in struck and runner.process.returncode != 3
            results = {"failed", "interrupted", "unknown", "claimed"}
        elif 0 in statuses:  # The command had started, and was ended before its first line.
            assert statuses & {123, -signal.SIGKILL}, f"the calls took slot {slot} for done"
            results = {"interrupted", "unknown"}
        else:
            results = {"interrupted", "unknown", "claimed", "missed"}
        return f"reported as {self._until_all_say(results)}"

    def _until_all_say(self, results: set[str]) -> str:
        """Returns the result that the last voter shows."""
        slot = self._slot

        def result_on(voter: Node) -> str | None:
            status = voter.cli("status", "--json", status=None).json
            job: dict[str, Any] = next(iter(status["jobs"]), {})
            codes = {finding["code"] for finding in status["findings"]}
            result = job["result"] if job.get("slot") == slot else "missed" if job.get("missed_slot") == slot else ""
            is_found = result == "succeeded" or ("job_missed" if result == "missed" else "last_run_failed") in codes
            return result if result in results and is_found else None

        try:
            return [until(lambda: result_on(voter), f"{voter} shows slot {slot} as one of {results}")
                    for voter in self.mesh.running()][-1]
        except AssertionError as failure:
            failure.add_note("\n".join(f"{voter}: {_job_on(voter)}" for voter in self.mesh.running()))
            raise
