"""Keys are replaced by the steps of docs/security.md, while a round trip takes a tenth of the lease."""

import re
import shutil

import harness
from harness import ROOT, holds, until

LEASE = 3
SECTION = (ROOT / "docs/security.md").read_text().partition("## Replacing a key")[2].partition("\n## ")[0]
NEW_KEY, USE_NEW_KEY, DROP_OLD_KEY = re.findall(r"`(bellwether keygen .*-key) a`", SECTION)
DRAIN, UNDRAIN = re.findall(r"`(bellwether (?:un)?drain)`", SECTION)
AWAIT_LINKS, = re.findall(r"`(bellwether status --wait .*?)`", SECTION)
# Each needs a while to save its work, which a kill would lose.
SERVICE = "trap 'sleep 0.5; echo saved >>../$0; exit' TERM; echo begun >>../$0; while :; do sleep 0.1; done"
JOB = f"echo begun >>../$0; sleep {2 * LEASE}; echo saved >>../$0"


class _Distant(harness.TestCase):
    def start(self, *workers):
        self.hosts = mesh = self.mesh("a b c", lan=True, keys=True, workers=len(workers), lease=LEASE, synced=False)
        self.workers = [mesh.worker(name) for name in workers]
        mesh.stop()
        mesh.lan.add_router(round_trip=LEASE / 10)
        mesh.start([*mesh, *self.workers])
        mesh.settle()
        self.copy = self.folder()
        shutil.copy(mesh["a"].file, self.copy)
        for host in self.workers or mesh:
            host.spawn("bellwether", "run", "--election", "mail", "--restart", "--grace", "1m", "--",
                       "sh", "-c", SERVICE, "mail")
        until(lambda: len(mesh["a"].election("mail").get("candidates", [])) == 3 or
              mesh["a"].election("mail").get("ready_workers"), "a standby is there")
        until(lambda: self.lines("mail")[-1:] == ["begun"], "the service works")
        return mesh

    def lines(self, name):
        return (self.hosts.folder / name).read_text().split() if (self.hosts.folder / name).exists() else []

    def in_copy(self, command, name):
        return harness.run(*command.split(), name, cwd=self.copy).out

    def reload_voters(self):
        self.hosts.reload((self.copy / "mesh.toml").read_text())

    def start_job(self, host):
        name = f"job-{host}"
        call = host.spawn("bellwether", "run", "--election", name, "--once-per", "1d", "--", "sh", "-c", JOB, name)
        until(lambda: self.lines(name), f"a job runs on {host}")
        return call

    def assert_nothing_was_killed(self, jobs):
        self.assertEqual([job.wait() for job in jobs], [0] * len(jobs))
        holds(lambda: self.hosts["a"].status()["linked"] == 3, "the links stay up", LEASE)
        self.hosts["a"].cli("pause", "mail")
        lines = self.lines("mail")
        self.assertEqual(lines, ["begun", "saved"] * (len(lines) // 2))

    def replace_keys_of_voters(self):
        """Returns the jobs that ran on each voter when its turn came."""
        jobs = []
        for host in self.hosts:
            self.assertIn(DRAIN, self.in_copy(NEW_KEY, host))
            self.reload_voters()

            jobs += [] if self.workers else [self.start_job(host)]
            host.run(*DRAIN.split())
            shutil.move(self.copy / f"keys/{host}.secret.next", host.home / "keys")
            self.assertIn("undrain", host.run(*USE_NEW_KEY.split(), host).out)
            host.cli("reload")
            host.run("sh", "-c", f"sleep {2 * LEASE} && {AWAIT_LINKS}")
            self.assertEqual(host.status()["linked"], 3)
            host.run(*UNDRAIN.split())

            self.in_copy(DROP_OLD_KEY, host)
            self.reload_voters()
            self.assertNotIn(host.settings["public_key"], host.file.read_text())
        return jobs


class Voters(_Distant):
    def test_all_keys_are_replaced_and_no_work_is_killed(self):
        self.start()
        self.assert_nothing_was_killed(self.replace_keys_of_voters())


class Workers(_Distant):
    def test_their_key_and_those_of_the_voters_are_replaced_and_no_work_is_killed(self):
        mesh, jobs = self.start("one", "two"), []
        shutil.copytree(self.workers[0].home / "keys", self.copy / "keys")
        self.in_copy(NEW_KEY, "workers")
        self.reload_voters()
        self.in_copy(USE_NEW_KEY, "workers")
        for worker in self.workers:
            jobs.append(self.start_job(worker))
            worker.run(*DRAIN.split())
            shutil.copy(self.copy / "keys/workers.secret", worker.home / "keys")
            worker.cli("reload")
            worker.run("sh", "-c", f"sleep {2 * LEASE} && {UNDRAIN}")
        until(lambda: "old key" not in mesh["a"].cli("workers").out, "no worker has the old key")
        self.in_copy(DROP_OLD_KEY, "workers")
        self.reload_voters()
        self.replace_keys_of_voters()
        self.assert_nothing_was_killed(jobs)


if __name__ == "__main__":
    harness.main()
