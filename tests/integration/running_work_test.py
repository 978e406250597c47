"""The daemon's part in letting work end: at its own stop, beside a frozen process, and after a lost lease."""

import re
import signal
import time

import harness
from harness import PYTHON, ROOT, Systemd, until
from harness.places import RELEASES, release
from harness.user import NewUser
from integration.clients.cpp import Compiling

JOB = "bellwether run --election backup --once-per 1d --"
OBEYS = "trap 'echo cleans up; exit 1' TERM; echo begins; sleep 600 & wait"
# Its last step takes a lock when the 4 s of jobs are over, and ends after its grace of 10 s.
SLOW_SERVICE = """import bellwether, time
with bellwether.lead("mail") as lead:
    print("begins")
    lead.wait()
    time.sleep(6)
    with bellwether.lock("outbox", timeout=30):
        time.sleep(9)
    print("ends", time.time())
"""
LOCK_IN_SERVICE = """import bellwether, time
with bellwether.lead("mail"), bellwether.lock("outbox"):
    print("begins")
    time.sleep(600)
"""
ONLY_A_LOCK = LOCK_IN_SERVICE.replace('bellwether.lead("mail"), ', "").replace("outbox", "stock")
RETURNING_JOB = """import bellwether, time
with bellwether.once("backup", per="1d"):
    print("begins")
    time.sleep(2)
"""


def result_of_job(node):
    return [job["result"] for job in node.status()["jobs"]]


def begun(host, *command):
    process = host.spawn(*command)
    process.until_says("begins")
    return process


class UnderSystemd(harness.TestCase):
    def setUp(self):
        mesh = self.mesh("a b c", lan=True, lease=3)
        self.a, self.b, _ = mesh
        self.a.stop()
        shipped = (ROOT / "packaging/bellwetherd@.service").read_text()
        keys = "Type|TimeoutStopSec|WatchdogSec|RestartKillSignal|KillMode"
        settings = "\n".join(re.findall(rf"(?m)^(?:{keys})=.*", shipped))
        self.systemd = Systemd(self.a, {"bellwetherd@.service": f"""[Service]
{settings}
ExecStart=/usr/bin/bellwetherd {self.a.file} --node %i --state-dir {mesh.folder}/state --run-dir {mesh.folder}/run
"""}, lan=True)
        self.systemd.ctl("start", "bellwetherd@a")

    def restart_beside(self, script):
        job = self.systemd.spawn(f'{JOB} sh -c "{script}"')
        job.until_says("begins")
        restart = self.systemd.spawn("systemctl restart bellwetherd@a")
        until(lambda: '"backup" runs on a' in self.systemd.show("bellwetherd@a", "StatusText"), "systemd is told why")
        return job, restart

    def test_a_restart_lets_a_job_of_a_minute_finish(self):
        service = self.systemd.spawn("bellwether run --election web --restart -- sh -c "
                                     "'while date +%s.%N; do sleep 0.1; done'")
        service.until_says("leading")
        job, restart = self.restart_beside("echo begins; sleep 60")
        self.assertIn('"backup" runs on a', self.b.until_finding("stop_waits")["sentence"])
        time.sleep(35)  # By now systemd goes only by the daemon's request for time, or by the unit.
        self.systemd.ctl("daemon-reload")
        self.assertEqual(job.wait(120), 0, job.output())
        self.assertEqual(restart.wait(), 0, restart.output())
        self.assertEqual(result_of_job(self.b), ["succeeded"])
        self.assertEqual(self.systemd.show("bellwetherd@a"), "active")
        until(lambda: service.output().count("leading") == 2, "the service is back")
        time.sleep(1)
        steps = [float(step) for step in re.findall(r"(?m)^\d+\.\d+$", service.output())]
        self.assertLess(max(later - earlier for earlier, later in zip(steps, steps[1:])), 5)

    def test_a_stop_gives_a_job_its_signal_within_5_s(self):
        job = self.systemd.spawn(f'{JOB} sh -c "{OBEYS}"')
        job.until_says("begins")
        told = time.monotonic()
        self.systemd.ctl("stop", "--no-block", "bellwetherd@a")
        job.until_says("asked to stop")
        self.assertLess(time.monotonic() - told, 5)
        self.assertEqual(job.wait(), 123, job.output())
        self.assertIn("cleans up", job.output())

    def test_a_restart_and_a_stop_each_say_a_true_time_on_all_hosts(self):
        def seconds_in(words):
            def sentences():
                found = [each["sentence"] for host in (self.a, self.b) for each in host.findings()]
                return [each for each in found if words in each]
            until(lambda: len(sentences()) == 2, f"both hosts say {words!r}")
            times = [re.search(r"(?:(\d+) min )?(\d+) s", each).groups("0") for each in sentences()]
            return [60 * int(minutes) + int(seconds) for minutes, seconds in times]

        line = "bellwether run --election stock --lock --grace 20s -- sh -c \"trap '' TERM; echo begins; %s\""
        holder = self.systemd.spawn(line % "sleep 15")
        holder.until_says("begins")
        told = time.monotonic()
        self.systemd.ctl("restart", "--no-block", "bellwetherd@a")
        for left in seconds_in("restarts when its work has ended"):
            self.assertAlmostEqual(left, told + 300 - time.monotonic(), delta=3)
        self.assertEqual(holder.wait(), 0)
        self.systemd.ctl("start", "bellwetherd@a")
        holder = self.systemd.spawn(line % "sleep 900")
        holder.until_says("begins")
        self.systemd.ctl("stop", "--no-block", "bellwetherd@a")
        killed_at = [time.monotonic() + left for left in seconds_in("its work is told to end, and is killed in")]
        holder.until_says("were killed")
        for moment in killed_at:
            self.assertAlmostEqual(moment, time.monotonic(), delta=3)
        self.assertIn("whether that work is done", self.b.until_finding("grace_too_short")["remedy"])

    def test_the_printed_signal_ends_the_wait(self):
        job, restart = self.restart_beside(OBEYS)
        printed = re.search(r"`sudo (systemctl kill \S+)`", (ROOT / "docs/maintenance.md").read_text())[1]
        self.assertEqual(self.systemd.spawn(printed).wait(), 0)
        self.assertEqual(job.wait(), 123, job.output())
        self.assertIn("cleans up", job.output())
        self.assertEqual(restart.wait(), 0, restart.output())


