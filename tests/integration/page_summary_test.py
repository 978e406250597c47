"""What the live page shows before its reader chooses: the forecast for scheduled jobs, and the span of the timeline."""

from contextlib import ExitStack

import harness
from harness import until
from harness.scheduled import line
from integration.browser import Browser
from system.drill.hardware import Dials, Disk

SURVIVES = "The mesh survives the failure of any host."


class _Page(harness.TestCase):
    def setUp(self):
        harness.need("chromium")
        self.browser = self.enterContext(Browser())

    def open(self, node):
        self.browser.open(f"http://127.0.0.1:{node.http_port}/")


class Jobs(_Page):
    def setUp(self):
        super().setUp()
        self.hosts = self.mesh("a b c", http=True, start=False)

    def expect(self, sentence, forecast_status):
        a = self.hosts["a"]
        until(lambda: a.cli("forecast", status=None).status == forecast_status, f"forecast ends with {forecast_status}")
        until(lambda: self.browser.run("document.querySelector('header p')?.innerText ?? ''").endswith(sentence),
              f"the page says: {sentence}")

    def test_a_wrong_clock_counts_only_if_there_is_a_job_and_beyond_the_tolerance(self):
        a, b, c = self.hosts
        clock = Dials(c)
        clock.move_clock(420)
        self.hosts.boot()
        a.until_finding("time_differs")
        self.open(a)
        self.expect(SURVIVES, 0)
        a.run(*line("true"))
        self.expect("The mesh may need a and b to start its scheduled jobs.", 1)
        clock.move_clock(-240)
        self.expect(SURVIVES, 0)

    def test_full_disks(self):
        a, b, c = self.hosts
        disks = {host: Disk(host, self.enterContext(ExitStack())) for host in (b, c)}
        self.hosts.boot()
        a.run(*line("true"))
        self.open(a)
        self.expect(SURVIVES, 0)
        disks[b].use_up_room()
        self.expect("The mesh may need a and c to start its scheduled jobs.", 1)
        self.browser.wait_for("document.body.innerText.split('; scheduled jobs may not start').length === 3")
        disks[c].use_up_room()
        self.expect("The mesh may start no scheduled job now.", 0)  # Nothing is lost if this voter goes down.


class Range(_Page):
    def until_shows(self, text):
        self.browser.wait_for(f"document.querySelector('.choices select')?.selectedOptions[0].text === '{text}'")

    def test_an_old_first_election_does_not_squeeze_new_changes_together(self):
        mesh = self.mesh("a b", http=True, start=False)
        clocks = [Dials(node) for node in mesh]

        def let_pass(seconds):
            for clock in clocks:
                clock.move_clock(seconds)

        mesh.boot()
        let_pass(6 * 3600)
        self.open(mesh["a"])
        self.until_shows("day")
        until(lambda: mesh["a"].cli("transfer", "b", "--for", "1h", status=None).status == 0, "b takes over")
        self.until_shows("minute")
        let_pass(60)
        self.until_shows("2 minutes")

    def test_a_crash_stays_in_sight_after_the_leader_is_back(self):
        a, b, _ = mesh = self.mesh("a b c", http=True, start=False)
        clocks = [Dials(node) for node in mesh]
        mesh.boot()
        a.kill()
        mesh.until_leads(b)
        for clock in clocks:
            clock.move_clock(1200)
        a.start()
        mesh.until_leads(a)
        self.open(b)
        self.until_shows("hour")


if __name__ == "__main__":
    harness.main()
