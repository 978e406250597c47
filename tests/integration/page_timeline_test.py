"""The timeline of the live page explains a failover, of an election and of a set of shards."""

import itertools
import re
import time

import harness
from harness import until
from integration.live_page import OVERVIEW, PATIENCE, PHONE, PageCase, element, elements
from system.drill.hardware import Dials

CROSS, BAND = f"{OVERVIEW} .mark", f"{OVERVIEW} .gap"
SIX_SHARDS = "bellwether", "run", "--election", "orders", "--shards", 6, "--", "sleep", 600


class Failover(PageCase):
    def test_each_way_to_choose_a_change_shows_its_reason(self):
        page = self.page
        a, b, c = mesh = self.mesh(http=True, lease=3)
        a.kill()
        mesh.until_leads(b)
        a.start()
        mesh.until_leads(a)

        def visit(width=1200):
            page.look(width)
            page.visit(c)
            page.until_says(".close h3", "^a took over from b")

        def until_failover_is_shown():
            page.until_says(".close h3", "^b took over from a .*killed or crashed")
            self.assertTrue(page.is_on_screen(".close h3"))

        with self.subTest("a click on the cross, in a range in which the hand-over is right beside it"):
            visit()
            page.choose("Show the last", "day")
            page.click(*page.middle_of(CROSS))
            until_failover_is_shown()
        with self.subTest("a tap on the band"):
            visit(PHONE)
            page.tap(*page.middle_of(BAND))
            until_failover_is_shown()
        with self.subTest("the keyboard"):
            visit()
            page.run(f"{page.select('Show the last')}.focus()")
            names = []
            while len(names) < 3 and not "".join(names[-1:]).startswith("b took over"):
                page.press("Tab", 9)
                names.append(page.run("document.activeElement.ariaLabel ?? ''"))
            self.assertRegex(names[-1], "^b took over")
            page.press("Enter", 13)
            until_failover_is_shown()
        with self.subTest("a reader who has gone back learns of the next failover"):
            visit()
            page.click(*page.middle_of(".close button"))
            page.click(*page.middle_of(".close button"))
            page.until_says(".close header", "1 of 3")
            a.kill()
            page.until_says(".close", "New: b took over from a")
            self.assertIn("1 of 4", page.text(".close header"))
            page.click(*page.middle_of(".newer button"))
            page.until_says(".close header", "4 of 4")

    def test_the_death_of_a_service_is_an_outage_and_the_wait_for_the_call_of_a_job_is_none(self):
        page = self.page
        a, b, c = self.mesh("a b c", '[elections.mail]\ncandidate = "session"\nrequired = true', http=True, lease=3)
        service = b.spawn("bellwether", "run", "--election", "mail", "--", "sh", "-c", "echo begins; exec sleep 600")
        service.until_says("begins")
        page.visit(c)
        with self.subTest("the service"):
            page.choose("Election", "mail")
            service.kill()
            page.until_says(".close", "No node has led since")
            page.wait_for(f"!!{element(BAND)}", PATIENCE)
        with self.subTest("the job"):
            call = "bellwether", "run", "--election", "backup", "--once-per", "1s", "--", "sh", "-c"
            a.spawn(*call, "echo begins; exec sleep 600").until_says("begins")
            a.kill()
            time.sleep(1)  # For the next slot.
            b.spawn(*call, "echo begins; exec sleep 600").until_says("begins")
            page.choose("Election", "backup")
            page.until_says(".close h3", "^b took over from a")
            self.assertNotRegex(page.text(".close"), "without a leader|asked for votes")
            self.assertFalse(page.run(f"!!{element(BAND)}"))
        with self.subTest("a choice that the node cannot follow"):
            c.kill()
            page.until_says(".silence", "c does not answer")
            page.choose("Election", "mail")
            page.until_says("[data-key=lag]", 'c cannot list the changes of "mail" now')

    def test_times_name_their_zone_and_a_lane_shows_when_its_host_was_away(self):
        page = self.page
        a, _, c = mesh = self.mesh(http=True, lease=3)
        c.kill()
        time.sleep(3)
        c.start()
        mesh.until_linked()
        page.call("Emulation.setTimezoneOverride", timezoneId="Asia/Kolkata")
        for node, words in (a, "a did not hear c for"), (c, "c did not run for"):
            page.visit(node)
            page.choose("Show the last", "minute")
            with self.subTest("the lane", page=node):
                page.wait_for(f"!!{element(OVERVIEW + ' .lives')}", PATIENCE)
                *_, before, after = (box for box in page.boxes(f"{OVERVIEW} .lives") if box["title"] == "c")
                second = page.boxes(f"{OVERVIEW} svg")[0]["width"] / 60
                self.assertGreater(after["left"] - before["right"], 2.5 * second)
                self.assertIn(words, [box["title"] for box in page.boxes(f"{OVERVIEW} .away")][-1])
        with self.subTest("the zone"):
            page.until_says(".close h2", r":\d\d UTC\+05:30$")
            self.assertIn("UTC+05:30", page.text(f"{OVERVIEW} + .legend"))

    def test_a_busy_lock_does_not_push_a_crash_out(self):
        page = self.page
        a, b, c = mesh = self.mesh(http=True, lease=3)
        a.kill()
        mesh.until_leads(b)
        turns = 'for dir; do bellwether run --run-dir "$dir" --election cart --lock -- true || exit; done'
        harness.run("sh", "-c", turns, "-", *[b.run_dir, c.run_dir] * 55)
        until(lambda: {each["election"] for each in c.http("/mesh").json["changes"]} == {"cart"},
              "the lock fills /mesh")
        b.spawn("bellwether", "run", "--election", "cart", "--lock", "--", "sleep", 600)
        mesh.until_leads(b, "cart")
        page.visit(c)
        page.until_says(".close h3", "^b took over from a")
        self.assertEqual(len(page.boxes(CROSS)), 1)
        page.choose("Election", "cart")
        page.until_says("main", "bellwether history --election cart has more")


