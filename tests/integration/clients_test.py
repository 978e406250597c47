#!/usr/bin/env python3
"""The tests that only one package needs. clients/conformance.py has those of all four."""

import os
import re
import resource
from pathlib import Path

import harness
from harness import ROOT, run
from integration.clients import java, packages
from integration.clients.conformance import Cancellation, Conformance
from integration.clients.fake import Node, order
from integration.clients.pace import Pace
from integration.clients.packages import DRIVERS, OLDEST, oldest, shell
from integration.clients.printed_lock import take_turns_with_run
from integration.clients.reports import Exceptions
from integration.clients.shortage import without_descriptors

# What the test in the README of the Go package leaves out.
GO_TEST = """package bellwethertest_test
import ("bellwether"; "bellwether/bellwethertest"; "context"; "testing")
func runMyService(ctx context.Context, runDir string) {
    bellwether.Election{Name: "jobs", RunDir: runDir}.Lead(ctx,
        func(ctx context.Context, _ *bellwether.Leadership) error { <-ctx.Done(); return nil })
}
"""

# The same for Java.
JAVA_TEST = """import bellwether.*; import bellwether.testing.FakeNode;
public class Main {
    static Call startMyService(java.nio.file.Path dir) {
        return Election.named("jobs").runDir(dir).lead(lead -> Thread.sleep(Long.MAX_VALUE));
    }
    public static void main(String[] args) { %s }
}"""
# Shard 0 calls exit in its own thread, and shard 1 in another. The hook stands in for that of a framework.
JAVA_EXIT = """public class Main { public static void main(String[] args) {
    var call = bellwether.Election.named("orders").leadShards(12, lead -> {
        if (lead.shard() == 0) System.exit(3);
        if (lead.shard() == 1) java.util.concurrent.CompletableFuture.runAsync(() -> System.exit(3)).join();
        System.out.println(lead.token());
        Thread.sleep(Long.MAX_VALUE);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(call::close));
} }"""
# Its work ends in the way that the argument names.
JAVA_ENDS = """public class Main { public static void main(String[] args) {
    bellwether.Election.named("jobs").releaseOnError(true).lead(lead -> {
        if (args[0].equals("cancelled")) throw new RuntimeException(new InterruptedException());
        if (args[0].equals("error")) throw new StackOverflowError();
        new Thread(() -> System.exit(143)).start();
        lead.ended().toCompletableFuture().join();
        throw new IllegalStateException();
    });
} }"""
PYTHON_BESIDE_A_THREAD = """import asyncio, signal, sys, threading, time, bellwether
threading.Thread(target=threading.Event().wait, daemon=True).start()
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
"""
# The uptime begins with the process, and leaps when that file appears.
NODE_LXCFS = """const fs = require('node:fs'), { readSync } = fs;
fs.readSync = (file, buffer, ...rest) => fs.readlinkSync(`/proc/self/fd/${file}`) === '/proc/uptime'
  ? buffer.write((process.uptime() + (fs.existsSync('%s') ? 601 : 0)).toFixed(2)) : readSync(file, buffer, ...rest);
"""
GO_PANIC = """package main
import ("bellwether"; "context")
func main() {
    defer func() { recover() }()
    bellwether.Election{Name: "jobs"}.Lead(context.Background(),
        func(context.Context, *bellwether.Leadership) error { panic("a bug") })
}
"""


