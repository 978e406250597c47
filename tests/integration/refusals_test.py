"""One table of names, periods and metadata: the fake of each package refuses what the daemon refuses, and no more."""

import functools
import re
import subprocess
from pathlib import Path
from urllib.parse import quote, urlencode

import harness
from integration.clients import packages

NAME, SET, PERIOD, FRACTION = "1 to 64 of [a-zA-Z0-9_-]", "60 characters", "must divide an hour", "without fractions"

# For each kind of value: those that are accepted, and those that are refused.
NAMES = (["billing", "Billing_2-x", "-", "stopped", 64 * "n"],
         ["billing.invoices", "a b", "a/b", "a?b", "a*", "..", "café", "jobs\n", 65 * "n"])
SETS = [60 * "s"], [61 * "s"]
SECONDS = (["1", "90", "0060", "3600", "5400", "86400", "172800", "604800"],
           ["0", "-60", "0.5", "7", "2400", "25200", "129600", "691200", "2592000", 30 * "9"])
TEXTS = (["5m", "1h", "7d", "1w", "1m30s", "1.5 min", ".5h", "2 days", "1h 30min", "1000ms", "1000000µs", "1.s"],
         ["30d", "daily", "", "7m", "500ms", "1.5s", "36h", "1M", "1D", "30s1m", "1m1m", "1m30", " 5m", "m", "1e+20"])
METADATA = (['{"load": 5, "below": -1, "on": true, "off": false}', '{"1.5": "0.5", "quote": "\\"0.5\\\\", "e": "1e3"}'],
            ['{"load": 0.5}', '{"load": 1.0}', '{"load": 1e3}', '{"a": "\\\\", "deep": [{"load": -0.5}], "z": ""}'])


def examples(periods):
    """Yields the method, the target, the body, and the reason of the refusal or None."""
    def each(values, reason):
        accepted, refused = values
        return [(value, None) for value in accepted] + [(value, reason) for value in refused]

    for name, reason in each(NAMES, NAME):
        for method, route in ("POST", "lead"), ("GET", "events"):
            yield method, f"/{route}/{quote(name, safe='')}", None, reason
        if reason:
            yield "GET", f"/elections/{quote(name, safe='')}", None, reason
    yield "POST", "/lead/", None, None
    for name, reason in each(SETS, SET):
        yield "POST", f"/lead/{name}?shards=2", None, reason
    for values in periods:
        for period, reason in each(values, PERIOD):
            yield "POST", "/lead/report?" + urlencode({"once_per": period, "time": 1800000000}), None, reason
    for body, reason in each(METADATA, FRACTION):
        yield "POST", "/lead/jobs", body, reason


class _Table(harness.SteadyCase):
    periods = SECONDS, TEXTS

    def assert_obeys_the_table(self, run_dir):
        for method, target, body, reason in examples(self.periods):
            with self.subTest(target=target, body=body):
                stream = harness.Stream(run_dir / "http.sock", target, method, body)
                self.addCleanup(stream.close)
                self.assertEqual(stream.status, {None: 200, NAME: 404}.get(reason, 400))
                if reason:
                    self.assertIn(reason, harness.until(lambda: stream.events, "it says why")[0]["error"])


class Daemon(_Table):
    def test_it_obeys_the_table(self):
        a, = self.mesh("a")
        self.assert_obeys_the_table(a.run_dir)


