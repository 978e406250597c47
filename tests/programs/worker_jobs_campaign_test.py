"""Ten workers call one job in each slot, while workers and one voter at a time are killed.

By what the commands write, no slot runs twice. Each slot that did not succeed is reported: by the exit status of its
calls, and by the status and a finding of each voter that runs. A finding ends with the next run, so the next slot is
called only when the last one is judged.

BELLWETHER_SLOTS=N sets the number of slots (200), BELLWETHER_SEED=N chooses other faults, and BELLWETHER_LEASE=3 suits
a busy host.
"""

import os
import random
import signal
import time
from collections import Counter
from typing import NamedTuple

import harness
from harness import until
from lab.process import wait_for

SLOTS = int(os.environ.get("BELLWETHER_SLOTS", 200))
SEED = int(os.environ.get("BELLWETHER_SEED", 1))
LEASE = float(os.environ.get("BELLWETHER_LEASE", 1))
WORKERS = 10
PERIOD = 2
LATE = "not counted: a call came so late that it was for the next slot"
JOB = ('note() { echo "$1 $BELLWETHER_SLOT $CALL" >>../journal; }; '
       "note start; sleep 0.3; [ $0 = 0 ] && note done; exit $0")


class Call(NamedTuple):
    worker: harness.WorkerHost
    process: harness.Process


