// What a waiting call and the status say of locks. A busy lock is no finding.
#include "tests/virtual/mesh/busy_locks.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

TEST_F(BusyLocks, ACallOverHttpIsToldWhileTheLockIsHeld) {
    for (const Id host : {Id{1}, workers[0]}) {
        const SessionId holder = call(3, "db");
        mesh.elapse_until(acts(holder));
        mesh.elapse(200ms);
        const SessionId first = call(host, "db");
        const SessionId second = call(host, "db");
        const SessionId of_run = mesh.campaign(host, {.election = "db", .priority = 1, .is_lock = true});
        mesh.elapse(20ms);
        EXPECT_THAT(causes_of(first), testing::ElementsAre("held"));
        mesh.resign(holder);
        mesh.elapse_until(acts(first));
        EXPECT_THAT(causes_of(holder), testing::IsEmpty());
        EXPECT_THAT(causes_of(first), testing::ElementsAre("held", "not_leading"));
        EXPECT_THAT(causes_of(second), testing::ElementsAre("held"));
        EXPECT_THAT(causes_of(of_run), testing::IsEmpty());
        for (const SessionId each : {of_run, second, first}) mesh.resign(each);
        mesh.elapse(1s);
    }
}

TEST_F(BusyLocks, TheirOrdinaryLifeIsNoFindingAndFailsNoForecast) {
    add_takers(voters, 1, "on-voters");
    add_takers(workers, 1, "on-workers");
    add_takers({1}, 1, "alone");
    for (int look = 0; look < 150; ++look) {
        if (look % 10 == 0) call(look % 20 == 0 ? Id{2} : workers[1], "new" + std::to_string(look));
        take_turns(1ms);
        for (const Id voter : voters) ASSERT_TRUE(passes_forecast(voter)) << look;
        const ElectionStatus alone = mesh.election(1, "alone");
        ASSERT_FALSE(alone.sessions > 0 && mesh.status(1).is_idle(alone)) << look;
        for (const Id host : mesh.nodes()) ASSERT_THAT(codes_on(host), testing::IsEmpty()) << look;
    }
}

TEST_F(BusyLocks, AVoterThatDoesNotHearTheHolderLearnsFromTheOthersThatItIsALock) {
    mesh.cut(3, workers[0]);
    mesh.elapse_until(acts(call(workers[0], "db")));
    mesh.elapse(100ms);
    EXPECT_TRUE(mesh.election(3, "db").is_lock);
}

TEST_F(BusyLocks, OneWhoseHolderHasHungUpFailsNoForecastUntilItsDeadline) {
    const SessionId holder = call(1, "db");
    mesh.elapse_until(acts(holder));
    mesh.hang_up(holder);
    mesh.elapse(100ms);
    ASSERT_EQ(mesh.election(2, "db").leader, NodeId{1});
    for (const Id voter : voters) EXPECT_TRUE(passes_forecast(voter));
}

TEST_F(BusyLocks, ALackOfALeaderIsReportedAfterFourSecondsAndForAServiceAtOnce) {
    mesh.elapse_until(is_answered(mesh.drain(3, 1h)));
    const SessionId earlier = call(2, "db");
    mesh.elapse_until(acts(earlier));
    mesh.resign(earlier);
    mesh.elapse(1min);
    const SessionId waiter = mesh.campaign(3, {.election = "db", .priority = 1});
    mesh.elapse(3900ms);
    for (const Id voter : voters) EXPECT_THAT(codes_on(voter), testing::Not(testing::Contains("no_candidate")));
    EXPECT_TRUE(passes_forecast(1));
    mesh.elapse(200ms);
    for (const Id voter : voters) EXPECT_THAT(codes_on(voter), testing::Contains("no_candidate"));
    EXPECT_FALSE(passes_forecast(1));

    mesh.resign(waiter);
    mesh.campaign(3, {.election = "mail", .is_service = true});
    mesh.elapse(200ms);
    EXPECT_THAT(codes_on(3), testing::Contains("no_candidate"));
    EXPECT_FALSE(passes_forecast(3));
}

TEST_F(BusyLocks, TheFourSecondsWithoutALeaderBeginAfterADrain) {
    mesh.elapse_until(is_answered(mesh.drain(3, 1h)));
    const SessionId waiter = run(3, "db");
    mesh.elapse(10s);
    mesh.undrain(3);
    for (const TrueTime end = mesh.now() + 2s; !mesh.acts(waiter); mesh.elapse(100us)) {
        ASSERT_LT(mesh.now(), end);
        ASSERT_TRUE(passes_forecast(3));
    }
}

TEST_F(BusyLocks, ALostMajorityIsReportedAtOnce) {
    mesh.kill(2);
    mesh.kill(3);
    call(1, "db");
    mesh.elapse(500ms);
    EXPECT_THAT(codes_on(1), testing::Contains("no_majority"));
    EXPECT_FALSE(passes_forecast(1));
}

}  // namespace
}  // namespace bellwether::tests
