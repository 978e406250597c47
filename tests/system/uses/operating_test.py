"""A mesh of your own: its files and keys, and the subcommands that the guide names for it."""

import shutil

import harness
from harness import until
from harness.clock import NOON
from harness.mesh import LONG_LEASE
from harness.places import QUARANTINE_MS
from system.uses import PATIENT

SLOW_TO_STOP = """trap 'kill $!; sleep 2; touch stopped; exit' TERM; "$@" & wait"""


class OwnMesh(harness.TestCase):
    def test_init_and_keygen_make_an_encrypted_mesh_that_is_well_and_serves_its_page(self):
        a, b, _ = mesh = self.mesh(start=False)
        hosts = ",".join(f"{node}={node.address}" for node in mesh)
        mesh.give(a.cli("init", "--hosts", hosts, "--base-port", harness.free_port(6), "--network", "wan").out)
        a.cli("keygen", "--mesh", "mesh.toml")
        for node in mesh.nodes("b c"):
            (node.home / "keys").mkdir(mode=0o700)
            shutil.move(a.home / f"keys/{node}.secret", node.home / "keys")
        mesh.start(file=a.file.read_text(), env={QUARANTINE_MS: "1000"})
        mesh.until_leads(a)
        until(lambda: b.cli("status", status=None).out.startswith('the mesh "demo" is well'), "it is well")
        self.assertEqual({peer["security"] for peer in b.status()["peers"]}, {"curve"})
        self.assertIn("<html", b.http("/").text)


class Failover(harness.TestCase):
    def test_it_is_explained_after_the_leader_was_killed(self):
        mesh = self.mesh(lease=3)
        dead, token = mesh.leader()
        dead.kill()
        mesh.leader(above=token)
        survivor = mesh.running()[0]
        change, *_ = until(lambda: [each for each in survivor.control("history")["changes"]
                                    if each["token"] > token and f"took over from {dead}" in each["sentence"]])
        until(lambda: f"took over from {dead}" in survivor.cli("why", change["term"], status=None).out, "`why` says it")


class Pause(harness.TestCase):
    def test_a_service_has_stopped_when_pause_returns_and_starts_again_at_resume(self):
        a, b, c = mesh = self.mesh(config=PATIENT, lease=LONG_LEASE)
        service = mesh.job("indexer")
        service.command[:0] = ["sh", "-c", SLOW_TO_STOP, "sh"]
        first = service.run_on(a, options=("--restart", "--grace", "1h")).working()
        b.cli("pause", "indexer")
        self.assertTrue((a.home / "stopped").exists())
        until(lambda: "indexer is paused" in c.cli("status", status=None).out, "`status` names the pause")
        resumed_at = harness.now()
        c.cli("resume", "indexer")
        service.working(after=first)
        self.assertEqual([act for act in service.acts()[1:] if act.begin < resumed_at], [])


class PastRuns(harness.TestCase):
    def test_jobs_lists_a_run_and_forget_retires_its_job(self):
        a, b, _ = self.mesh(config=PATIENT, lease=LONG_LEASE)
        a.cli("run", "--election", "backups", "--once-per", "1d", "--", "sh", "-c", "exit 3", env=NOON, status=3)
        until(lambda: "failed (3)" in b.cli("jobs", "backups", status=None).out, "`jobs` lists the run")
        b.until_finding("last_run_failed")
        b.cli("forget", "backups")
        until(lambda: "backups" not in a.cli("status", status=None).out, "the job has left the status")


class NewHost(harness.TestCase):
    def test_member_adds_a_voter_while_the_mesh_runs(self):
        mesh = self.mesh(keys=True, lease=2)
        a, d = mesh["a"], mesh["d"]
        a.cli("member", "add", f"d=127.0.0.1:{harness.free_port(2)}")
        mesh.reload(a.file.read_text())
        shutil.move(a.home / "keys/d.secret", d.home / "keys/d.secret")
        d.start(file=a.file.read_text())
        mesh.until_voters("a b c d")


if __name__ == "__main__":
    harness.main()