class Campaign(harness.TestCase):
    def test_no_slot_runs_twice_and_each_that_did_not_succeed_is_reported(self):
        self.hosts = mesh = self.mesh(lease=LEASE, workers=8 * WORKERS)
        self.dice = random.Random(SEED)
        self.journal = mesh.folder / "journal"
        self.journal.touch()
        self.calls, self.workers, self.born, self.away = [], [], 0, None
        for _ in range(WORKERS):
            self.add_worker()
        self.faults, outcomes = Counter(), Counter()
        while outcomes.total() - outcomes[LATE] < SLOTS:
            for worker in self.workers:
                worker.until_ready()
            slot = (int(time.time()) // PERIOD + 1) * PERIOD
            fault = self.play(slot)
            outcome = self.judge(slot)
            outcomes[outcome] += 1
            print(f"slot {outcomes.total()} ({slot}): {fault}: {outcome}", flush=True)
            self.assertLess(outcomes[LATE], 5 + SLOTS / 2, "this host is too busy")
        print(f"\n{dict(sorted(self.faults.items()))}\n{dict(outcomes.most_common())}\n"
              f"{len(self.calls)} calls on {self.born} workers, {len(self.notes('start'))} starts, none twice")
        self.assertGreater(outcomes["succeeded"], SLOTS / 4)

    # --- One slot ---

    def play(self, slot):
        """Most faults come while the slot is claimed, or hit the worker that runs it."""
        self.slot, self.first_call, self.struck = slot, len(self.calls), set()
        self.exit_status = 3 if self.dice.random() < 0.05 else 0
        fault = self.dice.choices([None, self.lose_machine, self.kill_daemon, self.stop_daemon, self.kill_call],
                                  [2, 4, 3, 1, 1])[0]
        hits_runner, hits_voter = self.dice.random() < 0.4, self.dice.random() < 0.5
        time.sleep(max(0, slot - time.time()))
        for worker in self.dice.sample(self.workers, WORKERS):
            self.call(worker)
        time.sleep(self.dice.uniform(0, self.dice.choice([0.01, 0.05, 0.2])))
        if hits_voter:
            self.kill_or_restart_voter()
        victims = self.dice.sample(self.workers, self.dice.choice([1, 3, 5]))
        if hits_runner and (call := wait_for(self.runner, LEASE, 0.005)):
            victims = [call.worker]
        if fault:
            self.struck = set(victims)
            self.faults[fault.__name__] += len(victims)
            fault(victims)
        # A late call, also on a worker that knows nothing of the slot, must not start it again.
        for worker in self.workers[-2:]:
            if time.time() < slot + 0.6 * PERIOD:
                self.call(worker)
        for _, process in self.calls[self.first_call:]:
            self.assertIn(process.wait(), (0, 3, 122, 123, 124, -signal.SIGKILL), process.output())
        return f"{fault.__name__} of {victims}" if fault else "no fault of a worker"

    def call(self, worker):
        words = ["--election", "job", "--once-per", f"{PERIOD}s", "--wait", f"{3 + 3 * LEASE:.0f}s"]
        process = worker.spawn("bellwether", "run", *words, "--", "sh", "-c", JOB, self.exit_status,
                               env={"CALL": str(len(self.calls))})
        self.calls.append(Call(worker, process))

    def notes(self, word):
        """Pairs of a slot and a call."""
        lines = map(str.split, self.journal.read_text().split("\n")[:-1])
        return [(int(slot), self.calls[int(call)]) for first, slot, call in lines if first == word]

    def runner(self):
        return dict(self.notes("start")).get(self.slot)

    # --- The judge ---

    def judge(self, slot):
        starts = Counter(each for each, _ in self.notes("start"))
        self.assertEqual([each for each, count in starts.items() if count > 1], [], "UNSAFE: these slots ran twice")
        if any(max(job["slot"], job["missed_slot"]) > slot for job in map(self.job_on, self.hosts.running()) if job):
            return LATE
        runner = self.runner()
        if slot in dict(self.notes("done")):
            if runner.worker not in self.struck:
                self.assertEqual(runner.process.returncode, 0, runner.process.output())
                self.until_all_say(slot, {"succeeded"})
            return "succeeded"
        statuses = {process.returncode for _, process in self.calls[self.first_call:]}
        if runner:
            self.assertNotEqual(runner.process.returncode, 0, f"the call that ran slot {slot} took it for done")
            results = {"failed", "interrupted", "unknown", "claimed"}
        elif 0 in statuses:  # The command had started, and was ended before its first line.
            self.assertTrue(statuses & {123, -signal.SIGKILL}, f"the calls took slot {slot} for done")
            results = {"interrupted", "unknown"}
        else:
            results = {"interrupted", "unknown", "claimed", "missed"}
        return f"reported as {self.until_all_say(slot, results)}"

    @staticmethod
    def job_on(voter):
        return next(iter(voter.status()["jobs"]), {})

    def until_all_say(self, slot, results):
        """Returns the result that the last voter shows."""
        def result_on(voter):
            status = voter.cli("status", "--json", status=None).json
            job, codes = next(iter(status["jobs"]), {}), {finding["code"] for finding in status["findings"]}
            result = job["result"] if job.get("slot") == slot else "missed" if job.get("missed_slot") == slot else None
            finding = {"succeeded": set(), "missed": {"job_missed"}}.get(result, {"last_run_failed"})
            return result if result in results and finding <= codes else None

        try:
            return [until(lambda: result_on(voter), f"{voter} shows slot {slot} as one of {results}")
                    for voter in self.hosts.running()][-1]
        except AssertionError as failure:
            failure.add_note("\n".join(f"{voter}: {self.job_on(voter)}" for voter in self.hosts.running()))
            raise

    # --- The faults ---

    def add_worker(self):
        self.born += 1
        self.workers.append(self.hosts.worker(f"w{self.born}"))
        self.workers[-1].start(wait=False)

    def kill_or_restart_voter(self):
        if self.away:
            self.away.start()
            self.away = None
        elif all(voter.http("/ready").status == 200 and voter.status()["votes"] for voter in self.hosts):
            self.away = self.dice.choice(list(self.hosts))
            self.away.kill()
            self.faults["kill_voter"] += 1

    def lose_machine(self, workers):
        for worker in workers:
            worker.kill()
        self.kill_call(workers)
        for worker in workers:
            self.workers.remove(worker)
            self.add_worker()

    def kill_daemon(self, workers):
        for worker in workers:
            worker.kill()
            worker.start(wait=False)

    def stop_daemon(self, workers):
        for worker in workers:
            worker.restart()

    def kill_call(self, workers):
        for worker, process in self.calls[self.first_call:]:
            if worker in workers:
                process.close()


if __name__ == "__main__":
    harness.main()
