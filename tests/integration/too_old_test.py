"""Daemons below the floor (rule 15.3). The release before the last one plays them.

That release is itself the floor until the next version is set. Meanwhile it gets a lower number in its bytes.
"""

import functools
import re
import tempfile
from pathlib import Path

import harness
from harness import BIN, ROOT, holds, until
from harness.places import RELEASES

SHARED = (ROOT / "packaging/old_daemons.sh").read_text()
MAJOR, MINOR = map(int, re.search(r"(?m)^oldest_peer=(\d+)\.(\d+)", SHARED).groups())
OLD = f"{MAJOR}.{MINOR - 1}.0"


def version_of(programs):
    return re.search(r"[\d.]+", harness.run(programs / "bellwether", "--version").out)[0]


@functools.cache
def too_old():
    folder, programs = Path(tempfile.mkdtemp(prefix="")), harness.release(RELEASES[0])
    for name in "bellwetherd", "bellwether":
        (folder / name).write_bytes((programs / name).read_bytes().replace(version_of(programs).encode(), OLD.encode()))
        (folder / name).chmod(0o755)
    return folder


def floor():
    return next(each for each in map(harness.release, RELEASES) if version_of(each).startswith(f"{MAJOR}.{MINOR}."))


def install(programs, *nodes):
    for node in nodes:
        node.stop()
        node.bin = programs
        node.start()


def named_by_installers(node):
    script = SHARED + f"versions_known_to {node.daemon.pid} | too_old"
    return node.run("sh", "-c", script, env={"bin": str(node.bin)}).out.splitlines()


class _BesideOldVoters(harness.TestCase):
    def old_mesh(self, **options):
        mesh = self.mesh("a b c", start=False, lease=1.5, synced=False, **options)
        for node in mesh:
            node.bin = too_old()
        mesh.boot()
        return mesh


class ARollThatSkipsReleases(_BesideOldVoters):
    def setUp(self):
        a, b, c = self.hosts = self.old_mesh()
        self.service = self.hosts.job("indexer").run_on(a, b, c)
        self.first = self.service.working(on=a)
        install(BIN, c)
        c.until_finding("version_too_old")

    def test_the_old_majority_works_on_and_the_new_voter_names_the_cause_first(self):
        a, _, c = self.hosts
        finding = until(lambda: [each for each in c.findings()[:1] if "b (" in each["sentence"]], "c names both")[0]
        self.assertEqual((finding["code"], finding["severity"]), ("version_too_old", "critical"))
        self.assertIn(f"a (version {OLD}) and b (version {OLD}) are too old", finding["sentence"])
        shown = c.cli("status", status=None).out
        self.assertRegex(shown, f"(?m)^ *a +too old .*{OLD}")
        self.assertEqual(shown.count("are too old"), 1, shown)
        self.assertNotRegex(shown, "start the (missing|daemon of)|never heard")
        self.assertNotEqual(c.cli("status", "--ready", status=None).status, 0)
        self.assertIn(f"(a): its daemon (version {OLD}) is too old", c.log())
        self.assertEqual(named_by_installers(c), [f"{OLD} a", f"{OLD} b"])
        self.assertEqual(self.service.working(on=a).token, self.first.token)

    def test_it_doubles_no_work_if_the_operator_goes_on(self):
        a, b, _ = self.hosts
        install(BIN, b)
        self.service.working(on=b, after=self.first)
        self.assertEqual(b.findings()[0]["code"], "version_too_old")
        install(BIN, a)
        for node in self.hosts:
            node.until_ready()

    def test_the_way_out_through_a_release_that_takes_both(self):
        a, b, c = self.hosts
        self.assertIn(f"bring all hosts to {MAJOR}.{MINOR}.0 first", c.until_finding("version_too_old")["remedy"])
        for programs in floor(), BIN:
            for node in c, b, a:
                install(programs, node)
                node.until_ready()
        self.service.working()
        self.assertNotIn("version_too_old", [each["code"] for each in c.findings()])

    def test_the_way_out_by_a_full_stop(self):
        self.hosts.stop()
        for node in self.hosts:
            node.bin = BIN
        self.hosts.start()
        self.service.working(after=self.first)


class EmptyDisks(_BesideOldVoters):
    def test_they_found_no_second_mesh_beside_an_old_voter(self):
        a, b, c = mesh = self.old_mesh()
        before = mesh.leader().token
        for node in b, c:
            node.kill()
            node.wipe()
            node.bin = BIN
        mesh.start([b, c])
        until(lambda: b.status()["quarantine_left_ms"] == c.status()["quarantine_left_ms"] == 0, "the quarantine ends")
        holds(lambda: not (b.status()["votes"] or c.status()["votes"]), "neither votes", 3 * mesh.lease)
        self.assertEqual(b.findings()[0]["code"], "version_too_old")
        install(BIN, a)
        mesh.leader(above=before)


class Workers(_BesideOldVoters):
    def test_an_old_worker_gets_no_work_and_the_voters_name_it_once(self):
        a, _, _ = mesh = self.mesh("a b c", workers=4, lease=1.5, synced=False)
        worker = mesh.worker("w")
        worker.bin = too_old()
        worker.start()
        service = mesh.job("indexer").run_on(worker)
        self.assertIn(f"w (version {OLD})", a.until_finding("worker_too_old")["sentence"])
        holds(lambda: [each["code"] for each in a.findings()] == ["worker_too_old"], "it is told once", 3)
        self.assertEqual(service.acts(), [])
        self.assertEqual(named_by_installers(a), [f"{OLD} the worker w"])
        install(BIN, worker)
        service.working(on=worker)
        until(lambda: not any(each["code"] == "worker_too_old" for each in a.findings()), "the finding ends")

    def test_a_new_worker_names_its_old_voters(self):
        worker = self.old_mesh(workers=4).worker("w")
        worker.start()
        until(lambda: f"c (version {OLD})" in worker.findings()[0]["sentence"], "it names the voters first")
        self.assertNotIn("firewall", worker.cli("status", status=None).out)


if __name__ == "__main__":
    harness.main()