class Python(packages.Python, Pace, Exceptions, Conformance, harness.TestCase):
    keeps_lead_through_pause = True

    def samples(self):
        return [each for each in self.readme("python") if "__main__" in each]

    def services(self):
        return [[self.home / "from-archive/.venv/bin/python", "-uc", text] for text in self.samples()
                if "bellwether.lead_service" in text]

    def test_its_own_tests_pass_on_python_3_9(self):
        harness.need(str(OLDEST / "python3"))
        self.assertIn("Python 3.9.", run(oldest("python3"), "--version").text)
        run(oldest("python3"), "-m", "unittest", cwd=ROOT / "client/python", timeout=300)

    def beside_a_thread(self, code):
        return [*self.driver[:-1], "-c", PYTHON_BESIDE_A_THREAD + code]

    def test_release_on_error_covers_no_exit_and_no_cancellation(self):
        for work, end in (("sys.exit()", "143"), ("sys.exit(3)", "1"), ("sys.exit(143)", "unasked"),
                          ("print('leads'); time.sleep(600)", "143"), ("raise asyncio.CancelledError", "143"),
                          ("signal.signal(signal.SIGTERM, lambda *_: 1 / 0); print('leads'); time.sleep(600)", "143"),
                          ("raise OSError from asyncio.CancelledError()", "1")):
            program = self.beside_a_thread(f"with bellwether.lead('jobs', release_on_error=True): {work}")
            self.assert_reports(program, end, sigterm="leads" in work)

    def test_a_signal_that_ends_the_event_loop_is_no_failure_of_its_shards(self):
        for step in "await asyncio.sleep(600)", "time.sleep(600)":
            program = self.beside_a_thread(f"async def work(lead): print('leads'); {step}\nasyncio.run("
                                           "bellwether.lead_shards_async('orders', 1, work, release_on_error=True))")
            self.assert_reports(program, "143", shard=0, sigterm=True)

    def test_an_exit_in_the_task_of_a_shard_is_a_failure_and_no_clean_stop(self):
        node, process = self.offering(program=self.beside_a_thread(
            "async def work(lead): sys.exit(143)\nasyncio.run(bellwether.lead_shards_async('orders', 1, work))"))
        token = node.grant(600, shard=0)
        self.assert_ends(process, 143)
        self.assertEqual((node.ends, node.notes, node.stops), ({token: "1"}, ["/lead/orders-0/ended"], []))

    def test_a_thread_that_leads_at_the_exit_reports_an_unasked_end(self):
        self.assert_reports(self.beside_a_thread(
            "thread = threading.Thread(target=bellwether.lead('jobs').__enter__); thread.start(); thread.join()"),
            "unasked")

    def test_a_thread_that_waits_to_lead_reports_a_clean_exit_but_no_crash(self):
        for end, status in ("sys.exit()", {"status": "143"}), ("raise OSError", {}):
            node, process = self.offering(program=self.beside_a_thread(
                f"threading.Thread(target=bellwether.lead('jobs').__enter__, daemon=True).start(); input(); {end}"))
            harness.holds(lambda: not node.stops, "it waits", 1)
            order(process, "end")
            process.wait()
            self.assertEqual(node.stops, [{"secret": node.secret, "unused": "1", **status}])

    def test_a_date_is_the_beginning_of_its_day(self):
        node = self.enterContext(Node())
        call = "import bellwether, datetime\nwith bellwether.once('report', per='1d', at={}): pass"
        driver = self.start(node, program=[*self.driver[:-1], "-c", call.format("datetime.date(2027, 3, 1)")], TZ="UTC")
        node.skip()
        self.assert_ends(driver, 0)
        self.assertEqual(node.sessions[0]["time"], "1803859200")
        self.assert_ends(self.start(node, program=[*self.driver[:-1], "-c", call.format("'today'")]), 1, "a datetime")


class Go(packages.Go, Pace, Cancellation, harness.TestCase):
    def samples(self):
        return [each for each in self.programs_of_the_readme() if ".Lock(" not in each]

    def programs_of_the_readme(self):
        service, *parts, _ = self.readme("go")
        programs = [service, *(service[:service.index("\tjobs :=")] + part + "}\n" for part in parts)]
        return [each.replace('"log"', '"fmt"; "log"') if "fmt." in each else each for each in programs]

    def test_the_lock_of_the_readme_waits_for_a_command(self):
        sample, = (each for each in self.programs_of_the_readme() if ".Lock(" in each)
        program = self.program(self.project("lock", self.from_archive), sample)
        take_turns_with_run(self, "stock", lambda node: self.start(node, program=program))

    def test_the_readme_keeps_the_other_shards_working_beside_a_panic(self):
        sample, = (each for each in self.samples() if "recover()" in each)
        poisoned = sample.replace("time.Sleep(", 'if lead.Shard == 1 { panic("a bad message") }; time.Sleep(')
        a, = self.mesh("a")
        consumer = self.start(a, program=self.program(self.project("recover", self.from_archive), poisoned))
        harness.until(lambda: consumer.output().count("panic: a bad message") >= 2, "the bad shard is tried again")
        a.until_finding("job_failed")
        so_far = len(consumer.output())
        for shard in 0, *range(2, 12):
            step = re.compile(rf"shard {shard} with token (\d+)\n")
            harness.until(lambda step=step: step.search(consumer.output(), so_far), f"shard {shard} works on")
            self.assertEqual(len(set(step.findall(consumer.output()))), 1, "it has never stopped")

    def test_its_own_tests_pass(self):
        shell(f"{oldest('go')} test -vet=off .", ROOT / "client/go")

    def test_a_panic_is_reported_and_keeps_the_token(self):
        node, process = self.offering(program=self.program(self.project("panic", self.from_archive), GO_PANIC))
        token = node.grant(600)
        self.assert_ends(process, 0)
        self.assertEqual((node.ends, node.stops), ({token: "1"}, []))

    def test_the_readme_installs_from_a_git_url(self):
        config = self.folder() / "gitconfig"  # The URL leads to a folder, and git may reach nothing else.
        config.write_text(f'[url "{self.home}/origin"]\ninsteadOf = https://git.example.org/bellwether\n'
                          '[protocol]\nallow = never\n[protocol "file"]\nallow = always\n')
        settings = f"GIT_CONFIG_GLOBAL={config} GOMODCACHE=$PWD/.modules GOFLAGS=-modcacherw"
        shell("git branch -M main", self.home / "origin")
        project = self.project("from-url", f"cp ../from-archive/main.go .; export {settings}\n"
                                           f"{self.readme('sh')[1]}go build")
        node = self.enterContext(Node())
        self.start(node, "lead", "jobs", program=[project / "service"]).until_says(f"leads {node.grant(600)}")

    def test_its_fake_works_also_without_linux(self):
        project = self.project("elsewhere", self.from_archive)
        service = self.readme("go")[-1]
        (project / "client/bellwethertest/readme_test.go").write_text(GO_TEST + service)
        shell("""go test -vet=off bellwether/bellwethertest
                 rm client/internal/platform/linux.go; sed -i 1d client/internal/platform/other.go
                 go test -vet=off bellwether/bellwethertest""", project)
        elsewhere = self.program(project, (DRIVERS / self.source).read_text())
        self.assert_ends(self.start(self.enterContext(Node()), "lead", "jobs", program=elsewhere), 1, "needs Linux")