class _Fake(_Table):
    """`fake` prints its run directory, and ends a session with each reason that it reads.

    After an empty line it waits in vain for a process that wants to lead.
    """

    @classmethod
    @functools.cache
    def fake_program(cls):
        return cls.program(cls.project("fake", cls.from_archive), cls.fake)

    def start_fake(self):
        fake = harness.Process(self.fake_program(), self.folder() / "fake.log", stdin=subprocess.PIPE)
        self.addCleanup(fake.close)
        fake.until_says("\n")
        fake.run_dir = Path(fake.output().strip())
        return fake

    def join(self, fake):
        stream = harness.Stream(fake.run_dir / "http.sock", "/lead/jobs", "POST")
        self.addCleanup(stream.close)
        stream.until("joined")
        return stream

    def test_the_same_reasons_are_final_as_in_the_daemon(self):
        source = (harness.ROOT / "protocol/base/refusals.hpp").read_text()
        kinds = dict(re.findall(r'\{"(\w+)", RefusalKind::(\w+)\}', source)) | {"of_a_later_version": "passing"}
        self.assertIn("done", kinds)
        fake = self.start_fake()
        for reason, kind in kinds.items():
            stream = self.join(fake)
            print(reason, file=fake.stdin, flush=True)
            self.assertEqual(stream.until("lost")["final"], kind != "passing", reason)

    def test_a_call_that_gives_up_ends_its_own_session_and_no_other(self):
        fake = self.start_fake()
        staying, joined = self.join(fake), self.join(fake).until("joined")
        self.assertIs(joined["unused"], True)
        report = harness.Stream(fake.run_dir / "http.sock", f"/lead/jobs/stopped?unused=1&secret={joined['secret']}",
                                "POST")
        self.addCleanup(report.close)
        self.assertEqual(report.status, 200)
        print("silent", file=fake.stdin, flush=True)  # The fake speaks to the last session that it still has.
        staying.until("lost")

    def test_it_obeys_the_table_and_tells_the_program_and_the_test_why(self):
        for words, reason in ((("lead", "billing.invoices"), NAME), (("once", 30 * 86400), PERIOD)):
            fake = self.start_fake()
            driver = self.start(fake, *words)
            self.assertEqual(driver.wait(), 1)
            self.assertIn(reason, driver.output())
            print(file=fake.stdin, flush=True)
            self.assertNotEqual(fake.wait(), 0)
            self.assertRegex(fake.output(), "no process wants to lead within .*; the node has refused")
            self.assertIn(reason, fake.output())
        fake = self.start_fake()
        self.assert_obeys_the_table(fake.run_dir)
        self.assert_ends(self.start(fake, "watch", ""), 1, "1 to 64")  # The daemon would list all elections.


class Python(packages.Python, _Fake):
    fake = """from bellwether import testing
testing.PATIENCE = 0
with testing.FakeNode() as node:
    print(node.run_dir)
    while reason := input():
        node.lose(reason, "")
    node.grant()"""


class NodeJs(packages.NodeJs, _Fake):
    fake = """require('bellwether-client/testing.js').FakeNode.start({ patience: 0 }).then((node) => {
  console.log(node.runDir);
  require('node:readline').createInterface(process.stdin)
    .on('line', (reason) => (reason ? node.lose(reason, '') : node.grant()));
});"""


class Go(packages.Go, _Fake):
    periods = SECONDS,  # Its package sends no other.
    fake = """package main
import ("bellwether/bellwethertest"; "fmt"; "log")
type test struct{ *log.Logger }
func (test) Helper() {}
func (test) Cleanup(func()) {}
func main() {
    node := bellwethertest.NewNode(test{log.Default()})
    node.Patience = 0
    fmt.Println(node.RunDir)
    for reason := ""; ; node.Lose(reason, "") {
        if words, _ := fmt.Scanln(&reason); words == 0 { break }
    }
    node.Grant()
}"""


class Java(packages.Java, _Fake):
    periods = SECONDS,  # Its library sends no other.
    fake = """public class Main { public static void main(String[] args) throws Exception {
    try (var node = new bellwether.testing.FakeNode()) {
        node.setPatience(java.time.Duration.ZERO);
        System.out.println(node.runDir());
        var lines = new java.util.Scanner(System.in);
        for (String reason; !(reason = lines.nextLine()).isEmpty();) node.lose(reason, "");
        node.grant();
    }
} }"""


if __name__ == "__main__":
    harness.main()
