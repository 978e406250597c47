"""A script takes a try-lock for each of many tenants. All locks are free, so all its work must run."""

import harness

CLOUD, PATIENT = {"lease": "1100ms", "heartbeat": "100ms"}, {"lease": "18s", "heartbeat": "250ms"}
SCRIPT = 'seq "$0" | xargs -P 32 -I @ bellwether run --election tenant-@ --lock --wait 0s -- mkdir "$1/@"'


class _Tenants(harness.TestCase):
    def check(self, count, timing, on_worker=False):
        mesh = self.mesh(start=False, workers=4, synced=False, judged=False)
        host = mesh.worker("w") if on_worker else mesh["a"]
        mesh.timing = timing
        mesh.give(mesh.file())
        mesh.boot()
        if on_worker:
            host.start()
        host.until_ready()
        done = self.folder()
        script = host.spawn("sh", "-c", SCRIPT, count, done)
        script.wait(300)
        mesh.kill()
        self.assertEqual(len(list(done.iterdir())), count, script.output()[-1000:])


class OnAVoter(_Tenants):
    def test_all_200_run(self):
        self.check(200, CLOUD)


class OnAWorker(_Tenants):
    def test_all_200_run(self):
        self.check(200, CLOUD, on_worker=True)


class OnAVoterWithPatient(_Tenants):
    def test_all_900_run(self):
        self.check(900, PATIENT)


if __name__ == "__main__":
    harness.main()
