"""`run --shards` on real workers, judged by the journals of the commands.

The packages take the same steps in clients_test.py.
"""

import os
import signal

import harness
from harness import holds, until

LEASE = 2
DELAY = 1  # Of a preemption.


class _WorkerShards(harness.TestCase):
    def begin(self, count):
        self.hosts = self.mesh(config=f'[election]\npreempt_delay = "{DELAY}s"', workers=16, lease=LEASE)
        self.shards = self.shard_set(count)
        return self.shards

    def join(self, *names):
        workers = [self.hosts.worker(name) for name in names]
        for worker in workers:
            worker.start()
        self.shards.run_on(*workers)
        return workers

    def assert_rests(self, seconds):
        starts = list(map(len, self.shards.acts()))
        holds(lambda: list(map(len, self.shards.acts())) == starts, "no command starts again", seconds, pause=0.5)

    def assert_were_asked_to_stop(self):
        """No command was killed: each but the newest of its shard has written that it stops."""
        for job in self.shards.jobs:
            stopped = {line.pid for line in job.lines() if line.word == "stop"}
            self.assertEqual([act for act in job.acts()[:-1] if act.pid not in stopped], [], job.election)


class Scaling(_WorkerShards):
    def test_a_join_or_a_leave_moves_only_the_shards_that_must_move(self):
        shards = self.begin(7)
        one, two = self.join("one", "two")
        three, four = map(self.hosts.worker, ("three", "four"))
        for present, new in (([one, two], three), ([one, two, three], four)):
            with shards.moving(among=present, to=new):
                new.start()
                shards.run_on(new)
        with shards.moving(among=[one, two, three, four], away_from=one):
            shards.runs["one"].stop()
        with shards.moving(among=[two, three, four], away_from=two):
            two.stop()
        self.assert_were_asked_to_stop()
        with shards.moving(among=[three, four], away_from=three):
            three.kill()


class CrashLoop(_WorkerShards):
    def test_a_worker_that_crashes_under_new_names_stops_getting_shards(self):
        shards = self.begin(6)
        steady = self.join("one", "two")
        shards.until_even(*steady)
        for name in ("first", "second"):
            worker, = self.join(name)
            shards.until_even(*steady, worker)
            self.assert_rests(DELAY)
            worker.kill()
            shards.until_even(*steady)

        third, = self.join("third")
        self.assert_rests(2 * DELAY)  # The second had its shards by then.
        third.kill()
        shards.until_even(*steady, *self.join("mended"))


class FailingShard(_WorkerShards):
    def test_it_goes_to_another_worker_and_the_others_never_stop(self):
        shards = self.begin(4)
        script = f'! test -e {shards.folder}/$BELLWETHER_SHARD-fails-on-$HOST && exec "$@"'
        shards.command[:0] = ["sh", "-c", script, "sh"]
        one, two = self.join("one", "two")
        shard = shards.until_even(one, two).index("one")
        before = shards.acts()
        (shards.folder / f"{shard}-fails-on-one").touch()
        os.kill(before[shard][-1].pid, signal.SIGKILL)
        act = shards.jobs[shard].working(on=two)
        holds(lambda: shards.jobs[shard].working().token == act.token, "it stays there", 3 * DELAY)
        for job, acts in zip(shards.jobs, before):
            if acts[-1].node == "one" and job is not shards.jobs[shard]:
                self.assertEqual(job.working().token, acts[-1].token, "another shard of that worker was stopped")


class ChangeOfTheCount(_WorkerShards):
    def test_a_roll_out_never_runs_two_counts_side_by_side(self):
        old = self.begin(4)
        one, two = self.join("one", "two")
        old.until_even(one, two)
        new = self.shards = self.shard_set(6)
        three, = self.join("three")
        until(lambda: three.election("orders-5").get("sessions"), "the new line waits")
        with old.moving(among=[one, two], away_from=one):
            one.stop()
        four, = self.join("four")
        self.assert_rests(LEASE)
        two.kill()
        new.until_even(three, four)
        self.assertLess(max(act.end for acts in old.acts() for act in acts),
                        min(act.begin for acts in new.acts() for act in acts), "UNSAFE: both counts worked at once")


class FromVotersAndBack(_WorkerShards):
    def test_workers_take_the_set_and_give_it_back_by_planned_hand_overs(self):
        shards = self.begin(6)
        shards.run_on(*self.hosts)
        shards.until_even(*self.hosts)
        workers = self.join("one", "two")
        shards.until_even(*workers)
        self.assert_rests(2 * DELAY)
        for worker in workers:
            shards.runs[worker.name].stop()
            worker.stop()
        shards.until_even(*self.hosts)
        self.assert_were_asked_to_stop()


class BesideAVoter(_WorkerShards):
    def test_its_host_has_a_share_and_other_commands_still_find_the_voter(self):
        harness.need_root("to give a host its own /run")
        shards = self.begin(4)
        a, beside = self.hosts["a"], self.hosts.worker("a-worker")  # Only its files are used.
        (a.home / "run").mkdir()
        # The host has the default run directory for itself, and the voter's is in it.
        a.confine("unshare", "--mount", "sh", "-c",
                  f'mount --bind run /run && mkdir -p /run/bellwether/demo/a && mount --bind {a.run_dir} '
                  '/run/bellwether/demo/a && unset BELLWETHER_RUN_DIR && exec "$@"', "sh")
        a.spawn("bellwetherd", beside.file, "--node", "a-worker", "--run-dir", "/run/bellwether-worker")
        a.spawn("bellwether", "run", "--run-dir", "/run/bellwether-worker", "--election", "orders", "--shards", 4,
                "--restart", "--", *shards.command)
        other, = self.join("other")
        shard = shards.until_even(beside, other).index("a-worker")
        self.hosts.job("backup").run_on(a).working(on=a)
        self.assertIn("a-worker", a.cli("leader", "--election", f"orders-{shard}").out)


if __name__ == "__main__":
    harness.main()
