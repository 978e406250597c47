"""What docs/run.md and docs/ends.md promise of `run`. Their lines run as they print them."""

import os
import re
import signal
import subprocess
from pathlib import Path

import harness
from harness import manual, until

RUN = ("bellwether", "run", "--election", "jobs")
PATIENT = '[election]\nhandover_timeout = "2m"\npreempt_delay = "200ms"'

# Prints each signal, and ends when the file "end" exists.
WORKER = """#!/usr/bin/python3 -IS
import os, signal
signals = [signal.SIGTERM, signal.SIGQUIT]
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
print("STARTED", os.getpid(), flush=True)
while not os.path.exists("end"):
    if got := signal.sigtimedwait(signals, 0.05):
        print("worker got", signal.Signals(got.si_signo).name, flush=True)
print("FINISHED", flush=True)
"""


def install(node, name, text):
    (node.home / name).write_text(text)
    (node.home / name).chmod(0o755)


def spawn_line(node, section, *changes):
    line, = manual.blocks("docs/run.md", "sh", section)
    for old, new in changes:
        assert old in line
        line = line.replace(old, new)
    return node.spawn("sh", "-c", f'PATH=.:$PATH; exec {line}')


def guardian_of(run):
    return next(each.pid for each in run.session() if each.parent == run.pid)


class Stops(harness.TestCase):
    def start(self, node, *flags, script="./worker; echo never"):
        install(node, "worker", WORKER)
        (node.home / "end").unlink(missing_ok=True)
        run = node.spawn(*RUN, *flags, "--", "sh", "-c", script)
        run.until_says("STARTED")
        return run

    def test_a_worker_below_a_shell_has_the_whole_grace(self):
        a, b = self.mesh("a b", PATIENT, lease=3)
        for is_drained in (False, True):
            run = self.start(a, "--grace", "1m")
            standby = b.spawn(*RUN, "--", "echo", "NEXT")
            until(lambda: "b" in a.election("jobs")["candidates"])
            a.spawn("bellwether", "drain") if is_drained else run.terminate()
            run.until_says("worker got SIGTERM")
            harness.holds(lambda: run.poll() is None and standby.poll() is None, "all wait for the worker", 2)
            (a.home / "end").touch()
            run.wait()
            self.assertIn("FINISHED", run.output())
            self.assertNotIn("killed", run.output())
            self.assertEqual(standby.wait(), 0)

    def test_the_end_of_the_grace_is_reported_and_a_lost_lease_does_not_wait_for_it(self):
        a, = self.mesh("a", PATIENT, lease=2)
        run = self.start(a, "--grace", "200ms")
        self.assertEqual(run.stop(), -signal.SIGTERM)
        self.assertIn("were killed, as they had not ended within --grace (200 ms)", run.output())

        run = self.start(a, "--grace", "200ms", script="exec ./worker")
        run.terminate()
        run.until_says("has not ended within --grace (200 ms); waiting for its end")
        run.close()

        run = self.start(a, "--grace", "100s")
        run.terminate()
        run.until_says("worker got SIGTERM")
        a.pause()
        self.assertEqual(run.wait(), 123)

    def test_the_stop_signal_goes_to_the_command_alone(self):
        a, = self.mesh("a", PATIENT)
        for stopped in ("run", "daemon"):
            run = self.start(a, "--grace", "1m", "--stop-signal", "QUIT",
                             script="trap 'echo master got QUIT; touch end' QUIT; ./worker & until wait; do :; done")
            (run if stopped == "run" else a.daemon).terminate()
            run.wait()
            self.assertEqual(re.findall(r"\w+ got \w+|FINISHED", run.output()), ["master got QUIT", "FINISHED"])
        a.until_exit(0)

    def test_a_signal_to_run_and_its_guardian_stops_the_command(self):
        a, = self.mesh("a")
        run = self.start(a, "--grace", "3s")
        guardian = guardian_of(run)
        for file in ("comm", "cmdline"):
            self.assertNotIn("bellwether", Path(f"/proc/{guardian}/{file}").read_text(), "a stop by name finds it")
        os.kill(guardian, signal.SIGTERM)
        run.terminate()
        run.until_says("worker got SIGTERM")
        self.assertIn("the command may have it already", run.output())
        (a.home / "end").touch()
        run.wait()
        self.assertIn("FINISHED", run.output())

    def test_a_worker_below_a_shell_dies_if_run_and_its_guardian_are_killed_together(self):
        a, = self.mesh("a")
        run = self.start(a)
        guardian = guardian_of(run)
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in (guardian, run.pid):  # After the end of `run`, the kernel would let a stopped guardian go on.
                os.kill(pid, number)
        until(lambda: not run.session(), "no process is left")

    def test_the_grace_goes_on_if_the_successor_drops_out(self):
        a, b = self.mesh("a b", PATIENT, lease=2)
        run = self.start(a, "--grace", "1m")
        successor = b.spawn(*RUN, "--", "true")
        until(lambda: "b" in a.election("jobs")["candidates"])
        a.spawn("bellwether", "transfer", "b", "--election", "jobs")
        run.until_says("worker got SIGTERM")
        successor.stop()
        harness.holds(lambda: run.poll() is None, "the worker outlives a lease", 3)
        (a.home / "end").touch()
        run.until_says("FINISHED")


