"""Calls of scheduled jobs on a host whose processors are full.

With further load, a `run` in such a crowd can wait a second for a processor, and so miss a lease of `cloud`.
BELLWETHER_LONG=1 takes that lease and repeats each burst five times. It needs a quiet host and a release build.
"""

import os

import harness
from harness.clock import NOON

DECLARED, CALLS, BUSY_LOOPS = 900, 250, 4
# The timing of `cloud`, or that of `wan`.
BURSTS, LEASE, HEARTBEAT = (5, 1.1, "100ms") if os.environ.get("BELLWETHER_LONG") else (1, 3, "50ms")
# In one session, so that the kernel gives all calls one share of the processors, as it does to the unit of cron.
CRON = f"""
for job in $(seq {CALLS}); do
    bellwether run --election job$job --once-per 1d --wait 30s -- sh -c 'echo $BELLWETHER_ELECTION >>ran' &
done
wait
"""


class Crowd(harness.TestCase):
    def busy_host(self, config=""):
        a, = mesh = self.mesh("a", config, lease=LEASE, start=False, judged=False)
        mesh.timing["heartbeat"] = HEARTBEAT
        mesh.give(mesh.file())
        mesh.boot()
        service = mesh.job("indexer").run_on(a)
        service.working()
        loops = [a.spawn("sh", "-c", "while :; do :; done") for _ in range(BUSY_LOOPS)]
        return a, service, loops

    def test_a_burst_of_cron_calls_loses_no_slot_and_stops_no_service(self):
        tables = "".join(f'[elections.job{number}]\ncandidate = "session"\noverdue_after = "26h"\n'
                         for number in range(1, DECLARED + 1))
        for _ in range(BURSTS):
            a, service, loops = self.busy_host(tables)
            said = a.run("sh", "-c", CRON, env=NOON).text
            self.assertCountEqual((a.home / "ran").read_text().split(),
                                  [f"job{number}" for number in range(1, CALLS + 1)], said)
            service.working()
            self.assertEqual(len(service.acts()), 1)
            for process in (*loops, service.runs["a"]):
                process.stop()
            a.stop()

    def test_each_call_with_again_that_succeeds_has_run_its_command(self):
        a, _, _ = self.busy_host()
        call = ("run", "--election", "backups", "--once-per", "1d")
        a.cli(*call, "--", "true", env=NOON)
        for _ in range(100):
            again = a.cli(*call, "--again", "--", "echo", "ran", env=NOON)
            self.assertEqual(again.out.strip(), "ran", again.err)


if __name__ == "__main__":
    harness.main()
