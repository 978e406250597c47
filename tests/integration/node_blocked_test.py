#!/usr/bin/env python3
"""Work in Node.js that blocks its event loop, or whose process stalls, with real daemons."""

import re
import shutil
import signal
import subprocess
import time

import harness
from harness import ROOT, holds, run, until
from integration.clients.fake import order

PACKAGE = ROOT / "client/node"
LEASE, SESSION_TIMEOUT = 2, 3  # Seconds.
BUN = "/usr/local/libexec/bellwether-tests/bun/bin/bun"
BUN_ALONE = {"DO_NOT_TRACK": "1", "BUN_RUNTIME_TRANSPILER_CACHE_PATH": "0"}  # It sends no report, and keeps no cache.

# block() lasts until a line of input.
PRELUDE = """const fs = require('node:fs');
const { setImmediate: turn, setTimeout: sleep } = require('node:timers/promises');
const { lead, leadShards, lock, once } = require(process.argv[1]);
const say = (...words) => fs.writeSync(1, `${words.join(' ')}\\n`);
const block = () => fs.readSync(0, Buffer.alloc(99));
const nap = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const stop = new AbortController();
const calls = {
  service: (work, options) => lead('service', work, options),
  shard: (work, options) => leadShards('shard', 1, async (it) => {
    await work(it);
    stop.abort();
  }, { ...options, signal: stop.signal }),
  lock: (work, options) => lock('lock', work, options),
  job: (work, options) => once('job', '1d', work, options),
};
const call = (...given) => calls[process.argv[2]](...given).then(() => say('success'), (error) => say(error.code));
"""
KINDS = "service", "shard", "lock", "job"

BLOCKS = "call(({ mayAct }) => { say('begins'); block(); say('may act:', mayAct()); }, %s)"
STEPS = """call(async ({ mayAct }) => {
  say('begins');
  while (mayAct() && !fs.existsSync('enough')) await sleep(20);
  say('may act:', mayAct());
})"""


class _Programs(harness.TestCase):
    def hosts(self, **options):
        harness.need("node")
        self.place = self.folder()
        return self.mesh("a b c", f'[local]\nsession_timeout = "{SESSION_TIMEOUT}s"', lease=LEASE, **options)

    def start(self, host, code, kind="", package=PACKAGE):
        return host.spawn("node", "-e", PRELUDE + code, package, kind, stdin=subprocess.PIPE, cwd=self.place)

    def begin(self, host, code, kinds=KINDS, **options):
        programs = [self.start(host, code, kind, **options) for kind in kinds]
        for program in programs:
            program.until_says("begins")
        return programs

    def rivals(self, host, kinds):
        return [self.start(host, "call(() => say('takes over'))", kind) for kind in kinds]

    def package_with_short_minutes(self):
        """Its five minutes last 4 s."""
        package = shutil.copytree(PACKAGE, self.folder() / "package")
        source = package / "lib/reader-source.js"
        self.assertIn("LONGEST_BLOCK = 300000;", source.read_text())
        source.write_text(source.read_text().replace("LONGEST_BLOCK = 300000;", "LONGEST_BLOCK = 4000;"))
        return package

    def assert_succeed(self, programs):
        for program in programs:
            self.assertEqual((program.wait(), program.output()), (0, "begins\nmay act: true\nsuccess\n"))


