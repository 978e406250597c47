"""The rows of the drill that start hundreds of processes."""

import time

import harness
from system.drill.consumers import REQUIRED, by_package, by_run
from system.drill.shards_test import OUTPUT, SET
from system.drill.table import fault


def outage(consumers):
    consumers.stop_database()
    time.sleep(5)
    consumers.start_database()
    consumers.until_even()
    consumers.assert_harmed_only(range(64))
    assert len(consumers.restarts()) == 64, "the outage has not struck each shard"
    yield


class Outages(harness.TestCase):
    @fault("job_failed", "orders.* failed .*status 1", *OUTPUT, shards=by_run(64), **SET)
    def test_the_database_is_away_under_run(stage, a, b, c):
        yield from outage(stage.consumers)


class OutagesOfPackages(harness.TestCase):
    @fault("job_failed", "64 shards of orders failed", *OUTPUT, may_heal=True, shards=by_package(64), **SET)
    def test_the_database_is_away(stage, a, b, c):
        yield from outage(stage.consumers)


class Limits(harness.TestCase):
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


class Room(harness.TestCase):
    @fault("table_without_room", 'the table of "mailer" is not in effect on a', "stop a service", "Misconfigured",
           besides="large_heartbeat", nodes="a", work="",
           config="".join(f'\n[elections.filler-{n}]\ncandidate = "session"' for n in range(1022)))
    def test_a_reload_finds_none_for_its_table(stage, a):
        service = stage.mesh.job("last").run_on(a)
        service.working()
        said = a.reload(stage.mesh.file() + '\n[elections.mailer]\ncandidate = "session"\n')
        assert "not in effect until there is room: elections.mailer" in said and "in effect now" not in said, said
        assert "not in effect until there is room" in a.cli("reload").text
        yield
        service.runs["a"].stop()
        harness.until(lambda: a.election("mailer").get("declared"), "the table takes effect by itself")
        a.kill()
        a.start()


if __name__ == "__main__":
    harness.main()
