"""Work that fails on workers: the shards stay where it works, and /ready/NAME tells a rollout whether to go on."""

import re

import harness
from harness import holds, until
from harness.consumers import Consumers, seconds

PATIENCE = 180  # A worker that has failed waits for a trial, and then its work must last.
GATE = re.search(r"(?m)^timeout 2m .*", (harness.ROOT / "docs/ends.md").read_text())[0]


def is_ready_for(host, name):
    return host.http(f"/ready/{name}").status == 200


def standing(host, name):
    return next((work["standing"] for work in host.status()["work"] if work["name"] == name), None)


class _Rollout(harness.TestCase):
    """One set runs under `run`, and one through the Python package. Both take each step at once."""

    VOTERS = "a b c"

    def begin(self, shards, *names, programs=None, package=Consumers.PACKAGE):
        self.voters = self.mesh(self.VOTERS, workers=8, judged=False)
        self.sets = [Consumers("orders", shards, self.folder(), programs=programs),
                     Consumers("invoices", shards, self.folder(), package=package)]
        workers = self.join(*names)
        self.until_well(*workers)
        return workers

    def join(self, *names, **release):
        workers = [self.voters.worker(name) for name in names]
        for worker in workers:
            worker.start()
        for each in self.sets:
            each.start(*workers, **release)
        return workers

    def until_ready(self, *workers):
        until(lambda: all(is_ready_for(worker, each.name) for worker in workers for each in self.sets),
              f"{list(workers)} are ready for their work", PATIENCE, pause=0.5)

    def until_well(self, *workers):
        self.until_ready(*workers)
        for each in self.sets:
            each.until_even(*workers, patience=PATIENCE)

    def until_unready(self, worker, condition, what):
        """Until the condition holds for both sets, the worker is ready for none."""
        def has_come():
            for each in self.sets:
                self.assertFalse(is_ready_for(worker, each.name), f"{worker} is ready for {each.name}")
            return all(map(condition, self.sets))

        until(has_come, what, PATIENCE, pause=0.5)

    def until_fails(self, worker):
        self.until_unready(worker, lambda each: standing(worker, each.name) == "fails", f"the work fails on {worker}")


class _BadRelease(_Rollout):
    def play(self, **clients):
        """Returns the broken worker, after its first trial."""
        old, = self.begin(4, "old", **clients)
        new, = self.join("new", fails_after=1)
        self.until_fails(new)
        for each in self.sets:
            each.until_even(old)
        back = seconds()
        self.until_unready(new, lambda each: each.entries("bad", back), "it gets a shard on trial")
        for each in self.sets:
            each.until_even(old)
            tries = [entry.at for entry in each.entries("bad", back)]
            self.assertTrue(all(later - earlier > 10 for earlier, later in zip(tries, tries[1:])), each.entries())
            self.assertTrue(is_ready_for(old, each.name))
        return old, new


class BadRelease(_BadRelease):
    def test_its_worker_is_never_ready_says_why_and_gets_its_share_once_it_is_mended(self):
        old, new = self.play()
        new.cli("status", "--ready")
        self.assertEqual(new.http("/ready").status, 200)
        self.assertIn("old is ready for orders", old.run("sh", "-c", GATE).out)
        self.assertIn("fails here", new.run("sh", "-c", GATE.replace("2m", "3s"), status=124).out)
        self.assertIn("no process for ordres", old.cli("status", "--ready-for", "ordres", status=1).out)
        old.cli("status", "--ready-for", "no name", status=2)
        self.assertEqual(old.http("/ready/no.name").status, 404)
        self.assertIn('"invoices" and "orders" work here', old.cli("status", status=None).out)

        a = self.voters["a"]
        for name in "orders", "invoices":
            why = f"{name} fails here: its last run ended with status 1"
            self.assertEqual(new.http(f"/ready/{name}").json["why"], why)
            self.assertIn(why, new.cli("status", "--ready-for", name, status=1).out)
            self.assertIn(f'\n- "{name}" fails on new:\n', new.cli("status", status=None).out)
            self.assertIn(f'\n- "{name}" fails on the worker new', a.cli("status", status=None).out)
            self.assertRegex(a.cli("workers").out, rf"\nnew .*failing at {name}")
            metrics = new.http("/metrics").text
            self.assertIn(f'bellwether_work_standing{{election="{name}",standing="fails"}} 1', metrics)
            self.assertIn(f'bellwether_ready_for{{election="{name}"}} 0', metrics)
        for host in new, a:
            until(lambda: " fails on " in host.cli("status", "--check", status=None).out, f"the check of {host} tells")

        for each in self.sets:
            each.processes[new].stop()
            each.start(new)
        self.until_well(old, new)
        self.assertNotIn("failing", a.cli("workers").out)


class PoisonedShard(_Rollout):
    VOTERS = "a"

    def test_it_makes_no_worker_suspect_and_a_good_release_goes_through(self):
        one, two = self.begin(4, "one", "two")
        for each in self.sets:
            each.spoil([0])
        until(lambda: all({entry.host for entry in each.entries("refused")} == {"one", "two"} for each in self.sets),
              "the shard has failed on both", pause=0.5)
        new, = self.join("new")

        def has_passed():
            for worker in one, two, new:
                self.assertNotIn("fails", [standing(worker, each.name) for each in self.sets], worker)
            return all(is_ready_for(worker, each.name) for worker in (one, two, new) for each in self.sets)

        until(has_passed, "all workers are ready", PATIENCE, pause=0.5)
        self.assertNotIn("fails on the worker", self.voters["a"].cli("status", status=None).out)


class Pause(_Rollout):
    def test_a_rollout_is_not_checked_during_a_pause(self):
        old, = self.begin(2, "old")
        for each in self.sets:
            self.voters["a"].cli("pause", each.name)
        unchecked, = self.join("unchecked", fails_after=0)
        self.until_ready(old, unchecked)
        self.assertEqual([each.entries("bad") for each in self.sets], [[], []])


class OnVoters(harness.TestCase):
    def test_a_voter_is_ready_for_work_that_has_lasted_or_that_it_stands_by_for(self):
        a, b, c = self.mesh(judged=False)
        self.assertEqual(a.http("/ready/indexer").json["why"], "this host has no process for indexer")
        orders = Consumers("orders", 2, self.folder())
        began = seconds()
        orders.start(a)
        c.spawn("bellwether", "run", "--election", "mailer", "--restart", "--", "false")
        for node in a, b:
            node.spawn("bellwether", "run", "--election", "indexer", "--restart", "--", "sleep", "600")
            until(lambda: a.leads("indexer"), "a leads")
        until(lambda: is_ready_for(b, "indexer"), "the standby is ready")
        self.assertEqual(standing(b, "indexer"), "untried")
        until(lambda: is_ready_for(a, "indexer") or is_ready_for(a, "orders"), "a is ready for some work", pause=0.5)
        self.assertGreater(seconds() - began, 10, "the work has not lasted")
        for name in "indexer", "orders":
            until(lambda: a.cli("status", "--ready-for", name, status=None).status == 0, f"{name} has lasted")
        holds(lambda: not is_ready_for(c, "mailer"), "c is not ready for work that fails", 1)
        self.assertIn("c is not ready for mailer: mailer fails here",
                      c.cli("status", "--ready-for", "mailer", status=1).out)
        c.cli("status", "--ready")


if __name__ == "__main__":
    harness.main()
