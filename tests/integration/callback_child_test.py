"""Builds and runs the lines that docs/client.md shows for a child of a callback of BackgroundSession."""

import os
import signal
from pathlib import Path

import harness
from harness import BIN, ROOT, manual, until

PROGRAM = """#include <unistd.h>
#include <csignal>
#include <cstdio>
#include "client/background_session.hpp"
using namespace bellwether;
int main(int, char** argv) {
    client::BackgroundSession session{argv[1], {.election = *protocol::ElectionName::parse("work")},
                                      [](const client::SessionEvent& event) {
        if (!std::holds_alternative<client::Granted>(event)) return;
        for (const bool has_lines : {false, true}) {
            if (const pid_t child = fork()) {
                dprintf(STDOUT_FILENO, "%%d\\n", child);
                continue;
            }
            if (has_lines) { %s }
            execlp("sleep", "sleep", "600", nullptr);
        }
    }};
    pause();
}"""


class AChildOfACallback(harness.SteadyCase):
    def test_it_gets_sigterm_only_with_the_lines_of_the_manual(self):
        harness.need("g++")
        libraries = [BIN.parent / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in libraries):
            self.skipTest("the libraries of the client are not in the folder above the programs")
        lines, = [block for block in manual.blocks("docs/client.md", "cpp") if "sigprocmask" in block]
        for line in lines.splitlines():
            self.assertIn(line, (ROOT / "client/background_session.hpp").read_text())
        a, = self.mesh("a")
        (a.home / "lead.cpp").write_text(PROGRAM % lines)
        a.run("g++", "-std=c++23", "-I", ROOT, "lead.cpp", *libraries, "-lzmq", timeout=180)

        program = a.spawn("./a.out", a.run_dir)
        until(lambda: program.output().count("\n") == 2, "the callback has started its children")
        deaf, cured = children = [Path("/proc", pid) for pid in program.output().split()]
        for child in children:
            until(lambda: (child / "comm").read_text() == "sleep\n", "the child runs its program")
            os.kill(int(child.name), signal.SIGTERM)
        until(lambda: ") Z " in (cured / "stat").read_text(), "the child with the lines ends")
        self.assertRegex((deaf / "status").read_text(), r"ShdPnd:\t0+4000\n")  # Its SIGTERM waits for ever.


if __name__ == "__main__":
    harness.main()
