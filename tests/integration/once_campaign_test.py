"""Three hosts call one job in every slot, by clocks that are 2 s apart, while daemons are killed, restarted, cut off
and drained. No slot may run twice. A slot that does not run must have a cause, and no call may take it for done.

BELLWETHER_SLOTS=500 plays more slots, and BELLWETHER_SEED=N other faults.
"""

import os
import random
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor

import harness
from harness.clock import clock_ahead

SLOTS = int(os.environ.get("BELLWETHER_SLOTS", 8))
SEED = int(os.environ.get("BELLWETHER_SEED", 1))
PERIOD = 2
WAIT = 8
AHEAD = {"a": 2, "b": 2, "c": 0}  # a and b compete, and c comes late.
JOB = 'echo "$BELLWETHER_SLOT" >> ../starts; sleep 0.3'
CAUSES = {"no start is known": "a fault of the host that had claimed it",
          "leadership is lost": "a fault of the host that had claimed it",
          "earlier slot": "an earlier job",
          "no majority": "no majority",
          "host is drained": "a drain",
          "no host has claimed the slot": "no call led in time"}


class Campaign(harness.TestCase):
    def test_no_slot_runs_twice_and_none_is_lost_in_silence(self):
        self.hosts = self.mesh(lan=True, lease=1)
        self.dice = random.Random(SEED)
        self.restart_all(None)
        self.hosts.settle()
        first = (int(time.time()) // PERIOD + 2) * PERIOD
        slots = range(first, first + SLOTS * PERIOD, PERIOD)
        self.calls, self.stalled, faults = defaultdict(list), set(), []
        with ThreadPoolExecutor() as pool:
            crons = [pool.submit(self.cron, node, slots) for node in self.hosts]
            while time.time() < slots[-1]:
                faults.append(self.strike())
            for cron in crons:
                cron.result()
            for calls in self.calls.values():
                for call in calls:
                    self.assertIn(call.wait(), (0, 122, 123, 124), call.output())

        starts = Counter(map(int, (self.hosts.folder / "starts").read_text().split()))
        self.assertEqual([slot for slot, count in starts.items() if count > 1], [], "UNSAFE: these slots ran twice")
        print(dict(Counter(name for name, _, _ in faults)))
        print(dict(Counter("ran" if slot in starts else self.cause(slot, faults) for slot in slots)))

    def cron(self, node, slots):
        for slot in slots:
            time.sleep(max(0, slot - AHEAD[node.name] - time.time()))
            self.calls[slot].append(node.spawn(
                "bellwether", "run", "--election", "job", "--once-per", f"{PERIOD}s", "--wait", f"{WAIT}s",
                "--", "sh", "-c", JOB, env=clock_ahead(AHEAD[node.name])))
            if time.time() + AHEAD[node.name] > slot + PERIOD / 4:
                self.stalled.add(slot)

    def cause(self, slot, faults):
        if slot in self.stalled:
            return "the test was late, so a call may have been for the next slot"
        statuses = [call.returncode for call in self.calls[slot]]
        said = "".join(call.output() for call in self.calls[slot])
        # With 123 the command had started, and was ended before its first line.
        self.assertTrue(0 not in statuses or 123 in statuses, f"slot {slot} was lost in silence: {said}")
        self.assertTrue(any(begin < slot + WAIT and slot - PERIOD < end for _, begin, end in faults), said)
        causes = [cause for words, cause in CAUSES.items() if words in said]
        causes += ["a daemon was down"] * statuses.count(122)
        self.assertTrue(causes, f"slot {slot} was missed without a cause: {said}")
        return causes[0]

    def strike(self):
        """Most faults come in the moments in which a slot is claimed."""
        time.sleep(PERIOD - time.time() % PERIOD + self.dice.uniform(0, self.dice.choice([0.1, 0.1, 0.3, PERIOD])))
        fault = self.dice.choices([self.kill, self.cut_off, self.drain, self.restart_all, self.kill_all, self.split],
                                  [8, 6, 4, 3, 3, 1])[0]
        begin = time.time()
        fault(self.hosts[self.dice.choice("aabc")])
        self.hosts.until_linked()
        return fault.__name__, begin, time.time()

    def start(self, *nodes):
        for node in nodes:
            node.start(env=clock_ahead(AHEAD[node.name]), wait=False)

    def kill(self, node):
        node.kill()
        time.sleep(self.dice.uniform(0, 3))
        self.start(node)

    def kill_all(self, _):
        self.hosts.kill()
        self.start(*self.hosts)

    def restart_all(self, _):
        self.hosts.stop()
        self.start(*self.hosts)

    def cut_off(self, *nodes, least=0):
        for node in nodes:
            node.unplug()
        time.sleep(least + self.dice.uniform(0.5, 4))
        for node in nodes:
            node.plug()

    def split(self, _):
        self.cut_off(*self.hosts, least=WAIT)

    def drain(self, node):
        node.control("drain")
        time.sleep(self.dice.uniform(1, 4))
        node.control("undrain")


if __name__ == "__main__":
    harness.main()
