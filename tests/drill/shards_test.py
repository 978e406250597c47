"""Rows of the drill: a fault in a set of shards fires at most two alerts, once each, and restarts no other shard."""

import time

import harness
from drill.consumers import REPORTING_SCRIPT, REQUIRED, by_package, by_run
from drill.table import Flood, Integration, fault
from harness import until

SET = {"config": REQUIRED, "work": "", "lease": 5}
OUTPUT = ("the output of the job", "WorkInterrupted")
STUCK = ("job_failed", "orders-3 .*was stuck", "find out on . what it waits for", "WorkInterrupted")


def outage(consumers):
    consumers.stop_database()
    time.sleep(5)
    consumers.start_database()
    consumers.until_even()
    consumers.assert_harmed_only(range(64))
    assert len(consumers.restarts()) == 64, "the outage has not struck each shard"
    yield


def hang(consumers):
    (consumers.folder / "hang-3").touch()
    until(lambda: consumers.restarts()[3], "the shard works again")
    yield
    consumers.assert_harmed_only([3])


class Outages(Flood):
    @fault("job_failed", "orders .*failed .*status 1", *OUTPUT, shards=by_run(64), **SET)
    def test_the_database_is_away_under_run(stage, a, b, c):
        yield from outage(stage.consumers)


class OutagesOfPackages(Flood):
    @fault("job_failed", "64 shards of orders failed", *OUTPUT, may_heal=True, shards=by_package(64), **SET)
    def test_the_database_is_away(stage, a, b, c):
        yield from outage(stage.consumers)


class PoisonedShards(Integration):
    @fault("job_failed", "orders-7 .*failed .*status 3", *OUTPUT, "critical", why="status 3", election="orders-7",
           shards=by_run(12), **SET)
    def test_one_crashes_on_each_host(stage, a, b, c):
        consumers = stage.consumers
        (poison := consumers.folder / "poison-7").touch()
        consumers.signal(7)
        until(lambda: consumers.restarts()[7] >= 9, "it has crashed again and again")
        yield
        consumers.assert_steady(20)
        poison.unlink()
        consumers.until_even()
        consumers.assert_harmed_only([7])


class HungShards(Integration):
    @fault(*STUCK, shards=by_run(12, "--stuck-after", "15s", script=REPORTING_SCRIPT), **SET)
    def test_a_command_hangs(stage, a, b, c):
        yield from hang(stage.consumers)
        stage.consumers.until_even()

    @fault(*STUCK, why="was stuck", election="orders-3", shards=by_package(12, 10), **SET)
    def test_a_function_hangs(stage, a, b, c):
        yield from hang(stage.consumers)
        stage.consumers.restart(stage.mesh[stage.consumers.owners_before[3]])  # Only this ends the function.
        stage.consumers.until_even()


class BadReleases(Integration):
    @fault("job_failed", "orders.* failed .*on c .*status 2", *OUTPUT, shards=by_run(12), **SET)
    def test_one_host_has_one(stage, a, b, c):
        consumers = stage.consumers
        (c.home / "bad-release").touch()
        consumers.restart(c)
        yield
        consumers.assert_steady(20)
        (c.home / "bad-release").unlink()
        consumers.restart(c)
        consumers.until_even()
        consumers.assert_harmed_only(shard for shard, owner in consumers.owners_before.items() if owner == "c")


class Limits(Flood):
    @fault(cause="a leads", besides="large_heartbeat", nodes="a", shards=by_run(4), work="", lease=10,
           config=REQUIRED + "".join(f'\n[elections.filler-{n}]\ncandidate = "session"' for n in range(1000)))
    def test_a_set_does_not_fit(stage, a):
        lines_before = a.log().count("\n")
        program = "import bellwether; bellwether.lead_shards('mail', 64, print)"
        for refused in (a.run(harness.PYTHON, "-c", program, status=1),
                        a.cli("run", "--election", "mail", "--shards", 64, "--restart", "--", "echo", status=125)):
            assert not refused.out and refused.err.count("1024") == 1, refused.text
        assert a.log().count("\n") - lines_before < 1000, "the set was tried again and again"
        yield
        stage.consumers.assert_harmed_only([])


if __name__ == "__main__":
    harness.main()
