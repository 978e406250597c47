#!/usr/bin/env python3
"""The four calls of C++ with real daemons: what the tables do not ask, and the fence for each kind of guard.

The table of locks has the try-lock and the limit on new names, and that of ends has the shard that throws at a drain.
"""

import signal
import tempfile
import time
from contextlib import closing
from pathlib import Path

import harness
from harness import ROOT, holds, manual, until
from harness.places import LIBRARIES
from integration.clients import cpp
from integration.postgres import Postgres

HERE = Path(__file__).resolve().parent / "cpp_calls"
# The work `books` of program.cpp for the event loop of docs/client.md. It does not wait for the slow step.
LOOP = """#include <iostream>
#include <thread>
#include <utility>
void start_work(client::Guard guard) {
    std::cout << "begins" << std::endl;
    if (static bool is_first = true; !std::exchange(is_first, false)) return;
    std::thread{[guard] {
        while (!std::filesystem::exists("go")) std::this_thread::sleep_for(20ms);
        std::cout << (guard.may_act() ? "may act" : "may not act") << std::endl;
        std::ignore = std::system(("./book " + std::to_string(guard.granted_token().value)).c_str());
    }}.detach();
}
void stop_work() {}
int main() { serve(std::getenv("BELLWETHER_RUN_DIR")); }"""
BOOK = """#!/bin/sh
psql -1 -v ON_ERROR_STOP=1 -c "CALL pass_fence('orders', $1)" -c "INSERT INTO ledger VALUES ('$HOST')"
touch booked
"""


