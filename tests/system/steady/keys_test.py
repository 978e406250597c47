"""An encrypted mesh admits only the keys of its file, and names a host that has another one."""

import zmq

import harness
from harness import until


class OfANode(harness.SteadyCase):
    def test_an_observer_learns_the_leader_only_when_the_voters_have_its_key(self):
        mesh = self.mesh(keys=True)
        d = mesh["d"]
        mesh.reload(mesh.file(observers="d"))
        d.new_key()
        d.start(file=mesh.file(observers="d"))
        until(lambda: "refuses the key" in d.cli("status", status=None).text, "d is refused")
        self.assertFalse(d.election().get("leader"))
        mesh.reload(d.file.read_text(), "a b c")
        mesh.until_leads("a", among="d")


class OfTheWorkers(harness.SteadyCase):
    def test_a_wrong_key_is_a_finding_on_both_sides(self):
        a, _, _ = mesh = self.mesh(workers=4)
        stranger = mesh.worker("w1")
        stranger.give(mesh.workers_file(), zmq.curve_keypair()[1])
        stranger.start()
        self.assertIn("the key of w1 is refused", stranger.until_finding("worker_key_refused")["sentence"])
        self.assertIn('"demo" does not serve this worker', stranger.cli("status", status=3).text)
        self.assertIn("refuses the key of a worker", a.until_finding("worker_key_refused")["sentence"])
        stranger.cli("status", "--ready", status=1)


if __name__ == "__main__":
    harness.main()
