"""The process that waits: it costs nothing when it has gone, and says what is wrong."""

import signal
import socket

import harness
from harness import manual, until

RUN = ("bellwether", "run", "--election", "jobs")
PATIENT = '[local]\nsession_timeout = "1h"'


def joined(node, path="/lead/jobs"):
    stream = node.stream(path)
    stream.until("joined")
    return stream


def report(node, stream, query):
    answer = node.http(f"/lead/jobs/stopped?secret={stream.until('joined')['secret']}&{query}", "POST")
    assert answer.status == 200, answer.text


class GoneCallers(harness.TestCase):
    def setUp(self):
        self.a, self.b, self.c = self.mesh("a b c", PATIENT, lease=60)

    def test_callers_that_have_closed_cost_no_lease(self):
        holder = joined(self.a)
        token = holder.until("granted")["token"]
        gone = [joined(node) for node in (self.a, self.b) for _ in range(5)]
        patient = joined(self.c)
        for stream in gone:
            stream.close()
        report(self.a, holder, f"token={token}")
        self.assertLess(patient.until("granted")["clock_ns"], holder.until("granted")["valid_until_ns"])

    def test_a_caller_that_has_shut_only_its_sending_side_is_granted_the_token(self):
        holder = joined(self.a)
        token = holder.until("granted")["token"]
        with socket.socket(socket.AF_UNIX) as line:
            line.settimeout(harness.PATIENCE)
            line.connect(str(self.a.run_dir / "http.sock"))
            line.sendall(b"POST /lead/jobs HTTP/1.0\r\n\r\n")
            lines = line.makefile()
            next(each for each in lines if '"joined"' in each)
            line.shutdown(socket.SHUT_WR)
            report(self.a, holder, f"token={token}")
            self.assertTrue(any('"granted"' in each for each in lines))

    def test_the_report_of_an_unused_token_frees_the_slot_of_a_job(self):
        for query in "unused=1", "unused=1&status=143":
            call = joined(self.a, "/lead/jobs?once_per=7d")
            self.assertTrue(call.until("joined")["unused"])
            call.until("granted")
            report(self.a, call, query)
        joined(self.b, "/lead/jobs?once_per=7d").until("granted")

    def test_only_the_secret_proves_that_a_token_is_unused(self):
        holder = joined(self.a)
        holder.until("granted")
        self.assertEqual(self.a.http("/lead/jobs/stopped?unused=1&secret=0", "POST").status, 404)
        self.assertTrue(self.a.leads("jobs"))

    def test_why_shows_the_crash_before_a_caller_that_gave_up(self):
        for node in self.a, self.b:
            crashes = self.a.spawn(*RUN, "--", "sh", "-c", "echo STARTED; exec sleep 600")
            crashes.until_says("STARTED")
            caller = joined(node)
            crashes.stop(signal.SIGKILL)
            caller.until("granted")
            report(node, caller, "unused=1")
            until(lambda: "no leader" in self.c.cli("why", "jobs").out)
            until(lambda: "has died without resigning" in self.c.cli("why", "jobs").out)


class Causes(harness.SteadyCase):
    def test_a_wait_that_ends_names_the_cause(self):
        a, b, c = self.mesh("a b c")
        self.assertEqual(a.cli("drain").status, 0)
        self.assertIn("did not lead within --wait: this host is drained", self.gives_up(a))
        self.assertIn("did not lead within --wait: this host is drained", self.gives_up(a, "--shards", 3))
        a.cli("undrain")
        b.stop()
        c.stop()
        until(lambda: "--wait: this host reaches no majority of the voters" in self.gives_up(a))

    def test_a_cause_spells_out_control_characters(self):
        a, = self.mesh("a")
        a.cli("pause", "mailer", "--force", "--reason", "deploy\nERROR \x1b[31m")
        said = a.run(harness.PYTHON, "-B", "-c", "import bellwether; bellwether.lead('mailer', timeout=2).__enter__()",
                     env={"PYTHONPATH": str(harness.ROOT / "client/python")}, status=1).err
        self.assertIn(r"deploy\nERROR \x1b[31m", said.splitlines()[-1])

    def gives_up(self, node, *options):
        return node.run(*RUN, "--wait", "2s", *options, "--", "true", status=124).err


class Checks(harness.SteadyCase):
    def test_forecast_tells_of_the_last_resort(self):
        a, b, c = mesh = self.mesh("a b c")
        job = mesh.job().run_on(a)
        job.working(on=a)
        (b.home / "mounted").touch()
        job.run_on(b, options=("--restart", "--check", "test -e mounted", "--check-interval", "200ms"))
        until(lambda: b.http("/ready/jobs").status == 200)
        self.assertNotIn("last resort", c.cli("forecast", status=None).out)
        (b.home / "mounted").unlink()
        until(lambda: "could not take over here: its check" in b.http("/ready/jobs").json["why"])
        self.assertEqual(b.http("/ready").status, 200)
        for node in b, c:
            until(lambda: "starts jobs as a last resort" in node.cli("forecast", status=None).out)

    def test_the_line_of_the_manual_starts_no_service_without_its_mount(self):
        a, b = self.mesh("a b")
        line, = manual.blocks("docs/run.md", "sh", "Work that not every host can do")
        line = line.replace("/srv/files/", "").replace("/usr/local/bin/indexer", "./indexer")
        runs = {}
        for node in a, b:
            (node.home / ".mounted").touch()
            (node.home / "indexer").write_text("#!/bin/sh\necho INDEXING; exec sleep 600\n")
            (node.home / "indexer").chmod(0o755)
            runs[node] = node.spawn("sh", "-c", f"exec {line}")
            runs[a].until_says("INDEXING")
        until(lambda: "b" in a.election("indexer")["candidates"], "the check of b has passed")
        (b.home / ".mounted").unlink()
        until(lambda: "b" not in a.election("indexer")["candidates"], "the check of b has failed")
        runs[a].stop()
        runs[b].until_says("the command ended with status 1")
        self.assertNotIn("INDEXING", runs[b].output())
        (b.home / ".mounted").touch()
        runs[b].until_says("INDEXING")


if __name__ == "__main__":
    harness.main()
