"""A mesh changes its lease while it runs: by an upgrade, if its file names none, or by the file."""

import time

import harness
from harness.places import RELEASES


class _Rolls(harness.TestCase):
    def restart(self, host):
        host.cli("drain", "--keep")
        host.restart()
        host.until_ready()
        host.cli("undrain")


class Upgrade(_Rolls):
    def test_a_file_without_a_lease_is_rolled_forward_and_back_and_no_work_is_killed(self):
        old = harness.release(RELEASES[-1])
        mesh = self.mesh("a b c", keys=True, lan=True, start=False, lease=0.3)
        mesh.timing = {}
        mesh.give(mesh.file())
        for host in mesh:
            host.bin = old
        mesh.start()
        mesh.settle()
        service = mesh.job("indexer").run_on(*mesh)
        service.working()
        for programs, lease in (harness.BIN, 1100), (old, mesh["a"].status()["lease_ms"]):
            for host in reversed(list(mesh)):
                host.bin = programs
                self.restart(host)
                self.assertEqual(host.status()["lease_ms"], lease)
                service.working()
        for run in service.runs.values():
            self.assertNotRegex(run.output(), "killed|lost")


class ShorterLease(_Rolls):
    def test_a_run_follows_the_lease_down_to_less_than_its_first_margin(self):
        mesh = self.mesh("a b c", lease=9, workers=1)
        worker = mesh.worker("w1")
        worker.start()
        service = mesh.job("indexer").run_on(worker)
        first = service.working()
        for lease, heartbeat, wait in (3, "100ms", 20), (0.8, "50ms", 3):
            mesh.timing = {"lease": f"{lease}s", "heartbeat": heartbeat}
            mesh.give(mesh.file())
            for host in mesh:
                self.restart(host)
            time.sleep(wait)  # Two of the leases before.
        self.assertEqual(service.working().token, first.token)


if __name__ == "__main__":
    harness.main()
