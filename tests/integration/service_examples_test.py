"""The examples of a service for Go, Java, C++ and the shell, each with a slow step that runs beside its caller.

At a hand-over, at SIGTERM and at SIGINT, the next host begins only when that step has ended, and no host has died.
"""

import os
import re
import signal

import harness
from harness import PYTHON, ROOT, holds, manual, until
from integration.clients import java
from integration.clients.cpp import Compiling
from integration.java_test import compiled
from integration.spring_test import replaced

EXAMPLES = ROOT / "client/examples"
# A step outlasts the lease and the timeout of a silent session together, and ends within each grace.
LEASE, STEP_SECONDS = 2, 5
CONFIG = """[election]
preempt = false
[local]
session_timeout = "2s"
[elections.jobs]
candidate = "session"
required = true"""

# The step lasts while the file `slow` exists. Its argument is the token.
STEP = f"""#!{PYTHON} -IS
import os, sys, time
def note(word):
    now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
    with open(os.environ["JOURNAL"], "a") as journal:
        print(word, now, sys.argv[1], os.getpid(), os.environ["HOST"], file=journal)
note("start")
time.sleep(0.05)
while os.path.exists(os.environ["SLOW"]):
    note("work")
    time.sleep(0.05)
note("stop")
"""
# An interrupt ends the wait for this step, but not the step.
JAVA_STEP = 'new ProcessBuilder(System.getenv("STEP"), "" + lead.token()).start().waitFor();'
JAVA_WORK = "lead -> { while (lead.mayAct()) %s }" % JAVA_STEP
JAVA_SERVER = """import bellwether.*; import java.time.Duration;
public class Main { public static void main(String[] args) throws InterruptedException { Work work = %s; %s } }"""
GO_STEP = 'exec.Command(os.Getenv("STEP"), fmt.Sprint(lead.Token)).Run()'
# What docs/client.md leaves to the reader.
CPP_SERVICE = """#include <filesystem>
#include <string>
#include <thread>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <bellwether/client/guard.hpp>
void serve(const std::filesystem::path&);
std::jthread worker;
void step(std::string token) {
    char* words[] = {getenv("STEP"), token.data(), nullptr};
    if (pid_t pid = 0; posix_spawn(&pid, words[0], nullptr, nullptr, words, environ) == 0) waitpid(pid, nullptr, 0);
}
void start_work(bellwether::client::Guard guard) {
    worker = std::jthread{[guard, token = guard.granted_token().value](std::stop_token stop) {
        while (guard.may_act() && !stop.stop_requested()) step(std::to_string(token));
    }};
}
void stop_work() { worker = {}; }
int main(int, char** argv) { serve(argv[1]); }"""


class _Example(harness.TestCase):
    def play(self, command, election="jobs"):
        """`command` gives the words for a node and the path of the step."""
        mesh = leader, standby = self.mesh("a b", CONFIG, lease=LEASE)
        job, step, slow = mesh.job(election), mesh.folder / "step", mesh.folder / "slow"
        step.write_text(STEP)
        step.chmod(0o755)

        def start(node):  # A shell starts its background jobs with SIGINT ignored.
            return node.spawn("env", "--default-signal=INT", *command(node, step), env={
                "STEP": str(step), "SLOW": str(slow), "JOURNAL": str(job.journal), "HOST": node.name,
                "BELLWETHER_RUN_DIR": str(node.run_dir)})

        def until_both_stand():
            until(lambda: all(len(node.election(election).get("candidates", [])) == 2 for node in mesh), "both stand")

        def until_a_slow_step_runs():
            since = harness.now()
            slow.touch()
            until(lambda: any(line.word == "work" and line.at > since for line in job.lines()), "a slow step runs")

        programs = {leader: start(leader)}
        job.working(on=leader)
        for end in "transfer", signal.SIGTERM, signal.SIGINT:
            programs[standby] = programs.get(standby) or start(standby)
            until_both_stand()
            job.working(on=leader)
            until_a_slow_step_runs()
            if end == "transfer":
                ending = leader.spawn("bellwether", "transfer", standby.name, "--election", election)
            else:
                ending = programs.pop(leader)
                ending.send_signal(end)
            holds(lambda: job.acts()[-1].node == leader.name, f"after {end!r}, the step runs alone", STEP_SECONDS)
            slow.unlink()
            job.working(on=standby)
            self.assertIn(ending.wait(), (0,) if end == "transfer" else (0, -end, 128 + end), ending.output())
            self.assert_clean(mesh, election)
            leader, standby = standby, leader

        for end in signal.SIGTERM, signal.SIGINT:
            waiting = start(standby)
            until_both_stand()
            os.killpg(waiting.pid, end)  # As from systemd, or from a terminal.
            waiting.wait()
            until(lambda: len(leader.election(election)["candidates"]) == 1, "the standby has left")
        until_a_slow_step_runs()  # Java throws if the signal hits a step that is just starting, and that is a failure.
        os.killpg(programs[leader].pid, signal.SIGINT)
        slow.unlink()
        programs[leader].wait()
        until(lambda: not leader.leads(election), "the leader has left")
        self.assert_clean(mesh, election)

    def assert_clean(self, mesh, election):
        for node in mesh:
            self.assertNotRegex(str(node.findings()), "job_died|job_failed|job_froze|grace_too_short")
            self.assertNotRegex(node.cli("history", "--election", election).out, "died|interrupted|lost|closed")


