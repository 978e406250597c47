"""The voters change beside busy locks, and in a mesh of two versions. tests/virtual/rules/ has the rules."""

import harness
from harness import PYTHON, ROOT, now, until

# As docs/locks.md advises: many keys are hashed onto a few names. Each thread holds its lock for 100 ms.
ORDERS = """
import os, random, threading, time, bellwether

def serve():
    while True:
        try:
            with bellwether.lock(f"order-{random.randrange(32)}", timeout=60):
                time.sleep(0.1)
            os.write(1, b"done\\n")
        except bellwether.Error as error:
            os.write(1, f"failed: {error!r}\\n".encode())

for _ in range(24):
    threading.Thread(target=serve).start()
"""
MOST_SECONDS = 30  # The waits of the protocol take 15 s with this lease.


class _BesideBusyLocks(harness.TestCase):
    def replace_lost_voter(self, *workers):
        a, b, c = mesh = self.mesh("a b c", lan=True, lease=2, workers=len(workers), synced=False)
        d = mesh["d"]
        workers = [mesh.worker(name) for name in workers]
        mesh.stop()
        mesh.lan.add_router(round_trip=0.08)
        mesh.start([a, b, c, *workers])
        mesh.settle()
        hosts = workers or [a, b]
        service = mesh.job("mail").run_on(hosts[0])
        first = service.working()
        package = {"PYTHONPATH": str(ROOT / "client/python")}
        programs = [host.spawn(PYTHON, "-B", "-c", ORDERS, env=package) for host in hosts]

        def taken():
            return sum(program.output().count("done") for program in programs)

        until(lambda: taken() > 100, "the locks are busy")
        c.kill()
        began, taken_before = now(), taken()
        mesh.reload(mesh.file("a b d"), [a, b])
        d.start(file=mesh.file("a b d"))
        until(lambda: a.status()["voter_list"] == ["a", "b", "d"] and not a.status()["change"], "d has replaced c",
              seconds=MOST_SECONDS)
        seconds = (now() - began) / 1e9
        print(f"d has replaced c after {seconds:.1f} s, beside {(taken() - taken_before) / seconds:.0f} locks a second")
        self.assertGreater(taken() - taken_before, 10 * seconds)
        self.assertEqual({line for program in programs for line in program.output().splitlines()}, {"done"})
        self.assertEqual(service.working().token, first.token)


class LocksOnVoters(_BesideBusyLocks):
    def test_a_lost_voter_is_replaced_in_time_and_no_work_loses_its_lease(self):
        self.replace_lost_voter()


class LocksOnWorkers(_BesideBusyLocks):
    def test_a_lost_voter_is_replaced_in_time_and_no_work_loses_its_lease(self):
        self.replace_lost_voter("one", "two")


class WithTheLastRelease(harness.TestCase):
    def test_a_lost_voter_is_replaced_beside_a_service_and_a_held_lock(self):
        old = harness.release(harness.places.RELEASES[-1])
        for of_old_version in "a d", "b":
            with self.subTest(old=of_old_version):
                a, b, c = mesh = self.mesh("a b c", lease=2, start=False)
                for node in mesh.nodes(of_old_version):
                    node.bin = old
                mesh.boot()
                service = mesh.job("mail").run_on(a)
                first = service.working()
                holder = b.spawn("bellwether", "run", "--election", "db", "--lock", "--", "sh", "-c",
                                 "echo held; until test -e enough; do sleep 0.1; done")
                until(lambda: "held" in holder.output(), "the lock is held")
                c.kill()
                mesh.reload(mesh.file("a b d"), [a, b])
                mesh["d"].start(file=mesh.file("a b d"))
                mesh.until_voters("a b d")
                (b.home / "enough").touch()
                self.assertEqual(holder.wait(), 0)
                self.assertEqual(service.working().token, first.token)
                mesh.close()


if __name__ == "__main__":
    harness.main()
