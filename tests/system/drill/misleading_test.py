"""Rows of the drill: faults of which a plausible sentence would be false, or a plausible remedy would do harm."""

import signal

import harness
from harness import holds, until
from system.drill.stage import PERIOD
from system.drill.stakes import restart_as_told
from system.drill.table import fault, page_findings, quoted

ORDERS = '[elections.orders]\ncandidate = "session"\n'


def run_shards(*nodes, name="orders"):
    """Each shard notes its start in the file `started`."""
    return [node.spawn("bellwether", "run", "--election", name, "--shards", "3", "--restart", "--", "sh", "-c",
                       "echo $BELLWETHER_SHARD >>../started; exec sleep 3600") for node in nodes]


def until_all_shards_work(stage):
    until(lambda: stage.mesh["b"].cli("status", "--election", "orders", status=None).status == 0, "all have an owner")
    started = stage.mesh.folder / "started"
    until(lambda: started.exists() and set(started.read_text().split()) == {"0", "1", "2"}, "all have started")


def owners(node):
    return {owner for shards in node.status()["shard_sets"] for owner in shards["owners"]}


def codes(node):
    return {each["code"] for each in page_findings(node)}


def lost_without_successor(node):
    return [each["elections"] for each in page_findings(node)
            if each["code"] == "lease_lost" and "took over" not in each["sentence"]]


class Names(harness.TestCase):
    @fault("name_misspelt", "c runs order, while a and b run orders", "change the name to orders on c", "Misconfigured",
           config=ORDERS, work="")
    def test_one_host_misspells_a_set(stage, a, b, c):
        run_shards(a, b)
        (misspelt,) = run_shards(c, name="order")
        yield
        assert "no_successor" not in codes(b)
        misspelt.stop()
        run_shards(c)

    @fault("shard_name_taken", "shard 2 of orders has no worker: a process on a that is no shard leads orders-2",
           "give that process another election", "WorkStopped", "critical", work="",
           config=ORDERS + "preempt = false")
    def test_a_service_has_the_name_of_a_shard(stage, a, b, c):
        plain = stage.mesh.job("orders-2").run_on(a)
        plain.working()
        run_shards(a, b, c)
        yield
        b.cli("status", "--election", "orders", status=3)
        plain.runs["a"].stop()
        until_all_shards_work(stage)

    @fault("shard_name_taken", "a service on c does not start, because a shard has its name: orders-2",
           "give that service another election", "WorkStopped", "critical", work="")
    def test_a_shard_has_the_name_of_a_service(stage, a, b, c):
        run_shards(a, b, c)
        until_all_shards_work(stage)
        plain = stage.mesh.job("orders-2").run_on(c)
        yield
        plain.runs["c"].stop()
        stage.mesh.job("reports").run_on(a, b, c).working()

    @fault("shard_name_taken", r"shard 1 of orders has no worker: the table \[elections.orders-1\]",
           'write candidate = "session" .* one host at a time.* restart the service last', "WorkStopped",
           "critical", config="[elections.orders-1]\npriority = { b = 100 }\n", work="", busy="c")
    def test_the_table_of_a_shard_lacks_its_candidate(stage, a, b, c):
        runs = run_shards(a, b, c)
        commands = yield
        b.cli("leader", "--election", "orders-0", "--wait", "1m")
        assert [run.poll() for run in runs] == [None] * 3, "the other shards are worked"
        stage.mesh.config += 'candidate = "session"\n'
        stage.mesh.give(stage.mesh.file())
        restart_as_told(stage, commands, a, b)
        assert "Maintenance of a host" in c.cli("drain", status=1).text  # No other node may lead orders-1 now.
        stage.stakes.wait_with(c, "bellwether pause long")
        c.restart()
        a.cli("resume", "long")
        for node, run in zip(stage.mesh, runs):
            run.stop()
            run_shards(node)
        until_all_shards_work(stage)


class ScheduledJobs(harness.TestCase):
    @fault("job_overdue", 'the job "bills" is overdue', rf"--once-per {PERIOD}s --slot \S+ -- COMMAND", "JobOverdue",
           work="", config=f'[elections.bills]\ncandidate = "session"\noverdue_after = "{5 * PERIOD}s"')
    def test_cron_dies_after_a_success(stage, a, b, c):
        stage.install("bill", "echo $BELLWETHER_SLOT >>../billed")
        a.cli("run", "--election", "bills", "--once-per", f"{PERIOD}s", "--", "./bill")
        b.run(*quoted((yield), "bellwether run").replace("COMMAND", "./bill").split())
        first, second = map(int, (stage.mesh.folder / "billed").read_text().split())
        assert second >= first + 4 * PERIOD, "the remedy runs the last slot that is over"

    @fault("lease_lost", "the leader of .*orders.* lost its lease .*took over from a",
           "repair the network", "WorkInterrupted", asked="b c", follows="a has been silent", work="service", lan=True)
    def test_a_host_dies_during_a_run(stage, a, b, c):
        run_shards(a, b, c)
        until_all_shards_work(stage)
        until(lambda: "a" in owners(b), "a has its share")
        a.spawn("bellwether", "run", "--election", "nightly", "--once-per", "1d", "--", "sleep", "3600")
        until(lambda: [job["result"] for job in b.status()["jobs"]] == ["running"], "the job runs")
        a.unplug()
        until(lambda: lost_without_successor(b), "b misses the job")
        yield
        assert lost_without_successor(b) == [["nightly"]], page_findings(b)
        a.plug()
        until(lambda: b.cli("run", "--election", "nightly", "--once-per", "1d", "--again", "--", "true",
                            status=None).status == 0, "the job is repeated")

    @fault("node_silent", "c has been silent", "no firewall closes its two ports", "LinkDown", asked="a b", work="",
           lan=True)
    def test_a_host_that_is_not_heard_sees_a_run_end(stage, a, b, c):
        c.block("heartbeat")
        c.block("vote")
        yield
        run = a.spawn("bellwether", "run", "--election", "nightly", "--once-per", "1d", "--", "sh", "-c",
                      "until [ -e done ]; do sleep 0.1; done")
        until(lambda: [job["result"] for job in c.status()["jobs"]] == ["running"], "c knows of the run")
        (a.home / "done").touch()
        assert run.wait() == 0
        holds(lambda: "last_run_failed" not in codes(c), "c calls no run lost", 3)
        c.unblock("heartbeat")
        c.unblock("vote")


