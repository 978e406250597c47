"""What happens with each row of the drill."""

import functools
import re
import shutil
from contextlib import closing, suppress
from dataclasses import dataclass, field, replace

from system.drill.prometheus import OF_A_BUSY_MACHINE, alerts_if_it_lasts, scrape
from system.drill.stage import Stage, eventually
from system.drill.stakes import commands_in

EXIT_STATUS = {"info": 0, "warning": 1, "critical": 2}
HEADLINES = ["is well", "is degraded", "(lacks a leader|is in danger|has work that is not done)"]
RISKY = r"\b(restart|delete)\b|--adopt-voters|--force"  # Such a remedy is followed while something is at stake.
FROM_THE_HISTORY = {"job_killed", "job_froze", "job_failed", "job_died", "grace_too_short", "cut_short", "lease_lost",
                    "leader_died"}
OF_A_PAUSED_HOST = "lease_tight"  # A note that is true whenever other tests hold a daemon up, and stays for an hour.


@dataclass(frozen=True)
class Row:
    code: str = ""  # Of the finding. Without one, there may be none.
    cause: str = ""  # A pattern for its sentence, and so for `status`, `status --check` and `forecast`.
    remedy: str = ""  # A pattern.
    alert: str | None = None  # Without "Bellwether". With None, no alert may fire.
    severity: str = "warning"  # Of the finding, and no other is worse.
    may_heal: bool = False  # If the work happens to fail only once, the finding is `info`, and no alert fires.
    why: str = ""  # A pattern for the first line of `why`.
    election: str = "default"  # That of which `why` is asked.
    asked: str = ""  # The nodes that can know, if not all that run.
    follows: str = ""  # A pattern for the finding that `status --check` gives instead, as it comes first.
    minutes: int = 20  # The alert fires within this time.
    besides: str = ""  # The code of a finding that the stage has also without a fault.
    busy: str = "a"  # The host on which a job runs while a risky remedy is followed.
    stage: dict = field(default_factory=dict)  # The arguments of Stage.


def fault(*columns, **named):
    """Makes a test of a row. Arguments that are no columns are those of Stage."""
    stage = {name: named.pop(name) for name in list(named) if name not in Row.__dataclass_fields__}
    row = Row(*columns, **named, stage=stage)

    def make_test(steps):
        def test(_):
            go_through(row, steps)
        test.row = row
        return test
    return make_test


def quoted(commands, start):
    return next(command for command in commands if command.startswith(start))


@functools.cache
def has_promtool():
    return shutil.which("promtool") or print("SKIPPED the alerts of these faults: promtool is not installed")


def page_findings(node):
    node.living_daemon()
    return node.http("/mesh").json["findings"]


def status_text(node, command="status"):
    """With each finding on one line, as in JSON."""
    return node.cli(command, status=None).text.replace(":\n  ", ": ")


def kinds(found):
    return {(finding["code"], finding["severity"]) for finding in found}


def status_agrees(node, row):
    """Asserts what each surface says, the cheap ones first. Returns the remedy."""
    found = page_findings(node)
    named = [each for each in found if each["code"] == row.code and re.search(row.cause, each["sentence"])]
    others = [each for each in found if each["code"] not in (row.besides, OF_A_PAUSED_HOST)]
    assert kinds(named) == {(row.code, row.severity)} if row.code else not others, f"{node} finds {found}"
    assert all(each["remedy"] for each in found if each["severity"] != "info"), found
    remedy = named[0]["remedy"] if named else ""
    assert re.search(row.remedy, remedy), f"the remedy is: {remedy}"

    samples = re.findall(r'(?m)^bellwether_finding{code="(\w+)",severity="(\w+)".*} 1$', node.http("/metrics").text)
    assert set(samples) == kinds(found), samples
    printed = node.findings()
    assert kinds(printed) == kinds(found), printed

    exit_status = EXIT_STATUS[row.severity] if row.code else 0
    text = status_text(node)
    assert re.match(f'the mesh "demo" {HEADLINES[exit_status]}', text) and re.search(row.cause, text), text
    causes = node.http("/mesh").json["causes"]
    assert text.count("\n- ") == len(causes) <= len(found) and all(each["remedy"] in text for each in causes), text
    assert not named or any(each["remedy"] in text for each in named), text
    line = node.cli("status", "--check", status=exit_status).text
    if exit_status:
        assert re.search(row.follows + r".*; \d+ more finding" if row.follows else row.cause, line), line
        assert re.search(row.cause, said := status_text(node, "forecast")), said
    return remedy


def why_agrees(node, row):
    """If the election has a leader, the change that `why` tells is the one to that leader."""
    if row.alert == "InDanger":  # `why` goes by the tokens, which cannot be trusted then.
        return
    token = (view := node.election(row.election)).get("leader") and view["token"]
    told = node.cli("why", "--election", row.election, "--json", status=None)
    assert not token or told.out and told.json["token"] == token, f"{node} has {token}, and `why` says: {told.text}"


def check_what_is_told(stage, row, before):
    """Returns the remedy."""
    if row.may_heal and (row.code, "info") in kinds(page_findings(stage.mesh["a"])):
        row = replace(row, severity="info", alert=None)
    remedies = []
    for node in stage.mesh.nodes(row.asked, stage.mesh.running()):
        remedies.append(eventually(lambda: status_agrees(node, row)))
        eventually(lambda: why_agrees(node, row))
        if row.why:
            stage.why(node, row.why, row.election)

    def alert_fires():
        alerts = alerts_if_it_lasts(scrape(stage.mesh.running()), before, row.minutes)
        assert f"Bellwether{row.alert}" in alerts if row.alert else alerts <= OF_A_BUSY_MACHINE, f"fired: {alerts}"

    if has_promtool():
        eventually(alert_fires)
    return remedies[0] if remedies else ""


def all_is_well(stage, row):
    """Returns a scrape of that state. What the history tells ends after five minutes, which pass at once here."""
    found = [each for node in stage.mesh.running() for each in page_findings(node)
             if each["severity"] != "info" or each["code"] == row.code]
    if found and all(each["code"] in FROM_THE_HISTORY for each in found):
        stage.let_minutes_pass(5)
    assert not found, f"all should be well: {found}"
    samples = scrape(stage.mesh.running())
    stage.mesh.running()[-1].cli("status", "--check")
    return samples


def go_through(row, steps):
    def no_alert_remains():
        samples = all_is_well(stage, row)
        alerts = has_promtool() and alerts_if_it_lasts(samples)
        assert not alerts, f"after the remedy, the alerts are {alerts}"

    stage = Stage(**row.stage)
    # What the row has made goes last, when no process uses it.
    with closing(steps(stage, *stage.mesh)) as running, closing(stage):
        try:
            stage.open()
            before = eventually(lambda: all_is_well(stage, row)) if stage.mesh.running() else None
            next(running)
            remedy = check_what_is_told(stage, row, before)
            if re.search(RISKY, remedy):
                if not stage.stakes.token:  # A row may do that before its fault.
                    stage.stakes.lay(stage.mesh[row.busy])
                stage.stakes.begin_job(stage.mesh[row.busy])
            with suppress(StopIteration):
                running.send(commands_in(remedy))
            stage.until_work_is_done()
            if stage.stakes.token:
                stage.stakes.judge()
            eventually(no_alert_remains)
        except AssertionError as failure:
            failure.add_note(stage.mesh.logs())
            raise
