"""`run`, the orders and the daemon of this version, each with the others of 0.4.0."""

import harness
from harness import until

WORK = "sleep 1000 & trap 'sleep $0; touch finished; exit' TERM; touch begun; wait"


class BesideTheLastRelease(harness.TestCase):
    def lead(self, programs, grace, needs):
        a, b = self.hosts["a"], self.hosts["b"]
        line = ("run", "--election", "tasks", "--restart")
        a.spawn(programs / "bellwether", *line, "--grace", grace, "--", "sh", "-c", WORK, needs)
        until((a.home / "begun").exists, "the work has begun")
        b.spawn("bellwether", *line, "--", "sleep", 1000)
        until(lambda: "b" in a.election("tasks")["candidates"], "b could take it")

    def start_with_old(self, name):
        self.hosts = self.mesh(start=False)
        self.hosts[name].bin = self.old = harness.release("d66b8d2")
        self.hosts.boot()
        return self.hosts

    def test_the_new_run_refuses_a_grace_that_the_old_daemon_cannot_give(self):
        a, _, _ = self.start_with_old("a")
        new = harness.BIN / "bellwether"
        said = a.run(new, "run", "--election", "tasks", "--grace", "1m", "--", "true", status=125).err
        self.assertIn("upgrade the daemon", said)
        self.lead(harness.BIN, "8s", 3)
        self.assertIn("waiting for the work of tasks on a", a.run(new, "drain").err)
        self.assertTrue((a.home / "finished").exists())

    def test_the_old_run_has_its_grace_under_the_new_daemon(self):
        a, _, _ = self.start_with_old("c")
        self.lead(self.old, "8s", 1)
        a.run(self.old / "bellwether", "drain")
        self.assertTrue((a.home / "finished").exists())

    def test_an_old_host_takes_over_after_a_kill_and_a_new_one_reports_it(self):
        a, b, c = self.start_with_old("b")
        self.lead(harness.BIN, "1s", 1000)
        self.assertIn("was killed", a.cli("drain").out)
        self.assertIn("a was drained", b.cli("why", "--election", "tasks").out)
        c.until_finding("grace_too_short")
        self.assertIn("was killed", c.run(self.old / "bellwether", "status", status=None).out)


if __name__ == "__main__":
    harness.main()