class OnAVoter(harness.TestCase):
    def hosts(self, config=""):
        """A host for the work, another for its rivals, and a voter to ask."""
        return self.mesh("a b c", config, lease=3)

    def test_a_job_has_its_grace_before_docker_would_kill(self):
        host, _, voter = self.hosts()
        job = begun(host, *JOB.split(), "sh", "-c", OBEYS)
        lock = begun(host, "bellwether", "run", "--election", "stock", "--lock", "--",
                     "sh", "-c", "echo begins; sleep 2")
        told = time.monotonic()
        host.stop()
        self.assertTrue(4 <= time.monotonic() - told < 10)
        self.assertEqual((lock.wait(), job.wait()), (0, 123))
        self.assertIn("cleans up", job.output())
        self.assertIn('the stop waits, because the scheduled job "backup" runs', host.log())
        until(lambda: result_of_job(voter) == ["interrupted"], "the job counts as interrupted")

    def test_a_stopped_command_is_named_keeps_its_lock_and_goes_on_by_the_remedy(self):
        host, _, voter = self.hosts()
        holder = host.spawn("bellwether", "run", "--election", "stock", "--lock", "--",
                            "sh", "-c", "kill -STOP $$; echo goes on; sleep 600")
        finding = voter.until_finding("holder_silent")
        self.assertIn("kill -CONT", finding["remedy"])
        holder.until_says("has been stopped for 10 s")
        host.run("kill", "-CONT", re.search(r"the process (\d+)", finding["sentence"])[1])
        holder.until_says("goes on")
        until(lambda: "holder_silent" not in [each["code"] for each in voter.findings()], "the finding has ended")
        self.assertTrue(host.leads("stock"))

    def test_the_remedy_for_a_frozen_holder_lets_the_stop_end(self):
        host, _, voter = self.hosts()
        holder = begun(host, PYTHON, "-uc", ONLY_A_LOCK)
        holder.send_signal(signal.SIGSTOP)
        host.signal(signal.SIGTERM)
        for code in "stop_waits", "holder_silent":
            finding = voter.until_finding(code)
            self.assertIn(f"process {holder.pid}", finding["sentence"])
            self.assertIn("`kill -KILL`", finding["remedy"])
        holder.kill()
        host.until_exit(0)

    def test_a_stop_waits_for_the_last_step_of_a_package_and_grants_its_lock(self):
        host, other, _ = self.hosts()
        service = begun(host, PYTHON, "-uc", SLOW_SERVICE)
        standby = other.spawn("bellwether", "run", "--election", "mail", "--", "date", "+began %s.%N")
        host.stop()
        self.assertEqual((service.wait(), standby.wait()), (0, 0), service.output())
        ended, began = (float(re.search(r"(?:ends|began) (\S+)", each.output())[1]) for each in (service, standby))
        self.assertGreater(began, ended)
        self.assertIn(f"the stop waits, because the process {service.pid} that leads mail", host.log())

    def test_a_stop_grants_a_lock_to_the_child_of_a_job_and_to_no_other_process(self):
        host, other, _ = self.hosts()
        lock = "bellwether run --election stock --lock --"
        holder = begun(other, *lock.split(), "sh", "-c", OBEYS)
        stranger = host.spawn(*lock.split(), "echo", "ran")
        job = begun(host, *JOB.split(), "sh", "-c", f"echo begins; {lock} echo inner; sleep 1")
        until(lambda: host.name in other.cli("status", "--election", "stock").text, "the calls wait")
        host.signal(signal.SIGTERM)
        until(lambda: "the stop waits" in host.log(), "the daemon stops")
        holder.stop()
        host.until_exit(0)
        self.assertEqual((job.wait(), job.output().split()), (0, ["begins", "inner"]))
        self.assertNotIn("ran\n", stranger.output())
        host.start()
        self.assertEqual(stranger.wait(), 0, stranger.output())

    def test_a_job_that_returns_during_the_stop_is_no_success(self):
        host, _, voter = self.hosts()
        begun(host, PYTHON, "-uc", RETURNING_JOB)
        begun(host, *JOB.replace("backup", "dump").split(), "sh", "-c", "echo begins; sleep 2")
        host.stop()
        until(lambda: result_of_job(voter) == ["interrupted"] * 2, "both count as interrupted")
        self.assertIn("returned without an error", voter.until_finding("last_run_failed")["sentence"])

    def test_a_second_signal_asks_a_lock_to_stop_and_only_the_third_ends_its_grace(self):
        host, _, voter = self.hosts()
        lock = begun(host, "bellwether", "run", "--election", "stock", "--lock", "--grace", "1m", "--",
                     "sh", "-c", "trap 'echo asked' TERM; echo begins; while :; do sleep 0.1; done")
        for said in "the stop waits", "told to stop again":
            host.signal(signal.SIGTERM)
            until(lambda: said in host.log(), "the daemon has taken the signal")
            time.sleep(1.1)  # Signals within a second count as one.
        lock.until_says("asked\n")
        time.sleep(2)
        self.assertIsNone(lock.poll())
        host.signal(signal.SIGTERM)
        host.until_exit(1)
        self.assertEqual(lock.wait(), 123, lock.output())
        until(lambda: "was cut short" in voter.cli("why", "--election", "stock", status=None).text, "the voter knows")
        until(lambda: any('"stock"' in each["sentence"] for each in voter.findings()), "it reports that")
        self.assertNotIn("grace_too_short", str(voter.findings()))

    def test_a_frozen_service_takes_the_locks_of_its_process_with_it_and_no_other(self):
        host, other, voter = self.hosts('[local]\nsession_timeout = "3s"')
        service, holder = (begun(host, PYTHON, "-uc", program) for program in (LOCK_IN_SERVICE, ONLY_A_LOCK))
        for process in service, holder:
            process.send_signal(signal.SIGSTOP)
        begun(other, PYTHON, "-uc", LOCK_IN_SERVICE)
        until(lambda: f"the process {holder.pid} that leads stock" in voter.cli("status", status=None).text,
              "the status names the silent process")
        other.cli("run", "--election", "stock", "--lock", "--wait", "3s", "--", "true", status=124)
        for process in service, holder:
            process.kill()
        other.cli("run", "--election", "stock", "--lock", "--", "true")

    def try_a_lock_long_after_the_crash_of_its_holder(self, program):
        host, other, voter = self.hosts()
        begun(host, "bellwether", "run", "--election", "stock", "--lock", "--", "sh", "-c", OBEYS)
        until(lambda: voter.election("stock")["leader"], "the voter knows the holder")
        host.kill()
        until(lambda: not voter.election("stock")["leader"], "the lease has ended")
        time.sleep(1)
        other.run(program, "run", "--election", "stock", "--lock", "--wait", "0s", "--", "true")

    def test_one_try_gets_a_lock_whose_holder_crashed_long_ago(self):
        self.try_a_lock_long_after_the_crash_of_its_holder("bellwether")

    def test_one_try_of_the_last_release_gets_it_too(self):
        self.try_a_lock_long_after_the_crash_of_its_holder(release(RELEASES[-1]) / "bellwether")


