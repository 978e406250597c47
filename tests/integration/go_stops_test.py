#!/usr/bin/env python3
"""Planned ends of work in Go whose request is cut off, with real daemons, on the oldest Go and on a new one.

Since Go 1.23 such a request returns the cause of its context, and since Go 1.26 a signal sets such a cause.
"""

import itertools
import tempfile
from contextlib import closing
from pathlib import Path

import harness
from harness import ROOT
from integration.clients.packages import DRIVERS, OLDEST, oldest, shell
from integration.waiting.relay import Relay

NEW_GO = OLDEST.parents[1] / "new-go/bin/go"
CLEAN_STOP = "status=143"

# A service that makes its own failure the cause of its context, with or without a lock around the failing step.
FAILING = """package main
import ("bellwether"; "context"; "errors"; "os")
func main() {
    ctx, cancel := context.WithCancelCause(context.Background())
    fail := func(context.Context, *bellwether.Leadership) error {
        cancel(errors.New("no ledger"))
        return context.Cause(ctx)
    }
    bellwether.Election{Name: "jobs"}.Lead(ctx, func(ctx context.Context, lead *bellwether.Leadership) error {
        if os.Args[1] == "lock" { return bellwether.Election{Name: "stock"}.Lock(ctx, fail) }
        return fail(ctx, lead)
    })
}
"""


def built(go, source):
    folder = Path(tempfile.mkdtemp())
    (folder / "main.go").write_text(source)
    (folder / "client").symlink_to(ROOT / "client/go")
    shell(f"""{go} mod init program; {go} mod edit -require bellwether@v0.0.0 -replace bellwether=./client
              CGO_ENABLED=0 {go} build""", folder)
    return folder / "program"


class _Stops(harness.SteadyCase):
    @classmethod
    def setUpClass(cls):
        harness.need(cls.go)
        cls.payments = built(cls.go, (DRIVERS / "payments.go").read_text())

    def relayed(self, node, *command):
        """Returns the process, and the list of its requests."""
        relay = self.enterContext(closing(Relay(self.folder(), node, holds_grant=False)))
        return node.spawn(*command, env={"BELLWETHER_RUN_DIR": str(relay.run_dir)}), relay.requests

    def paying(self, node, outers=("lead", "shards")):
        programs = {calls: self.relayed(node, self.payments, *calls)
                    for calls in itertools.product(outers, ("none", "lock", "once"))}
        for program, _ in programs.values():
            program.until_says("pays")
        return programs

    def assert_no_failure(self, programs):
        for (outer, inner), (program, _) in programs.items():
            self.assertEqual(program.stop(), 0)
            wanted = ["pays", *["the inner call is interrupted: true"] * (inner != "none"),
                      *["the outer lock is interrupted: true"] * (outer == "lock")]
            said = [line for line in program.output().splitlines() if ": waiting" not in line]
            self.assertEqual(said, wanted, (outer, inner))

    def test_sigterm_is_a_clean_stop_and_logs_nothing(self):
        a, = self.mesh("a")
        programs = self.paying(a, ("lead", "shards", "lock"))
        self.assert_no_failure(programs)
        for (outer, inner), (_, requests) in programs.items():
            if outer != "shards":  # A set says that it leaves, whatever its work returns.
                self.assertRegex(requests[-1], rf"/{outer}_{inner}/stopped\?.*{CLEAN_STOP}")

    def test_a_pause_logs_nothing(self):
        a, = self.mesh("a")
        programs = self.paying(a)
        for calls in programs:
            a.cli("pause", "_".join(calls))
        self.assert_no_failure(programs)

    def test_a_stop_of_the_daemon_logs_no_failure(self):
        a, = self.mesh("a")
        programs = self.paying(a)
        a.stop()
        self.assert_no_failure(programs)


class OldestGo(_Stops):
    go = oldest("go")


class NewGo(_Stops):
    go = str(NEW_GO)

    def test_the_tests_of_the_package_pass(self):
        shell(f"CGO_ENABLED=0 {self.go} test -vet=off ./...", ROOT / "client/go")

    def test_a_failure_that_is_the_cause_of_the_context_is_no_clean_stop(self):
        a, = self.mesh("a")
        failing = built(self.go, FAILING)
        for inner in "none", "lock":
            program, requests = self.relayed(a, failing, inner)
            self.assertEqual(program.wait(), 0, program.output())
            self.assertIn("/jobs/stopped?", requests[-1])
            self.assertNotIn(CLEAN_STOP, "".join(requests))


if __name__ == "__main__":
    harness.main()
