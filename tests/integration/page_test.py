"""Looks at the pages of bellwether in a headless Chromium: they say what happened, ask no other server, and show names
as text."""

import json
import socket
import tempfile
import time
from pathlib import Path

import msgpack
import zmq

import harness
from harness import now, until
from integration.browser import Browser

MARKUP = "<img src=x onerror=document.title='owned'>"  # A name that would do something if it became markup.
CHANGES = 40

# The texts in which a name such as "api-1" stands on two lines.
BROKEN_NAMES = """[...document.querySelectorAll('main *')].flatMap((each) => [...each.childNodes])
  .filter((text) => [...(text.data ?? '').matchAll(/api-./g)].some(({ index }) => {
    const range = new Range();
    range.setStart(text, index);
    range.setEnd(text, index + 5);
    return range.getClientRects().length > 1;
  })).map((text) => text.data)"""

# Texts in a drawing that touch each other.
COLLISIONS = """
[...document.querySelectorAll('svg')].flatMap((plot) => {
  const texts = [...plot.querySelectorAll('text')].map((text) => [text.textContent, text.getBoundingClientRect()]);
  const touch = (p, q) => p.left < q.right && q.left < p.right && p.top + 2 < q.bottom && q.top + 2 < p.bottom;
  return texts.flatMap(([a, p], index) =>
    texts.slice(index + 1).filter(([, q]) => touch(p, q)).map(([b]) => `${a} and ${b}`));
})
"""


class Announcer:
    """Announces on leader.sock as a daemon does, with a name that a daemon would refuse."""

    def __init__(self, base, name):
        self.name, self.seq = name, 0
        place = base / "demo" / name
        place.mkdir(parents=True)
        self.socket = zmq.Context.instance().socket(zmq.XPUB)
        self.socket.linger = 0
        self.socket.bind(f"ipc://{place}/leader.sock")
        self.control = socket.socket(socket.AF_UNIX)  # By which the directory is known as that of a node.
        self.control.bind(f"{place}/control.sock")

    def say(self, leader, token, valid_until):
        self.seq += 1
        news = {"v": 1, "cluster": "demo", "election": "default", "node": self.name, "leader": leader, "leader_id": 1,
                "is_leader": leader == self.name, "token": token, "clock_ns": now(), "reason": "elected",
                "metadata": {}, "incarnation": 1, "seq": self.seq}
        if leader == self.name:
            news["valid_until_ns"] = valid_until
        self.socket.send_multipart([b"leader/default/", msgpack.packb(news)])


def observed(folder):
    """The report of a run in which two nodes lead in turn."""
    nodes = [Announcer(folder / "run", name) for name in (MARKUP, "bravo")]
    report, marks = folder / "report.html", folder / "marks"
    marks.touch()
    command = [harness.BIN / "bellwether-observe", "--run-dir", folder / "run", "--marks", marks, "--report", report]
    with harness.Process(command, folder / "log") as observer, marks.open("a") as file:
        try:
            for node in nodes:
                assert node.socket.poll(1000 * harness.PATIENCE), "the observer has not subscribed"
            file.write("cut </script><script>document.title='owned'</script>\n")
            for change in range(CHANGES + 1):
                for node in nodes:
                    node.say(nodes[change % 2].name, 1000 * (change + 1), now() + 100_000_000)
                time.sleep(0.11)
                print("cut bravo" if change % 2 else "heal bravo", file=file, flush=True)
        finally:
            observer.terminate()
    assert observer.returncode == 0, observer.output()
    for node in nodes:
        node.socket.close()
        node.control.close()
    return report


