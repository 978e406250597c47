"""A daemon that wakes from a freeze raises no false alarm, and hides no true one for long."""

import time

import harness
from harness import until

LEASE = 3


def alarms(mesh_json):
    return [each["sentence"] for each in mesh_json["findings"] if each["severity"] != "info"]


class Waking(harness.TestCase):
    def test_no_host_calls_a_sound_mesh_broken(self):
        mesh = self.mesh(lease=LEASE, workers=2, synced=False)
        worker, other = mesh.worker("pod"), mesh.worker("other")
        for each in worker, other:
            each.start()
        mesh.job("indexer").run_on(other).working()
        for host in mesh["c"], worker:
            with self.subTest(host):
                until(lambda: not alarms(host.http("/mesh").json), f"{host} finds the mesh well")
                host.pause()
                time.sleep(3 * LEASE)  # The others have given up their connections by then.
                host.resume()
                end = time.monotonic() + 2 * LEASE
                while time.monotonic() < end:
                    seen = host.cli("status", "--json", status=None).json
                    codes = {each["code"] for each in seen["findings"]}
                    self.assertEqual(codes & {"no_majority", "no_leader", "node_silent", "service_gone"}, set(), seen)

    def test_it_says_so_for_two_leases_while_probes_and_metrics_fail_as_ever(self):
        a, b, c = self.mesh(lease=2 * LEASE, synced=False)
        until(lambda: not c.findings(), "c finds the mesh well")
        c.pause()
        time.sleep(1)
        for peer in a, b:
            peer.pause()
        time.sleep(2 * LEASE)
        c.resume()
        time.sleep(1.5)  # It has read the heartbeats that waited.
        seen = c.http("/mesh").json
        self.assertEqual(seen["status"]["waking_waits_for"], ["a", "b"])
        self.assertEqual([each["code"] for each in seen["findings"]], ["waking"])
        said = c.cli("status", status=None).text
        self.assertIn("c does not know yet whether the mesh is well", said)
        self.assertNotRegex(said, "silent|none|1 of 3")
        self.assertIn("c does not know yet", c.cli("status", "--check", status=1).out)
        self.assertIn("not known yet", c.cli("forecast", status=1).out)
        until(lambda: c.http("/ready").status == 503, "the heartbeats that waited count no more")
        until(lambda: 'code="no_majority"' in c.http("/metrics").text, "the metrics miss the majority")
        self.assertEqual([each["code"] for each in c.http("/mesh").json["findings"]], ["waking"])
        c.until_finding("no_majority")
        for peer in a, b:
            peer.resume()

    def test_a_drain_fails_meanwhile_if_the_majority_needs_this_host(self):
        _, b, c = self.mesh(lease=2 * LEASE, synced=False)
        until(lambda: not b.findings(), "b finds the mesh well")
        b.pause()
        time.sleep(1)
        c.kill()
        time.sleep(LEASE)
        b.resume()
        time.sleep(LEASE)
        self.assertEqual(b.status()["waking_waits_for"], ["c"])
        self.assertIn("no majority without b", b.cli("drain", status=1).text)


if __name__ == "__main__":
    harness.main()
