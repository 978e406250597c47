"""The process that waits, as time passes: an earlier token runs out, a minute goes by, or Ctrl-Z suspends it."""

import signal

import harness
from harness import holds, until
from system.steady.standbys_test import RUN, joined, report


class SecondGrant(harness.TestCase):
    def test_a_holder_that_closes_after_a_failed_hand_over_keeps_the_deadline_of_its_first_token(self):
        a, b = self.mesh("a b", '[election]\nhandover_timeout = "2s"', lease=4)
        for closes_before_second_grant in False, True:
            holder = joined(a)
            first = holder.until("granted")["token"]
            standby = joined(b)
            until(lambda: "b" in a.election("jobs")["candidates"], "b could take over")
            order = a.spawn("bellwether", "stepdown", "--election", "jobs")
            revoke = holder.until("revoke")
            if closes_before_second_grant:
                until(lambda: harness.now() > revoke["deadline_ns"] - 100_000_000)
            else:
                self.assertGreater(holder.until("granted", 2)["token"], first)
            holder.close()
            deadline = max(line["valid_until_ns"] for line in holder.events
                           if line.get("token") == first and "valid_until_ns" in line)
            granted = standby.until("granted")
            self.assertGreaterEqual(granted["clock_ns"], deadline)
            order.wait()
            report(b, standby, f"token={granted['token']}")


class AfterAMinute(harness.SteadyCase):
    def test_after_a_minute_a_service_a_set_and_a_lock_say_each_cause_once(self):
        a, b = mesh = self.mesh("a b")
        mesh.job("healthy").run_on(b).working()
        a.cli("drain", "--for", "1h")
        healthy = b.spawn("bellwether", "run", "--election", "healthy", "--", "true")
        waiters = [a.spawn("bellwether", "run", "--election", name, *options, "--", "sleep", 600)
                   for name, options in (("service", ["--restart"]), ("set", ["--shards", 8]), ("lock", ["--lock"]))]
        holds(lambda: not any("drained" in each.output() for each in waiters), "all are silent", 45)
        for waiter in waiters:
            waiter.until_says("this host is drained")
        self.assertNotIn("; waiting", healthy.output())
        b.stop()
        for waiter in waiters:
            waiter.until_says("this host reaches no majority of the voters; waiting")
            self.assertEqual(waiter.output().count("; waiting"), 2, waiter.output())


class RestartOfTheDaemon(harness.TestCase):
    def test_a_standby_logs_no_lack_of_a_majority(self):
        a, b, _ = mesh = self.mesh(lease=3)
        service = mesh.job("web").run_on(a)
        service.working()
        standby = service.run_on(b).runs["b"]
        holds(lambda: "; waiting" not in standby.output(), "the standby is silent", 62, 1)
        for _ in range(3):
            b.restart()
            b.until_ready()
        self.assertNotIn("majority", standby.output())


class Waiters(harness.TestCase):
    def suspend_over_the_grant(self, *options):
        """Returns a waiter that the daemon has granted the lock to while it was suspended, and has given up on."""
        a, b = self.mesh("a b", lease=3)
        holder = a.spawn(*RUN, "--lock", "--", "sh", "-c", "echo STARTED; exec sleep 600")
        holder.until_says("STARTED")
        waiter = b.spawn(*RUN, *options, "--", "echo", "RAN")
        until(lambda: "b" in a.election("jobs")["candidates"] and b.status()["counters"]["watched_processes"] == 3)
        waiter.send_signal(signal.SIGSTOP)
        holder.stop()
        until(lambda: b.leads("jobs"))
        until(lambda: not b.election("jobs")["sessions"])
        return a, waiter

    def test_a_waiter_goes_on_after_it_was_suspended(self):
        _, waiter = self.suspend_over_the_grant("--lock")
        waiter.send_signal(signal.SIGCONT)
        self.assertEqual((waiter.wait(), waiter.output()), (0, "RAN\n"))

    def test_its_wait_still_counts(self):
        a, waiter = self.suspend_over_the_grant("--lock", "--wait", "20s")
        a.spawn(*RUN, "--lock", "--", "sh", "-c", "echo STARTED; exec sleep 600").until_says("STARTED")
        waiter.send_signal(signal.SIGCONT)
        self.assertEqual(waiter.wait(), 124, waiter.output())
        self.assertNotIn("killed", waiter.output())

    def test_a_short_wait_gets_a_free_lock(self):
        a, _ = self.mesh("a b")
        until(lambda: a.run(*RUN, "--lock", "--wait", "1ms", "--", "true", status=None).status == 0)


if __name__ == "__main__":
    harness.main()
