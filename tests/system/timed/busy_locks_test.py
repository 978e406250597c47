"""A busy lock troubles no other work: hosts take turns, and the reports of the mesh stay quiet until a host is lost."""

import time
from collections import Counter

import harness
from harness import holds, until
from system.timed.locks_test import HOLD, PATIENT, lock, warnings

UNTIL_STOP = 'until test -e "$0"; do "$@" || exit; done'


class _Busy(harness.TestCase):
    """`hosts` take the locks, and `voters` look on."""

    def start_mesh(self, workers):
        mesh = self.mesh(config=PATIENT, workers=4, synced=False)
        self.voters, self.workers = list(mesh), [mesh.worker(f"w{number}") for number in range(workers)]
        for worker in self.workers:
            worker.start()
        for worker in self.workers:
            worker.until_ready()
        self.stop = self.folder() / "stop"

    def call_until_stop(self, host, *command):
        return host.spawn("sh", "-c", UNTIL_STOP, self.stop, *command)

    def end(self, callers):
        self.stop.touch()
        self.assertEqual([(caller.wait(), caller.output()) for caller in callers], [(0, "")] * len(callers))


class Turns(_Busy):
    def expect_turns(self, hosts):
        journal = self.folder() / "turns"
        journal.touch()
        step = "sh", "-c", 'echo $HOST >>"$0"; sleep 0.15; echo $HOST >>"$0"', journal
        callers = [self.call_until_stop(host, *lock("db"), *step) for host in hosts for _ in range(3)]
        until(lambda: len(journal.read_text().split()) >= 120, "the hosts have had 60 turns")
        self.end(callers)
        lines = journal.read_text().split()
        self.assertEqual(lines[::2], lines[1::2], "two steps have overlapped")
        turns = Counter(lines[:120:2])
        self.assertGreaterEqual(min(turns[host.name] for host in hosts), 45 // len(hosts), turns)

    def test_each_voter_gets_a_quarter(self):
        self.start_mesh(workers=0)
        self.expect_turns(self.voters)

    def test_each_worker_gets_a_quarter(self):
        self.start_mesh(workers=3)
        self.expect_turns(self.workers)

    def test_voters_get_their_turns_beside_workers(self):
        self.start_mesh(workers=2)
        self.expect_turns(self.voters[:2] + self.workers)

    def test_a_transfer_between_two_holders_is_not_refused_for_lack_of_a_leader(self):
        self.start_mesh(workers=2)
        callers = [self.call_until_stop(host, *lock("db"), "sleep", "0.03") for host in (self.voters[1], *self.workers)]
        until(lambda: self.voters[0].election("db").get("leader_changes", 0) > 3, "the lock is busy")
        for _ in range(20):
            began = time.monotonic()
            said = self.voters[0].cli("transfer", "b", "db", status=None).text
            if time.monotonic() - began < 2:  # Then the command stops asking, as on a host under heavy load.
                self.assertNotRegex(said, "unknown_leader|not_leader")
        self.end(callers)


class Reports(_Busy):
    def setUp(self):
        self.start_mesh(workers=2)

    def test_200_forecasts_and_checks_succeed(self):
        new_name = "sh", "-c", 'sleep 0.3; exec bellwether run --election "deploy-$HOST-$$" --lock -- true'
        callers = [*(self.call_until_stop(host, *lock("on-voters"), "sleep", "0.05") for host in self.voters),
                   *(self.call_until_stop(host, *lock("on-workers"), "sleep", "0.05") for host in self.workers),
                   *(self.call_until_stop(host, *new_name) for host in (self.voters[1], self.workers[0]))]
        hosts = self.voters + self.workers
        for look in range(200):
            self.voters[look % 3].cli("forecast")
            hosts[look % len(hosts)].cli("status", "--check")
        self.end(callers)
        self.assertGreater(self.voters[0].election("on-workers")["leader_changes"], 20)

    def test_a_worker_that_lets_go_while_a_voter_lags_is_not_lost(self):
        (first, second), laggard = self.workers, self.voters[2]
        for _ in range(4):
            go = self.folder() / "go"
            holder = first.spawn(*lock("db"), "sh", "-c", 'echo begun; until test -e "$0"; do sleep 0.02; done', go)
            holder.until_says("begun")
            waiter = second.spawn(*lock("db"), *HOLD)
            until(lambda: laggard.election("db")["ready_workers"], "the second worker waits")
            laggard.pause()
            go.touch()
            waiter.until_says("begun")
            time.sleep(0.3)
            laggard.resume()
            until(lambda: laggard.election("db")["leader"] == second.name, "the voter has caught up")
            waiter.terminate()
            waiter.wait()
        holds(lambda: not {"worker_lost", "lease_lost"} & {each["code"] for each in laggard.findings()},
              "no worker is reported as lost", 3)
        self.assertNotRegex(laggard.log(), "took over .* fell silent")

    def test_a_holder_that_is_lost_is_reported(self):
        for host, code in (self.workers[0], "worker_lost"), (self.voters[2], "leader_died"):
            host.spawn(*lock(code), *HOLD).until_says("begun")
            until(lambda: self.voters[0].election(code).get("leader") == host.name, "the holder is known")
            host.kill()
            self.voters[0].until_finding(code)
        self.assertIn("leader_died", warnings(self.voters[0]))


if __name__ == "__main__":
    harness.main()
