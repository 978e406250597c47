"""What a host tells of leaders and runs agrees with what has happened."""

import re

import harness
from harness import until
from harness.scheduled import job_of, line


class Words(harness.TestCase):
    def test_a_run_without_a_known_end_is_not_called_failed_when_the_next_one_begins(self):
        a, b, c = self.mesh(lease=3)
        a.spawn(*line("sleep 3600", per="5s"))
        job_of(b, "running")
        a.kill()
        slot = job_of(b, "unknown")["slot"]
        until(lambda: b.status()["unix_s"] > slot + 5, "the next slot has begun")
        b.spawn(*line("sleep 3600", per="5s"))
        job_of(b, "running")
        found = b.until_finding("last_run_failed")
        self.assertRegex(found["sentence"], "has no known result on a: .*the next one has begun on b")
        self.assertIn("repeat nothing", found["remedy"])

    def test_a_token_is_announced_only_with_the_metadata_of_its_holder(self):
        a, b, c = self.mesh()
        watch = b.spawn("bellwether", "watch", "seat", "--json")

        def hold(who):
            return b.spawn("bellwether", "run", "--election", "seat", "--lock", "--metadata", f"who={who}", "--",
                           "sh", "-c", f"echo $BELLWETHER_TOKEN >{who}; until [ -e end ]; do sleep 0.05; done")

        hold("first")
        until(lambda: "first" in watch.output(), "the first holder is announced")
        second = hold("second")
        until(lambda: b.election("seat")["sessions"] == 2, "the second one waits")
        (b.home / "end").touch()
        self.assertEqual(second.wait(), 0)
        until(lambda: "second" in watch.output(), "the second holder is announced")
        for said in watch.output().splitlines():
            for who in re.findall("first|second", said):
                self.assertRegex(said, rf'"token": ?{int((b.home / who).read_text())}\b')

    def test_a_voter_with_a_new_disk_takes_the_loss_of_a_service_from_its_peers(self):
        a, b, c = mesh = self.mesh(lease=3)

        def last_change(node):
            return next(iter(node.control("history", election="mailer", term=0)["changes"]), {})

        service = mesh.job("mailer").run_on(b)
        mesh.until_leads(b, "mailer")
        service.runs["b"].close()
        until(lambda: "mailer: a knows no leader: " in a.log(), "a records the loss")
        c.stop()
        c.wipe()
        c.start()
        until(lambda: last_change(c).get("previous") == "b", "c knows of the loss")
        self.assertIn("c knows no leader", c.cli("why", "--election", "mailer", status=None).text)


class Terms(harness.TestCase):
    def test_none_falls_in_a_log_when_two_hosts_ask_for_a_lock_at_once(self):
        a, b, c = mesh = self.mesh()
        for turn in range(6):
            mesh.sync()
            a.pause()  # So both campaign before either has a majority.
            calls = [node.stream(f"/lead/build-{turn}-{i}?priority=1") for i in range(6) for node in (b, c)]
            a.resume()
            for i in range(6):
                mesh.leader(f"build-{turn}-{i}")
            for call in calls:
                call.close()
        for node in mesh:
            terms = {}
            for name, term in re.findall(r"election=(build\S+) term=(\d+)", node.log()):
                terms.setdefault(name, []).append(int(term))
            self.assertTrue(terms)
            self.assertEqual(terms, {name: sorted(logged) for name, logged in terms.items()})


if __name__ == "__main__":
    harness.main()
