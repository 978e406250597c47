"""A service, a set and a scheduled job are paused and resumed, while voters and workers fail.

By what the commands write, none works between a `pause` that succeeded and the next `resume`, and each works again
after a resume. The orders are given during the faults.

BELLWETHER_FAULTS=N sets the number of faults (100), BELLWETHER_SEED=N chooses others, and BELLWETHER_LEASE=3 suits a
busy host.
"""

import math
import os
import random
import time
from collections import Counter
from contextlib import contextmanager

import harness
from harness import now, until

FAULTS = int(os.environ.get("BELLWETHER_FAULTS", 100))
SEED = int(os.environ.get("BELLWETHER_SEED", 1))
LEASE = float(os.environ.get("BELLWETHER_LEASE", 1))
CALLS = 'while :; do bellwether run --election report --once-per 1s --wait 1s -- timeout 0.2 "$@"; sleep 0.5; done'


class Campaign(harness.TestCase):
    def test_no_command_works_during_a_pause(self):
        self.hosts = mesh = self.mesh(lan=True, lease=LEASE, workers=16)
        self.dice = random.Random(SEED)
        self.indexer, self.report = mesh.job("indexer"), mesh.job("report")
        self.orders = harness.ShardSet(3, mesh.folder)
        self.work = {"indexer": [self.indexer], "report": [self.report], "orders": self.orders.jobs}
        self.pauses = {name: [] for name in self.work}  # From the end of a `pause` to the beginning of a `resume`.
        self.outcomes, self.calls, self.born = Counter(), {}, 1
        self.workers = [mesh.worker("w1")]
        self.workers[0].start()
        for host in (*mesh, *self.workers):
            self.run_work(host)
        self.until_all_work()

        faults = [self.reboot, self.kill_daemon, self.freeze, self.cut_off, self.lose_disk, self.replace_worker,
                  self.reboot_all, self.cut_off_majority]
        done = Counter()
        for number, fault in enumerate(self.dice.choices(faults, [4, 3, 3, 5, 2, 3, 1, 2], k=FAULTS)):
            print(f"fault {number}: {fault.__name__}", flush=True)
            with fault():
                orders = self.give_orders()
                time.sleep(self.dice.uniform(0.05, 1.8) * LEASE)
            for name, kind, process in orders:
                self.await_order(name, kind, process)
            done[fault.__name__] += 1
            mesh.until_linked()
            self.judge()
            if number % 10 == 9:
                self.resume_all()
        self.resume_all()
        self.orders.judge()
        print(f"\n{dict(sorted(done.items()))}\n{dict(sorted(self.outcomes.items()))}\n"
              f"{sum(len(job.acts()) for jobs in self.work.values() for job in jobs)} starts, none during a pause")
        self.assertGreater(self.outcomes["pause: done"], FAULTS / 10)

    # --- Orders ---

    def give_orders(self):
        """The shell notes the time at which an order has succeeded."""
        script = f'bellwether "$@" && exec {harness.PYTHON} -ISc "import time; print(time.clock_gettime_ns(7))"'
        orders = []
        for name in self.dice.sample(sorted(self.work), 2 if self.hosts.running() else 0):
            kind = self.dice.choice(["pause", "pause", "resume"])
            if kind == "resume":
                self.end_pause(name)
            words = [kind, name, *(["--force", "--timeout", "10s"] if kind == "pause" else [])]
            orders.append((name, kind, self.dice.choice(self.hosts.running()).spawn("sh", "-c", script, "sh", *words)))
        return orders

    def await_order(self, name, kind, process):
        is_done = process.wait() == 0
        self.outcomes[f"{kind}: {'done' if is_done else 'failed'}"] += 1
        if is_done and kind == "pause":
            self.pauses[name].append([int(process.output().split()[-1]), math.inf])

    def end_pause(self, name):
        for pause in self.pauses[name]:
            pause[1] = min(pause[1], now())

    def resume_all(self):
        """A voter that alone has stored a pause may bring it later, so all have to be without one."""
        def none_is_paused():
            for name in self.work:
                self.end_pause(name)
                self.dice.choice(list(self.hosts)).cli("resume", name, status=None)
            return not any(voter.status()["pauses"] for voter in self.hosts)

        until(none_is_paused, "all work is resumed")
        self.until_all_work()

    # --- The judge ---

    def until_all_work(self):
        for jobs in self.work.values():
            for job in jobs:
                job.working()

    def judge(self):
        for name, jobs in self.work.items():
            for act in (act for job in jobs for act in job.acts()):
                for begin, end in self.pauses[name]:
                    self.assertFalse(act.begin < end and act.end > begin, f"UNSAFE: {name} worked in a pause: {act}")

    # --- The faults ---

    def run_work(self, host):
        self.indexer.run_on(host)
        self.orders.run_on(host)
        self.calls[host.name] = host.spawn("sh", "-c", CALLS, "sh", *self.report.command)

    def lose_power(self, host):
        host.kill()
        for processes in (self.indexer.runs, self.orders.runs, self.calls):
            processes[host.name].close()

    def any_host(self):
        return self.dice.choice([*self.hosts, *self.workers])

    @contextmanager
    def reboot(self, *hosts):
        hosts = hosts or [self.any_host()]
        for host in hosts:
            self.lose_power(host)
        yield
        for host in hosts:
            host.start()
            self.run_work(host)

    def reboot_all(self):
        return self.reboot(*self.hosts, *self.workers)

    @contextmanager
    def kill_daemon(self):
        (host := self.any_host()).kill()
        yield
        host.start()

    @contextmanager
    def freeze(self):
        (host := self.any_host()).pause()
        yield
        host.resume()

    @contextmanager
    def cut_off(self, *hosts):
        hosts = hosts or [self.any_host()]
        for host in hosts:
            host.unplug()
        yield
        for host in hosts:
            host.plug()

    def cut_off_majority(self):
        return self.cut_off(*self.dice.sample(list(self.hosts), 2))

    @contextmanager
    def lose_disk(self):
        (voter := self.dice.choice(list(self.hosts))).kill()
        voter.wipe()
        voter.start()
        yield

    @contextmanager
    def replace_worker(self):
        self.lose_power(self.workers.pop())
        yield
        self.born += 1
        self.workers.append(self.hosts.worker(f"w{self.born}"))
        self.workers[0].start()
        self.run_work(self.workers[0])


if __name__ == "__main__":
    harness.main()
