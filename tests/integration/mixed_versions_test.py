"""This version beside each earlier release: they form one mesh, and open each other's state."""

import itertools
import os
import signal

import harness
from harness import until
from harness.clock import NOON
from harness.scheduled import line
from system.timed.history_test import IMPATIENT, freeze_leader, why

CONFIG = '[election]\npreempt_delay = "200ms"'


class _Mixed(harness.TestCase):
    ROLES = [roles for roles in itertools.product(("old", "new"), repeat=3) if len(set(roles)) == 2]

    def until_all_could_lead(self, mesh):
        mesh.until_linked()
        until(lambda: all(node.election("jobs").get("eligible") == "yes" for node in mesh), "all are candidates")

    def play(self, mesh):
        """The job leaves the best node in each way there is, and begins again with a higher token."""
        a, b, c = mesh
        job = mesh.job("jobs").run_on(b, c)
        job.working()
        job.run_on(a).working(on=a)  # It preempts.

        def order(*words):
            """It is refused until a hears that the successor is a candidate again."""
            return a.cli(*words, "--election", "jobs", "--for", "1s", status=None).status == 0

        for step in (lambda: os.kill(act.pid, signal.SIGKILL), lambda: until(lambda: order("stepdown")),
                     lambda: until(lambda: order("transfer", "b")), a.stop, a.kill):
            until(lambda: a.leads("jobs") or order("transfer", "a"), "a leads")  # Sooner than by preemption.
            self.until_all_could_lead(mesh)
            act = job.working(on=a)
            step()
            job.working(after=act)
            if not a.daemon:
                a.start()

    def test_each_version_plays_each_role(self):
        versions = {"old": harness.release(self.RELEASE), "new": harness.BIN}
        for roles in self.ROLES:
            with self.subTest(roles):
                mesh = self.mesh("a b c", CONFIG, lease=1.5, start=False)
                for node, role in zip(mesh, roles):
                    node.bin = versions[role]
                mesh.boot()
                self.play(mesh)
                mesh.close()


class _State(harness.TestCase):
    def setUp(self):
        self.old = harness.release(self.RELEASE)

    def test_all_hosts_change_their_version_at_once(self):
        """No node can learn a token from another one, so tokens rise only if the state was read."""
        for first, second in itertools.permutations([self.old, harness.BIN]):
            mesh = self.mesh("a b c", lease=1.5, start=False)
            job, token = mesh.job(), 0
            for programs, end in (first, mesh.kill), (second, mesh.stop), (first, mesh.stop):
                is_first_boot = not job.lines()
                for node in mesh:
                    node.bin = programs
                mesh.start()
                self.assertTrue(is_first_boot or not any(node.status()["new_state"] for node in mesh))
                before, token = token, mesh.leader().token
                self.assertGreater(token, before)
                job.run_on(mesh["b"]).working()
                job.runs["b"].stop()
                mesh.until_linked()
                end()
            self.assertEqual(len({act.token for act in job.acts()}), len(job.acts()), "UNSAFE: a token came twice")

    def test_an_encrypted_mesh_is_upgraded_and_rolled_back_host_by_host(self):
        mesh = self.mesh("a b c", lease=1.5, keys=True, start=False)
        for node in mesh:
            node.bin = self.old
        mesh.boot()
        job = mesh.job().run_on(*mesh)  # These stay old, and meet the new daemons.
        for programs, node in itertools.product([harness.BIN, self.old], mesh.nodes("c b a")):
            mesh.until_linked()
            node.bin = programs
            node.restart()
            self.assertFalse(node.status()["new_state"])
            job.working()
        mesh.leader()


class MixedWith70c10ed(_Mixed):
    RELEASE = "70c10ed"


class MixedWith2b569dc(_Mixed):
    RELEASE = "2b569dc"


class MixedWith903320c(_Mixed):
    RELEASE = "903320c"


class MixedWithb5445a6e(_Mixed):
    RELEASE = "b5445a6e"
    ROLES = [("old", "new", "new"), ("new", "old", "old")]  # Each version hands over to the other, and votes for it.


class MixedWitha1c7d34f(MixedWithb5445a6e):
    RELEASE = "a1c7d34f"


class MixedWith7ca99a3f(MixedWithb5445a6e):
    RELEASE = "7ca99a3f"


class MixedWith6aab6649(MixedWithb5445a6e):
    RELEASE = "6aab6649"


class MixedWithe3a4b995(MixedWithb5445a6e):
    RELEASE = "e3a4b995"


class MixedWith14eacee8(MixedWithb5445a6e):
    RELEASE = "14eacee8"


class MixedWith0a06a2cd(MixedWithb5445a6e):
    RELEASE = "0a06a2cd"


class MixedWith1025c457(MixedWithb5445a6e):
    RELEASE = "1025c457"