class _Calls(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.program = cpp.build(Path(tempfile.mkdtemp()) / "cpp", (HERE / "program.cpp").read_text())

    def begin(self, host, *words, **variables):
        process = host.spawn(self.program, *words, env=variables)
        process.until_says("begins")
        return process


class Fence(_Calls):
    def setUp(self):
        self.database = self.enterContext(closing(Postgres()))
        self.database.sql(manual.blocks("docs/fencing.md", "sql")[0] + "CREATE TABLE ledger (host text);")

    def assert_old_step_books_nothing(self, *command):
        """The step on a is slow. Meanwhile b leads and books, and a takes the lead back."""
        a, b, _ = self.mesh("a b c", lease=2)
        of_database = {name: value for name, value in self.database.env.items() if name.startswith("PG")}
        for host in a, b:
            (host.home / "book").write_text(BOOK)
            (host.home / "book").chmod(0o755)
        (b.home / "go").touch()
        slow = a.spawn(*command, env=of_database)
        slow.until_says("begins")
        b.spawn(*command, env=of_database)
        until(lambda: "b" in a.election("orders")["candidates"], "b could take over")
        a.pause()
        until((b.home / "booked").exists, "b has booked")
        a.resume()
        until(lambda: b.cli("transfer", "a", "--election", "orders", status=None).status == 0, "a may lead again")
        until(lambda: a.leads("orders") and a.election("orders")["session"], "a has a new token")
        (a.home / "go").touch()
        until((a.home / "booked").exists, "the slow step has ended")
        self.assertRegex(slow.output(), r"(?s)may not act.*is outdated")
        self.assertEqual(self.database.sql("SELECT host FROM ledger"), "b")

    def test_a_call(self):
        self.assert_old_step_books_nothing(self.program, "lead", "orders", "books")

    def test_a_session(self):
        printed, = manual.blocks("docs/client.md", "cpp", "An event loop of your own")
        source = printed.replace("backups", "orders") + LOOP
        self.assert_old_step_books_nothing(cpp.build(self.folder() / "cpp", source))

    def test_a_session_in_c(self):
        program = self.folder() / "booker"
        harness.run("cc", "-I", ROOT / "client", "-o", program, HERE / "booker.c", "-L", LIBRARIES,
                    f"-Wl,-rpath,{LIBRARIES}", "-lbellwether")
        self.assert_old_step_books_nothing(program)


class Reports(_Calls):
    def test_a_service_that_throws_and_exits_has_failed_and_moves(self):
        a, b, c = self.mesh()
        first = self.begin(a, "lead", "relay", "throws")
        second = b.spawn(self.program, "lead", "relay", "works")
        until(lambda: "b" in a.election("relay")["candidates"], "b could take over")
        (a.home / "go").touch()
        self.assertEqual((first.wait(), first.output()), (1, "begins\nthrown: disk full\n"))
        second.until_says("begins")
        self.assertIn("ended with status 1", c.until_finding("job_failed")["sentence"])

    def test_a_lock_that_throws_and_a_service_that_returns_are_no_finding(self):
        a, b, _ = self.mesh()
        (a.home / "go").touch()
        for _ in range(3):
            a.run(self.program, "lock", "stock", "throws", status=1)
        self.assertEqual(a.run(self.program, "lead", "relay", "returns").out, "begins\ndone\n")
        holds(lambda: not a.findings() and not b.findings(), "there is no finding", 8, 0.5)

    def test_work_whose_end_no_daemon_has_read_is_interrupted(self):
        a, _, _ = self.mesh()
        calls = [self.begin(a, kind, kind, "waits") for kind in ("once", "lock")]
        a.pause()
        (a.home / "go").touch()
        for call in calls:
            call.wait()
            self.assertRegex(call.output(), "interrupted: .* the daemon has not accepted its end")
        a.kill()

    def test_a_job_that_crashes_at_once_has_begun(self):
        a, = self.mesh("a")
        for job in "abcdef":
            a.run(self.program, "once", job, "crashes", status=-signal.SIGKILL)
            self.assertEqual(a.run(self.program, "once", job, "returns", env={"TIMEOUT": "5"}).out, "done\n")

    def test_a_shard_that_hangs_is_named_until_it_returns(self):
        a, b, _ = self.mesh(lease=2)
        hung = self.begin(a, "1", "orders", "waits", STUCK_AFTER="1")
        self.begin(b, "1", "orders", "works")
        until(lambda: "still hangs on a" in b.cli("status", status=None).text, "status names the work")
        holds(lambda: b.leads("orders-0"), "the shard stays away", 1)
        (a.home / "go").touch()
        hung.until_says("so it may have run beside the next leader")
        until(lambda: "still hangs" not in b.cli("status", status=None).text, "status names it no more")


class Process(_Calls):
    def test_256_shards_run_with_1024_descriptors_and_are_refused_with_512(self):
        a, = self.mesh("a")
        command = "sh", "-c", 'ulimit -n "$0" && exec "$1" 256 orders works'
        self.assertRegex(a.run(*command, 512, self.program).out, r"^error \(limit\): .* raise `ulimit -n`")
        shards = a.spawn(*command, 1024, self.program)
        until(lambda: shards.output().count("begins") == 256, "all shards have begun")
        self.assertEqual((shards.stop(), shards.output().split()), (0, 256 * ["begins"] + 256 * ["ends"] + ["done"]))

    def test_after_a_stall_of_all_no_lock_holds_up_the_end_of_another(self):
        """Each would wait a quarter of a second for its extension, which makes 10 s for all."""
        a, _, _ = self.mesh(lease=2)
        locks = a.spawn(self.program, "lock", *(f"stock-{number}" for number in range(40)), "works")
        until(lambda: locks.output().count("begins") == 40, "all hold their locks")
        locks.send_signal(signal.SIGSTOP)
        a.pause()
        time.sleep(2.5)
        locks.send_signal(signal.SIGCONT)
        until(lambda: locks.output().count("ends") == 40, "all have been told", 5)
        a.resume()

    def test_after_its_own_stall_each_shard_whose_guard_has_said_no_begins_anew(self):
        a, = self.mesh("a", lease=1)
        shards = a.spawn(self.program, 64, "orders", "blocks")

        def are_all_at_work():
            begins, noes, ends = map(shards.output().count, ("begins", "hears no", "ends"))
            return ends == noes and begins - ends == 64

        for _ in range(3):
            until(are_all_at_work, "all shards work")
            shards.send_signal(signal.SIGSTOP)
            time.sleep(1.5)
            shards.send_signal(signal.SIGCONT)
            time.sleep(0.5)
        until(are_all_at_work, "each shard that has heard no was told, and works again")
        self.assertIn("hears no", shards.output())  # A shard stays if its extension is read before its guard is asked.

    def test_may_act_makes_no_system_call(self):
        a, = self.mesh("a")
        a.run(self.program, "lock", "stock", "asks", env={"STUCK_AFTER": "60"})

    def test_a_child_of_fork_takes_its_own_lock(self):
        a, = self.mesh("a")
        said = a.run(self.program, "lock", "stock", "forks").out
        self.assertEqual(said, "begins\nthe child has had its lock\ndone\n")

    def test_a_call_in_a_wrong_directory_says_so_at_once(self):
        a, = self.mesh("a")
        call = a.spawn(self.program, "lock", "stock", "returns", env={"BELLWETHER_RUN_DIR": str(self.folder())})
        call.until_says("bellwether: stock: no daemon at or below")
        self.assertEqual(call.stop(), 0)


class BesideTheLastRelease(_Calls):
    def test_each_call_hands_over(self):
        mesh = a, b = self.mesh("a b", start=False)
        a.bin = b.bin = harness.release(harness.places.RELEASES[-1])
        mesh.boot()
        for kind in "lead", "lock", "1":
            first = self.begin(a, kind, f"work{kind}", "waits")
            second = b.spawn(self.program, kind, f"work{kind}", "works")
            first.terminate()
            holds(lambda: not second.output(), "the next one waits for the step", 1)
            (a.home / "go").touch()
            second.until_says("begins")
            self.assertEqual((first.wait(), second.stop()), (0, 0))
            (a.home / "go").unlink()
        self.assertEqual([host.run(self.program, "once", "report", "returns").out for host in mesh],
                         ["begins\ndone\n", "done\n"])


if __name__ == "__main__":
    harness.main()
