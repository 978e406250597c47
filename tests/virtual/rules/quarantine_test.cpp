// docs/internals/protocol.md, "Quarantine": a test a rule, in the order of the page.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// "For that largest D after taking the state lock, a voter grants nothing [...] (flag `votes` off)"
TEST(Quarantine, ItLastsForTheLargestDOfAPromiseThatMayStillRun) {
    StageOptions options = just_started();
    options.stored.largest_promise = 1s;
    Stage stage{options};
    stage.elapse(1s - 1ms);
    EXPECT_FALSE(stage.heartbeat().votes);
    EXPECT_TRUE(stage.heartbeat().quarantine);
    stage.peer(2).campaign({5});
    stage.hear(2, stage.peer(2).vote_request({5}));
    ASSERT_EQ(stage.sent<VoteReply>(2).size(), 1U);
    EXPECT_EQ(stage.sent<VoteReply>(2)[0].verdict, Verdict::quarantine);
    stage.elapse(1ms);
    EXPECT_EQ(stage.ask(2, {5}), Verdict::granted);
    EXPECT_TRUE(stage.heartbeat().votes);
    EXPECT_FALSE(stage.heartbeat().quarantine);
}

TEST(Quarantine, TheOwnDCountsIfItIsTheLargest) {
    StageOptions options = just_started();
    options.stored.largest_promise = 100ms;
    options.params.lease = 500ms;
    Stage stage{options};
    stage.elapse(500ms - 1ms);
    EXPECT_FALSE(stage.status().votes);
    stage.elapse(1ms);
    EXPECT_TRUE(stage.status().votes);
}

// "...and does not campaign"
TEST(Quarantine, AVoterInQuarantineDoesNotCampaign) {
    StageOptions options{.self = 3, .in_quarantine = true};
    options.stored.largest_promise = 1s;
    Stage stage{options};
    stage.elapse(1s - 1us);
    EXPECT_TRUE(stage.sent<VoteRequest>().empty());
    EXPECT_EQ(stage.shown().eligible, Eligible::soon);
    stage.elapse(1ms);
    EXPECT_FALSE(stage.sent<VoteRequest>().empty());
}

// "It hears, acks and reports as ever"
TEST(Quarantine, AVoterInQuarantineHearsAcksAndReports) {
    Stage stage{just_started()};
    stage.elapse(110ms);
    ASSERT_TRUE(stage.ack_of(2).has_value());
    EXPECT_EQ(stage.status().peers.size(), 2U);
    EXPECT_TRUE(stage.status().peers[0].link_up);
}

// "and binds only to a claim whose term is not below its own durable term."
TEST(Quarantine, AVoterInQuarantineBindsOnlyToAClaimThatIsNotBelowItsDurableTerm) {
    StageOptions options = just_started();
    options.stored.elections = {{ElectionName{}, {7}, {{3}, {301}}}};
    Stage stage{options};
    stage.elapse(10ms);
    stage.peer(2).lead({6});
    EXPECT_EQ(stage.bound_to(), nobody);
    stage.peer(2).lead({7});
    EXPECT_EQ(stage.bound_to(), NodeId{2});
}

// 13.2. The last life had a longer lease, so its vote still counts when the election has been idle for the present one.
TEST(Quarantine, AVoterInQuarantineForgetsNoElection) {
    const ElectionName oldest = *ElectionName::parse("a");
    const ElectionName one_more = *ElectionName::parse("one-more");
    StageOptions options = just_started();
    options.stored.largest_promise = 1s;
    options.stored.elections = {{oldest, {7}, {{3}, {301}}}};
    for (std::size_t i = 2; i < max_elections; ++i) {
        options.stored.elections.push_back({*ElectionName::parse("e" + std::to_string(i)), {1}, {}});
    }
    Stage stage{options};
    const auto is_bound_by_claim = [&](const ElectionName& name) {
        stage.peer(2).view.name = name;
        stage.peer(2).lead({6});
        const Status status = stage.status();
        const ElectionStatus* election = status.find(name);
        return election != nullptr && election->bound_to == NodeId{2};
    };
    stage.elapse(500ms);
    EXPECT_FALSE(is_bound_by_claim(one_more));
    EXPECT_FALSE(is_bound_by_claim(oldest)) << "UNSAFE: node 3 may still win term 7 by this voter";
    stage.elapse(500ms);
    EXPECT_TRUE(is_bound_by_claim(one_more));
}

// "While its state is new, it binds to no claim at all": the term of the vote that it has forgotten is unknown.
TEST(Quarantine, AVoterOfNewStateBindsToNoClaim) {
    StageOptions options = just_started();
    options.stored.new_state = true;
    Stage stage{options};
    stage.elapse(10ms);
    stage.peer(2).lead({7});
    EXPECT_EQ(stage.bound_to(), nobody);
}

TEST(Quarantine, AfterItAnyClaimBindsWhoIsFree) {
    StageOptions options = just_started();
    options.stored.elections = {{ElectionName{}, {7}, {{3}, {301}}}};
    Stage stage{options};
    stage.elapse(300ms);
    stage.peer(2).lead({6});
    EXPECT_EQ(stage.bound_to(), NodeId{2});
}

// "When it ends, the own D is on disk": no promise is longer, whatever the others have.
TEST(Quarantine, WhenItEndsTheOwnDIsOnDisk) {
    StageOptions options = just_started();
    options.stored.largest_promise = 1s;
    Stage stage{options};
    stage.peer(2).heartbeat.lease = 2s;
    stage.elapse(999ms);
    EXPECT_EQ(stage.disk().largest_promise, 1s);
    stage.elapse(5ms);
    ASSERT_TRUE(stage.status().votes);
    EXPECT_EQ(stage.disk().largest_promise, 300ms);
}

}  // namespace
}  // namespace bellwether::tests
