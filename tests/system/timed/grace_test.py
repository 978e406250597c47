"""Planned steps go at the pace of the work, and a grace that is too short is reported on every host."""

import re
import signal
import socket
import time

import harness
from harness import until

# Needs as many seconds to stop as its argument says.
WORKER = """#!/bin/sh
trap 'sleep $1; touch finished-$BELLWETHER_ELECTION; exit' TERM
touch begun-$BELLWETHER_ELECTION; sleep 1000 & wait
"""
KILLED = "had not stopped within 1 s, and was killed"


class _Work(harness.TestCase):
    def work_on(self, node, election, grace, needs=0, options=()):
        (node.home / f"worker-{election}").write_text(WORKER)
        return node.spawn("bellwether", "run", "--election", election, "--restart", "--grace", grace, *options, "--",
                          "sh", f"worker-{election}", needs)

    def lead(self, node, standby, election, grace, needs):
        run = self.work_on(node, election, grace, needs)
        until((node.home / f"begun-{election}").exists, "the work has begun")
        self.work_on(standby, election, "1s", options=("--priority", 1))
        until(lambda: standby.name in node.election(election)["candidates"], "another host could take it")
        return run


class StopSignals(_Work):
    def test_two_at_once_are_one_and_a_later_one_ends_the_wait_but_still_hands_over(self):
        a, b, _ = mesh = self.mesh(lease=3)
        self.lead(a, b, "service", "5m", 300)
        a.signal(signal.SIGTERM)
        a.signal(signal.SIGINT)
        time.sleep(3)
        self.assertNotIn("told to stop again", a.log())
        self.assertTrue(a.leads("service"))
        a.signal(signal.SIGTERM)
        a.until_exit(1)
        mesh.until_leads(b, "service")
        self.assertEqual(b.election()["reason"], "shutdown")


class LongGrace(_Work):
    """13 s are more than handover_timeout, and than an order waits for a daemon."""

    def test_each_order_waits_for_the_work_and_says_so(self):
        a, b, c = self.mesh(config="[election]\npreempt = false", lease=3)
        for node, election in ((a, "stepdown"), (a, "transfer"), (c, "drain")):
            self.lead(node, b, election, "1m", 13)
        until(lambda: b.election("transfer")["handover_time_ms"] == 62000, "the others know how long it may take")
        orders = [(a, "stepdown", a.spawn("bellwether", "stepdown", "--election", "stepdown")),
                  (a, "transfer", b.spawn("bellwether", "transfer", "b", "--election", "transfer")),
                  (c, "drain", c.spawn("bellwether", "drain"))]
        for node, election, order in orders:
            self.assertEqual(order.wait(), 0, order.output())
            self.assertRegex(order.output(), rf"waiting for the work of {election} on {node} to stop, up to \d+ s")
            self.assertNotIn("killed", order.output())
            self.assertTrue((node.home / f"finished-{election}").exists())
            self.assertTrue(b.leads(election))

    def test_a_daemon_that_stops_waits_and_asks_systemd_for_the_time(self):
        mesh = a, b, _ = self.mesh(lease=3)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(str(a.home / "notify"))
            systemd.settimeout(harness.PATIENCE)
            a.stop()
            a.start(env={"NOTIFY_SOCKET": str(a.home / "notify")})
            mesh.settle()
            self.lead(a, b, "tasks", "1m", 16)
            a.signal(signal.SIGTERM)
            asked = until(lambda: re.search(rb"(?s)STOPPING=1.*EXTEND_TIMEOUT_USEC=(\d+)", systemd.recv(4096)))
            self.assertGreater(int(asked[1]), 62_000_000)
            a.until_exit(0)
        self.assertTrue((a.home / "finished-tasks").exists())
        mesh.until_leads(b, "tasks")


class ShortGrace(_Work):
    def assert_told(self, node, election, cause):
        finding = until(lambda: election in (found := node.until_finding("grace_too_short"))["sentence"] and found)
        self.assertIn("--grace", finding["remedy"])
        self.assertIn(KILLED, " ".join(node.cli("why", "--election", election).out.split()))
        self.assertIn(f"{cause}, work killed", node.cli("history", "--election", election).out)

    def test_the_order_and_every_host_report_the_kill(self):
        mesh = a, b, c = self.mesh()
        for election, host, order in (("one", c, ("transfer", "b", "--election", "one")), ("two", a, ("drain",))):
            self.lead(a, b, election, "1s", 1000)
            said = host.cli(*order).out
            self.assertIn(f"but the work of {election} {KILLED}: raise --grace", said)
            for node in mesh:
                self.assert_told(node, election, order[0])

    def test_so_do_the_other_hosts_after_the_daemon_has_stopped(self):
        a, b, c = self.mesh()
        self.lead(a, b, "tasks", "1s", 1000)
        a.stop()
        self.assert_told(c, "tasks", "shutdown")

    def test_the_killed_shards_of_a_drain_are_one_event(self):
        a, b = self.mesh("a b")
        for node in (a, b):
            self.work_on(node, "orders", "1s", 1000, ("--shards", 4))
        until(lambda: sorted(sum((each["owners"] for each in b.status()["shard_sets"]), []), key=str) == list("aabb"))
        until(lambda: all((a.home / f"begun-orders-{n}").exists() for n in range(4) if a.leads(f"orders-{n}")))
        self.assertIn(KILLED, a.cli("drain").out)
        until(lambda: re.search("2 shards of orders .* drain, work killed", b.cli("history").out))
        until(lambda: "shards of orders" in b.until_finding("grace_too_short")["sentence"], "it tells of both")


