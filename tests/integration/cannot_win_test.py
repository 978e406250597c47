"""Rule 7.17: a service prefers the voter a, which cannot win. It runs on a worker until a is repaired."""

import harness
from drill.hardware import Dials
from harness import until

HINDRANCE = "its disk does not write, or no majority answers at the vote ports"


class PreferredVoter(harness.TestCase):
    @staticmethod
    def serve_on_a_worker(mesh):
        mesh.boot()
        worker = mesh.worker("w")
        worker.start()
        service = mesh.job("indexer").run_on(worker, options=("--restart", "--priority", "5"))
        service.working(on=worker)
        return service, worker

    @staticmethod
    def until_a_has_given_up(a, service):
        service.run_on(a)
        until(lambda: any(each["hindrance"] == HINDRANCE for each in a.status()["elections"]), "a gives up")

    def test_its_disk_hangs(self):
        a, _, _ = mesh = self.mesh(workers=1, start=False)
        disk = Dials(a)
        service, worker = self.serve_on_a_worker(mesh)
        disk.set(sync_seconds=3600)
        self.until_a_has_given_up(a, service)
        a.until_finding("slow_disk")
        meanwhile = service.working(on=worker)
        disk.set(sync_seconds=0)
        service.working(on=a, after=meanwhile)

    def test_a_firewall_closes_the_vote_ports(self):
        a, _, _ = mesh = self.mesh(workers=1, lan=True, start=False)
        service, worker = self.serve_on_a_worker(mesh)
        for voter in mesh:
            voter.block("vote")
        self.until_a_has_given_up(a, service)
        meanwhile = service.working(on=worker)
        for voter in mesh:
            voter.unblock("vote")
        service.working(on=a, after=meanwhile)


if __name__ == "__main__":
    harness.main()
