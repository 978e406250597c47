"""`pause` and `resume`, judged by what the work has written."""

import harness
from harness import now
from harness.clock import NOON
from harness.scheduled import UNTIL_TOLD, job_of, line


class OfAShard(harness.SteadyCase):
    def test_one_shard_rests_while_the_other_works(self):
        a, b, c = self.mesh()
        shards = self.shard_set(2)
        working, resting = shards.jobs
        shards.run_on(a)
        shards.until_even(a)
        b.cli("pause", resting.election)
        paused_at = now()
        working.working()
        last = resting.acts()[-1]
        self.assertLess(last.end, paused_at)
        c.cli("resume", resting.election)
        resting.working(after=last)


class OfAJob(harness.SteadyCase):
    def test_pause_waits_for_the_run(self):
        a, b, _ = mesh = self.mesh()
        run = a.spawn(*line(UNTIL_TOLD), env=NOON)
        job_of(b, "running")
        pause = b.spawn("bellwether", "pause", "backups")
        pause.until_says("waiting for the end of the run of backups on a")
        self.assertEqual((run.poll(), pause.poll()), (None, None))
        (mesh.folder / "end").touch()
        self.assertEqual((run.wait(), pause.wait()), (0, 0))

    def test_a_paused_job_starts_on_no_host(self):
        a, _, _ = mesh = self.mesh()
        a.cli("pause", "backups", "--force")
        self.assertEqual([node.run(*line("echo ran"), env=NOON).out for node in mesh], [""] * 3)


class OfManyNames(harness.SteadyCase):
    def test_too_many_pause_nothing_and_fewer_are_answered_in_their_order(self):
        a, = self.mesh("a")
        names = [f"job{number}" for number in range(257)]
        self.assertIn("limit of 256", a.cli("pause", "--force", *names, status=1).err)
        self.assertFalse(a.status().get("pauses"))
        for order, pauses in ((("pause", "--force"), 70), (("resume",), 0)):
            self.assertEqual([each.split()[0] for each in a.cli(*order, *names[:70]).out.splitlines()], names[:70])
            self.assertEqual(len(a.status().get("pauses", ())), pauses)


if __name__ == "__main__":
    harness.main()