class Blocks(_Programs):
    def block_beyond_the_session_timeout(self, mesh, host, session_timeout):
        holders = self.begin(host, BLOCKS % "{}")
        rivals = self.rivals(mesh["b"], ("service", "lock") if host is mesh["a"] else ("lock",))
        holds(lambda: not any(each.output() for each in rivals), "the rivals wait", session_timeout + 2 * LEASE)
        named = [f"process {holder.pid} " for holder in holders[2:]]
        until(lambda: any(each in host.cli("status", status=None).text for each in named), "status names one")
        for holder in holders:
            order(holder, "go on")
        self.assert_succeed(holders)
        rivals[-1].until_says("takes over")

    def test_a_step_that_blocks_keeps_the_lead(self):
        mesh = self.hosts()
        self.block_beyond_the_session_timeout(mesh, mesh["a"], SESSION_TIMEOUT)

    def test_a_step_that_blocks_keeps_the_lead_on_a_worker(self):
        mesh = self.hosts(workers=1)
        worker = mesh.worker("w1")
        worker.start()
        self.block_beyond_the_session_timeout(mesh, worker, 10)  # The file of a worker has the default.

    def test_steps_without_a_turn_of_the_loop_go_on_and_learn_of_a_pause(self):
        a, b, _ = self.hosts()
        code = """call(({ mayAct }) => {
          say('begins');
          while (mayAct() && !fs.existsSync('enough')) nap(%d);
          say('may act:', mayAct());
        })"""
        service, = self.begin(a, code % 1, ["service"])
        holders = self.begin(a, code % 1, ["lock"]) + self.begin(a, code % (1500 * LEASE), ["job"])
        rival, = self.rivals(b, ["service"])
        holds(lambda: "may act" not in service.output(), "it works", SESSION_TIMEOUT + 2 * LEASE)
        (self.place / "enough").touch()
        self.assert_succeed(holders)
        self.assertEqual(service.wait(), 0)
        self.assertRegex(service.output(), r"^begins\n.*`await setImmediate\(\)`.*\nmay act: true\nsuccess\n$")
        rival.until_says("takes over")
        (self.place / "enough").unlink()
        service, = self.begin(a, code % 1, ["service"])
        a.spawn("bellwether", "pause", "service")
        service.until_says("may act: false")

    def test_after_a_block_many_locks_wait_for_one_heartbeat_and_not_for_one_each(self):
        mesh = self.hosts(start=False)
        mesh.timing = {"lease": f"{LEASE}s", "heartbeat": "400ms"}
        mesh.give(mesh.file())
        mesh.boot()
        code = """let held = 0, finish;
        const finished = new Promise((resolve) => { finish = resolve; });
        const locks = Array.from({ length: 60 }, (_, i) => lock(`task${i}`, async ({ mayAct }) => {
          held++;
          await finished;
          return mayAct();
        }));
        (async () => {
          while (held < 60) await sleep(50);
          nap(%d);
          const since = Date.now();
          %s
          finish();
          say((await Promise.all(locks)).filter(Boolean).length, Date.now() - since);
        })()"""
        for then in "await sleep(50);", "":  # First the timers of the locks ask, and then their work does.
            program = self.start(mesh["a"], code % (2000 * LEASE, then))
            self.assertEqual(program.wait(), 0, program.output())
            kept, milliseconds = map(int, program.output().split())
            self.assertEqual(kept, 60)
            self.assertLess(milliseconds, 20 * 400)

    def test_a_blocked_call_that_waits_holds_up_no_other_host(self):
        a, b, _ = self.hosts()
        holder, = self.begin(a, BLOCKS % "{}", ["lock"])
        code = "call(() => say('its turn')); setTimeout(() => { say('blocks'); block(); }, 2000)"
        waiter = self.start(a, code, "lock")
        waiter.until_says("blocks")
        order(holder, "go on")
        self.assert_succeed([holder])
        self.rivals(b, ["lock"])[0].until_says("success")
        order(waiter, "go on")
        waiter.until_says("its turn\nsuccess")


