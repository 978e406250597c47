"""What the voters say of workers that are in trouble: in `status`, its check, `workers` and the metrics."""

import re
import time

import harness
from harness import until
from harness.clock import NOON, clock_ahead
from harness.scheduled import job_of, line
from system.drill.stage import eventually

REQUIRED = '[elections.indexer]\ncandidate = "session"\nrequired = true'
OF_A_BUSY_MACHINE = "lease_tight"


def told(host):
    """The sentences of `status`."""
    return re.findall(r"(?m)^- (.*)", host.cli("status", status=None).out.replace(":\n  ", ": "))


def causes(host):
    """What the page and `status` tell people. Cheap enough to poll."""
    return [each for each in host.http("/mesh").json["causes"] if each["code"] != OF_A_BUSY_MACHINE]


class _Workers(harness.TestCase):
    def start(self, *names, **options):
        workers = [self.voters.worker(name) for name in names]
        for worker in workers:
            worker.start(**options)
        return workers

    @staticmethod
    def serve(worker, *flags, name="indexer"):
        return worker.spawn("bellwether", "run", "--election", name, "--restart", *flags, "--", "sleep", "600")

    def until_told(self, voter, code, sentence, state="", first=False):
        """Each surface has it. With `first`, it is the first finding, and so that of the check."""
        until(lambda: any(re.search(sentence, each["sentence"]) for each in causes(voter) if each["code"] == code),
              f"{voter} says {sentence}", pause=0.5)

        def check():
            sentences = told(voter)
            self.assertEqual(sum(bool(re.search(sentence, each)) for each in sentences), 1, sentences)
            said = voter.cli("status", "--check", status=None)
            self.assertNotEqual(said.status, 0)
            if first:
                self.assertRegex(sentences[0], sentence)
                self.assertRegex(said.out, sentence)
            self.assertIn(f'bellwether_finding{{code="{code}"', voter.http("/metrics").text)
            if state:
                self.assertRegex(voter.cli("workers").out, state)

        eventually(check)


class Obstacles(_Workers):
    def test_each_is_named_once_for_all_workers_that_have_it(self):
        a, _, c = self.voters = self.mesh(config=REQUIRED, workers=8, judged=False)
        self.until_told(a, "no_process", '"indexer" has no leader: .*no worker reaches a', first=True)

        healthy, passes = self.folder() / "healthy", self.folder() / "passes"
        healthy.touch()
        workers = self.start("w1", "w2", file=f'{self.voters.workers_file()}\n[health]\nfile = "{healthy}"')
        for worker in workers:
            self.serve(worker, "--check", f"test -e {passes}")
        self.until_told(c, "job_check_fails", '"indexer" does not pass its check on the workers w1 and w2: so '
                        '"indexer" has no leader', r"\nw2 .* failing the check of indexer", first=True)
        self.assertNotIn("start the service", c.cli("status", status=None).out)
        passes.touch()
        until(lambda: not causes(a), "all is well", pause=0.5)

        for worker in workers:
            until(lambda: a.cli("drain", worker.name, status=None).status == 0, f"{worker} is drained")
            self.until_told(c, "drained", f"the worker {worker} is drained", rf"\n{worker} .* drained", first=True)
            advice = c.cli("status", status=None).out
            self.assertNotIn("start the service", advice)
            a.run(*re.search("`(bellwether undrain .*?)`", advice)[1].split())

        healthy.unlink()
        self.until_told(a, "host_check_fails", "the workers w1 and w2 do not pass their check", r"\nw1 .* unfit",
                        first=True)

        for worker in workers:
            worker.kill()
        self.until_told(a, "worker_lost", "no worker reaches a any more: w1 and w2 fell silent", first=True)
        self.assertNotIn("start the service", a.cli("status", status=None).out)

    def test_a_wrong_clock_crashes_and_a_failed_job_of_a_worker_that_has_gone(self):
        a, = self.voters = self.mesh("a", workers=8, lease=2, judged=False)
        early, = self.start("early", env=clock_ahead(3600))
        self.until_told(a, "time_differs", "the clock of the worker early is 60 min ahead of that of a",
                        r"\nearly .* with a wrong clock", first=True)
        early.stop()

        shaky, = self.start("shaky")
        for _ in range(3):
            shaky.until_ready()
            shaky.kill()
            shaky.start()
        self.until_told(a, "node_crashes", "the daemon of the worker shaky keeps crashing", r"\nshaky .* crashing")
        shaky.restart()
        until(lambda: not causes(a), "the clean restart has ended the finding", pause=0.5)

        shaky.until_ready()
        for flags in (), ("--again",):
            shaky.run(*line("exit 3", *flags), env=NOON, status=3)
        until(lambda: job_of(a, "failed")["standing_back"] == ["shaky"], "it stands back while it is there")
        shaky.stop()
        until(lambda: not job_of(a, "failed")["standing_back"], "a host that has gone does not stand back")
        self.assertNotIn("repair", a.cli("status", status=None).out)


