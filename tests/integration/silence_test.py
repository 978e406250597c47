"""With `patient`, a host that has died or is cut off is named within seconds, and no work waits for it."""

import signal
import time

import harness
from harness import now, until

REQUIRED = '[elections.feed]\ncandidate = "session"\nrequired = true'


def seconds_since(moment):
    return (now() - moment) / 1e9


def is_silent_to(voter, host):
    status = voter.status()
    return any(each["name"] == host.name and (each.get("silent") or each.get("silent_for_ms"))
               for each in (*status["peers"], *status["workers"]["named"]))


class _Silence(harness.TestCase):
    is_cut = False

    def patient(self, nodes, workers=""):
        mesh = self.mesh(nodes, REQUIRED, lease=18, workers=4, lan=self.is_cut, start=False)
        mesh.timing.update(heartbeat="250ms", campaign_timeout="250ms")
        mesh.give(mesh.file())
        mesh.boot()
        hosts = [mesh.worker(name) for name in workers.split()]
        for host in hosts:
            host.start()
            host.until_ready()
        return mesh, hosts

    def lose(self, host, witness):
        """Returns 5 s after the loss, with what `status` has said."""
        host.unplug() if self.is_cut else host.kill()
        begin = now()
        until(lambda: is_silent_to(witness, host), f"{host} is silent")
        print(f"\n{host} was silent after {seconds_since(begin):.1f} s")
        self.assertLess(seconds_since(begin), 5 if self.is_cut else 3)
        said = witness.cli("status").text
        self.assertIn(f"\n- {host} has been silent for", said)
        self.assertNotIn("is well", said)
        time.sleep(max(0, 5 - seconds_since(begin)))
        return said

    def stop_after_the_loss_of_a_standby(self, mesh, owner, best, healthy):
        witness = mesh["a"]
        service = mesh.job("feed").run_on(owner)
        first = service.working(on=owner)
        service.run_on(best, healthy)
        until(lambda: all(host.election("feed").get("eligible") == "yes" for host in (best, healthy)), "both stand by")
        mesh.sync()
        self.lose(best, witness)
        begin = now()
        owner.signal(signal.SIGTERM)
        # Not by the journal: a busy host may need seconds to start the command.
        until(lambda: "may work now" in healthy.log(), f"{healthy} has the token")
        print(f"{healthy} had the token {seconds_since(begin):.2f} s after the order to stop")
        self.assertLess(seconds_since(begin), 2)
        owner.until_exit(0)
        service.working(on=healthy, after=first)

    def test_a_planned_stop_passes_over_a_standby_voter(self):
        mesh, _ = self.patient("a b c d e")
        self.stop_after_the_loss_of_a_standby(mesh, *mesh.nodes("b c d"))

    def test_a_planned_stop_passes_over_a_standby_worker(self):
        mesh, (owner, healthy, newest) = self.patient("a b c", "w1 w2 w3")
        self.stop_after_the_loss_of_a_standby(mesh, owner, newest, healthy)

    def test_the_forecast_and_a_wait_do_not_count_on_a_voter(self):
        mesh, _ = self.patient("a b c")
        a, b, c = mesh
        mesh.job("feed").run_on(a, b).working()
        until(lambda: "b" in a.election("feed")["candidates"], "b stands by")
        a.cli("forecast")
        said = self.lose(c, a)
        self.assertIn("2 of 3 voters are up, failure tolerance 0", said)
        self.assertRegex(said, r"\nc +silent")
        self.assertIn("c has been silent", a.cli("forecast", status=1).text)
        self.assertIn("c is not ready: it has been silent", a.cli("status", "--wait", "100ms", status=1).text)
        a.cli("status", "--ready")
        self.assertNotIn("node_silent", [each["code"] for each in a.findings()])

    def test_people_read_when_the_shards_of_a_worker_move_and_monitoring_sees_no_fault(self):
        mesh, (w1, w2) = self.patient("a b c", "w1 w2")
        a, orders = mesh["a"], self.shard_set(4)
        mesh.job("feed").run_on(w1).working()
        orders.run_on(w1, w2)
        orders.until_even(w1, w2)
        mesh.sync()
        self.assertRegex(self.lose(w2, a), r"w2 has been silent for \d s:\s+its 2 shards of orders move in 1\d s")
        self.assertRegex(a.cli("workers").text, r"(?s)\nw2 .* silent .*its lease for 2 shards of orders ends in \d+ s")
        self.assertRegex(a.cli("status", "--check").text, "^OK - .*w2 has been silent")
        self.assertEqual({each["alert"] for each in a.http("/mesh").json["findings"]}, {None})


class Killed(_Silence):
    pass


class CutOff(_Silence):
    is_cut = True


if __name__ == "__main__":
    harness.main()
