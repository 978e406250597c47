// docs/internals/rules.md, "Preemption": a test a rule, in the order of the page, and 11.9 of it.
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <utility>

#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

std::vector<NodeId> asked(const Stage& stage) {
    std::vector<NodeId> heirs;
    for (const Send& send : stage.of<Send>()) {
        if (std::holds_alternative<Transfer>(send.message)) {
            heirs.push_back(send.to);
        }
    }
    return heirs;
}

// Node 2 of four leads; 3 and 4 outrank it and are not eligible, until a test lets them be.
struct Outranked {
    explicit Outranked(StageOptions options = {}) : stage{with_defaults(std::move(options))} {
        stage.peer(3).view.eligible = stage.peer(4).view.eligible = Eligible::no;
        stage.let_it_lead();
        stage.elapse(3s);
        stage.mark();
    }
    static StageOptions with_defaults(StageOptions options) {
        options.self = 2;
        options.nodes = 4;
        options.in_quarantine = true;
        return options;
    }
    Stage stage;
};

// "to the best-ranked eligible node it is linked to, if its priority is strictly higher [...] once that one has acked a
// heartbeat sent `preempt_delay` (2 s) or more after [...] it became eligible"
TEST(Preemption, TheLeaderHandsOverWhenABetterNodeWasEligibleForTheDelay) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(3).view.eligible = Eligible::yes;
    stage.peer(3).beat();
    stage.elapse(2s - 1ms);
    EXPECT_TRUE(asked(stage).empty());
    stage.elapse(2 * stage.heartbeat_interval());
    EXPECT_EQ(asked(stage), (std::vector<NodeId>{{3}}));
}

// "...after the link came up"
TEST(Preemption, TheDelayRunsFromWhenTheLinkCameUp) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(3).acks = false;
    stage.peer(3).view.eligible = Eligible::yes;
    stage.elapse(3s);
    ASSERT_TRUE(asked(stage).empty());
    stage.peer(3).acks = true;
    stage.elapse(2s);
    EXPECT_TRUE(asked(stage).empty());
    stage.elapse(3 * stage.heartbeat_interval());
    EXPECT_EQ(asked(stage), (std::vector<NodeId>{{3}}));
}

// "without a break since"
TEST(Preemption, ABreakBeginsTheDelayAnew) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(3).view.eligible = Eligible::yes;
    stage.elapse(1900ms);
    stage.peer(3).view.eligible = Eligible::no;
    stage.elapse(60ms);
    stage.peer(3).view.eligible = Eligible::yes;
    stage.elapse(2s);
    EXPECT_TRUE(asked(stage).empty());
    stage.elapse(3 * stage.heartbeat_interval());
    EXPECT_FALSE(asked(stage).empty());
}

// "(measured to the last two-way proof, not to now: a node that flaps just under the delay gets nothing...)"
TEST(Preemption, TheDelayIsMeasuredToTheLastTwoWayProof) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(3).view.eligible = Eligible::yes;
    stage.elapse(1850ms);
    stage.peer(3).stop();
    stage.elapse(280ms);
    EXPECT_TRUE(asked(stage).empty()) << "its link is still up, and it was last heard before the two seconds were over";
}

// "and to no other": "leadership does not climb rank by rank"
TEST(Preemption, OnlyTheBestIsHandedTo) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(3).view.eligible = Eligible::yes;
    stage.elapse(1500ms);
    stage.peer(4).view.eligible = Eligible::yes;
    stage.elapse(1s);
    EXPECT_TRUE(asked(stage).empty()) << "3 has been there for two seconds, but 4 is better";
    stage.elapse(1200ms);
    EXPECT_EQ(asked(stage), (std::vector<NodeId>{{4}}));
}

// "Only a strictly higher priority preempts; ids break ties in elections."
TEST(Preemption, AnEqualPriorityDoesNotPreempt) {
    StageOptions options;
    options.priorities = {{1, 7}, {2, 7}, {3, 7}, {4, 7}};
    Outranked outranked{options};
    outranked.stage.peer(3).view.eligible = outranked.stage.peer(4).view.eligible = Eligible::yes;
    outranked.stage.elapse(10s);
    EXPECT_TRUE(asked(outranked.stage).empty());
}

// "`preempt = true`; false = keep whoever leads"
TEST(Preemption, WithPreemptOffWhoeverLeadsIsKept) {
    StageOptions options;
    options.election.preempt = false;
    Outranked outranked{options};
    outranked.stage.peer(4).view.eligible = Eligible::yes;
    outranked.stage.elapse(10s);
    EXPECT_TRUE(asked(outranked.stage).empty());
}

