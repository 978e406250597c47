"""Rows of the drill: a fault in a set of shards fires at most two alerts, once each, and restarts no other shard."""

import harness
from harness import until
from system.drill.consumers import REPORTING_SCRIPT, REQUIRED, by_package, by_run
from system.drill.table import fault

SET = {"config": REQUIRED, "work": "", "lease": 5}
OUTPUT = ("the output of the work", "WorkInterrupted")
STUCK = ("job_failed", '"orders-3" .*was stuck', "find out on . what it waits for", "WorkInterrupted")


def hang(consumers):
    (consumers.folder / "hang-3").touch()
    until(lambda: consumers.restarts()[3], "the shard works again")
    yield
    consumers.assert_harmed_only([3])


class PoisonedShards(harness.TestCase):
    @fault("job_failed", '"orders-7" .*failed .*status 3', *OUTPUT, "critical", why="status 3", election="orders-7",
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


class HungShards(harness.TestCase):
    @fault(*STUCK, shards=by_run(12, "--stuck-after", "15s", script=REPORTING_SCRIPT), **SET)
    def test_a_command_hangs(stage, a, b, c):
        yield from hang(stage.consumers)
        stage.consumers.until_even()

    @fault(*STUCK, why="was stuck", election="orders-3", shards=by_package(12, 10), **SET)
    def test_a_function_hangs(stage, a, b, c):
        yield from hang(stage.consumers)
        stage.consumers.restart(stage.mesh[stage.consumers.owners_before[3]])  # Only this ends the function.
        stage.consumers.until_even()


class BadReleases(harness.TestCase):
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


if __name__ == "__main__":
    harness.main()