class HungCommands(harness.TestCase):
    def test_a_script_that_hangs_is_replaced_and_the_status_says_why(self):
        a, b = self.mesh("a b")
        for node in (a, b):
            install(node, "next-batch", "#!/bin/sh\necho BATCH; sleep 0.1; test ! -e hang || exec sleep 1000\n")
        first = spawn_line(a, "A command that hangs", ("30s", "4s"))
        first.until_says("BATCH")
        second = spawn_line(b, "A command that hangs")
        harness.holds(lambda: "stuck" not in first.output(), "a script that reports goes on", 5)
        (a.home / "hang").touch()
        second.until_says("BATCH")
        self.assertIn("the command is stuck: it has given no sign of life for 4", first.output())
        until(lambda: "stuck" in b.cli("status", status=None).text, "the status has the cause")

    def test_a_probe_reports_for_a_server_that_cannot(self):
        harness.need("curl")
        _, b = mesh = self.mesh("a b", '[election]\npreempt_delay = "1s"')
        script, = manual.blocks("docs/troubleshooting.md", "sh", "A service hangs, and no other host takes over")
        port = str(harness.free_port())
        flags = ("--restart", "--stuck-after", "4s", "--start-within", "1m", "--grace", "1s")
        runs = []
        for node in mesh:
            install(node, "probed", script.replace("8080", port).replace("/usr/local/bin/", "./"))
            install(node, "server", f"#!/bin/sh\necho PID $$; exec python3 -m http.server -b 127.0.0.1 {port}\n")
            runs.append(node.spawn(*RUN, *flags, "--", "./probed"))
            runs[0].until_says("PID")
        first, second = runs
        until(lambda: first.output().count("GET /") > 5, "the probe outlasts --stuck-after")
        pid, = re.findall(r"PID (\d+)", first.output())
        os.kill(int(pid), signal.SIGSTOP)
        second.until_says("PID")
        until(lambda: "stuck" in b.cli("status", status=None).text, "the status has the cause")
        until(lambda: first.output().count("PID") == 2, "the host with the higher priority takes the service back")

    def test_a_start_has_its_own_bound_and_a_stop_is_no_silence(self):
        a, = self.mesh("a", PATIENT)
        flags = ("--stuck-after", "200ms", "--grace", "1m")
        never = a.run(*RUN, *flags, "--start-within", "1s", "--", "sh", "-c", "echo $NOTIFY_SOCKET; sleep 99",
                      status=121)
        self.assertIn("no first sign of life within 1", never.err)
        self.assertFalse(Path(never.out.strip()).exists())
        run = a.spawn(*RUN, *flags, "--", "sh", "-c",
                      "sleep 99 & trap 'bellwether alive; sleep 1; exit 0' TERM; echo STARTED $WATCHDOG_USEC; wait")
        run.until_says("STARTED 200000")
        harness.holds(lambda: run.poll() is None, "the start may take longer", 1)
        self.assertEqual(run.stop(), 0)
        self.assertNotIn("stuck", run.output())
        a.cli("alive")

    def test_the_watch_outlasts_a_sigquit_and_the_removal_of_its_socket(self):
        a, = self.mesh("a", lease=3)
        run = a.spawn(*RUN, "--restart", "--stuck-after", "2s", "--grace", "100ms", "--", "sh", "-c",
                      "trap '' QUIT; bellwether alive && rm $NOTIFY_SOCKET && echo REPORTED; exec sleep 99")
        run.until_says("REPORTED")
        run.send_signal(signal.SIGQUIT)
        run.until_says("is stuck")
        run = a.spawn(*RUN, "--restart", "--stuck-after", "1m", "--", "sh", "-c",
                      "bellwether alive && rm $NOTIFY_SOCKET && echo REPORTED")
        until(lambda: run.output().count("REPORTED") >= 2)

    def test_a_scheduled_job_fails_with_that_cause(self):
        a, = self.mesh("a")
        a.run(*RUN, "--once-per", "1h", "--stuck-after", "100ms", "--", "sh", "-c",
              "trap 'exit 0' TERM; bellwether alive; sleep 99 & wait", status=121)
        self.assertIn("was stuck", a.until_finding("last_run_failed")["sentence"])


