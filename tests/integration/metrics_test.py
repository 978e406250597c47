"""Lets Prometheus's own promtool judge what three daemons answer to /metrics, and the alerts that are shipped."""

import json
import re

import harness
from harness import ROOT, until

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
        mesh = self.mesh("a b c")
        a, b, c = mesh
        until_sample(a, 'bellwether_is_leader{election="default"} 1')
        until_sample(b, "bellwether_survivable_failures 1")
        a.kill()
        until_sample(c, 'bellwether_leader_changes_total{election="default",reason="elected"} 1')
        text = until_sample(c, 'bellwether_leader_info{election="default",leader="b"} 1')
        self.assertEqual(harness.run("promtool", "check", "metrics", input=text).text, "")

        said = set(re.findall(r"^# TYPE (\w+)", text, re.MULTILINE))
        watched = set(re.findall(r"bellwether_\w+", ALERTS.read_text()))
        self.assertLessEqual({re.sub("_(sum|count)$", "", name) for name in watched}, said)
        explained = set(re.findall(r"`(bellwether_\w+)", (ROOT / "docs/http.md").read_text()))
        self.assertEqual(said, explained, "docs/http.md lists them")

    def test_an_alert_fires_on_what_nodes_say_that_may_not_lead(self):
        a, b, c = self.mesh("a b c", '[elections.idle]\ncandidate = "session"')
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

    def test_each_warning_has_an_alert_or_a_reason(self):
        page = (ROOT / "docs/findings.md").read_text()
        codes = set(re.findall(r"(?m)^\| `(\w+)` \|", page[:page.index("## `info`")]))
        excused = set(", ".join(re.findall(r"(?m)^#   ([\w, ]+): \S", ALERTS.read_text())).split(", "))
        self.assertLessEqual(excused, codes)
        series = [{"series": f'bellwether_finding{{job="{code}",code="{code}",severity="warning"}}', "values": "1x20"}
                  for code in codes]
        firing = {"expr": 'group by (job) (ALERTS{alertstate="firing"})', "eval_time": "20m",
                  "exp_samples": [{"labels": f'{{job="{code}"}}', "value": 1} for code in codes - excused]}
        self.try_alerts(series, firing)

    def test_each_alert_fires_when_it_should(self):
        harness.run("promtool", "check", "rules", ALERTS)
        harness.run("promtool", "test", "rules", ROOT / "tests/integration/alerts_test.yml")


if __name__ == "__main__":
    harness.main()
