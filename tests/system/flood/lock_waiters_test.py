"""More commands wait for one lock than their host has sessions. Other work must still start there."""

import harness
from harness import until
from system.timed.locks_test import HOLD, PATIENT, lock


class OnAWorker(harness.TestCase):
    def test_150_waiters_leave_room_for_a_job_and_a_service(self):
        worker = self.mesh(config=PATIENT, workers=4, synced=False).worker("w")
        worker.start()
        worker.until_ready()
        holder = worker.spawn(*lock("db"), *HOLD)
        holder.until_says("begun")
        waiters = [worker.spawn(*lock("db"), "true") for _ in range(150)]
        said = until(lambda: (err := worker.run(*lock("db", "--wait", "1s"), "true", status=124).err)
                     and "calls on this host" in err and err, "a call meets the limit")
        self.assertRegex(said, r"^bellwether: .* within --wait: .* wait for a lock.*: take locks from fewer")
        job = worker.cli("run", "--election", "report", "--once-per", "1h", "--", "echo", "ran")
        self.assertEqual(job.out, "ran\n")
        worker.spawn("bellwether", "run", "--election", "mailer", "--restart", "--", *HOLD).until_says("begun")
        self.assertEqual([waiter.poll() for waiter in waiters], [None] * 150)
        holder.terminate()
        self.assertEqual([waiter.wait() for waiter in waiters], [0] * 150)


if __name__ == "__main__":
    harness.main()
