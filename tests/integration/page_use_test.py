"""The live page in use: while its node is gone, while it updates, and on a phone."""

import time

import harness
from harness.scheduled import line
from integration.live_page import OVERVIEW, PATIENCE, PHONE, PageCase, element, elements


class Silence(PageCase):
    def test_the_warning_names_the_node_and_stays_whatever_the_reader_does(self):
        page = self.page
        _, bravo, _ = self.mesh("alpha bravo charlie", http=True)
        bravo.run(*line("true"))
        page.look(PHONE, 600)
        page.visit(bravo)
        page.until_chosen("Show the last", "minute")
        for fault, repair, reason in (bravo.pause, bravo.resume, "no reply came"), (bravo.kill, None, "connection"):
            fault()
            page.until_says("h1", "does not answer")
            with self.subTest("it names the node and the reason", fault=fault.__name__):
                self.assertRegex(page.text("[role=alert]"), f"^bravo does not answer: .*{reason}")
            with self.subTest("it is in view after scrolling", fault=fault.__name__):
                page.run("scrollTo(0, document.body.scrollHeight)")
                self.assertGreater(page.run("scrollY"), 100)
                self.assertTrue(page.is_on_screen("[role=alert]"))
            with self.subTest("no choice replaces it", fault=fault.__name__):
                for label, text in ("Show the last", "hour"), ("Show past runs", "backups"), ("Election", "default"):
                    page.choose(label, text)
                    self.assertIn("does not answer", page.text("h1"))
                    self.assertIn("does not answer", page.run("document.title"))
            if repair:
                repair()
                page.until_says("h1", "^The mesh")
                self.assertEqual(page.boxes("[role=alert]"), [])

    def test_lists_that_the_node_does_not_give_are_marked_as_old_and_so_is_a_hidden_page(self):
        page = self.page
        a, = self.mesh("a", http=True)
        a.run(*line("true"))
        page.visit(a)
        page.choose("Show past runs", "backups")
        page.until_says(".runs", "succeeded")
        page.call("Network.setBlockedURLs", urls=["*/runs/*", "*/timeline/*"])
        page.until_says("main", "These are the runs as of")
        page.until_says("main", "These are the changes as of")
        page.call("Network.setBlockedURLs", urls=[])
        page.wait_for("!document.body.innerText.includes(' as of ')", PATIENCE)
        page.run("Object.defineProperty(document, 'hidden', {value: true});"
                 "document.dispatchEvent(new Event('visibilitychange'))")
        self.assertEqual(page.run("document.title"), "No news from a")

    def test_the_runs_of_one_job_do_not_stand_in_for_those_of_another(self):
        page = self.page
        a, = self.mesh("a", http=True)
        a.run(*line("true"))
        a.cli("run", "--election", "reports", "--once-per", "1d", "--", "false", status=1)
        page.visit(a)
        page.choose("Show past runs", "backups")
        page.until_says(".runs", "succeeded")
        a.pause()
        page.until_says("h1", "does not answer")
        page.choose("Show past runs", "reports")
        self.assertRegex(page.text("[data-key=runs]"), r'^Runs of "reports"\s+a cannot list these runs now.$')
        a.resume()
        page.until_says(".runs", "failed")
        page.until_says("h1", "a leads")
        a.pause()
        page.choose("Show past runs", "backups")  # Before the page knows that the node is frozen.
        self.assertRegex(page.text("[data-key=runs]"), r'^Runs of "backups"\s+a has not listed these runs yet.$')
        a.resume()
        page.until_says(".runs", "succeeded")

    def test_the_warning_does_not_hide_the_focus_on_a_phone(self):
        page = self.page
        _, b, _ = self.mesh("frankfurt-db-1 frankfurt-db-2 frankfurt-db-3", http=True)
        b.run(*line("true"))
        page.look(PHONE, 500)
        page.visit(b)
        page.until_says(".close h3", "leads")
        b.kill()
        page.until_says("h1", "does not answer")
        for control in "[data-key='Show past runs:'] select", "[data-key='Show the last'] select":
            page.run(f"{element(control)}.focus()")
            page.press("Tab", 9)
            page.run(f"scrollBy(0, {element(control)}.getBoundingClientRect().top - 10)")  # Behind the warning.
            page.press("Tab", 9, shift=True)
            self.assertTrue(page.run(f"document.activeElement === {element(control)}"))
            self.assertGreaterEqual(page.boxes(control)[0]["top"], page.boxes(".silence")[0]["bottom"], control)


