"""The installers read the status without a JSON parser. tests/release/platforms/on_restarts.py runs them on systemd."""

import harness

WORK = ["--", "sh", "-c", "echo begun; while test ! -e finish; do sleep 0.2; done"]


def running_jobs(host):
    script = harness.ROOT / "packaging/restarts.sh"
    return host.run("sh", "-euc", 'bin=$1; . "$0"; running_jobs', script, host.bin).text.split()


class RunningJobs(harness.SteadyCase):
    def test_only_a_scheduled_job_that_runs_on_this_host_keeps_its_daemon(self):
        a, b, _ = self.mesh()
        a.spawn("bellwether", "run", "--election", "indexer", "--restart", *WORK).until_says("begun")
        job = b.spawn("bellwether", "run", "--election", "backups", "--once-per", "7d", *WORK)
        job.until_says("begun")
        self.assertEqual((running_jobs(a), running_jobs(b)), ([], ["backups"]))
        (b.home / "finish").touch()
        self.assertEqual(job.wait(), 0)
        harness.until(lambda: not running_jobs(b), "the job has ended")

        a.spawn("bellwether", "run", "--election", "backups", "--restart", *WORK).until_says("begun")
        self.assertEqual(running_jobs(a), [], "the job has become a service")
        b.stop()
        self.assertEqual(running_jobs(b), [])


if __name__ == "__main__":
    harness.main()