class _Page(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        harness.need("chromium")
        cls.browser = cls.enterClassContext(Browser())

    def expect_quiet(self, origin):
        """No request went elsewhere, and no script failed or was refused."""
        for event in self.browser.events:
            if event["method"] == "Network.requestWillBeSent":
                self.assertRegex(event["params"]["request"]["url"], f"^({origin}|data:)")
            self.assertNotIn(event["method"], ("Runtime.exceptionThrown", "Log.entryAdded"), event)


class Report(_Page):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.report = observed(Path(tempfile.mkdtemp())).as_uri()

    def test_a_report_shows_each_change_and_names_as_text(self):
        self.browser.open(self.report)
        self.assertEqual(self.browser.run("document.title"), "Never two leaders, and tokens only grew")
        rows = self.browser.run("document.querySelectorAll('tbody tr').length")
        self.assertGreater(rows, CHANGES / 2, "the observer may miss some on a busy machine")
        self.assertEqual(self.browser.run("document.querySelector('summary').innerText"), f"All {rows} changes")
        self.assertEqual(self.browser.run("document.querySelector('.names').innerText"), f"{MARKUP}\nbravo")
        self.assertEqual(self.browser.run("document.querySelectorAll('img').length"), 0)
        self.expect_quiet(self.report)

    def test_texts_do_not_collide(self):
        for width in (360, 1200):
            self.browser.look(width)
            self.browser.open(self.report)
            self.browser.wait_for("document.querySelectorAll('svg text').length > 5")
            self.assertEqual(self.browser.run(COLLISIONS), [], f"{width} pixels wide")
            self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), width)

    def test_the_keyboard_is_enough(self):
        self.browser.open(self.report)
        self.browser.run("document.querySelector('summary').focus()")
        self.browser.press("Enter", 13)
        for row in (1, 2):
            self.browser.press("Tab", 9)
            self.browser.press("Enter", 13)
            self.assertIn(f"\n{row} of ", self.browser.run("document.querySelector('.close header').innerText"))

    def test_the_policy_lets_no_request_out(self):
        with socket.create_server(("127.0.0.1", 0)) as elsewhere:
            elsewhere.settimeout(0.5)
            self.browser.open(self.report)
            address = f"http://127.0.0.1:{elsewhere.getsockname()[1]}/"
            self.browser.run(f"void fetch('{address}', {{mode: 'no-cors'}}).catch(() => 0)")
            self.browser.run(f"document.body.append(Object.assign(new Image(), {{src: '{address}'}}))")
            self.assertRaises(TimeoutError, elsewhere.accept)


