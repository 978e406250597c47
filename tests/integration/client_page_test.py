"""Builds the C++ of docs/client.md as it is printed, against the installed headers, and runs it."""

import harness
from harness import BIN, ROOT, manual, until
from harness.waiting import holds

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


class Page(harness.TestCase):
    def setUp(self):
        harness.need("g++", "cmake")
        self.libraries = [BIN.parent / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in self.libraries):
            self.skipTest("the libraries of the client are not in the folder above the programs")
        self.work = self.folder()
        harness.run("cmake", f"-DFROM={ROOT}", f"-DTO={self.work}/include", "-P", ROOT / "client/cmake/headers.cmake")

    def compiled(self, name, source):
        (self.work / f"{name}.cpp").write_text(source)
        harness.run("g++", "-std=c++20", "-Wall", "-Werror", "-Iinclude", "-c", f"{name}.cpp", cwd=self.work,
                    timeout=180)
        return f"{name}.o"

    def printed(self, section):
        block = manual.blocks("docs/client.md", "cpp", section)[0]
        return self.compiled(section.split()[0], block)

    def linked(self, *parts):
        harness.run("g++", *parts, *self.libraries, "-lzmq", cwd=self.work, timeout=180)
        return self.work / "a.out"

    def test_the_service_passes_the_printed_test_and_hands_over_in_a_real_mesh(self):
        self.assertEqual(len(manual.blocks("docs/client.md", "cpp")), 5, "each block needs a test")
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