class ManyCommands(harness.TestCase):
    def test_each_line_names_its_shard_also_the_last(self):
        a, = self.mesh("a")
        install(a, "consumer", "#!/bin/sh\nsleep 99 & trap 'sleep 0.2; echo bye; exit 0' TERM; echo hello >&2; wait\n")
        run = spawn_line(a, "Many commands", ("--shards 4", "--shards 010"))
        until(lambda: run.output().count("hello") == 10, "ten shards run")
        run.stop()
        self.assertCountEqual(re.findall(r"(?m)^orders-.*", run.output()),
                              [f"orders-{shard}: {word}" for shard in range(10) for word in ("hello", "bye")])

    def test_none_waits_for_a_reader_of_stderr_or_for_a_stuck_neighbour(self):
        a, = self.mesh("a", lease=3)
        script = """echo $BELLWETHER_SHARD >>starts
            case $BELLWETHER_SHARD in
                0) exec sleep 1000 ;;
                1) bellwether alive; exec cat /dev/zero >&2 ;;
            esac"""
        starts = a.home / "starts"
        starts.touch()
        run = a.spawn(*RUN, "--shards", 2, "--restart", "--stuck-after", "1s", "--", "sh", "-c", script,
                      stderr=subprocess.PIPE)
        until(lambda: starts.read_text().count("1") >= 5, "the stuck shard is restarted for longer than a lease")
        self.assertEqual(starts.read_text().count("0"), 1)
        run.terminate()
        self.assertIn("jobs-1: the command is stuck", run.stderr.read())


class Batches(harness.TestCase):
    def test_the_loop_makes_short_batches_a_healthy_service_and_still_shows_an_error(self):
        a, = self.mesh("a")
        install(a, "next-batch", "#!/bin/sh\necho batch $BELLWETHER_TOKEN; test ! -e broken\n")
        line, = manual.blocks("docs/ends.md", "sh", "Healthy work")
        service = a.spawn("sh", "-c", f"PATH=.:$PATH; exec {line}")
        until(lambda: a.cli("status", "--ready-for", "import", status=None).status == 0, "the host is ready")
        tokens = re.findall(r"batch (\d+)\n", service.output())
        self.assertGreater(len(tokens), 2)
        self.assertEqual(len(set(tokens)), 1)
        self.assertNotIn("job_failed", str(a.findings()))
        (a.home / "broken").touch()
        a.until_finding("job_failed")


class ReleasesOnVoters(harness.TestCase):
    def test_the_probe_tells_a_bad_release_from_a_good_one(self):
        a, b, _ = self.mesh("a b c")
        gate, = manual.blocks("docs/ends.md", "sh", "Bad releases")

        def roll_out(name, options, release):
            line = ("bellwether", "run", "--election", name, "--restart", *options, "--", "sh", "-c")
            a.spawn(*line, "echo STARTED; exec sleep 600").until_says("STARTED")
            b.spawn(*line, release)
            if not options:
                until(lambda: "b" in a.election(name)["candidates"], "b could take over")
                a.cli("transfer", "b", "--election", name, "--for", "1h")
            return b.spawn("sh", "-c", gate.replace("orders", name).replace("2m", "25s"))

        probes = [roll_out(f"{quality}_{kind}", options, release)
                  for quality, release in (("good", "exec sleep 600"), ("bad", "sleep 2; exit 1"))
                  for kind, options in (("service", ()), ("set", ("--shards", "6")))]
        self.assertEqual([probe.wait() for probe in probes], [0, 0, 124, 124])


class HardenedUnits(harness.TestCase):
    def test_the_command_runs_under_the_printed_filters_and_under_no_stricter_one(self):
        a, = self.mesh("a")
        _, filters = manual.blocks("docs/run.md", "ini")
        units = {"printed": filters, "calls": filters + "SystemCallFilter=~@resources",
                 "families": filters.replace("AF_UNIX", "")}
        systemd = harness.Systemd(a, {f"{name}.service": f"""[Service]
            Type=oneshot
            LimitCORE=0
            Delegate=yes
            ExecStart=/usr/bin/bellwether run --election {name} --stuck-after 1m -- touch {a.home}/{name}
            {text}""" for name, text in units.items()})
        systemd.ctl("start", "printed")
        systemd.ctl("start", "calls", "families", status=1)
        self.assertEqual([name for name in units if (a.home / name).exists()], ["printed"])
        self.assertEqual(int(systemd.show("calls", "ExecMainStatus")), signal.SIGSYS)


class Locks(harness.TestCase):
    def test_a_better_host_waits_for_the_holder_or_gives_up_at_once(self):
        a, b = self.mesh("a b", PATIENT)
        for node in (a, b):
            install(node, "migrate-database", WORKER)
        line = "PATH=.:$PATH; exec " + manual.blocks("docs/locks.md", "sh")[0]
        holder = b.spawn("sh", "-c", line)
        holder.until_says("STARTED")
        attempt = ("run", "--election", "migrate", "--wait", "0s", "--", "echo", "ran")
        for node in (a, b):
            until(lambda: node.election("migrate").get("leader") == "b")
            self.assertEqual(node.cli(*attempt, status=124).text, "bellwether: migrate is led by b")
        (a.home / "end").touch()
        waiter = a.spawn("sh", "-c", line)
        harness.holds(lambda: holder.poll() is None and "STARTED" not in waiter.output(), "the holder keeps it", 2)
        (b.home / "end").touch()
        self.assertEqual((holder.wait(), waiter.wait()), (0, 0))
        self.assertNotIn("SIGTERM", holder.output())
        until(lambda: not b.election("migrate")["leader"])
        self.assertEqual(b.cli(*attempt).out, "ran\n")


if __name__ == "__main__":
    harness.main()