class WithoutLeader(PageCase):
    def row(self, table, name):
        return f".{table} tr[data-key={name}]"

    def test_a_lock_that_nobody_wants_is_no_outage(self):
        page = self.page
        a, b, c = mesh = self.mesh(http=True)
        lock = "bellwether", "run", "--election", "cart", "--lock", "--", "sh", "-c"
        a.spawn(*lock, "echo begins; exec sleep 600").until_says("begins")
        page.visit(c)
        page.choose("Election", "cart")
        page.until_says(".close h3", "^a leads")
        a.stop()
        page.until_says(".close h3", "no leader.*the daemon of a was told to stop")
        with self.subTest("while it is free"):
            page.until_says(self.row("leaders", "cart"), "free")
            self.assertEqual(page.boxes(BAND), [])
        with self.subTest("after the next holder"):
            b.run(*lock, "true")
            until(lambda: not mesh.leaders("cart"), "the lock is free")
            page.until_says(".close h3", "no leader.*through b has ended")
            page.until_says(self.row("leaders", "cart"), "free")
            self.assertEqual(page.boxes(BAND), [])

    def test_a_lock_shows_its_holder_its_age_and_who_waits(self):
        page = self.page
        a, b, c = self.mesh(http=True)
        lock = "bellwether", "run", "--election", "cart", "--lock", "--", "sh", "-c", "echo begins; exec sleep 600"
        a.spawn(*lock).until_says("begins")
        b.spawn(*lock)
        page.visit(c)
        page.until_says(self.row("leaders", "cart"), r"a process on a\s+taken .* s ago[^]*waiting: b")

    def test_the_end_of_a_paused_service_is_its_last_change(self):
        page = self.page
        a, _, c = self.mesh(http=True)
        a.spawn("bellwether", "run", "--election", "mail", "--restart", "--", "sleep", 600).until_says("leading")
        c.cli("pause", "mail")
        page.visit(c)
        page.choose("Election", "mail")
        page.until_says(".close header", "2 of 2")
        self.assertIn("paused", page.text(".close h3"))
        self.assertEqual(page.boxes(BAND), [])

    def test_work_that_has_ended_keeps_its_failovers(self):
        page = self.page
        a, b, c = self.mesh(http=True)
        work = "bellwether", "run", "--election", "mail", "--", "sh", "-c", "echo begins; exec sleep 600"
        a.spawn(*work).until_says("begins")
        standby = b.spawn(*work)
        a.pause()
        standby.until_says("begins")
        standby.stop()
        until(lambda: not b.leads("mail"), "the work has ended")
        page.visit(c)
        page.choose("Election", "mail")
        page.until_says(self.row("leaders", "mail"), "no candidate")
        until(lambda: page.boxes(BAND), "the gap of the failover is drawn")

    def test_a_service_that_was_stopped_is_missed(self):
        page = self.page
        a, _, c = self.mesh(http=True)
        page.visit(c)
        for name, table, flags in ("mail", "leaders", []), ("orders", "sets", ["--shards", 2]):
            with self.subTest(name):
                service = a.spawn("bellwether", "run", "--election", name, "--restart", *flags, "--", "sleep", 600)
                page.until_says(self.row(table, name), "a process on a|a has 2")
                page.choose("Election", name)
                service.stop()
                page.until_says(self.row(table, name) + " .risk", "service stopped")
                page.until_says(".close h3", "no leader is known: .*process that led through a has ended")
                self.assertNotEqual(page.boxes(BAND), [])

    def test_a_gap_has_one_length(self):
        page = self.page
        a, _, c = self.mesh(http=True)
        a.spawn("bellwether", "run", "--election", "orders", "--shards", 2, "--restart", "--",
                "sh", "-c", '[ "$BELLWETHER_SHARD" = 0 ] && exec sleep 600; exit 1')
        page.visit(c)
        page.choose("Election", "orders")
        sentence, gap = f"{element('.close h3')}?.innerText", f"{elements('.close .plot .gap')}.at(-1)?.textContent"
        for _ in range(5):
            said, drawn = page.wait_for(f"/no leader/.test({sentence}) && {gap} && [{sentence}, {gap}]", PATIENCE)
            length = re.search(r"for (.*)", drawn)[1]
            self.assertLessEqual(set(re.findall(r"no leader for ([\d.]+ m?s)", said)), {length}, said)
            time.sleep(2)

    def test_a_finished_change_still_says_that_the_majority_was_lost(self):
        page = self.page
        a, b, c = mesh = self.mesh(http=True, lease=3)
        page.visit(c)
        b.stop()
        a.stop()
        page.until_says(".close h3", "without a and b there is no majority")
        b.start()
        mesh.leader(among="b c")
        page.until_says(".close h3", "took over from a")
        self.assertIn("without a and b there was no majority", page.text(".close h3"))