class Causes(_Workers):
    def test_a_closed_port_comes_first_and_once_on_each_voter(self):
        a, b, c = self.voters = self.mesh(config=REQUIRED, workers=8, lan=True, judged=False)
        for worker in self.start("w1", "w2"):
            self.serve(worker)
        until(lambda: not any(map(causes, self.voters)), "all is well", pause=0.5)

        c.block("workers")
        for voter in a, b:
            self.until_told(voter, "workers_miss_voter", "2 workers do not reach c: w1 and w2", "misses c", first=True)
        self.until_told(c, "workers_miss_voter", "do(es)? not reach c: w", first=True)

        b.block("workers")
        self.until_told(a, "workers_miss_voter", 'do not reach b: w1 and w2; the same holds for c; so "indexer" has no '
                        "leader", r"\nw1 .* without a majority", first=True)
        for voter in b, c:
            self.until_told(voter, "worker_lost", f"no worker reaches {voter} any more", first=True)
        for voter in self.voters:
            until(lambda: len(causes(voter)) == 1, f"{voter} tells nothing else", pause=0.5)
            self.assertRegex(causes(voter)[0]["remedy"], "firewall .*port for workers")
            voter.cli("status", "--check", status=2)
        codes = [each["code"] for each in a.findings()]
        self.assertEqual((codes.count("workers_miss_voter"), codes.count("no_candidate")), (2, 1), "JSON has all")

    def test_a_longer_lease_is_not_advised_after_a_long_outage_of_two_voters(self):
        a, b, c = self.voters = self.mesh(workers=8, lease=2, judged=False)
        self.serve(*self.start("w1"))
        until(lambda: a.election("indexer").get("leader") == "w1", "w1 leads")
        self.voters.kill("b c")
        until(lambda: not a.election("indexer")["leader"], "the lease has ended")
        time.sleep(11)  # No lease that is bearable would have outlasted this.
        self.assertNotIn("timing.lease", a.cli("status", status=None).out)
        self.voters.start("b c")
        until(lambda: a.election("indexer")["leader"] and a.election()["leader"], "all have a leader again")
        a.until_finding("lease_lost")
        self.assertNotIn("raise timing.lease", a.cli("status", status=None).out)


class Names(_Workers):
    def test_two_sets_of_the_same_workers_are_no_typo_and_a_healthy_status_has_no_advice(self):
        a, _, _ = self.voters = self.mesh(config=REQUIRED.replace("indexer", "orders"), workers=8, judged=False)
        workers = self.start("w1", "w2")
        for name, owner in ("orders", "w1"), ("emails", "w2"):
            for worker in workers:
                self.serve(worker, "--shards", 1, name=name)
            until(lambda: a.cli("transfer", owner, "--election", f"{name}-0", "--for", "1h", status=None).status == 0,
                  f"{owner} has {name}", pause=0.5)
        self.assertNotIn("misspelt", a.cli("status", status=None).out)

        for worker in workers:
            self.serve(worker, "--shards", 12, name="invoices")
        until(lambda: all(a.election(f"invoices-{shard}").get("leader") for shard in range(12)), "all have an owner")
        for host in a, workers[0]:
            until(lambda: not causes(host), f"{host} has no advice", pause=0.5)
            self.assertNotIn("ping", host.cli("status").out)


if __name__ == "__main__":
    harness.main()