class Freeze(PageCase):
    def test_a_daemon_that_wakes_says_that_it_does_not_know_yet(self):
        page = self.page
        a, b, c = self.mesh(http=True, lease=6)
        page.visit(b)
        b.pause()
        time.sleep(7)
        for peer in a, c:  # So b does not hear them before the page has asked.
            peer.pause()
        time.sleep(6)
        b.resume()
        page.until_says("h1", "^The mesh .* cannot be judged yet; b has just woken from a freeze")
        self.assertIn("b does not know yet whether the mesh is well", page.text(".findings"))
        self.assertNotRegex(page.text("main"), "silent|no leader is known|no node leads|lacks|1 of 3")
        self.assertEqual(page.boxes(f"main .bad, .critical, .warning, {OVERVIEW} .gap, {OVERVIEW} .mark"), [])
        page.until_says("h1", "lacks a leader")
        for peer in a, c:
            peer.resume()
        page.until_says("h1", "; [abc] leads")

    def test_the_shares_stay_open_and_keep_the_focus(self):
        page = self.page
        a, b, c = self.mesh(http=True, lease=3)
        a.spawn("bellwether", "run", "--election", "orders", "--restart", "--shards", 2, "--", "sleep", 600)
        page.visit(b)
        page.until_says(".sets summary", "a has 2")
        page.run(f"{element('.sets summary')}.focus()")
        page.press("Enter", 13)
        for host in b, a, c:
            host.pause()
        time.sleep(7)
        b.resume()
        page.until_says("h1", "cannot be judged yet")
        for peer in a, c:
            peer.resume()
        page.until_says(".sets details[open]", "a: shards 0, 1")
        self.assertTrue(page.run(f"document.activeElement === {element('.sets summary')}"))

    def test_no_old_change_is_new_after_the_choice_of_another_election(self):
        page = self.page
        a, b, _ = self.mesh(http=True, lease=20)
        b.run("bellwether", "run", "--election", "mail", "--", "true")
        a.spawn("bellwether", "run", "--election", "mail", "--", "sleep", 600).until_says("leading")
        page.visit(b)
        page.choose("Election", "default")
        page.until_says("main", 'Leaders of "default"')
        b.pause()
        page.until_says("h1", "does not answer")
        page.choose("Election", "mail")
        page.run(f"{element('.changes button')}.click()")
        b.resume()
        page.until_says("main", 'Leaders of "mail"')
        self.assertEqual(page.boxes(".newer"), [])

    def test_a_voter_that_cannot_vote_yet_is_a_condition_of_the_forecast(self):
        a, _, c = self.mesh(http=True, lease=20)
        self.page.visit(a)
        c.kill()
        c.start()
        self.page.until_says("main > header", r"c cannot vote yet.\s+Once c can vote, the mesh survives")


