"""Lets Prometheus's own promtool judge what three daemons answer to /metrics, and the alerts that are shipped."""

import json
import re

import harness
from harness import ROOT, until
from system.drill.prometheus import firings, scrape

ALERTS = ROOT / "configs/alerts.yml"


def until_sample(node, sample):
    """Returns the first answer that has this line."""
    return until(lambda: f"\n{sample}\n" in (text := node.http("/metrics").text) and text, f"{node} says {sample}")


class Metrics(harness.TestCase):
    def setUp(self):
        harness.need("promtool")

    def try_alerts(self, series, expectation):
        rules = self.folder() / "rules.yml"
        rules.write_text(json.dumps({"rule_files": [str(ALERTS)], "tests": [
            {"interval": "1m", "input_series": series, "promql_expr_test": [expectation]}]}))
        harness.run("promtool", "test", "rules", rules)

    def test_all_that_a_mesh_says_is_good_style(self):
        mesh = self.mesh("a b c", workers=8)
        a, b, c = mesh
        until_sample(a, 'bellwether_is_leader{election="default"} 1')
        until_sample(b, "bellwether_survivable_failures 1")
        worker = mesh.worker("w")
        worker.start()
        of_worker = until_sample(worker, "bellwether_ready 1")
        until_sample(c, "bellwether_workers 1")
        a.kill()
        until_sample(c, 'bellwether_leader_changes_total{election="default",reason="elected"} 1')
        text = until_sample(c, 'bellwether_leader_info{election="default",leader="b"} 1')
        for each in (text, of_worker):
            self.assertEqual(harness.run("promtool", "check", "metrics", input=each).text, "")

        said = set(re.findall(r"^# TYPE (\w+)", text + of_worker, re.MULTILINE))
        watched = set(re.findall(r"bellwether_\w+", ALERTS.read_text()))
        self.assertLessEqual({re.sub("_(sum|count)$", "", name) for name in watched}, said)
        explained = set(re.findall(r"`(bellwether_\w+)", (ROOT / "docs/alerts.md").read_text()))
        self.assertEqual(said, explained, "docs/alerts.md lists them")

    def test_an_alert_fires_on_what_nodes_say_that_may_not_lead(self):
        a, b, c = self.mesh("a b c", '[elections.idle]\ncandidate = "session"', lease=3)
        b.cli("drain")
        c.cli("drain")
        a.kill()
        series = []
        for node in (b, c):
            text = until_sample(node, 'bellwether_finding{code="no_candidate",severity="critical"} 1')
            series += [{"series": f'{name}{{job="demo",instance="{node}",{labels}}}', "values": f"{value}+0x10"}
                       for name, labels, value in re.findall(r"(?m)^(\w+)(?:{(.*)})? (\d+)$", text)]
        firing = {"expr": 'group by (alertname, election) (ALERTS{severity="critical", alertstate="firing"})',
                  "eval_time": "5m",
                  "exp_samples": [{"labels": '{alertname="BellwetherNoLeader", election="default"}', "value": 1}]}
        self.try_alerts(series, firing)

    def test_holders_that_take_turns_are_not_two_leaders_but_two_meshes_are(self):
        mesh = self.mesh("a b c", workers=2)
        holders = [mesh["a"], mesh["b"], mesh.worker("one"), mesh.worker("two")]
        for worker in holders[2:]:
            worker.start()

        def scrape_while_it_holds(host):
            holder = host.spawn("bellwether", "run", "--election", "sync", "--lock", "--", "sh", "-c",
                                "until rm done 2>/dev/null; do sleep 0.05; done")
            until_sample(host, 'bellwether_is_leader{election="sync"} 1')
            samples = scrape([host])
            (host.home / "done").touch()
            self.assertEqual(holder.wait(), 0)
            until_sample(host, 'bellwether_is_leader{election="sync"} 0')
            return samples

        rounds = [{series: value for host in holders for series, value in scrape_while_it_holds(host).items()}
                  for _ in range(7)]
        for seconds in (60, 120):
            self.assertNotIn("BellwetherTwoLeaders", firings(rounds, seconds, 60))
        self.assertIn("BellwetherTwoLeaders", firings([rounds[0]] * 7, 60, 60))
        self.assertIn("BellwetherTwoLeaders", firings([*rounds, *[rounds[-1]] * 10], 60, 60), "10 minutes at most")

    def test_each_finding_fires_the_alert_of_its_row(self):
        rows = re.findall(r'{"(\w+)", +Severity::(\w+), +"(\w*)"}', (ROOT / "protocol/findings/codes.hpp").read_text())
        page = (ROOT / "docs/findings.md").read_text()
        documented = {(code, part.split("`")[1]) for part in page.split("\n## ")[1:] if part.startswith("`")
                      for code in re.findall(r"(?m)^\| `(\w+)` \|", part)}
        self.assertEqual(documented, {(code, severity) for code, severity, _ in rows})
        rules = dict(re.findall(r"(?s)- alert: Bellwether(\w+)(.*?)annotations:", ALERTS.read_text()))
        self.assertEqual(set(re.findall(r"`Bellwether(\w+)`", page)), set(rules), "the page explains each alert")
        self.assertLessEqual(set("|".join(re.findall(r'code=~?"([\w|]+)"', ALERTS.read_text())).split("|")),
                             {code for code, _, _ in rows})
        series = [{"series": f'bellwether_finding{{job="{code}",code="{code}",severity="{severity}"}}',
                   "values": "1x20"} for code, severity, _ in rows]
        # The other alerts read the numbers behind a finding, which daemons of all versions have.
        expected = [{"labels": f'{{job="{code}",alertname="Bellwether{alert}"}}', "value": 1}
                    for code, _, alert in rows if alert and "bellwether_finding" in rules[alert]]
        self.try_alerts(series, {"expr": 'group by (job, alertname) (ALERTS{alertstate="firing"})', "eval_time": "20m",
                                 "exp_samples": expected})

    def test_the_alerts_hold_with_a_scrape_every_two_minutes(self):
        def fired(**values):
            """Each argument has the values of one series, which `series` names. None is a scrape without it."""
            scrapes = [{f'bellwether_{series[name]}job="demo"}}': str(value)
                        for name, value in zip(values, row) if value is not None} for row in zip(*values.values())]
            return firings(scrapes, seconds_apart=120, look_every=30)

        series = {"failed": 'finding{code="job_failed",severity="warning",',
                  "stopped": 'finding{code="job_died",severity="critical",',
                  "leads": 'is_leader{election="x",', "lacks": 'lacks_leader{election="x",',
                  "changes": 'leader_changes_total{election="x",reason="elected",',
                  "pauses": "loop_long_pauses_total{", "alarms": "clock_alarms_total{",
                  "seconds": "commit_seconds_sum{", "commits": "commit_seconds_count{"}
        self.assertEqual(fired(failed=[1, 1, 1, None, 1, 1]), ["BellwetherWorkInterrupted"])
        lasting = fired(stopped=[1] * 12, leads=[0] * 12, lacks=[1] * 12, changes=range(12), pauses=range(12),
                        alarms=range(12), seconds=range(12), commits=range(12))
        self.assertEqual([name.removeprefix("Bellwether") for name in lasting],
                         ["ClockOutOfBounds", "HostPauses", "LeaderKeepsChanging", "NoLeader", "SlowDisk",
                          "WorkInterrupted", "WorkStopped"])

    def test_each_alert_fires_when_it_should(self):
        harness.run("promtool", "check", "rules", ALERTS)
        for name in ("alerts_test.yml", "alerts_of_a_day_test.yml"):
            harness.run("promtool", "test", "rules", ROOT / "tests/integration" / name)


if __name__ == "__main__":
    harness.main()