class Live(_Page):
    def setUp(self):
        self.browser.open("about:blank")  # The page of the last test would go on asking.

    def until_headed(self, words, kind):
        heading = json.dumps(f'The mesh "demo" {words}')
        self.browser.wait_for(f"document.querySelector('h1.{kind}')?.innerText === {heading}")

    def test_the_page_follows_the_mesh(self):
        alpha, bravo, charlie = self.mesh("alpha bravo charlie", http=True, lease=3)
        origin = f"http://127.0.0.1:{bravo.http_port}/"
        self.browser.open(origin)
        self.until_headed("is well; alpha leads", "good")
        self.browser.wait_for("document.body.innerText.includes('survives the failure of any 1 host')")
        rows = self.browser.run("[...document.querySelectorAll('.hosts tbody tr')].map((row) => row.innerText)")
        self.assertEqual(rows, ["alpha\tup\tdefault\tall others\tbravo leads default",
                                "bravo\tup\t\tall others\tno change",
                                "charlie\tup\t\tall others\tno change"])
        self.assertEqual(self.browser.run("document.querySelector('.leaders tbody').innerText"),
                         f"default\talpha\t{alpha.election()['token']}\tbravo, charlie")
        self.expect_quiet(origin)
        bravo.cli("run", "--election", "backups", "--", "true")
        self.until_headed('is well; alpha leads "default"', "good")  # No process wants to lead the other.
        self.browser.wait_for("document.querySelectorAll('select').length === 2")
        self.browser.run("document.querySelector('select').focus()")
        alpha.kill()
        self.until_headed('is degraded; bravo leads "default"', "risk")
        self.browser.wait_for("document.querySelector('.findings strong').innerText.startsWith('alpha has been')")
        self.browser.wait_for("document.querySelector('.close h3').innerText.startsWith('bravo took over from alpha')")
        self.assertEqual(self.browser.run("document.activeElement.tagName"), "SELECT", "the keyboard stays there")
        self.assertRegex(self.browser.run("[...document.querySelectorAll('h2')].map((each) => each.innerText).join()"),
                         '^Elections,Hosts,Leaders of "default" over time,The change at ')
        self.browser.wait_for("document.querySelector('.close .legend').innerText.includes('votes for the new')")
        charlie.kill()
        self.until_headed('lacks a leader; no node leads "default"', "bad")
        alone = json.dumps("bravo\tup\t\tno other voter")
        self.browser.wait_for(f"document.querySelector('.hosts').innerText.includes({alone})")
        self.browser.wait_for("document.body.textContent.includes('bravo lost its majority, because the daemon of ')")
        self.browser.run("document.querySelector('.close button').click()")
        self.assertIn("Now there is no leader", self.browser.run("document.querySelector('.close').innerText"))
        self.assertIn("but a majority is 2", self.browser.run("document.body.innerText"))
        bravo.kill()
        self.browser.wait_for("document.querySelector('[role=alert]')?.innerText.startsWith('bravo does not answer')")
        self.assertEqual(self.browser.run("document.title"), "bravo does not answer")
        bravo.start()
        self.browser.wait_for("!document.querySelector('[role=alert]')")
        self.browser.wait_for("document.querySelector('.findings strong')?.innerText === 'bravo reaches no majority'")

    def test_a_held_lock_without_a_waiter_is_no_risk_but_a_service_is(self):
        a, b, c = self.mesh(http=True)
        self.browser.open(f"http://127.0.0.1:{a.http_port}/")
        for host, name, options in (b, "stock", ["--lock"]), (c, "mail", ["--restart"]):
            host.spawn("bellwether", "run", "--election", name, *options, "--", "sleep", 600)
            words = json.dumps(f"no node leads {name}")
            self.browser.wait_for(f"document.querySelector('.hosts')?.innerText.includes({words})")
        red = self.browser.run("[...document.querySelectorAll('.hosts .bad')].map((each) => each.innerText)")
        self.assertEqual(red, ["no node leads mail"])

    def test_workers_have_one_lane_and_a_list_in_which_obstacles_come_first(self):
        mesh = self.mesh("alpha", http=True, workers=8, judged=False)
        for name in ("web-1", "web-2"):
            worker = mesh.worker(name)
            worker.start(file=f'{mesh.workers_file()}\n[http]\nlisten = "127.0.0.1:{worker.http_port}"')
            worker.spawn(worker.bin / "bellwether", "run", "--election", "indexer", "--", "sleep", "600")
            until(lambda: mesh["alpha"].election("indexer").get("leader") == "web-1", "web-1 leads")
        origin = f"http://127.0.0.1:{mesh['alpha'].http_port}/"
        self.browser.open(origin)
        self.browser.wait_for("document.body.innerText.includes('2 workers (at most 8): web-1 leads indexer')")
        self.browser.wait_for("document.querySelector('.workers').innerText.includes('web-2 leads indexer')")
        self.assertRegex(self.browser.run("document.querySelector('.leaders').innerText"),
                         r"indexer\ta process on web-1\t\d+\t1 worker")
        self.assertEqual(self.browser.wait_for("document.querySelector('.names')?.innerText"), "alpha\nall workers")

        mesh["alpha"].cli("drain", "web-2")
        rows = "[...document.querySelectorAll('.workers tbody tr')].map((row) => row.innerText.trim()).join('|')"
        self.browser.wait_for(f"{rows} === 'web-2\\tdrained|web-1\\tok\\tindexer\\tno node leads indexer'")
        self.browser.look(360)
        self.addCleanup(self.browser.look)
        self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), 360)
        self.expect_quiet(origin)

        self.browser.open("about:blank")
        worker.cli("undrain")
        worker.spawn("bellwether", "run", "--election", "mailer", "--restart", "--", "false")
        origin = f"http://127.0.0.1:{worker.http_port}/"
        self.browser.open(origin)
        self.browser.wait_for("document.querySelector('.findings')?.innerText.match(/mailer. fails on web-2/)")
        self.assertRegex(self.browser.run("document.querySelector('h1 + p').innerText"), r'"mailer" fails here\.')
        self.assertEqual(self.browser.run("document.querySelectorAll('.workers').length"), 0)
        self.expect_quiet(origin)

    def test_what_a_check_prints_is_text(self):
        mesh = self.mesh("alpha", http=True)
        mesh.reload(mesh.file(top=f"[health]\ncommand = '''echo \"{MARKUP}\"; false'''"))
        self.browser.open(f"http://127.0.0.1:{mesh['alpha'].http_port}/")
        self.browser.wait_for("document.querySelector('.findings')?.innerText.includes('<img src=x')")
        self.assertEqual(self.browser.run("document.querySelector('.findings strong').innerText"),
                         "alpha does not pass its check")
        self.assertEqual(self.browser.run("document.querySelectorAll('img').length"), 0)


