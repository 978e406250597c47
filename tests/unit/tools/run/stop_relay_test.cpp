#include "tools/run/stop_relay.hpp"

#include <gtest/gtest.h>

#include <csignal>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

struct AStopRelay : testing::Test {
    using Deliveries = std::vector<StopRelay::Delivery>;

    Deliveries within(protocol::Duration span) {
        Deliveries all;
        for (now += span; relay.next_deadline() <= now;) {
            for (const auto delivery : relay.take_due(relay.next_deadline())) all.push_back(delivery);
        }
        return all;
    }

    const Deliveries one_sigterm{{SIGTERM, true}};
    protocol::Time now{1h};
    StopRelay relay{std::nullopt, 5s};
};

TEST_F(AStopRelay, PassesOnEachStopButTheSameSignalTwiceInAMomentOnce) {
    for (int stop = 0; stop < 2; ++stop) {
        relay.pass_on(now, SIGTERM);
        relay.pass_on(now + 1ms, SIGTERM);
        EXPECT_EQ(within(1s), one_sigterm);
    }
}

TEST_F(AStopRelay, TakesAHandOverAndASigtermForOneStop) {
    relay.stop(now, now + 5s);
    EXPECT_EQ(within(0s), one_sigterm);
    relay.pass_on(now, SIGTERM);
    relay.stop(now, now + 5s);
    EXPECT_EQ(within(1h), Deliveries{});
}

TEST_F(AStopRelay, NeverRepeatsWhatSystemdHasSentToAll) {
    relay.pass_on(now, SIGTERM);
    relay.hear(now + 5ms, SIGTERM, true);
    relay.stop(now + 10ms, now + 5s);
    EXPECT_EQ(within(1h), Deliveries{});
}

TEST_F(AStopRelay, RepeatsNoSignalAfterAStallOfTheHost) {
    relay.hear(now, SIGTERM, true);
    relay.pass_on(now, SIGTERM);
    EXPECT_EQ(relay.take_due(now + 4s), Deliveries{});
}

TEST_F(AStopRelay, SendsAfterTheGraceWhatAnotherSenderMayHaveSentToAll) {
    relay.hear(now, SIGTERM, false);
    relay.pass_on(now, SIGTERM);
    EXPECT_EQ(within(5s), Deliveries{});
    EXPECT_EQ(within(1s), one_sigterm);
}

TEST_F(AStopRelay, LeavesHalfOfTheTimeToASignalInDoubtIfAKillIsComing) {
    relay.hear(now, SIGTERM, false);
    relay.pass_on(now, SIGTERM);
    EXPECT_EQ(within(1s), Deliveries{});
    relay.stop(now, now + 4s);
    EXPECT_EQ(within(1999ms), Deliveries{});
    EXPECT_EQ(within(1ms), one_sigterm);
}

TEST_F(AStopRelay, ForgetsASignalThatOnlyTheGuardianHasReceived) {
    relay.hear(now, SIGTERM, true);
    EXPECT_EQ(within(3s), Deliveries{});
    relay.stop(now, now + 5s);
    EXPECT_EQ(within(0s), one_sigterm);
}

TEST_F(AStopRelay, SendsTheStopSignalToTheCommandAloneAndOthersAsTheyAre) {
    relay = {SIGQUIT, 5s};
    relay.hear(now, SIGTERM, false);
    relay.pass_on(now, SIGTERM);
    relay.pass_on(now, SIGINT);
    EXPECT_EQ(within(1s), (Deliveries{{SIGINT, true}, {SIGQUIT, false}}));
}

}  // namespace
}  // namespace bellwether::run
