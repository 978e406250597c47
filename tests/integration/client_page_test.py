"""Builds and runs the loop with which docs/client.md follows the leader."""

import harness
from harness import BIN, ROOT, manual, until
from harness.waiting import holds

PROGRAM = """#include <iostream>
#include "client/watch.hpp"
using namespace bellwether;
using namespace std::chrono_literals;
int main(int, char** argv) {
    std::cout << std::unitbuf;
    zmq::context_t context;
    const char* run_dir = argv[1];
    const protocol::ElectionName election;
    %s
}"""


class Following(harness.TestCase):
    def test_the_loop_outlasts_a_daemon_that_is_away_for_longer_than_its_timeout(self) -> None:
        harness.need("g++")
        libraries = [BIN.parent / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in libraries):
            self.skipTest("the libraries of the client are not in the folder above the programs")
        loop, = manual.blocks("docs/client.md", "cpp", "Following the leader")
        folder = self.folder()
        (folder / "follow.cpp").write_text(PROGRAM % loop)
        harness.run("g++", "-std=c++20", "-I", ROOT, "follow.cpp", *libraries, "-lzmq", cwd=folder, timeout=180)

        a, = self.mesh("a", lease=2)
        follower = a.spawn(folder / "a.out", a.run_dir)
        follower.until_says("a\n")
        a.kill()
        until(lambda: follower.output().endswith("no known leader\n"), "the loop misses the daemon")
        holds(lambda: follower.poll() is None, "the loop goes on", 11)
        a.start()
        until(lambda: follower.output().endswith("a\n"), "the loop names the leader again")


if __name__ == "__main__":
    harness.main()