class WrongClock(PageCase):
    def test_one_node_leads_at_a_time(self):
        page = self.page
        a, b, _ = mesh = self.mesh(http=True, start=False)
        clock = Dials(a)
        mesh.boot()
        for end, jump in (a.kill, 0), (a.stop, -1200), (a.stop, 1200):
            end()
            mesh.until_leads(b)
            clock.move_clock(jump)
            a.start()
            mesh.until_leads(a)
            a.cli("history")  # It learns of the changes that it has missed, and dates them by its clock.
        page.visit(a)
        page.choose("Show the last", "2 minutes")
        page.until_says(".close header", "7 of 7")
        bars = sorted(page.boxes(f"{OVERVIEW} .leads"), key=lambda box: box["left"])
        for earlier, later in itertools.pairwise(bars):
            self.assertLessEqual(earlier["right"], later["left"] + 1.1, bars)  # A bar is at least a pixel wide.
        self.assertIn("an unknown time", page.run(f"{element('.changes')}.textContent"))


class Shards(PageCase):
    def test_a_set_opens_on_its_last_crash_and_shows_an_outage(self):
        page = self.page
        a, b, c = mesh = self.mesh(http=True, start=False)
        clocks = [Dials(node) for node in mesh]
        mesh.boot()

        def until_shares(shares):
            until(lambda: shares in c.cli("status", status=None).text, f"status says: {shares}")

        for node in mesh:
            node.spawn(*SIX_SHARDS)
        until_shares("a has 2, b has 2, c has 2")
        a.kill()
        until_shares("b has 3, c has 3")
        time.sleep(2)  # The nodes exchange their accounts before the clocks move.
        for clock in clocks:
            clock.move_clock(200)
        a.start()
        a.spawn(*SIX_SHARDS)
        until_shares("a has 2, b has 2, c has 2")
        page.visit(c)
        page.until_says(".close h3", "a took over")
        with self.subTest("the crash is in view"):
            self.assertIn("took over from a", "".join(box["title"] for box in page.boxes(CROSS)))
        with self.subTest("the outage"):
            mesh.kill("a b")
            page.until_says("h1", "6 of 6 shards have no owner|no node leads")
            page.choose("Show the last", "minute")
            page.until_says(".close h3", "no leader")
            now = page.boxes(f"{OVERVIEW} svg")[0]["right"]
            open_bands = [box["title"] for box in page.boxes(BAND) if box["right"] > now - 1]
            self.assertRegex(open_bands[0], "shards? without an owner for ")
            until(lambda: all(box["right"] < now - 1 for box in page.boxes(f"{OVERVIEW} .leads")), "no host owns one")

    def test_a_large_set_does_not_push_its_own_past_out(self):
        page = self.page
        a, = self.mesh("a", http=True)
        for starts in range(1, 4):
            stream = a.stream("/lead/orders?shards=200")
            until(lambda: len(stream.named("granted")) == 200, "a owns all shards")
            if starts < 3:
                stream.close()
                until(lambda: not any(a.status()["shard_sets"][0]["owners"]), "the shards are free")
        page.visit(a)
        page.until_says(".close header", "3 of 3")
        self.assertEqual([box["title"] for box in page.boxes(f"{OVERVIEW} .leads")], 3 * ["a owned 200 shards"])


if __name__ == "__main__":
    harness.main()
