"""What the live page shows before its reader chooses: the verdicts of `status`, and the span of the timeline."""

from contextlib import ExitStack

import harness
from harness import until
from harness.scheduled import UNTIL_TOLD, job_of, line
from integration.live_page import PageCase, elements
from system.drill.hardware import Dials, Disk

SURVIVES = "survives the failure of any 1 host"


class Verdicts(PageCase):
    def test_the_page_says_what_status_says(self):
        page = self.page
        a, b, c = self.mesh(http=True)
        page.visit(a)
        with self.subTest("a drained host that still runs a job"):
            b.spawn(*line(UNTIL_TOLD))
            job_of(a, "running")
            b.spawn("bellwether", "drain")
            until(lambda: "b     draining" in a.cli("status").text, "status marks b")
            page.until_says(".hosts", "\nb\tdraining\tbackups\t")
        with self.subTest("a service that keeps failing"):
            c.spawn("bellwether", "run", "--election", "mail", "--restart", "--", "false")
            until(lambda: 'no node leads "mail"' in c.cli("status", status=None).text, "status names the service")
            page.visit(c)
            page.until_says("h1", 'no node leads "mail"')


class Jobs(PageCase):
    def setUp(self):
        super().setUp()
        self.hosts = self.mesh("a b c", http=True, start=False)

    def expect(self, words, forecast_status):
        def has_forecast():
            forecast = self.hosts["a"].cli("forecast", status=None)
            return forecast.status == forecast_status and forecast.text.splitlines()[0].endswith(words)

        until(has_forecast, f"forecast ends with {forecast_status}, and says: {words}")
        self.page.until_says("header p", f"{words}\\.$")

    def test_a_wrong_clock_counts_only_if_there_is_a_job_and_beyond_the_tolerance(self):
        a, b, c = self.hosts
        clock = Dials(c)
        clock.move_clock(420)
        self.hosts.boot()
        a.until_finding("time_differs")
        self.page.visit(a)
        self.expect(SURVIVES, 0)
        a.run(*line("true"))
        self.page.until_says("header p", "may not start without a, because the clock of c is . min ahead of that of b")
        self.assertEqual(a.cli("forecast", status=None).status, 1)
        clock.move_clock(-240)
        self.expect(SURVIVES, 0)

    def test_full_disks(self):
        a, b, c = self.hosts
        disks = {host: Disk(host, self.enterContext(ExitStack())) for host in (b, c)}
        self.hosts.boot()
        a.run(*line("true"))
        self.page.visit(a)
        disks[b].use_up_room()
        self.page.until_says(".hosts", "scheduled job[^]*scheduled job")
        with self.subTest("the risk is red"):
            red = self.page.run(f"{elements('header .bad, .hosts .bad')}.map((each) => each.innerText)")
            self.assertEqual(sum("scheduled job" in text for text in red), 3, red)
        self.expect("would start no scheduled job without a, because the disk of b is full", 1)
        disks[c].use_up_room()
        self.expect("but no scheduled job can start now", 0)  # Nothing is lost if this voter goes down.


class Range(PageCase):
    def until_shows(self, text):
        self.page.until_chosen("Show the last", text)

    def test_an_old_first_election_does_not_squeeze_new_changes_together(self):
        mesh = self.mesh("a b", http=True, start=False)
        clocks = [Dials(node) for node in mesh]

        def let_pass(seconds):
            for clock in clocks:
                clock.move_clock(seconds)

        mesh.boot()
        let_pass(6 * 3600)
        self.page.visit(mesh["a"])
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
        self.page.visit(b)
        self.until_shows("hour")


if __name__ == "__main__":
    harness.main()
