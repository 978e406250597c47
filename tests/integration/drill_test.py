"""The drill: each fault of drill_faults.py strikes a mesh of its own, while that runs a service and a scheduled job.

`status --check` on another host must name the cause, and an alert must fire on the real metrics. After the remedy the
work must be done, and all hosts must be well. BELLWETHER_DRILL is a pattern for the names of the faults to try: `.`
chooses all. Without it, those with `in_ci` are tried.
"""

import os
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress

import hardware
import harness
from drill_faults import DRILL
from drill_further_faults import FURTHER
from lab.process import wait_for
from prometheus import OF_A_BUSY_MACHINE, alerts_if_it_lasts, scrape
from stage import Stage

AT_A_TIME = 4 * len(os.sched_getaffinity(0))
FROM_THE_HISTORY = {"job_killed", "job_froze", "job_failed", "job_died", "lease_lost", "leader_died"}


def eventually(check):
    """Calls it until it asserts nothing false, and returns its result. The mesh may still be on its way."""
    results, objections = [], []

    def passes():
        try:
            results.append(check())
        except (AssertionError, ConnectionError) as objection:  # A daemon drops a client that is too slow.
            objections.append(objection)
        return results

    if not wait_for(passes, harness.PATIENCE, pause=0.5):
        raise objections[-1]
    return results[0]


def findings(node):
    node.living_daemon()
    return node.http("/mesh").json["findings"]


def told(stage, fault, before):
    """Asserts what the operator is told, and returns the remedy."""
    asked, remedy = stage.mesh[fault.asked], ""
    if fault.code:
        found = findings(asked)
        named = [each for each in found if each["code"] == fault.code and re.search(fault.cause, each["sentence"])]
        assert named, f"{asked} finds {found}"
        remedy = named[0]["remedy"]
        assert re.search(fault.remedy, remedy), f"the remedy is: {remedy}"
        printed = asked.cli("status", "--verbose", status=None).text
        assert remedy in printed, printed
    samples = scrape(stage.mesh.running())
    check = asked.cli("status", "--check", status=None)
    assert check.status != 0 and re.search(fault.cause, check.text) if fault.is_named else check.status == 0, check.text
    alerts = alerts_if_it_lasts(samples, before, fault.alert_minutes)
    assert f"Bellwether{fault.alert}" in alerts if fault.alert else alerts <= OF_A_BUSY_MACHINE, alerts
    print(f"{fault.name}\n  {check.text}\n  > {remedy}\n  alerts: {sorted(alerts)}\n", end="", flush=True)
    return remedy


def all_is_well(stage, fault):
    """Returns a scrape of that state. What the history tells ends after five minutes, which pass at once here."""
    found = [each for node in stage.mesh for each in findings(node)
             if each["severity"] != "info" or each["code"] == fault.code]
    if found and all(each["code"] in FROM_THE_HISTORY for each in found):
        stage.let_minutes_pass(5)
    assert not found, found
    samples = scrape(stage.mesh)
    stage.mesh[fault.asked].cli("status", "--check")
    return samples


def go_through(fault):
    stage = Stage(fault.config)

    def no_alert():
        alerts = alerts_if_it_lasts(all_is_well(stage, fault))
        assert not alerts, f"after the remedy, the alerts are {alerts}"

    # What the row has made goes last, when no process uses it.
    with closing(fault.steps(stage, *stage.mesh)) as steps, closing(stage.mesh):
        try:
            stage.open(fault.job_has_run)
            stage.mesh.until_leads("a", "indexer")
            before = eventually(lambda: all_is_well(stage, fault))
            next(steps)
            remedy = eventually(lambda: told(stage, fault, before))
            with suppress(StopIteration):
                steps.send(re.findall("`(.*?)`", remedy))
            stage.until_work_is_done()
            eventually(no_alert)
        except AssertionError as failure:
            failure.add_note(stage.mesh.logs())
            raise


class _Drill(harness.TestCase):
    def go_through_all(self, table):
        harness.need("promtool", "nft")
        hardware.library()
        pattern = os.environ.get("BELLWETHER_DRILL")
        chosen = [fault for fault in table if (re.search(pattern, fault.name) if pattern else fault.in_ci)]
        if not chosen:
            self.skipTest(f"no fault of this table matches {pattern}")
        with ThreadPoolExecutor(AT_A_TIME) as pool:
            runs = [(fault, pool.submit(go_through, fault)) for fault in chosen]
        for fault, run in runs:
            with self.subTest(fault.name):
                run.result()


class Drill(_Drill):
    def test_each_fault_is_named_alerted_and_repaired(self):
        self.go_through_all(DRILL)

    def test_no_fault_that_stops_the_work_is_well_and_the_manual_has_the_count(self):
        named = [fault for fault in DRILL if fault.is_named]
        self.assertEqual([fault.name for fault in DRILL if fault.stops_work and fault not in named], [])
        self.assertGreaterEqual(len(named), 26)
        self.assertIn(f"{len(named)} of the {len(DRILL)} faults", (harness.ROOT / "docs/findings.md").read_text())


class FurtherFaults(_Drill):
    def test_each_fault_is_named_alerted_and_repaired(self):
        self.go_through_all(FURTHER)


if __name__ == "__main__":
    harness.main()