class OnAWorker(OnAVoter):
    def hosts(self, config=""):
        mesh = self.mesh("a b c", config, workers=2)
        workers = [mesh.worker(name) for name in ("w1", "w2")]
        for worker in workers:
            worker.start()
            worker.until_ready()
        return *workers, mesh["a"]


class UnderDev(harness.TestCase):
    def test_a_stop_asks_a_lock_to_end_at_once(self):
        user = NewUser(self)
        node = user.start_dev_node()
        lock = begun(user, "bellwether", "run", "--election", "stock", "--lock", "--", "sh", "-c", OBEYS)
        self.assertEqual((node.stop(), lock.wait()), (0, 123))
        self.assertNotIn("the stop waits", node.output())


class StallInCpp(Compiling):
    MIGRATION = """#include <iostream>
#include <unistd.h>
#include <bellwether/bellwether.hpp>
int main() {
    return bellwether::lock("migrate", [](auto& held) {
        std::cout << "begins" << std::endl;
        int steps = 0;
        for (; steps < 400 && held.may_act(); ++steps) usleep(5000);
        return steps;
    }) == 400 ? 0 : 1;
}"""

    HUNG = """#include <iostream>
#include <unistd.h>
#include <bellwether/client/session.hpp>
using namespace bellwether;
int main(int, char** argv) {
    zmq::context_t context;
    client::Session session{context, argv[1], {.election = *protocol::ElectionName::parse("stock"), .is_lock = true}};
    while (session.token() == protocol::Token{}) (void)session.next(std::chrono::seconds{1});
    std::cout << "begins" << std::endl;
    while (access(argv[2], F_OK) != 0) usleep(10000);
    for (;;) {
        const auto event = session.next(std::chrono::seconds{1});
        if (event && std::holds_alternative<client::Lost>(*event)) return 1;
        if (event && std::holds_alternative<client::Revoke>(*event)) return 0;
    }
}"""

    BUSY = """#include <sys/wait.h>
#include <unistd.h>
#include <bellwether/client/session.hpp>
using namespace bellwether;
int main(int, char** argv) {
    zmq::context_t context;
    client::Session session{context, argv[1], {.election = *protocol::ElectionName::parse("stock"), .is_lock = true}};
    while (session.token() == protocol::Token{}) (void)session.next(std::chrono::seconds{1});
    for (int step = 0; step < 24; ++step) {
        const pid_t child = fork();
        if (child == 0) _exit(usleep(500000));
        session.hold(child);
        while (waitpid(child, nullptr, WNOHANG) == 0) {
            const auto event = session.next(std::chrono::milliseconds{10});
            if (event && std::holds_alternative<client::Lost>(*event)) return 1;
        }
    }
}"""

    def test_a_holder_that_names_a_child_twice_a_second_keeps_its_lock(self):
        program = self.linked(self.compiled("busy", self.BUSY))
        a, = mesh = self.mesh("a", lease=2, start=False)
        mesh.timing["heartbeat"] = "50ms"
        mesh.give(mesh.file())
        mesh.boot()
        a.run(program, a.run_dir, timeout=60)

    def test_a_hung_holder_keeps_its_lock_even_through_the_stop_of_its_daemon(self):
        program = self.linked(self.compiled("hung", self.HUNG))
        a, b, _ = mesh = self.mesh("a b c", '[local]\nsession_timeout = "3s"', lease=2, start=False)
        mesh.timing["heartbeat"] = "10ms"
        mesh.give(mesh.file())
        mesh.boot()
        holder = begun(a, program, a.run_dir, mesh.folder / "go")
        holder.send_signal(signal.SIGSTOP)
        rival = b.spawn("bellwether", "run", "--election", "stock", "--lock", "--", "true")
        b.until_finding("holder_silent")
        time.sleep(8)  # So many extensions would fill its connection.
        a.signal(signal.SIGTERM)
        time.sleep(18)
        self.assertIsNone(rival.poll())
        holder.send_signal(signal.SIGCONT)
        (mesh.folder / "go").touch()
        self.assertEqual((holder.wait(), rival.wait()), (0, 0))
        a.until_exit(0)

    def test_a_lock_survives_a_stall_unless_its_daemon_stalls_too(self):
        program = self.linked(self.compiled("migration", self.MIGRATION))
        a, _, _ = self.mesh("a b c", lease=2)
        for daemon_stalls in False, False, False, True:
            holder = begun(a, program)
            holder.send_signal(signal.SIGSTOP)
            if daemon_stalls:
                a.pause()
            time.sleep(2.5)
            holder.send_signal(signal.SIGCONT)
            self.assertEqual(holder.wait(), int(daemon_stalls))
        a.resume()


if __name__ == "__main__":
    harness.main()