class NodeJs(packages.NodeJs, Pace, Exceptions, Cancellation, harness.TestCase):
    def samples(self):
        return [each for each in self.readme("js") if "FakeNode" not in each and "otherCode" not in each]

    def pretending(self, code):
        file = self.folder() / "pretend.js"
        file.write_text(code)
        return ["node", "--require", file]

    def test_its_fake_works_also_without_linux(self):
        tests = ROOT / "client/node/test/testing.test.js"
        windows = self.pretending("require('node:os'); delete process.geteuid;"
                                  "Object.defineProperty(process, 'platform', { value: 'win32' });")
        run("node", tests)
        run(*windows, tests)
        run("node", "--input-type=module", "-e", "import { FakeNode } from 'bellwether-client/testing.js'",
            cwd=self.driver[1].parent)
        elsewhere = self.start(self.enterContext(Node()), "lead", "jobs", program=[*windows, self.driver[1]])
        self.assert_ends(elsewhere, 1, "needs Linux, and this is win32")

    def test_its_own_tests_pass(self):
        for tests in (ROOT / "client/node/test").glob("*.test.js"):
            run("node", tests)

    def test_notices_a_suspend_if_the_uptime_is_that_of_a_container(self):
        node, slept = self.enterContext(Node()), self.folder() / "slept"
        lxcfs = self.pretending(NODE_LXCFS % slept)
        _, main = self.program(self.driver[1].parent, self.samples()[0])
        service = self.start(node, program=[*lxcfs, main])
        token = node.grant(600)
        service.until_says(f"with token {token}")
        slept.touch()
        node.await_stopped(token)

    def test_may_act_reads_the_exact_uptime_without_a_free_descriptor(self):
        a, = self.mesh("a", lease=1)
        code = ("require(process.argv[1]).lead('jobs', async ({ mayAct }) => { console.log('leads');"
                "while (mayAct()) await require('timers/promises').setTimeout(2); console.log('ended'); })")
        service = self.start(a, program=["node", "-e", code, ROOT / "client/node"])
        service.until_says("leads")
        with without_descriptors(service):
            harness.holds(lambda: "ended" not in service.output(), "it leads on", 3)

    def test_exits_when_stuck_in_a_call_for_which_node_js_would_wait(self):
        node, pipe = self.enterContext(Node()), self.folder() / "pipe"
        os.mkfifo(pipe)
        code = ("require(process.argv[1]).lead('jobs', () => fs.promises.readFile(process.argv[2]),"
                "{ stuckAfter: 500, exitWhenStuck: true })")
        service = self.start(node, program=["node", "-e", code, ROOT / "client/node", pipe])
        node.grant(600)
        self.assert_ends(service, 121, "ending the process")

    def test_release_on_error_covers_no_cancellation(self):
        for work, end in (("timers.setTimeout(1, 0, { signal: AbortSignal.abort() })", "1"),
                          ("{ throw new Error('', { cause: new DOMException('', 'TimeoutError') }); }", "1"),
                          ("{ stop.abort(); throw new Error('cut off'); }", "143")):
            code = ("const stop = new AbortController(), timers = require('timers/promises'); require(process.argv[1])"
                    f".lead('jobs', () => {work}, {{ releaseOnError: true, signal: stop.signal }})")
            self.assert_reports(["node", "-e", code, ROOT / "client/node"], end)

    def test_names_a_runtime_whose_clock_begins_with_the_process(self):
        for runtime in ("Bun", "Deno"):
            node = self.enterContext(Node())
            other = self.pretending(f"process.versions.{runtime.lower()} = '1'; process.hrtime.bigint = () => 1n;")
            driver = self.start(node, "lead", "jobs", program=[*other, self.driver[1]])
            node.grant(600)
            self.assert_ends(driver, 1, f"{runtime} cannot lead.*Node.js")


