"""The installers read the status without a JSON parser. tests/release/platforms/on_restarts.py runs them on systemd."""

import harness

WORK = ["--", "sh", "-c", "echo begun; while test ! -e finish; do sleep 0.2; done"]


def call(host, commands):
    script = harness.ROOT / "packaging/restarts.sh"
    return host.run("sh", "-euc", 'bin=$1; say() { echo "$*"; }; . "$0"; ' + commands, script, harness.plain(host.bin))


def running_jobs(host):
    return call(host, "running_jobs").text.splitlines()


class RunningJobs(harness.SteadyCase):
    def test_only_a_scheduled_job_that_runs_on_this_host_keeps_its_daemon(self):
        a, b, _ = self.mesh()
        a.spawn("bellwether", "run", "--election", "indexer", "--restart", *WORK).until_says("begun")
        job = b.spawn("bellwether", "run", "--election", "backups", "--once-per", "7d", *WORK)
        job.until_says("begun")
        self.assertEqual((running_jobs(a), running_jobs(b)), ([], ["the scheduled job backups"]))
        advice = call(b, "systemctl() { echo --node b; }; is_kept_for_job bellwetherd@b").out
        self.assertRegex(advice, "drain --node b && .* status --wait 2m --node b && systemctl restart bellwetherd@b")
        for_worker = call(b, "systemctl() { echo workers.toml --node b; }; is_kept_for_job bellwetherd@b").out
        self.assertIn("drain --node b && systemctl restart bellwetherd@b", for_worker)
        self.assertIn("backups", call(b, advice.splitlines()[-1]).out)
        (b.home / "finish").touch()
        self.assertEqual(job.wait(), 0)
        harness.until(lambda: not running_jobs(b), "the job has ended")

        a.spawn("bellwether", "run", "--election", "backups", "--restart", *WORK).until_says("begun")
        self.assertEqual(running_jobs(a), [], "the job has become a service")
        b.stop()
        unanswered = call(b, "running_jobs")
        self.assertEqual(unanswered.out, "")
        self.assertIn("may interrupt a scheduled job", unanswered.err)

    def test_the_holder_of_a_lock_keeps_its_daemon_and_a_waiter_does_not(self):
        a, b, _ = self.mesh()
        lock = ("bellwether", "run", "--election", "migrate", "--lock", *WORK)
        a.spawn(*lock).until_says("begun")
        b.spawn(*lock)
        harness.until(lambda: b.election("migrate").get("sessions"), "b waits for the lock")
        self.assertEqual((running_jobs(a), running_jobs(b)), (["the command that holds the lock migrate"], []))


if __name__ == "__main__":
    harness.main()