class Overruns(harness.TestCase):
    """The work of a package, which no process kills."""

    RAN_ON = "the work on a had not stopped within 2 s, and lost its lease while it still ran"
    # Its first step lasts until the file `return` exists.
    PROGRAM = """import bellwether, pathlib, sys, time
def work(lead):
    print("works", flush=True)
    while not pathlib.Path("return").exists():
        time.sleep(0.05)
    lead.wait()
if sys.argv[1] == "shards":
    bellwether.lead_shards("tasks", 1, work)
while True:
    with bellwether.lead("tasks") as lead:
        work(lead)
"""

    def begin(self, kind):
        mesh = a, b, _ = self.mesh(config='[election]\npreempt = false\nhandover_timeout = "2s"', lease=3)
        self.election = "tasks-0" if kind == "shards" else "tasks"
        line = (harness.PYTHON, "-Bc", self.PROGRAM, kind)
        a.spawn(*line).until_says("works")
        (b.home / "return").touch()
        b.spawn(*line)
        until(lambda: "b" in a.election(self.election)["candidates"], "b could take it")
        return mesh

    def assert_told(self, node, cause):
        finding = node.until_finding("grace_too_short")
        self.assertIn(self.RAN_ON, finding["sentence"])
        self.assertNotRegex(finding["sentence"], "killed|times")
        self.assertIn(self.RAN_ON, " ".join(node.cli("why", "--election", self.election).out.split()))
        self.assertIn(f"{cause}, work ran on", node.cli("history").out)

    def test_a_drain_that_fails_is_on_record_also_after_the_work_has_returned(self):
        for kind in ("service", "shards"):
            with self.subTest(kind):
                mesh = a, _, c = self.begin(kind)
                self.assertIn("did not stop within 2 s", a.cli("drain", status=1).text)
                c.until_finding("revoke_ignored")
                self.assert_told(c, "drain")
                (a.home / "return").touch()
                until(lambda: "does not stop" not in c.cli("status", status=None).out, "revoke_ignored has ended")
                for node in mesh:
                    self.assert_told(node, "drain")
                mesh.close()

    def test_work_that_outlasts_its_daemon_is_not_said_to_be_killed(self):
        a, _, c = self.begin("service")
        a.stop()
        self.assert_told(c, "shutdown")

    def test_a_caller_reports_its_own_kill(self):
        a, = self.mesh("a")
        call = a.stream("/lead/tasks")
        secret, token = call.until("joined")["secret"], call.until("granted")["token"]
        stopped = f"/lead/tasks/stopped?token={token}&secret={secret}&killed_after_ms="
        self.assertIn("killed_after_ms must be whole milliseconds", a.http(stopped + "1s", "POST").text)
        self.assertEqual(a.http(stopped + "1000", "POST").status, 200)
        a.stream("/lead/tasks").until("granted")
        self.assertIn(KILLED, a.until_finding("grace_too_short")["sentence"])


class Limits(_Work):
    def refusal(self, node, grace):
        return node.cli("run", "--election", "tasks", "--grace", grace, "--", "true", status=125).err

    def test_a_timeout_in_the_file_is_a_limit_until_a_reload_takes_it_out(self):
        mesh = a, = self.mesh("a", '[election]\nhandover_timeout = "10s"')
        self.assertIn("below handover_timeout, which is 10000 ms", self.refusal(a, "9s"))
        lost = a.stream("/lead/tasks?grace_ms=9000").until("lost")
        self.assertEqual((lost["event"], lost["reason"], lost["final"]), ("lost", "bad_request", True))
        self.assertIn("handover_timeout", lost["text"])

        mesh.config = ""
        self.assertIn("handover_timeout", a.reload(mesh.file()))
        a.cli("run", "--election", "tasks", "--grace", "1h", "--", "true")
        self.assertIn("at most 1 h", self.refusal(a, "61m"))
        self.assertIn("grace_ms", a.http("/lead/tasks?grace_ms=-1", "POST").text)

    def test_a_timeout_that_a_reload_sets_below_the_grace_cuts_it_short_and_the_kill_is_reported(self):
        mesh = a, b, c = self.mesh()
        run = self.lead(a, b, "tasks", "1m", 1000)
        mesh.config = '[election]\nhandover_timeout = "3s"'
        mesh.reload(mesh.file())
        self.assertRegex(a.cli("drain").out, r"had not stopped within [\d.]+ m?s, and was killed")
        c.until_finding("grace_too_short")
        self.assertEqual(run.wait(), 125)
        self.assertIn("that the daemon allowed in place of --grace (1 min)", run.output())


if __name__ == "__main__":
    harness.main()
