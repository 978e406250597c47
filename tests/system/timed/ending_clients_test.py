"""No end of a client harms the daemon or the other work of its host. BELLWETHER_SEED chooses other moments."""

import random
import signal
import time

import harness
from harness.campaign import SEED

ROUNDS, HASTY_IN_A_ROUND = 20, 100
PROGRAMS = [
    *(f"bellwether {words}".split() for words in (
        "run --election brief --restart -- sleep 60", "run --election brief_set --shards 4 -- sleep 60",
        "run --election brief_job --once-per 1s -- sleep 0.1", "run --election brief_lock --lock -- sleep 0.1",
        "run --election brief --check true -- sleep 60", "watch", "status", "history", "reload")),
    *([harness.PYTHON, "-c", f"import time, bellwether\nwith bellwether.{call}: time.sleep(60)"]
      for call in ("lead('brief')", "once('brief_call', per='1s')"))]


class ClientsThatEndAtRandom(harness.SteadyCase):
    def end_a_program(self, host, dice):
        program = host.spawn(*dice.choice(PROGRAMS))
        time.sleep(dice.random() ** 2 / 2)
        dice.choice((program.send_signal, program.signal_all))(dice.choice((signal.SIGKILL, signal.SIGTERM)))
        self.assertNotIn(program.wait(), (2, 125), program.output())

    def test_no_daemon_ends_and_the_service_of_their_host_works_on(self):
        print(f"BELLWETHER_SEED={SEED}")
        dice = random.Random(SEED)
        a, b, c = mesh = self.mesh("a b c", workers=1)
        worker = mesh.worker("w")
        worker.start()
        services = {host: mesh.job(f"service_of_{host}").run_on(host) for host in (a, worker)}
        first = {host: service.working() for host, service in services.items()}
        mesh.job("moving").run_on(b, c).working()

        for number in range(ROUNDS):
            host, other = worker if number % 4 == 3 else a, dice.choice((b, c))
            hasty = host.spawn(harness.PYTHON, "-I", harness.ROOT / "tests/harness/hasty_clients.py", host.run_dir,
                               f"{SEED}.{number}", HASTY_IN_A_ROUND)
            for order in ("drain", "reload", "undrain"):
                self.end_a_program(host, dice)
                other.file.write_text(mesh.file(**{other.name: {"metadata": {"round": str(number)}}}))
                other.cli(order)
                self.end_a_program(host, dice)
            hasty.wait()
            host.living_daemon()
            self.assertEqual(hasty.returncode, 0, hasty.output())

        for host, service in services.items():
            self.assertEqual(service.working().pid, first[host].pid)
            host.stream("/lead/afterwards_on_" + host.name).until("granted")


if __name__ == "__main__":
    harness.main()
