"""The kernel says "No such file or directory" of a script that exists, if its interpreter does not."""

import os

import harness


class AScriptThatCannotStart(harness.SteadyCase):
    def test_run_names_what_is_wrong_with_its_first_line(self):
        a, = self.mesh("a")
        cases = {b"#!/bin/sh\r\n": "its first line ends with CRLF",
                 b"#! /no/such/perl -w\n": 'its first line names the interpreter "/no/such/perl", which is missing'}
        for number, (line, words) in enumerate(cases.items()):
            (script := a.home / "job.sh").write_bytes(line)
            script.chmod(0o755)
            for name, command in ("path", "./job.sh"), ("word", "job.sh"):
                said = a.cli("run", "--election", f"{name}{number}", "--", command, status=127,
                             env={"PATH": f"{os.environ['PATH']}:{a.home}"}).text
                self.assertIn(f"cannot execute {command}: {words}", said)


if __name__ == "__main__":
    harness.main()
