"""The README's lines for a service, a cron job, shards and a lock, on voters and on workers."""

import harness
from harness.clock import NOON
from harness.mesh import LONG_LEASE
from system.uses import PATIENT, line_with


class _Lines(harness.TestCase):
    def serve(self, mesh, hosts, *options):
        line, election = line_with("--restart")
        service = mesh.job(election)
        for host in hosts:
            host.spawn(*line[:-1], *options, "--", *service.command)
        return service

    def share(self, hosts):
        shards = self.shard_set(12)
        for host in hosts:
            host.spawn(*line_with("--shards")[0], *shards.command)
        shards.until_even(*hosts)
        return shards

    def assert_one_backup(self, hosts):
        for made in ("backed up\n", ""):
            calls = [host.spawn(*line_with("--once-per")[0], "echo", "backed up", env=NOON) for host in hosts]
            self.assertEqual([call.wait() for call in calls], [0] * len(calls))
            self.assertEqual("".join(call.output() for call in calls), made)

    def assert_turns(self, mesh, hosts):
        line, election = line_with("--lock")
        work = mesh.job(election)
        calls = [host.spawn(*line, *work.command, "0.3") for host in hosts]
        self.assertEqual([call.wait() for call in calls], [0] * len(calls))
        self.assertCountEqual([act.node for act in work.acts()], [host.name for host in hosts])

    def with_workers(self, lease):
        mesh = self.mesh(config=PATIENT, workers=8, lease=lease)
        workers = [mesh.worker(name) for name in ("one", "two")]
        for worker in workers:
            worker.start()
        return mesh, workers


class Service(_Lines):
    def test_it_starts_again_when_it_dies_and_moves_when_its_host_does(self):
        mesh = self.mesh(config=PATIENT, lease=3)
        service = self.serve(mesh, mesh)
        first = service.working()
        mesh[first.node].kill()
        second = harness.until(lambda: (act := service.working(after=first)).node != first.node and act)
        harness.run("kill", "-KILL", second.pid, status=None)
        service.working(after=second)


class HandOver(_Lines):
    def test_a_service_stops_before_it_starts_on_the_next_host(self):
        a, b, c = mesh = self.mesh(config=PATIENT, lease=LONG_LEASE)
        service = self.serve(mesh, mesh, "--grace", "1h")
        service.working(on=a)
        harness.until(lambda: len(a.election(service.election)["candidates"]) == 3, "all hosts are candidates")
        b.cli("transfer", "c", "--election", service.election, "--for", "1h")
        service.working(on=c)
        c.stop()
        service.working(on=a)
        self.assertIn(("stop", "c"), [(line.word, line.node) for line in service.lines()])


class CronJob(_Lines):
    def test_one_host_makes_the_backup_of_the_day(self):
        self.assert_one_backup(self.mesh(config=PATIENT, lease=LONG_LEASE))


class Shards(_Lines):
    def test_all_hosts_work_and_the_others_take_the_share_of_one_that_stops(self):
        a, b, c = self.mesh(config=PATIENT)
        shards = self.share([a, b, c])
        a.stop()
        shards.until_even(b, c)


class Lock(_Lines):
    def test_each_host_runs_the_command_and_none_beside_another(self):
        mesh = self.mesh(config=PATIENT, lease=LONG_LEASE)
        self.assert_turns(mesh, mesh)


class ServiceAndShardsOnWorkers(_Lines):
    def test_the_other_worker_takes_over_from_one_that_dies(self):
        mesh, (one, two) = self.with_workers(lease=3)
        service, shards = self.serve(mesh, [one, two]), self.share([one, two])
        dead, other = (one, two) if service.working().node == "one" else (two, one)
        dead.kill()
        service.working(on=other)
        shards.until_even(other)


class CronJobOnWorkers(_Lines):
    def test_one_worker_makes_the_backup_of_the_day(self):
        self.assert_one_backup(self.with_workers(lease=LONG_LEASE)[1])


class LockOnWorkers(_Lines):
    def test_each_worker_runs_the_command_and_none_beside_another(self):
        self.assert_turns(*self.with_workers(lease=LONG_LEASE))


if __name__ == "__main__":
    harness.main()
