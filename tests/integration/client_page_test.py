"""Builds the C++ of docs/client.md as it is printed, against the installed headers, and runs it."""

import time

import harness
from harness import manual, until
from harness.waiting import holds
from integration.clients import cpp
from integration.clients.cpp import Compiling
from integration.clients.printed_lock import take_turns_with_run

# What the page leaves to the reader.
FOLLOWER = """#include <filesystem>
#include <bellwether/protocol/types.hpp>
void follow(const std::filesystem::path&, const bellwether::protocol::ElectionName&);
int main(int, char** argv) { follow(argv[1], {}); }"""
MY_SERVICE = """#include <bellwether/bellwether.hpp>
#include <iostream>
void run_my_service(std::stop_token stop, const std::filesystem::path& run_dir) {
    const auto work = [](auto& lead) { while (lead.wait(std::chrono::hours{1})) continue; };
    bellwether::lead("jobs", work, {.run_dir = run_dir, .stop = stop}).value();
    std::cout << "stopped" << std::endl;
}"""


class Page(Compiling):
    def printed(self, section):
        block = manual.blocks("docs/client.md", "cpp", section)[0]
        return self.compiled(section.split()[0], block)

    def call(self, section):
        return self.linked(self.compiled("call", cpp.printed(section)))

    def test_the_printed_test_passes(self):
        self.assertEqual(len(manual.blocks("docs/client.md", "cpp")), 7, "each block needs a test")
        test = self.linked(self.compiled("service", MY_SERVICE), self.printed("Testing your program"), "-lgtest_main",
                           "-lgtest")
        said = harness.run(test, env={"TEST_TMPDIR": f"{self.folder()}/"}).out
        self.assertRegex(said, r"(?s)stopped\n.*PASSED +\] 1 test")

    def test_the_service_hands_over_and_stops_cleanly(self):
        program = self.call("A service")
        a, b = self.mesh("a b")
        first = a.spawn(program)
        first.until_says("with token")
        self.assertIn(f"with token {a.cli('leader', 'jobs', '--format', '{token}').out}", first.output())
        second = b.spawn(program)
        until(lambda: a.cli("stepdown", "jobs", status=None).status == 0, "b can take over")
        second.until_says("with token")
        self.assertEqual((first.stop(), second.stop()), (0, 0))
        until(lambda: "service stopped" in a.cli("status", status=None).text, "the mesh sees a clean stop")

    def test_the_lock_takes_turns(self):
        program = self.call("Taking a lock")
        take_turns_with_run(self, "migrate", lambda node: node.spawn(program))

    def test_the_job_runs_once(self):
        program = self.call("A scheduled job")
        a, b = self.mesh("a b")
        noon = {"TZ": f"UTC{time.gmtime().tm_hour - 12:+}"}  # Midnight must not fall between the two calls.
        self.assertRegex(a.run(program, env=noon).out, r"^the report for \d{4}-\d\d-\d\d \d\d:00:00\n$")
        self.assertEqual(b.run(program, env=noon).out, "another host has run it\n")

    def test_the_shards_spread(self):
        program = self.call("Shards")
        a, b = self.mesh("a b")
        first, second = a.spawn(program), b.spawn(program)
        for each in first, second:
            each.until_says("a short piece of shard")
        self.assertEqual(first.stop(), 0)
        until(lambda: len(set(second.output().splitlines())) == 12, "the other host has all shards")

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
