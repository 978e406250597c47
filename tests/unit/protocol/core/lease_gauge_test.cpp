#include "protocol/core/lease_gauge.hpp"

#include <gtest/gtest.h>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {
namespace {

class TheLeaseGauge : public ::testing::Test {
protected:
    TheLeaseGauge() {
        cluster.elapse_until(all_follow(3));
        cluster.elapse(1s);
    }

    void isolate_for(Id isolated, Duration span) {
        cluster.isolate(isolated);
        cluster.elapse(span);
        cluster.heal();
        cluster.elapse(1s);
    }
    [[nodiscard]] Duration used() const { return cluster.status(3).lease_use.used.value_or(Duration{}); }
    [[nodiscard]] Duration paused() const { return cluster.status(3).lease_use.paused; }

    Cluster cluster;
};

TEST_F(TheLeaseGauge, ShowsOneHeartbeatWhileAMajorityAnswers) {
    isolate_for(1, 1s);
    EXPECT_GE(used(), 50ms);
    EXPECT_LT(used(), 100ms);
    EXPECT_FALSE(cluster.status(1).lease_use.used) << "it has not led";
}

TEST_F(TheLeaseGauge, MeasuresAnOutageBeyondTheEndOfTheLease) {
    isolate_for(3, 700ms);
    EXPECT_GE(used(), 700ms);
    EXPECT_LT(used(), 900ms);
    EXPECT_EQ(paused(), 0ms);
}

TEST_F(TheLeaseGauge, TellsAPauseFromAnOutage) {
    cluster.pause(3);
    cluster.elapse(500ms);
    cluster.resume(3);
    cluster.elapse(1s);
    EXPECT_GE(used(), 500ms);
    EXPECT_GE(paused(), 450ms);
    cluster.elapse_until(all_follow(3));
    cluster.elapse(1s);
    isolate_for(3, 900ms);
    EXPECT_GE(used(), 900ms);
    EXPECT_EQ(paused(), 0ms);
}

TEST_F(TheLeaseGauge, LeavesOutALongPartition) {
    isolate_for(3, 5s);
    EXPECT_LT(used(), 200ms);
}

TEST_F(TheLeaseGauge, LeavesOutARestartOfTheOtherVoters) {
    cluster.kill(1);
    cluster.kill(2);
    cluster.elapse(1s);
    cluster.start(1);
    cluster.elapse(2s);
    EXPECT_LT(used(), 200ms);
}

TEST(ALeaseReading, GivesWayToTheNextWorstAfterAnHour) {
    protocol::LeaseGauge gauge;
    const auto wait = [&](protocol::Time begin, Duration span) {
        gauge.lead(begin, begin + span, 1s);
        gauge.renew(begin + span, begin + span, 4s);
    };
    const protocol::Time start{1h};
    wait(start, 900ms);
    wait(start + 30min, 400ms);
    EXPECT_EQ(gauge.worst(start + 59min).used, 900ms);
    EXPECT_EQ(gauge.worst(start + 61min).used, 400ms);
    EXPECT_FALSE(gauge.worst(start + 91min).used);
}

}  // namespace
}  // namespace bellwether::tests