class Shards(_Page):
    setUp = Live.setUp

    def text(self, selector):
        return self.browser.wait_for(f"document.querySelector('{selector}')?.innerText")

    def test_a_set_is_one_line_and_a_failover_one_event(self):
        a, b, c = self.mesh(http=True, lease=3)
        for node in (a, b, c):
            node.stream("/lead/orders?shards=12", body=json.dumps({"at": f"{node}\u202e{MARKUP}"}))
        until(lambda: "orders  12 shards  a has 4, b has 4, c has 4" in b.cli("status", status=None).text,
              "status has the shares")
        self.assertEqual(b.cli("status", "--election", "orders").text.count("\norders-"), 12)
        self.assertIn("shares of orders: b has 6, c has 6", b.cli("forecast", "--election", "orders").text)
        self.assertRegex(b.cli("why", "--election", "orders").text, r"^(\d+ shards of orders|orders-\d+): ")
        for command in (["why", "1"], ["transfer", "c"]):
            self.assertIn("as in --election orders-0", b.cli(*command, "--election", "orders", status=1).text)
        origin = f"http://127.0.0.1:{b.http_port}/"
        self.browser.look(360)
        self.browser.open(origin)
        self.browser.wait_for("document.querySelector('.sets summary')?.innerText === 'a has 4, b has 4, c has 4'")
        self.browser.run("document.querySelector('.sets summary').click()")
        self.assertEqual(self.text(".sets .metadata"), f"at a\\u{{202e}}{MARKUP}")

        a.kill()
        event = "4 shards of orders: b and c took over from a after "
        self.browser.wait_for(f"document.querySelector('.close h3')?.innerText.startsWith('{event}')")
        self.browser.wait_for("document.querySelector('.sets details[open] summary')?.innerText === 'b has 6, c has 6'")
        self.assertEqual(self.browser.run("document.querySelectorAll('img').length"), 0)
        self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), 360)
        self.assertIn(event, b.cli("history", "--election", "orders").text)
        changes = [json.loads(line) for line in b.cli("history", "--json").out.splitlines()]
        self.assertEqual(sum(each.get("shards") == 12 and not each["planned"] for each in changes), 4)
        until(lambda: "shards of orders: " in b.log(), "the log tells events")
        self.expect_quiet(origin)

    def test_no_name_is_broken_at_its_hyphen(self):
        first, *_ = mesh = self.mesh("api-1 api-2 api-3", http=True, lease=30)
        for node in mesh:
            node.stream("/lead/orders?shards=6")
        self.browser.open(f"http://127.0.0.1:{first.http_port}/")
        until(lambda: self.text(".sets summary") == "api-1 has 2, api-2 has 2, api-3 has 2", "the page has the shares")
        for width in range(320, 800, 20):
            self.browser.look(width)
            self.assertEqual(self.browser.run(BROKEN_NAMES), [], f"{width} pixels wide")

    def test_a_loss_keeps_its_place_when_the_old_leader_is_back(self):
        a, b, _ = mesh = self.mesh(http=True, lease=3)
        mesh.job("mail").run_on(a, options=()).working()
        mesh.until_leads(a, "mail")
        a.kill()
        killed = time.time()

        def is_drawn_at_the_kill():
            marks = self.browser.run("fetch('timeline/mail').then((answer) => answer.json())"
                                     ".then((reply) => timelineOf({}, reply, Date.now() * 1000, []).marks)")
            return any(abs(each["at"] / 1e6 - killed) < 1 for each in marks)

        for restart, node in (lambda: None, b), (a.start, a), (b.restart, b):
            restart()
            self.browser.open(f"http://127.0.0.1:{node.http_port}/")
            until(is_drawn_at_the_kill, f"the page of {node} has the loss", pause=0.5)

    def test_the_gap_after_a_silent_leader_is_a_bound(self):
        a, b, c = self.mesh(http=True, lease=3)
        for node in (a, b, c):
            node.stream("/lead/orders?shards=3")
        until(lambda: "a has 1, b has 1, c has 1" in b.cli("status", status=None).text, "status has the shares")
        self.browser.open(f"http://127.0.0.1:{b.http_port}/")
        a.pause()
        gap = "document.querySelector('.changes td.number')?.textContent"
        for election, lack in ("orders", "1 shard without an owner"), ("default", "no leader"):
            self.browser.wait_for(f"!!document.querySelector('option[value={election}]')")
            self.browser.run(f"Object.assign(document.querySelector('.choices select'), {{value: '{election}'}})"
                             ".dispatchEvent(new Event('change'))")
            self.browser.wait_for(f"{gap}?.startsWith('up to ')")
            self.browser.wait_for(f"document.querySelector('.close svg')?.textContent.includes('{lack} for up to ')")
        b.cli("transfer", "c")
        self.browser.wait_for(f"/^[0-9]/.test({gap})")

    def test_a_phone_shows_jobs_and_200_elections_on_a_short_page(self):
        tables = "".join(f"[elections.web-{number}]\n" for number in range(199))
        a, = self.mesh("a", tables, http=True, judged=False)
        a.cli("run", "--election", "report", "--once-per", "1d", "--", "sh", "-c", "exit 3", status=3)
        self.browser.look(360)
        self.browser.open(f"http://127.0.0.1:{a.http_port}/")
        self.browser.wait_for("document.querySelector('.jobs tbody')?.innerText.includes('failed (3)')")
        self.assertRegex(self.text(".jobs tbody"), r"(?s)^report.+a\s+failed \(3\)\nthe run of report ")
        self.browser.run("((select) => { select.value = 'report'; select.dispatchEvent(new Event('change')); })"
                         "(document.querySelector('.of-runs select'))")
        self.browser.wait_for("document.querySelector('.runs tbody') !== null")
        self.assertRegex(self.text(".runs tbody"), r"^\S+T00:00:00\S+\s+a\s.+\s\d+ s\s+failed \(3\)")
        self.assertEqual(self.text("details[data-key=leaders] > summary"), "192 more elections")
        self.assertEqual(self.browser.run("document.querySelectorAll('.sets').length"), 0, "web-1 is no shard")
        self.assertLessEqual(self.browser.run("document.documentElement.scrollWidth"), 360)
        self.assertLess(self.browser.wait_for("document.querySelector('.close')?.offsetTop"), 2000)


if __name__ == "__main__":
    harness.main()
