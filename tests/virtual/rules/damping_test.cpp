// docs/internals/rules.md 11.9, 11.13 and 11.14: waits are for nodes that fail.
#include <gtest/gtest.h>

#include "protocol/election/session.hpp"
#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// Two hosts and a witness.
struct Damping : testing::Test {
    Damping() { cluster.elapse_until(all_follow(3)); }

    // Afterwards 2 leads, and 3 is well and has to wait for more than 10 s.
    void let_the_best_fail() {
        for (int i = 0; i < 4; ++i) {
            cluster.elapse_until(all_follow(3), 1min);
            cluster.isolate(3);
            cluster.elapse_until(leads(2));
            cluster.heal();
        }
        cluster.elapse_without(leads(3), 3s);
    }

    Cluster cluster{{.priorities = {{1, 0}}}};
};

TEST_F(Damping, AnOrderlyStopAddsNoWait) {
    for (int i = 0; i < 6; ++i) {
        cluster.shutdown(3);
        cluster.elapse(500ms);
        cluster.start(3);
        cluster.elapse_until(all_follow(3), 2600ms);
    }
}

TEST_F(Damping, NeitherDoesADrainOrAStepDown) {
    for (int i = 0; i < 8; ++i) {
        i < 4 ? cluster.drain(3, 200ms) : cluster.stepdown(3, 200ms);
        cluster.elapse_until(all_follow(2));
        cluster.elapse_until(all_follow(3), 2600ms);
    }
}

TEST(DampingOfProcesses, AnOrderlyStopAddsNoWaitButAFailureDoes) {
    for (const bool is_stopped : {true, false}) {
        Cluster cluster{{.election = {.candidate = Candidacy::session}}};
        cluster.campaign(2);
        for (int i = 0; i < 4; ++i) {
            const SessionId best = cluster.campaign(3);
            cluster.elapse_until(all_follow(3), 1min);
            cluster.resign(best, {.exit_status = is_stopped ? 143 : 1});
            cluster.elapse_until(all_follow(2));
        }
        cluster.campaign(3);
        cluster.elapse(2600ms);
        EXPECT_EQ(cluster.election(1).leader, is_stopped ? NodeId{3} : NodeId{2});
    }
}

TEST(DampingOfProcesses, TheCleanStopOfAProcessThatWaitsEndsTheWaitsOfItsHost) {
    for (const bool is_stopped : {true, false}) {
        Cluster cluster{{.election = {.candidate = Candidacy::session}}};
        cluster.campaign(2);
        for (int i = 0; i < 4; ++i) {
            const SessionId best = cluster.campaign(3);
            cluster.elapse_until(all_follow(3), 1min);
            cluster.resign(best, {.exit_status = 1});
            cluster.elapse_until(all_follow(2));
        }
        const SessionId waiting = cluster.campaign(3);
        cluster.elapse(1s);
        cluster.resign(waiting, {.exit_status = is_stopped ? 143 : 0});
        cluster.campaign(3);
        cluster.elapse(2600ms);
        EXPECT_EQ(cluster.election(1).leader, is_stopped ? NodeId{3} : NodeId{2});
    }
}

TEST(ASessionThatStandsBack, DoesSoUntilItAsksForAnotherPriority) {
    Sessions sessions;
    sessions.join({.id = {1}, .priority = {1}, .stands_back = true});
    sessions.hear({1}, Time{1s});
    EXPECT_TRUE(sessions.front()->stands_back);
    sessions.hear({1}, Time{2s}, {}, Priority{50});
    EXPECT_FALSE(sessions.front()->stands_back);
    EXPECT_EQ(sessions.front()->priority, Priority{50});
}

TEST_F(Damping, ASickLeaderIsRelievedByANodeThatHasToWait) {
    let_the_best_fail();
    cluster.check(2, Health::fails);
    cluster.elapse_until(all_follow(3), 100ms);
}

TEST_F(Damping, SoIsADrainedOne) {
    let_the_best_fail();
    cluster.drain(2);
    cluster.elapse_until(all_follow(3), 100ms);
}

TEST_F(Damping, ThePauseAfterAFailedHandOverHoldsBackASickLeaderToo) {
    cluster.stall_disk(2);
    cluster.check(3, Health::fails);
    cluster.elapse(10s);
    EXPECT_EQ(cluster.decisions(Rule::handover_prepare), 2U) << "at once, and after 4 s";
}

TEST_F(Damping, EveryNodeShowsTheWaitAndATransferEndsIt) {
    let_the_best_fail();
    for (const Id node : cluster.nodes()) {
        EXPECT_EQ(cluster.election(node).waiting_node, NodeId{3});
        EXPECT_EQ(cluster.election(node).preemption_wait, 13s);
    }
    cluster.transfer(1, 3);
    cluster.elapse_until(all_follow(3), 100ms);
    EXPECT_EQ(cluster.election(1).waiting_node, nobody);
}

}  // namespace
}  // namespace bellwether::tests