class MixedWith289c299c(MixedWithb5445a6e):
    RELEASE = "289c299c"


class MixedWithb3c4e56e(MixedWithb5445a6e):
    RELEASE = "b3c4e56e"


class StateOf70c10ed(_State):
    RELEASE = "70c10ed"


class StateOf2b569dc(_State):
    RELEASE = "2b569dc"

    def test_changed_voters_a_drain_and_the_history_are_kept(self):
        for first, second in itertools.permutations([self.old, harness.BIN]):
            a, b, c = mesh = self.mesh("a b c", lease=1.5, start=False)
            a.bin = b.bin = c.bin = first
            mesh.boot()
            a.cli("drain", "--keep")
            mesh.reload(mesh.file("a b", observers="c"))
            mesh.until_voters("a b")
            leader, generation = mesh.until_leads(b), b.status()["membership"]["generation"]
            mesh.stop()
            a.bin = b.bin = second
            mesh.start("a b")
            self.assertEqual(mesh.leader(above=leader.token).node, b)
            self.assertTrue(a.status()["stays_drained"])
            self.assertGreaterEqual(b.status()["membership"]["generation"], generation)
            self.assertIn(leader.token, [change["token"] for change in b.control("history")["changes"]])


class StateOf903320c(StateOf2b569dc):
    RELEASE = "903320c"


class StateOfd66b8d2(harness.TestCase):
    RELEASE = "d66b8d2"

    def test_shards_jobs_and_history_open_whole_and_go_back(self):
        old = harness.release(self.RELEASE)
        a, b, c = mesh = self.mesh("a b c", start=False)
        a.bin = b.bin = c.bin = old
        mesh.boot()
        shards, tokens = self.shard_set(6), [0] * 6
        a.run(*line("exit 3"), env=NOON, status=3)
        b.cli("run", "--election", "report", "--once-per", "1d", "--", "true", env=NOON)
        c.cli("drain", "--keep")

        def records(node):
            keys = ("election", "slot", "period_s", "host", "result", "exit_status")
            return sorted([job.get(key) for key in keys] for job in node.status()["jobs"])

        def history():
            keys = ("election", "token", "leader", "shards")
            return {tuple(map(change.get, keys)) for change in a.control("history")["changes"]}

        for node in mesh:
            until(lambda: [job[4] for job in records(node)] == ["failed", "succeeded"], "both have ended")
        jobs, changes = records(a), set()
        for programs in harness.BIN, old, None:
            shards.run_on(a, b)
            shards.until_even(a, b)
            for shard, job in enumerate(shards.jobs):
                token = job.working().token
                self.assertGreater(token, tokens[shard])
                tokens[shard] = token
            if not programs:
                break
            owners = {(f"orders-{shard}", token) for shard, token in enumerate(tokens)}
            until(lambda: owners <= {each[:2] for each in history()}, "the owners are on record")
            changes |= history()
            for run in shards.runs.values():
                run.stop()
            mesh.stop()  # All of them, so that no node can learn anything from another.
            a.bin = b.bin = c.bin = programs
            for node in mesh:
                node.start()
                self.assertFalse(node.status()["new_state"])
                until(lambda: records(node) == jobs, f"{node} has read its records")
                node.stop()
            mesh.start()
            self.assertTrue(c.status()["stays_drained"])
            until(lambda: changes <= history(), "the history has all changes")
            self.assertEqual(b.run(*line("echo again"), env=NOON).text, "")
        self.assertNotRegex(a.log() + b.log() + c.log(), r"\.sqlite3")


class StateOfb5445a6e(StateOfd66b8d2):
    RELEASE = "b5445a6e"


class StateOfa1c7d34f(StateOfd66b8d2):
    RELEASE = "a1c7d34f"


class StateOf7ca99a3f(StateOfd66b8d2):
    RELEASE = "7ca99a3f"


class StateOf6aab6649(StateOfd66b8d2):
    RELEASE = "6aab6649"


class StateOfe3a4b995(StateOfd66b8d2):
    RELEASE = "e3a4b995"


class StateOf14eacee8(StateOfd66b8d2):
    RELEASE = "14eacee8"


class StateOf0a06a2cd(StateOfd66b8d2):
    RELEASE = "0a06a2cd"


class StateOf1025c457(StateOfd66b8d2):
    RELEASE = "1025c457"


class StateOf289c299c(StateOfd66b8d2):
    RELEASE = "289c299c"


class StateOfb3c4e56e(StateOfd66b8d2):
    RELEASE = "b3c4e56e"


