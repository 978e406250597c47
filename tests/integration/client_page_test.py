"""Builds the C++ of docs/client.md as it is printed, against the installed headers, and runs it."""

import signal
import subprocess

import harness
from harness import manual, until
from harness.waiting import holds
from integration.clients.cpp import Compiling
from integration.clients.fake import order
from integration.clients.printed_lock import take_turns_with_run

# What the page leaves to the reader.
FOLLOWER = """#include <filesystem>
#include <bellwether/protocol/types.hpp>
void follow(const std::filesystem::path&, const bellwether::protocol::ElectionName&);
int main(int, char** argv) { follow(argv[1], {}); }"""
SERVICE = """#include <filesystem>
#include <iostream>
#include <thread>
#include <bellwether/client/guard.hpp>
void lead(const std::filesystem::path&);
void store(const bellwether::client::Guard&, const std::string&);
void write_to_database(std::uint64_t token, const std::string& record) { std::cout << record << token << std::endl; }
void start_work(bellwether::client::Guard guard) { store(guard, "written with "); }
void stop_work() { std::cout << "stopped" << std::endl; }
void start_my_service(const std::filesystem::path& run_dir) { std::thread{lead, run_dir}.detach(); }"""
LEADER = """#include <filesystem>
void lead(const std::filesystem::path&);
int main(int, char** argv) { lead(argv[1]); }"""
# With a second argument, the work waits until it is told of its end, and then for a line.
LOCKER = """#include <filesystem>
#include <iostream>
#include <unistd.h>
#include <bellwether/client/guard.hpp>
bool migrate_under_lock(const std::filesystem::path&);
bool is_slow;
void migrate(bellwether::client::Guard guard) {
    std::cout << "migrates with token " << guard.token().value << std::endl;
    if (!is_slow) return;
    while (guard.may_act()) usleep(1000);
    std::cout << "is told" << std::endl;
    std::cin.get();
}
int main(int count, char** argv) { is_slow = count > 2; return migrate_under_lock(argv[1]) ? 0 : 1; }"""
# The lines of the page replace UNBLOCK.
PARENT = """#include <csignal>
#include <iostream>
#include <unistd.h>
#include <bellwether/client/background_session.hpp>
using namespace bellwether;
int main(int, char** argv) {
    const auto on_event = [](const client::SessionEvent& event) {
        if (!std::holds_alternative<client::Granted>(event) || fork() != 0) return;
        UNBLOCK
        execlp("grep", "grep", "SigBlk", "/proc/self/status", nullptr);
    };
    client::BackgroundSession session{argv[1], {.election = *protocol::ElectionName::parse("backups")}, on_event};
    pause();
}"""
LEADING = "Becoming the leader", "Acting as the leader"


class Page(Compiling):
    def printed(self, section):
        block = manual.blocks("docs/client.md", "cpp", section)[0]
        return self.compiled(section.split()[0], block)

    def test_the_service_passes_the_printed_test_and_hands_over_in_a_real_mesh(self):
        self.assertEqual(len(manual.blocks("docs/client.md", "cpp")), 6, "each block needs a test")
        service = [*map(self.printed, LEADING), self.compiled("service", SERVICE)]
        test = self.linked(*service, self.printed("Testing your program"), "-lgtest_main", "-lgtest")
        said = harness.run(test, env={"TEST_TMPDIR": f"{self.folder()}/"}).out
        self.assertRegex(said, r"(?s)stopped\n.*PASSED +\] 1 test")

        program = self.linked(*service, self.compiled("leader", LEADER))
        a, b = self.mesh("a b", lease=2)
        first = a.spawn(program, a.run_dir)
        first.until_says("written with ")
        self.assertIn(f"written with {a.cli('leader', 'backups', '--format', '{token}').out}", first.output())
        second = b.spawn(program, b.run_dir)
        until(lambda: a.cli("stepdown", "backups", status=None).status == 0, "b can take over")
        second.until_says("written with ")
        self.assertIn("stopped", first.output())

    def test_the_lock_takes_turns_and_its_work_runs_once_even_if_the_lock_is_lost(self):
        program = self.linked(self.printed("Taking a lock"), self.compiled("locker", LOCKER))
        take_turns_with_run(self, "migrate", lambda node: node.spawn(program, node.run_dir))

        a, b, c = self.mesh("a b c", lease=2)

        def begin(node):
            holder = node.spawn(program, node.run_dir, "slow", stdin=subprocess.PIPE)
            holder.until_says("migrates")
            return holder

        def assert_interrupted(holder):
            order(holder, "")
            self.assertEqual((holder.wait(), holder.output().count("migrates")), (1, 1))

        lost = begin(a)
        a.kill()
        lost.until_says("is told")
        a.start()
        self.assertEqual(a.spawn(program, a.run_dir).wait(), 0)
        assert_interrupted(lost)

        revoked = begin(b)
        waiter = c.spawn(program, c.run_dir)
        b.signal(signal.SIGTERM)
        revoked.until_says("is told")
        holds(lambda: not waiter.output(), "the next holder waits for the work", 3)
        assert_interrupted(revoked)
        b.until_exit(0)
        self.assertEqual(waiter.wait(), 0)

    def test_with_the_printed_lines_a_child_of_the_callback_gets_signals(self):
        _, lines = manual.blocks("docs/client.md", "cpp", "Becoming the leader")
        program = self.linked(self.compiled("parent", PARENT.replace("UNBLOCK", lines)))
        a, = self.mesh("a", lease=2)
        parent = a.spawn(program, a.run_dir)
        parent.until_says("SigBlk")
        self.assertRegex(parent.output(), r"SigBlk:\s+0+\n")

    def test_the_loop_outlasts_a_daemon_that_is_away_for_longer_than_its_timeout(self) -> None:
        program = self.linked(self.printed("Following the leader"), self.compiled("follower", FOLLOWER))
        a, = self.mesh("a", lease=2)
        follower = a.spawn(program, a.run_dir)
        follower.until_says("a\n")
        a.kill()
        until(lambda: follower.output().endswith("no known leader\n"), "the loop misses the daemon")
        holds(lambda: follower.poll() is None, "the loop goes on", 11)
        a.start()
        until(lambda: follower.output().endswith("a\n"), "the loop names the leader again")


if __name__ == "__main__":
    harness.main()