// "A transfer is held as long: so long nobody preempts the chosen node"
TEST(Preemption, AHeldLeaderIsNotPreempted) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.command(CommandKind::transfer, 2, 10s);
    stage.peer(4).view.eligible = Eligible::yes;
    stage.elapse(10s - 10ms);
    EXPECT_TRUE(asked(stage).empty());
    EXPECT_GT(stage.shown().hold_ms, 0U);
    stage.elapse(100ms);
    EXPECT_FALSE(asked(stage).empty());
}

// 11.12: "What is left of that time holds for the next leaders, too."
TEST(Preemption, AHoldIsInheritedByTheNextLeader) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    cluster.transfer(1, 3, 3min);
    cluster.elapse(1s);
    cluster.kill(3);
    cluster.elapse_until(all_follow(2), 1s);
    cluster.start(3);
    cluster.elapse_without(leads(3), 90s);
    cluster.drain(2, 100ms);
    cluster.elapse_until(all_follow(3), 1s);
    cluster.elapse(1s);
    cluster.kill(3);
    cluster.elapse_until(all_follow(2), 1s);
    cluster.start(3);
    cluster.elapse_without(leads(3), 80s);
    cluster.elapse_until(all_follow(3), 20s);
}

// 12.2: "...or the priority of one of the two changed"
TEST(Preemption, ANewPriorityCountsAfterTheDelay) {
    Outranked outranked;
    Stage& stage = outranked.stage;
    stage.peer(1).view.priority = {1000};
    stage.elapse(2s);
    EXPECT_TRUE(asked(stage).empty());
    stage.elapse(3 * stage.heartbeat_interval());
    EXPECT_EQ(asked(stage), (std::vector<NodeId>{{1}}));
}

// New priorities reach the nodes one after the other, within the delay.
TEST(Preemption, WhilePrioritiesChangeLeadershipMovesOnce) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    cluster.elapse(3s);
    const std::map<Id, std::uint16_t> priorities{{3, 10}, {2, 20}, {1, 30}};
    for (const auto& [node, priority] :
         std::map<Id, std::uint16_t, std::greater<>>{priorities.begin(), priorities.end()}) {
        cluster.change(node, [&](protocol::Setup& setup) {
            for (Member& member : setup.members) member.priority = {priorities.at(member.id.value)};
        });
        cluster.elapse(900ms);
    }
    cluster.elapse_until(all_follow(1), 3s);
    cluster.elapse(1min);
    EXPECT_EQ(cluster.leaderships().size(), 2U);
}

TEST(Preemption, ALeaderWhosePriorityBecomesZeroMakesRoom) {
    Cluster cluster{{.election = {.preempt = false}}};
    cluster.elapse_until(all_follow(3));
    cluster.change(3, [](protocol::Setup& setup) { setup.elections[0].second.priority = Priority{0}; });
    cluster.elapse_until(all_follow(2), 100ms);
}

// 12.5
TEST(Preemption, EachElectionHasItsOwnPriorities) {
    Cluster cluster{{.more_elections = {"backups"}}};
    cluster.elapse_until(all_follow(3));
    cluster.change(1, [](protocol::Setup& setup) { setup.elections[1].second.priority = Priority{100}; });
    cluster.elapse(3s);
    EXPECT_EQ(cluster.election(2, "backups").leader, NodeId{1});
    EXPECT_EQ(cluster.election(2).leader, NodeId{3});
}

// 11.13: "a node that takes the lead again and again, and soon loses it, disturbs the others less each time"
TEST(Preemption, ANodeThatSoonLosesTheLeadAgainWaitsTwiceAsLongEachTime) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    std::vector<long> waits;
    for (int i = 0; i < 4; ++i) {
        cluster.isolate(3);
        cluster.elapse_until(leads(2));
        cluster.heal();
        const TrueTime since = cluster.now();
        cluster.elapse_until(all_follow(3), 60s);
        waits.push_back((cluster.now() - since) / 1s);
    }
    EXPECT_EQ(waits, (std::vector<long>{2, 3, 7, 15})) << "the wait runs from the last hand-over";
    cluster.elapse(5min);
    cluster.isolate(3);
    cluster.elapse_until(leads(2));
    cluster.heal();
    cluster.elapse_until(all_follow(3), 3s);
}

}  // namespace
}  // namespace bellwether::tests