class Go(_Example):
    def test_the_service(self):
        harness.need("go")
        project = self.folder()
        service = replaced(manual.blocks("client/go/README.md", "go")[0], '"log"', '"fmt"; "log"; "os"; "os/exec"')
        (project / "main.go").write_text(re.sub(r'log.Println\("a short.*', GO_STEP, service))
        (project / "go.mod").write_text("module service\ngo 1.19\nrequire bellwether v0.0.0\n"
                                        f'replace bellwether => "{ROOT}/client/go"\n')
        harness.run("go", "build", cwd=project, timeout=600)
        self.play(lambda *_: [project / "service"])


class _Java(_Example):
    def play_java(self, source, election):
        harness.need("java", "javac")
        file = self.folder() / (re.search(r"public class (\w+)", source)[1] + ".java")
        file.write_text(source)
        classes = compiled(ROOT / "client/java", file)
        self.play(lambda *_: [*java.JAVA, "-cp", classes, file.stem, "url"], election)

    def play_readme(self, source, election):
        self.play_java(re.sub(r'System.out.println\("a short.*', JAVA_STEP, source), election)


class JavaServices(_Java):
    def test_the_service(self):
        self.play_readme(manual.blocks("client/java/README.md", "java")[0], "jobs")

    def test_the_loop_of_a_server(self):
        loop, = manual.blocks("client/java/README.md", "java", "After an exception")
        self.play_java(JAVA_SERVER % (JAVA_WORK, loop), "jobs")


class JavaShards(_Java):
    def test_the_readme(self):
        shards, = manual.blocks("client/java/README.md", "java", "Shards")
        self.play_readme(replaced(shards, "(12,", "(1,"), "orders-0")

    def test_the_consumer(self):
        consumer = replaced((EXAMPLES / "Consumer.java").read_text(), "SHARDS = 12", "SHARDS = 1")
        self.play_java(replaced(consumer, "lead -> consume(args[0], lead)", JAVA_WORK), "orders-0")


class Cpp(_Example, Compiling):
    def test_the_worker(self):
        program = self.linked(self.compiled("worker", (EXAMPLES / "worker.cpp").read_text()))
        self.play(lambda node, step: [program, node.run_dir, "jobs", step])

    def test_the_event_loop(self):
        page = replaced(manual.blocks("docs/client.md", "cpp", "An event loop of your own")[0], '"backups"', '"jobs"')
        program = self.linked(self.compiled("page", page), self.compiled("service", CPP_SERVICE))
        self.play(lambda node, _: [program, node.run_dir])


class Shell(_Example):
    def script(self, step):
        harness.need("curl", "jq")
        file = self.folder() / "lead.sh"
        printed = (EXAMPLES / "http/lead.sh").read_text()
        file.write_text(replaced(printed, 'echo "a short step with token $token"', step))
        return file

    def test_the_script(self):
        script = self.script('"$STEP" "$token" & wait $!')
        self.play(lambda node, _: ["bash", script, node.run_dir / "http.sock"])

    def test_a_signal_to_all_processes_waits_for_the_whole_step(self):
        """As from `systemctl stop` or Ctrl-C. The first command of the step finishes its work all the same."""
        a, b = self.mesh("a b", '[election]\npreempt = false\nhandover_timeout = "1h"')
        slow = self.folder() / "slow"
        careful = f'trap "" TERM INT; echo begins; while [ -e "{slow}" ]; do sleep 0.05; done'
        script = self.script(f"sh -c '{careful}'; echo ends")
        for end in signal.SIGTERM, signal.SIGINT:
            slow.touch()
            leader = a.spawn("env", "--default-signal=INT", "bash", script, a.run_dir / "http.sock")
            leader.until_says("begins")
            standby = b.stream("/lead/jobs")
            until(lambda: "b" in a.election("jobs")["candidates"], "b could take over")
            os.killpg(leader.pid, end)
            holds(lambda: not b.leads("jobs"), f"after {end!r}, the step runs alone", 2)
            slow.unlink()
            standby.until("granted")
            self.assertEqual((leader.wait(), leader.output()), (-end, "begins\nends\n"))
            standby.close()
            until(lambda: not b.leads("jobs"), "b has left")

    def test_lines_that_pile_up_during_a_step_do_not_delay_a_hand_over(self):
        a, b = self.mesh("a b", '[election]\npreempt = false\nhandover_timeout = "1h"')
        slow = self.folder() / "slow"
        slow.touch()
        script = self.script(f'echo step; while [[ -e "{slow}" ]]; do sleep 0.05; done')
        leader = a.spawn("bash", script, a.run_dir / "http.sock")
        leader.until_says("step")
        standby = b.stream("/lead/jobs")
        until(lambda: "b" in a.election("jobs")["candidates"], "b could take over")
        holds(lambda: a.leads("jobs"), "deadlines pile up", 2)
        a.spawn("bellwether", "transfer", "b", "--election", "jobs")
        until(lambda: a.election("jobs")["revoking"], "the daemon has sent its revoke")
        holds(lambda: not b.leads("jobs"), "the hand-over waits for the step", 1)
        slow.unlink()
        standby.until("granted")
        self.assertEqual(leader.output(), "step\n")


if __name__ == "__main__":
    harness.main()