class WhatIsNoFault(harness.TestCase):
    @fault(cause="a leads", work="")
    def test_jobs_end_well_while_their_daemon_is_paused(stage, a, b, c):
        for election in ("j1", "j2", "j3"):
            b.cli("run", "--election", election, "--", "sh", "-c", f"kill -STOP {b.daemon.pid}")
            b.signal(signal.SIGCONT)
            a.cli("run", "--election", election, "--", "true")
            stage.why(c, "the process that led through (a|b) has ended", election)
        holds(lambda: "job_died" not in codes(b) | codes(c), "no job has died", 2)
        yield

    @fault(cause="a leads", work="")
    def test_a_job_ends_while_a_move_waits_for_its_new_hosts(stage, a, b, c):
        before = a.file.read_text()
        stage.mesh.reload(stage.mesh.file("d e f", observers="a b c", top="established = true"))
        a.cli("run", "--election", "nightly", "--once-per", "1d", "--", "true")
        stage.why(a, "a ran nightly .*: succeeded", "nightly")
        assert a.cli("why", "--election", "nightly", "--json").json["planned"]
        assert "lease_lost" not in codes(a)
        stage.mesh.reload(before)
        yield

    @fault(cause="3 shards have an owner", work="")
    def test_the_work_is_handed_over_and_returns(stage, a, b, c):
        run_shards(a, b, c)
        until_all_shards_work(stage)
        until(lambda: owners(a) == owners(b) == {"a", "b", "c"}, "a and b see that each host has its share")
        drain = c.spawn("bellwether", "drain")
        while drain.poll() is None:
            found = a.findings() + b.findings()
            assert all(each["severity"] != "critical" for each in found), found
        assert " c has 0" in b.cli("status").text
        c.cli("undrain")
        stage.why(b, "c took over from [ab] .*: the shards are spread .* c gets its share", "orders")
        yield


class Revokes(harness.TestCase):
    @fault("revoke_ignored", r"a process on a does not stop .*the process \d+ that leads jobs on a did not stop",
           "end that process on a", "HostAtRisk", work="",
           config='[elections.jobs]\ncandidate = "session"\nhandover_timeout = "1s"')
    def test_a_process_ignores_them(stage, a, b, c):
        harness.need("curl")
        deaf = a.spawn("curl", "-sN", "-X", "POST", "--unix-socket", a.run_dir / "http.sock", "http://a/lead/jobs")
        stage.mesh.until_leads(a, "jobs")
        job = stage.mesh.job().run_on(b, c)
        until(lambda: len(a.election("jobs")["candidates"]) == 3, "b and c could take over")

        def is_refused(node, *words):
            said = node.cli(*words, status=1).text
            assert f"the process {deaf.pid} that leads jobs on a did not stop" in said, said

        is_refused(c, "transfer", "b", "--election", "jobs")
        is_refused(a, "drain")
        yield
        deaf.stop()
        job.working()


class SilentHolders(harness.TestCase):
    @fault("holder_silent", r"a process on a is blocked or frozen.*the process \d+ that leads stock on a",
           "end that process on a", "HostAtRisk", work="", config='[local]\nsession_timeout = "2s"')
    def test_a_process_is_frozen_under_a_lock(stage, a, b, c):
        harness.need("curl")
        frozen = a.spawn("curl", "-sN", "-X", "POST", "-H", "Stuck-After-Ms: never", "--unix-socket",
                         a.run_dir / "http.sock", "http://a/lead/stock?lock=1")
        until(lambda: "extended" in frozen.output(), "it has read its grant")
        frozen.send_signal(signal.SIGSTOP)
        yield
        frozen.kill()
        b.cli("run", "--election", "stock", "--lock", "--", "true")


class InnerLocks(harness.TestCase):
    @fault("inner_lock_waits", r'work on a may never get an inner lock.*holds "stock", and waits for "ledger"',
           "end that pause until it has finished", "HostAtRisk", work="")
    def test_the_inner_lock_of_a_holder_is_paused(stage, a, b, c):
        a.cli("pause", "--force", "ledger")
        holder = a.spawn("bellwether", "run", "--election", "stock", "--lock", "--",
                         "bellwether", "run", "--election", "ledger", "--lock", "--", "true")
        yield
        a.cli("resume", "ledger")
        assert holder.wait() == 0

    @fault("possible_deadlock", r'may be a deadlock of "stock".*on a holds "stock" and waits for that same lock',
           "end the process", "PossibleDeadlock", work="")
    def test_a_holder_waits_for_its_own_lock(stage, a, b, c):
        lock = "bellwether", "run", "--election", "stock", "--lock", "--wait", "2h", "--"
        holder = a.spawn(*lock, *lock, "true")
        until(lambda: "may be in a deadlock" in holder.output(), "the call logs its circle", 60)
        yield
        holder.stop()
        b.run(*lock, "true")


if __name__ == "__main__":
    harness.main()