class Java(packages.Java, Pace, Exceptions, Cancellation, harness.TestCase):
    def from_clone(self):
        project = self.project("from-clone", "")
        self.assertTrue(java.install(project).exists())
        return project

    def samples(self):
        """spring_test.py runs those for Spring."""
        return [each for each in self.readme("java") if "class " in each and "springframework" not in each]

    def test_its_fake_works_also_without_linux(self):
        def elsewhere(program):
            return [program[0], "-Dos.name=FreeBSD", *program[1:]]

        project = self.project("elsewhere", "")
        tests = self.program(project, (DRIVERS / "WithFakeNode.java").read_text())
        run(*tests, timeout=300)
        run(*elsewhere(tests), timeout=300)
        run(*self.program(project, JAVA_TEST % self.readme("java")[-1]))
        driver = self.start(self.enterContext(Node()), "lead", "jobs", program=elsewhere(self.driver))
        self.assert_ends(driver, 1, "needs Linux, and this is FreeBSD")

    def test_a_cause_is_logged_after_a_minute(self):
        folder = self.folder()
        java.javac("-cp", self.jar, "-d", folder, DRIVERS / "CauseTest.java")
        run(*java.JAVA, "-cp", f"{self.jar}:{folder}", "bellwether.CauseTest")

    def test_release_on_error_covers_no_interrupt_no_error_and_no_exit(self):
        program = self.program(self.project("ends", ""), JAVA_ENDS)
        for how, end in ("cancelled", "1"), ("error", "1"), ("exit", "unasked"):
            self.assert_reports([*program, how], end)

    def test_a_first_warning_without_a_free_descriptor_is_shown_and_leaves_the_logger_whole(self):
        node = self.enterContext(Node())
        driver = self.start(node, "lead", "jobs")
        token = node.grant(600)
        driver.until_says(f"leads {token}")
        node.revoke()
        order(driver, "wait")
        order(driver, "return")
        harness.until(lambda: len(node.sessions) == 2, "it waits to lead again")
        with without_descriptors(driver):
            node.vanish()
            driver.until_says("bellwether: jobs: waiting: ")
        node.appear()
        driver.until_says(f"leads {node.grant(600)}")
        order(driver, "fail")
        driver.until_says("SEVERE: jobs: the work")

    def without_threads(self, *words, shard=None):
        """Starts a leader with huge stacks, and then leaves no room for another. Root has no limit of threads."""
        node = self.enterContext(Node())
        driver = self.start(node, *words, program=[self.driver[0], "-Xss1g", *self.driver[1:]], GRACE="600")
        token = node.grant(600, shard=shard)
        driver.until_says(f"{token}\n")
        size = int(Path(f"/proc/{driver.pid}/statm").read_text().split()[0]) * resource.getpagesize()
        resource.prlimit(driver.pid, resource.RLIMIT_AS, (size + 2**29, size + 2**29))
        return node, driver, token

    def test_work_hears_of_its_end_without_a_free_thread(self):
        node, driver, token = self.without_threads("lead", "jobs")
        order(driver, "wait")
        node.revoke()
        driver.until_says("ended stepdown")
        order(driver, "return")
        node.await_stopped(token)

    def test_a_call_that_has_no_thread_for_its_reports_ends(self):
        node, driver, _ = self.without_threads("shards", 12, shard=3)
        node.grant(shard=4)  # Its work gets no thread, and that failure must be reported.
        self.assert_ends(driver, 1, "the call has ended.*native thread")

    def test_work_that_calls_exit_does_not_wait_for_itself(self):
        exits = self.program(self.project("exit", ""), JAVA_EXIT)
        for shard in (0, 1):
            node = self.enterContext(Node())
            program = self.start(node, program=exits)
            other = node.grant(600, shard=3)
            program.until_says(str(other))
            node.grant(600, shard=shard)
            self.assert_ends(program, 3)


if __name__ == "__main__":
    harness.main()