class Redraws(PageCase):
    def has_focus(self, selector):
        return self.page.run(f"document.activeElement === {element(selector)}")

    def test_the_focus_and_a_selection_stay_while_findings_age(self):
        page = self.page
        a, _, c = self.mesh(http=True, lease=3)
        c.kill()
        for name in ("one", "two", "three"):
            a.cli("run", "--election", name, "--once-per", "1d", "--", "false", status=1)
        a.until_finding("node_silent")
        page.visit(a)
        page.until_says("main > header summary", "more finding")
        with self.subTest("the focus"):
            page.press("Tab", 9)
            page.press("Enter", 13)
            self.assertTrue(self.has_focus("main > header details[open] summary"))
            page.until_redrawn("main > header")
            self.assertTrue(self.has_focus("main > header details[open] summary"))
        with self.subTest("a command"):
            page.run(f"getSelection().selectAllChildren({element('.findings code')})")
            command = page.run("String(getSelection())")
            self.assertIn("bellwether", command)
            page.until_redrawn("main > header")
            self.assertEqual(page.run("String(getSelection())"), command)
        with self.subTest("words in the very text that ages"):
            page.run("getSelection().empty()")
            self.assertTrue(page.run("find('has been silent')"))
            page.until_redrawn("main > header")
            self.assertEqual(page.run("String(getSelection())"), "has been silent")

    def test_the_focus_goes_on_to_the_next_change_when_its_own_leaves_the_timeline(self):
        page = self.page
        a, b, _ = self.mesh(http=True)
        b.cli("transfer", "b", "--for", "1h")
        page.visit(a)
        page.choose("Show the last", "minute")
        page.until_says(".close header", "2 of 2")
        page.run(f"{page.select('Show the last')}.focus()")
        page.press("Tab", 9)
        self.assertRegex(page.run("document.activeElement.ariaLabel"), "^a leads")
        time.sleep(20)
        b.cli("transfer", "a", "--for", "1h")
        page.wait_for("!document.activeElement.ariaLabel?.startsWith('a leads')", 60 + PATIENCE)
        self.assertRegex(page.run("document.activeElement.ariaLabel ?? ''"), "^[ab] took over")

    def test_on_a_phone_the_focus_stays_in_view_when_the_last_change_leaves_the_timeline(self):
        page = self.page
        a, = self.mesh("a", http=True)
        page.look(PHONE, 400)
        page.visit(a)
        page.choose("Show the last", "minute")
        page.middle_of(".frame")
        page.run(f"{element('.frame')}.focus(); scrollBy(0, {element('.frame')}.getBoundingClientRect().top - 390)")
        page.wait_for(f"!{element('.frame')}", 60 + PATIENCE)
        self.assertTrue(page.is_on_screen(":focus"))

    def test_controls_stay_as_they_are_while_the_mesh_changes(self):
        page = self.page
        long_name = "a_service_with_a_name_that_is_so_long_that_its_table_must_scroll"
        a, b, c = self.mesh(config=f"[elections.{long_name}]", http=True)
        b.cli("transfer", "b", "--for", "1h")
        page.look(700)
        page.visit(c)
        page.choose("Election", "default")
        page.until_says(".close header", "2 of 2")
        with self.subTest("the focus on the button that has reached the first change"):
            page.run(f"{element('.close button')}.focus()")
            page.press("Enter", 13)
            page.until_says(".close header", "1 of 2")
            self.assertTrue(self.has_focus(".close button"))
        with self.subTest("the focus when a set appears"):
            page.run(f"{page.select('Show the last')}.focus()")
            a.stream("/lead/orders?shards=2")
            page.until_says(".sets", "a has 2")
            self.assertTrue(page.run(f"document.activeElement === {page.select('Show the last')}"))
        with self.subTest("the scroll position of a table"):
            scrolled = page.run(f"{element('.wide')}.scrollLeft = 40; {element('.wide')}.scrollLeft")
            self.assertEqual(scrolled, 40)
            b.cli("transfer", "c", "--for", "1h")
            page.until_says(".close header", "of 3")
            self.assertEqual(page.run(f"{element('.wide')}.scrollLeft"), 40)
        with self.subTest("an open dropdown"):
            page.click(*page.middle_of(".choices select"))
            page.wait_for(f"!!{element('select:open')}", PATIENCE)
            c.cli("transfer", "b", "--for", "1h")
            page.until_says(".close header", "of 4")
            self.assertTrue(page.run(f"!!{element('select:open')}"))


class Phone(PageCase):
    def test_a_name_that_wraps_keeps_its_place_in_the_sentence(self):
        page = self.page
        a, = self.mesh("a", http=True)
        name = "nightly-export-of-the-orders-of-all-regions-to-the-warehouse"
        a.cli("run", "--election", name, "--once-per", "1d", "--", "false", status=1)
        page.look(PHONE, 600)
        page.visit(a)
        page.until_says(".findings", name)
        self.assertEqual([box for box in page.boxes(".findings .whole") if box["height"] > 30], [])

    def test_tables_and_controls_fit(self):
        page = self.page
        a, b, _ = self.mesh("frankfurt-db-1 frankfurt-db-2 frankfurt-db-3", http=True)
        a.run(*line("exit 3"), status=3)
        a.stream("/lead/orders?shards=4")
        for turn in range(8):
            a.cli("transfer", (b, a)[turn % 2].name, "--for", "1h")
        page.look(PHONE, 700)
        page.visit(a)
        page.choose("Election", "default")
        page.choose("Show past runs", "backups")
        page.until_says(".runs", "failed")
        page.until_says(".close header", "9 of 9")
        page.run(f"{elements('details')}.forEach((each) => {{ each.open = true; }})")
        with self.subTest("no cell is off the screen"):
            self.assertLessEqual(max(box["right"] for box in page.boxes("td, tbody th")), PHONE)
            self.assertLessEqual(page.run("document.documentElement.scrollWidth"), PHONE)
        with self.subTest("a finger can hit each control"):
            sizes = [min(box["width"], box["height"]) for box in page.boxes("button, select, summary")]
            self.assertGreaterEqual(min(sizes), 44)
        with self.subTest("a tap on a low row brings its change into view"):
            page.tap(*page.middle_of(".changes tbody tr:last-child button"))
            page.until_says(".close header", "1 of 9")
            self.assertTrue(page.is_on_screen(".close h3"))


if __name__ == "__main__":
    harness.main()