class Limits(_Programs):
    def test_stuck_after_gives_up_blocked_work_and_the_mesh_says_why(self):
        a, b, _ = self.hosts()
        holders = self.begin(a, BLOCKS % "{ stuckAfter: 1500 }")
        self.begin(b, STEPS, ("service", "shard", "lock"))
        for name in "service", "shard-0":
            until(lambda: "was stuck" in b.cli("history", "--election", name).text, "the history has the cause")
        until(lambda: [job["result"] for job in b.status()["jobs"]] == ["failed"], "the job has failed")
        for holder in holders:
            order(holder, "go on")
            holder.until_says("may act: false")
            holder.until_says("mayAct() was not called for 1500 ms")

    def test_exit_when_stuck_ends_a_blocked_process(self):
        a, _, _ = self.hosts()
        for holder in self.begin(a, BLOCKS % "{ stuckAfter: 1500, exitWhenStuck: true }"):
            self.assertEqual(holder.wait(), -signal.SIGKILL)
            self.assertIn("ending the process: mayAct() was not called for 1500 ms", holder.output())

    def test_blocked_work_is_not_stuck_within_its_grace(self):
        a, _, _ = self.hosts()
        service, = self.begin(a, BLOCKS % "{ stuckAfter: 5000, exitWhenStuck: true, grace: 60000 }", ["service"])
        pause = a.spawn("bellwether", "pause", "service")
        holds(service.is_running, "the step goes on", 7)
        order(service, "go on")
        self.assertEqual(pause.wait(), 0)
        self.assertEqual(service.output(), "begins\nmay act: false\n")

    def test_a_service_that_blocks_for_ever_fails_over_with_its_inner_lock(self):
        package = self.package_with_short_minutes()
        a, b, _ = self.hosts()
        code = "call(() => lock('inner', () => { say('begins'); block(); }))"
        holder, = self.begin(a, code, ["service"], package=package)
        self.begin(b, code, ["service"])
        order(holder, "go on")
        holder.until_says("the event loop was blocked for five minutes")

    def test_a_service_that_asks_but_never_lets_the_loop_turn_fails_over_between_two_steps(self):
        package = self.package_with_short_minutes()
        a, b, _ = self.hosts()
        code = """call(({ mayAct }) => {
          say('begins');
          while (mayAct()) {
            fs.writeFileSync('step', '');
            nap(3800); // The limit comes early in the second step, which outlasts the lease.
            fs.rmSync('step');
          }
          block();
        })"""
        for kind in "service", "shard":
            holder, = self.begin(a, code, [kind], package=package)
            rival = self.start(b, "call(() => say('beside a step:', fs.existsSync('step')))", kind)
            rival.until_says("beside a step:")
            self.assertIn("beside a step: false", rival.output())
            self.assertIn("the event loop was blocked for five minutes", holder.output())

    def test_a_service_that_ignores_the_answer_fails_over(self):
        a, b, _ = self.hosts()
        code = "call(({ mayAct }) => { say('begins'); for (;; nap(50)) mayAct(); })"
        self.begin(a, code, ["service"], package=self.package_with_short_minutes())
        self.begin(b, STEPS, ["service"])
        until(lambda: "was stuck" in b.cli("history", "--election", "service").text, "the history has the cause")


class Turns(_Programs):
    SHARDS = """const begun = new Set();
    leadShards('set', 4, async ({ shard, mayAct }) => {
      say('begins', shard);
      if (begun.add(shard).size === 4) say('all have begun');
      while (mayAct()) { %s }
    })"""

    def begun(self, program):
        return re.findall(r"begins (\d)", program.output())

    def test_the_manuals_service_with_blocking_steps_obeys_sigterm_and_gets_no_warning(self):
        a, _, _ = self.hosts()
        section = (PACKAGE / "README.md").read_text().split("## A blocked event loop")[1]
        code = re.search(r"```js\n(.*?)```", section, re.S)[1].replace("bellwether-client", str(PACKAGE / "index.js"))
        service = a.spawn("node", "--input-type=module", "-e", code)
        service.until_says("a blocking piece")
        holds(lambda: "bellwether:" not in service.output(), "it gets no warning", 7)
        service.send_signal(signal.SIGTERM)
        until(lambda: not service.is_running(), "it ends", 3)
        self.assertEqual(service.wait(), 0)

    def test_shards_that_a_blocked_loop_does_not_begin_go_to_another_host(self):
        a, b, _ = self.hosts()
        blocked = self.start(a, self.SHARDS % "nap(200);")
        blocked.until_says("`await setImmediate()`")
        until(lambda: a.cli("status", "--election", "set", status=None).status, "status shows shards without an owner")
        other = self.start(b, self.SHARDS % "await sleep(50);")
        until(lambda: len(set(self.begun(other)) - set(self.begun(blocked))) == 3, "the other host works on three")

    def test_shards_that_were_given_back_begin_although_each_step_is_long(self):
        a, _, _ = self.hosts()
        steps = "if (shard === [...begun][0]) nap(6500); await turn();"
        program = self.start(a, self.SHARDS % steps)
        until(lambda: "all have begun" in program.output(), "all shards work", 40)
        self.assertEqual(sorted(self.begun(program)), list("0123"))

    def test_a_blocked_shard_is_watched_after_another_with_the_same_token_has_ended(self):
        a, _, _ = self.hosts()
        code = """const tokens = [];
        leadShards('set', 2, async ({ token, mayAct }) => {
          const place = tokens.push(token);
          while (mayAct() && (place > 2 || tokens.length < 2)) await sleep(20);
          if (place > 1) return;
          await sleep(300);
          say('same token:', tokens[0] === tokens[1]);
          block();
        }, { stuckAfter: 1500, exitWhenStuck: true })"""
        program = self.start(a, code)
        program.until_says("same token: true")
        self.assertEqual(program.wait(), -signal.SIGKILL)


