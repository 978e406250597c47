"""Two services run on four workers, one of them behind NAT and two of one name, while workers and voters fail.

By what the commands write, no service runs twice, no token falls, each service works again after each fault, and the
fault of one voter stops no work. That needs a quiet host, because the lease is 1 s.

BELLWETHER_FAULTS=N sets the number of faults (100), BELLWETHER_SEED=N chooses others, and BELLWETHER_LEASE=3 suits a
busy host.
"""

import os
import random
import signal
import time
from collections import Counter
from datetime import UTC, datetime

import harness
from harness import until

FAULTS = int(os.environ.get("BELLWETHER_FAULTS", 100))
SEED = int(os.environ.get("BELLWETHER_SEED", 1))
LEASE = float(os.environ.get("BELLWETHER_LEASE", 1))


def tokens(acts):
    return [act.token for act in acts]


class Campaign(harness.TestCase):
    def test_services_on_workers_outlast_the_faults(self):
        self.hosts = mesh = self.mesh(lan=True, lease=LEASE, workers=16, start=False)
        mesh.timing = {"lease": f"{1000 * LEASE:.0f}ms", "heartbeat": "50ms"}
        mesh.give(mesh.file())
        mesh.boot()
        self.dice = random.Random(SEED)
        self.jobs = [mesh.job("indexer"), mesh.job("mailer")]
        for job in self.jobs:  # The journal tells namesakes apart.
            job.command[:0] = ["sh", "-c", 'BELLWETHER_NODE=$HOST exec "$@"', "sh"]
        self.workers = [mesh.worker("w1"), mesh.worker("w2", nat=True), mesh.worker("w3", "twin"),
                        mesh.worker("w4", "twin")]
        for worker in self.workers:
            self.boot(worker)

        of_workers = [self.lose_power, self.kill_daemon, self.stop_daemon, self.pause_daemon, self.cut_off,
                      self.kill_run, self.deploy]
        of_one_voter = [self.kill_daemon, self.stop_daemon, self.pause_daemon, self.cut_off, self.block_port,
                        self.lose_disk]
        plan = [*((fault, "worker") for fault in of_workers * 2), *((fault, "voter") for fault in of_one_voter),
                (self.cut_off, "majority"), (self.kill_daemon, "majority")]
        done = Counter()
        for number, (fault, target) in enumerate(self.dice.choices(plan, k=FAULTS)):
            before = until(self.at_rest, "the services rest") if target == "voter" else self.until_sound()
            if target == "worker":
                leader = self.dice.choice(before).node
                victims = [next(worker for worker in self.workers if worker.name == leader)]
            else:
                victims = self.dice.sample(list(mesh), 1 if target == "voter" else self.dice.choice([2, 3]))
            print(f"{datetime.now(UTC):%H:%M:%S.%f} fault {number}: {fault.__name__} of {victims}", flush=True)
            fault(*victims)
            done[f"{fault.__name__} of a {target}"] += 1
            if target == "voter":
                self.assertEqual(tokens(self.until_sound()), tokens(before), "one voter has stopped a service")
        self.until_sound()
        print(f"\n{dict(sorted(done.items()))}\n{sum(len(job.acts()) for job in self.jobs)} starts")

    def until_sound(self):
        """Returns the present act of each service."""
        self.hosts.until_linked()
        for worker in self.workers:
            until(lambda: worker.status()["linked"] == 3, f"{worker} reaches all voters")
        for voter in self.hosts:
            until(lambda: voter.http("/ready").status == 200, f"{voter} is ready")
        return [job.working() for job in self.jobs]

    def at_rest(self):
        """The last fault may still end a lease after it is repaired, because TCP and ARP try again only later."""
        acts = self.until_sound()
        time.sleep(LEASE)
        return acts if tokens(self.until_sound()) == tokens(acts) else None

    def boot(self, worker):
        worker.start()
        for job in self.jobs:
            job.run_on(worker)

    def linger(self):
        """Shorter or longer than the lease."""
        time.sleep(self.dice.uniform(0.05, 1.8) * LEASE)

    def lose_power(self, worker):
        worker.kill()
        for job in self.jobs:
            job.runs[worker.name].close()
        self.linger()
        self.boot(worker)

    def kill_daemon(self, *hosts):
        for host in hosts:
            host.kill()
        self.linger()
        for host in hosts:
            host.start()

    def stop_daemon(self, host):
        host.stop()
        self.linger()
        host.start()

    def lose_disk(self, voter):
        voter.kill()
        voter.wipe()
        voter.start()

    def pause_daemon(self, host):
        host.pause()
        self.linger()
        host.resume()

    def cut_off(self, *hosts):
        for host in hosts:
            host.unplug()
        self.linger()
        for host in hosts:
            host.plug()

    def block_port(self, voter):
        voter.block("workers")
        self.linger()
        voter.unblock("workers")

    def kill_run(self, worker):
        self.deploy(worker, signal.SIGKILL)

    def deploy(self, worker, how=signal.SIGTERM):
        for job in self.jobs:
            job.runs[worker.name].stop(how)
        self.linger()
        for job in self.jobs:
            job.run_on(worker)


if __name__ == "__main__":
    harness.main()