class WorkersWithb5445a6e(harness.TestCase):
    RELEASE = "b5445a6e"

    def test_workers_of_both_versions_work_while_the_voters_are_upgraded_and_rolled_back(self):
        old = harness.release(self.RELEASE)
        mesh, shards = self.mesh(workers=8, lease=2, start=False), self.shard_set(4)
        workers = older, newer = mesh.worker("older"), mesh.worker("newer")
        for host in *mesh, older:
            host.bin = old
        mesh.boot()
        for worker in workers:
            worker.start()
        service, paused = mesh.job("indexer").run_on(*workers), mesh.job("backup").run_on(newer)
        shards.run_on(*workers)
        paused.working()
        mesh["a"].cli("pause", "backup")
        starts = len(paused.acts())
        for programs in harness.BIN, old:
            shards.until_even(*workers)
            act = service.working()
            for node in mesh:
                node.bin = programs
                node.restart()
                until(lambda: node.cli("status", "--ready", status=None).status == 0, f"{node} is ready")
            self.assertEqual(service.working().token, act.token, "the service was stopped")
            leader, other = workers if act.node == older.name else reversed(workers)
            leader.stop()
            service.working(on=other, after=act)
            shards.until_even(other)
            leader.start()
        self.assertEqual(len(paused.acts()), starts, "the pause was lost")


class WorkersWitha1c7d34f(WorkersWithb5445a6e):
    RELEASE = "a1c7d34f"


class WorkersWith7ca99a3f(WorkersWithb5445a6e):
    RELEASE = "7ca99a3f"


class WorkersWith6aab6649(WorkersWithb5445a6e):
    RELEASE = "6aab6649"


class WorkersWithe3a4b995(WorkersWithb5445a6e):
    RELEASE = "e3a4b995"


class WorkersWith14eacee8(WorkersWithb5445a6e):
    RELEASE = "14eacee8"


class WorkersWith0a06a2cd(WorkersWithb5445a6e):
    RELEASE = "0a06a2cd"


class WorkersWith1025c457(WorkersWithb5445a6e):
    RELEASE = "1025c457"


class WorkersWith289c299c(WorkersWithb5445a6e):
    RELEASE = "289c299c"


class WorkersWithb3c4e56e(WorkersWithb5445a6e):
    RELEASE = "b3c4e56e"


class LocksWith6aab6649(harness.SteadyCase):
    def test_old_and_new_lines_share_a_lock_through_both_daemons(self):
        old = harness.release("6aab6649")
        a, b = mesh = self.mesh("a b", start=False)
        a.bin = old
        mesh.boot()
        work = ("--", "sh", "-c", "mkdir ../held && sleep 3 && rmdir ../held")  # Longer than preempt_delay.
        lines = {old: ("--priority", 1), harness.BIN: ("--lock",)}
        runs = {(node, programs): node.spawn(programs / "bellwether", "run", "--election", "migrate", *options, *work)
                for node in (b, a) for programs, options in lines.items()}
        for place, run in runs.items():
            self.assertEqual(run.wait(), 0, run.output())
            self.assertEqual("too old for --lock" in run.output(), place == (a, harness.BIN), run.output())


class LocksWithe3a4b995(harness.SteadyCase):
    RELEASE = "e3a4b995"

    def test_callers_on_three_hosts_lose_no_step_of_a_counter(self):
        mesh = self.mesh("a b c", start=False)
        mesh["b"].bin = harness.release(self.RELEASE)
        mesh.boot()
        (mesh.folder / "counter").write_text("0\n")
        repeat = "sh", "-c", 'for _ in $(seq 20); do "$@" || exit; done', "sh"
        add_one = "sh", "-c", "read count <../counter; sleep 0.01; echo $((count + 1)) >../counter"
        callers = [node.spawn(*repeat, node.bin / "bellwether", "run", "--election", "sum", "--lock", "--", *add_one)
                   for node in mesh for _ in range(2)]
        self.assertEqual([caller.wait(180) for caller in callers], [0] * 6)
        self.assertEqual((mesh.folder / "counter").read_text(), "120\n")


class LocksWith0a06a2cd(LocksWithe3a4b995):
    RELEASE = "0a06a2cd"


class HistoryWithAnOlderVersion(harness.TestCase):
    def test_each_version_reads_the_accounts_of_the_other(self):
        a, b, c = mesh = self.mesh(config=IMPATIENT, start=False)
        b.bin = harness.release("2b569dc")
        mesh.boot()
        freeze_leader(a)
        replacement = a.stream("/lead/jobs")
        replacement.until("granted")
        why(c, cause="session_silent")
        why(b, cause="first")
        replacement.close()
        b.stream("/lead/jobs")
        term = why(c, leader="b", cause="session_closed")["term"]
        why(b, leader="b", cause="session_ended")
        a.bin, b.bin = b.bin, a.bin  # The daemon of a goes back, and the new command asks the old daemon of b.
        a.restart()
        for node in (a, b):
            self.assertEqual(node.cli("why", term, "--election", "jobs", "--json").json["cause"], "session_ended")
        self.assertNotIn("history.sqlite3", a.log())


if __name__ == "__main__":
    harness.main()