class Stalls(_Programs):
    def signal(self, programs, number):
        for program in programs:
            program.send_signal(number)

    def test_a_stall_of_the_process_ends_no_job_or_lock(self):
        a, _, _ = self.hosts()
        holders = self.begin(a, STEPS, ["lock", "job"])
        for seconds in 0.85 * LEASE, 1.1 * LEASE, SESSION_TIMEOUT + 2 * LEASE:
            self.signal(holders, signal.SIGSTOP)
            time.sleep(seconds)
            self.signal(holders, signal.SIGCONT)
            holds(lambda: all(each.output() == "begins\n" for each in holders), "they work on", LEASE)
        (self.place / "enough").touch()
        self.assert_succeed(holders)

    def test_no_step_begins_if_the_daemon_has_stalled_too(self):
        a, b, _ = self.hosts()
        holder, = self.begin(a, BLOCKS % "{}", ["lock"])
        holder.send_signal(signal.SIGSTOP)
        time.sleep(LEASE / 4)  # A deadline waits to be read.
        a.pause()
        self.rivals(b, ["lock"])[0].until_says("takes over")
        order(holder, "go on")
        holder.send_signal(signal.SIGCONT)
        holder.until_says("may act: false")

    def test_a_frozen_service_fails_over(self):
        a, b, _ = self.hosts()
        self.signal(self.begin(a, STEPS, ["service"]), signal.SIGSTOP)
        self.rivals(b, ["service"])[0].until_says("takes over")


class Surroundings(_Programs):
    KEEPS = "call(({ mayAct }) => { say('begins'); nap(%d); say('may act:', mayAct()); })" % (1500 * LEASE)

    def script(self, code):
        file = self.folder() / "program.js"
        prelude = PRELUDE.replace("process.argv[1]", repr(str(PACKAGE))).replace("process.argv[2]", "'lock'")
        file.write_text(prelude + code)
        return file

    def test_the_thread_works_below_a_worker_thread_and_in_a_cluster(self):
        a, _, _ = self.hosts()
        for code in ("const threads = require('node:worker_threads');"
                     "if (threads.isMainThread) new threads.Worker(__filename); else %s;",
                     "const cluster = require('node:cluster');"
                     "if (cluster.isPrimary) cluster.fork(); else %s.then(() => process.disconnect());"):
            self.assert_succeed([a.spawn("node", self.script(code % self.KEEPS))])

    def test_the_thread_needs_no_file_beside_a_bundle(self):
        harness.need("esbuild")
        a, _, _ = self.hosts()
        bundle = self.folder() / "bundle.js"
        run("esbuild", self.script(self.KEEPS), "--bundle", "--platform=node", "--minify", "--keep-names",
            f"--outfile={bundle}")
        self.assert_succeed([a.spawn("node", bundle)])

    def test_without_the_thread_a_lock_works_and_its_loss_is_explained(self):
        a, _, _ = self.hosts()
        node = "node", "--no-warnings", "--permission", "--allow-net", "--allow-fs-read=*"
        self.assert_succeed([a.spawn(*node, self.script(self.KEEPS.replace("nap(", "void (")))])
        a.spawn(*node, self.script(self.KEEPS)).until_says("add --allow-worker")
        self.assert_succeed([a.spawn(*node, "--allow-worker", self.script(self.KEEPS))])

    def test_a_deleted_working_directory_is_named_as_the_cause_of_a_missing_thread(self):
        a, _, _ = self.hosts()
        program = a.spawn("sh", "-c", 'rmdir "$PWD" && exec "$@"', "sh", "node", self.script(self.KEEPS),
                          cwd=self.folder())
        program.until_says("The working directory of this process was deleted")
        self.assertNotIn("--allow-worker", program.output())

    def test_under_bun_a_call_fails_with_the_reason_and_the_fake_works(self):
        harness.need(BUN)
        a, _, _ = self.hosts()
        program = a.spawn(BUN, self.script("lock('lock', () => say('works'))"), env=BUN_ALONE)
        self.assertNotEqual(program.wait(), 0)
        self.assertIn("Bun cannot lead", program.output())
        code = """require(%r).FakeNode.start().then(async (node) => {
          await Promise.all([lock('lock', () => say('works'), { runDir: node.runDir }), node.grant()]);
          await node.close();
        })"""
        self.assertEqual(run(BUN, self.script(code % str(PACKAGE / "testing.js")), env=BUN_ALONE).out.strip(), "works")


if __name__ == "__main__":
    harness.main()
