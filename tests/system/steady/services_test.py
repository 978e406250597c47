"""Services under `bellwether run`: where they run, and what their failures and stops cost the others."""

import harness

RUN = ("bellwether", "run", "--election", "jobs")
SERVICE = ("--", "sh", "-c", "echo STARTED; exec sleep 600")


class Failures(harness.SteadyCase):
    def test_a_host_where_the_command_fails_leaves_a_working_one_alone(self):
        mesh = self.mesh("a b c", '[election]\npreempt_delay = "200ms"')
        a, b, _ = mesh
        broken = a.spawn(*RUN, "--restart", "--", "sh", "-c", "test -e repaired && echo STARTED && exec sleep 600")
        broken.until_says("keeps failing")
        working = b.spawn(*RUN, "--restart", *SERVICE)
        working.until_says("STARTED")
        harness.until(lambda: a.election("jobs")["sessions"] == 1)
        harness.holds(lambda: "asked to stop" not in working.output(), "the job stays on b", 4)
        self.assertIn('a stands back from "jobs"', b.until_finding("stands_back")["sentence"])
        (a.home / "repaired").touch()
        working.stop()
        broken.until_says("STARTED")


class Stops(harness.SteadyCase):
    def test_restarts_of_run_add_no_wait(self):
        a, b = mesh = self.mesh("a b", '[election]\npreempt_delay = "200ms"')
        job = mesh.job().run_on(b)
        for _ in range(4):
            job.working(on=b)
            job.run_on(a)
            harness.until(lambda: self.assertFalse(b.election("jobs")["waiting_node"]) or a.leads("jobs"), "a leads")
            job.working(on=a)
            job.runs["a"].stop()


class Options(harness.SteadyCase):
    def test_priority_chooses_the_host_and_all_see_its_metadata(self):
        mesh = self.mesh("a b c", '[election]\npreempt_delay = "200ms"')
        a, b, c = mesh
        modest = a.spawn(*RUN, "--restart", "--priority", "2", *SERVICE)
        modest.until_says("STARTED")
        eager = c.spawn(*RUN, "--restart", "--priority", "500", "--metadata", "api=http://c/?a=1,2",
                        "--metadata", '{"ports": [80, 443]}', *SERVICE)
        wanted = {"api": "http://c/?a=1,2", "ports": [80, 443]}
        harness.until(lambda: b.http("/elections/jobs").json.get("metadata") == wanted)
        self.assertIn(f"--priority 500 counts as {c.settings['priority']}", eager.output())
        self.assertNotIn("warning", modest.output())

    def test_wrong_values_are_refused(self):
        a, = self.mesh("a", start=False)
        for value in ("api", "=1", '{"a": "b=c"', '{"a": 0.5}', "a=" + "x" * 1100, '{"a":' + "[" * 50000):
            self.assertIn("--metadata", a.run(*RUN, "--metadata", value, *SERVICE, status=125).err)
        for value in ("-1", "1001", "high"):
            self.assertIn("--priority", a.run(*RUN, "--priority", value, *SERVICE, status=125).err)
        for option in ("--again=2020-01-31", "--restart=3", "--shards=true", "--stop-signal=KILL", "--stop-signal=0",
                       "--stuck-after=5", "--start-within=1s"):
            self.assertIn(option.split("=")[0], a.run(*RUN, option, *SERVICE, status=125).err)
        a.run(*RUN, "--restart=false", "--stop-signal", "sigquit", "--priority", "09", *SERVICE, status=122)


if __name__ == "__main__":
    harness.main()
