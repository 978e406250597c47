"""The block of docs/maintenance.md is pasted into interactive shells. Their PATH has only stand-ins."""

import os
import shutil

import harness
from harness import manual

REBOOT, = manual.blocks("docs/maintenance.md", "sh")
STEPS = ["bellwether status --wait 2m", "bellwether forecast", "bellwether drain", "bellwether status --wait 2m",
         "systemctl stop bellwetherd@*", "reboot"]
# It notes its call, and fails if that is the call with the number $FAILS.
STAND_IN = """#!/bin/sh
echo "${0##*/}" "$@" >>"$HOME/calls"
count=0
while read -r _; do count=$((count + 1)); done <"$HOME/calls"
test $count != "$FAILS"
"""


class Pasted(harness.TestCase):
    def calls(self, shell, *options, fails):
        home = self.folder()
        for name in "bellwether", "systemctl", "reboot":
            (home / name).write_text(STAND_IN)
            (home / name).chmod(0o755)
        keyboard, terminal = os.openpty()
        for end in keyboard, terminal:
            self.addCleanup(os.close, end)
        variables = f"PATH={home}", f"HOME={home}", f"FAILS={fails}", "TERM=dumb"
        process = harness.Process(["env", "-i", *variables, shutil.which(shell), *options, "-i"], home / "log",
                                  stdin=terminal, cwd=home)
        self.addCleanup(process.close)
        os.write(keyboard, f"{REBOOT}exit\n".encode())
        process.wait()
        return (home / "calls").read_text().splitlines()

    def check(self, shell, *options):
        harness.need(shell)
        self.assertEqual(self.calls(shell, *options, fails=0), STEPS)
        for step in range(1, len(STEPS)):
            self.assertEqual(self.calls(shell, *options, fails=step), STEPS[:step], "nothing follows a failure")

    def test_in_zsh(self):
        self.check("zsh", "-f")

    def test_in_bash(self):
        self.check("bash", "--norc")

    def test_in_dash(self):
        self.check("dash")


if __name__ == "__main__":
    harness.main()
