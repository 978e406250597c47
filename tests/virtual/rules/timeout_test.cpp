// docs/internals/rules.md, "Campaigns": the campaign timeout and the cool-down. A test a rule, in the order of
// the page.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// --- The timeout ---

// "No win within the campaign timeout: it lets go. The timeout runs from when its own vote is on disk..."
TEST(TheTimeout, RunsFromWhenItsOwnVoteIsOnDisk) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.hold_disk();
    stage.let_it_stand();
    stage.elapse(200ms);
    EXPECT_EQ(stage.decisions(Rule::campaign_late), 0U);
    stage.let_disk_go();
    stage.elapse(1ms + 50ms - 1us);
    EXPECT_EQ(stage.decisions(Rule::campaign_late), 0U);
    stage.elapse(1us);
    EXPECT_EQ(stage.decisions(Rule::campaign_late), 1U);
}

// "...(D at most until then)"
TEST(TheTimeout, ItsOwnVoteMayTakeDAtMost) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.hold_disk();
    stage.let_it_stand();
    stage.elapse(300ms - 1us);
    EXPECT_EQ(stage.decisions(Rule::campaign_late), 0U);
    stage.elapse(1us);
    EXPECT_EQ(stage.decisions(Rule::campaign_late), 1U);
}

TEST(TheTimeout, DoesNotBeginIfTheCandidateLearnsOfItsWriteAfterD) {
    for (const Duration freeze : {Duration{300ms}, Duration{300ms + 1ns}}) {
        Stage stage{best_of_three()};
        stage.silence();
        stage.hold_disk();
        stage.let_it_stand();
        stage.stand_still(freeze);
        stage.step(Stored{stage.of<Store>().back().write});
        EXPECT_EQ(stage.role(), freeze > 300ms ? RoleName::follower : RoleName::candidate) << stage.told();
    }
}

// When the campaigns end that get no win, in ms since the first began; the disk needs 1 ms.
std::vector<long> ends_of_campaigns(Stage& stage, Duration span) {
    std::vector<long> ends;
    std::size_t seen = stage.decisions(Rule::campaign_late);
    for (Duration t{}; t < span; t += 1ms) {
        if (stage.decisions(Rule::campaign_late) > seen) {
            ++seen;
            ends.push_back(static_cast<long>(t / 1ms));
        }
        stage.elapse(1ms);
    }
    return ends;
}

// "starts at `campaign_timeout` (50 ms), doubles (to D at most) when answers, its own write included, were missing"
TEST(TheTimeout, DoublesWhenAnswersWereMissing) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    // 51 ms, 101 ms, 201 ms, each after a write; then three have failed: D of cool-down, and D instead of 400 ms.
    EXPECT_EQ(ends_of_campaigns(stage, 1200ms), (std::vector<long>{51, 153, 355, 957}));
}

// "rather than negative": here all answered, and the lease is what is missing.
TEST(TheTimeout, DoesNotDoubleWhenAllAnswered) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    stage.peer(1).echo = stage.peer(2).echo = Sent{stage.sent<VoteRequest>()[0].sent.value - 1};
    for (const Id voter : std::initializer_list<Id>{1, 2}) {
        VoteReply reply = stage.reply_of(voter, Verdict::granted);
        reply.ack = {};
        stage.hear(voter, reply);
    }
    EXPECT_EQ(ends_of_campaigns(stage, 160ms), (std::vector<long>{51, 103}));
}

// "and is reset by anyone's win"
TEST(TheTimeout, IsResetByAnyonesWin) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    (void)ends_of_campaigns(stage, 160ms);  // The third one is under way, with 200 ms.
    stage.peer(2).lead({50});
    stage.elapse(10ms);
    stage.peer(2).let_go();
    stage.elapse(1ms);  // It asks first.
    ASSERT_EQ(stage.role(), RoleName::candidate) << stage.told();
    EXPECT_EQ(ends_of_campaigns(stage, 60ms), (std::vector<long>{51}));
}

// --- After a failure ---

// "After a failure it first asks the voters, with a probe, and writes to its disk..."
TEST(AFailure, IsFollowedByAProbeThatBindsNoVoter) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.peer(1).grants_probes = stage.peer(2).grants_probes = false;
    stage.let_it_stand();
    stage.elapse(2s);
    EXPECT_EQ(stage.election().campaigns, 1U) << stage.told();
    EXPECT_TRUE(stage.sent<VoteRequest>().back().probe);
    EXPECT_NE(stage.election().hindrance.find("no majority answers"), std::string::npos) << stage.election().hindrance;
    stage.peer(1).grants_probes = true;
    stage.elapse(310ms);
    EXPECT_EQ(stage.election().campaigns, 2U) << stage.told();
}

// "...and it campaigns when a majority would vote for it and the write is done."
TEST(AFailure, OfASlowDiskKeepsItFromCampaigning) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.hold_disk();
    stage.let_it_stand();
    stage.elapse(2s);
    EXPECT_EQ(stage.election().campaigns, 1U) << stage.told();
    EXPECT_EQ(stage.shown().stands, Stands::none);
    stage.let_disk_go();
    stage.elapse(10ms);
    EXPECT_EQ(stage.role(), RoleName::candidate) << stage.told();
}

// "A vote for itself that it finds on its disk when it starts counts as a failure."
TEST(AFailure, IsWhatAVoteForItselfOnItsDiskCountsAs) {
    StageOptions options = best_of_three();
    options.stored.elections = {{ElectionName{}, {4}, {{3}, {7}}}};
    Stage stage{options};
    stage.silence();
    stage.peer(1).grants_probes = stage.peer(2).grants_probes = false;
    stage.elapse(1s);
    EXPECT_EQ(stage.election().campaigns, 0U) << stage.told();
    stage.peer(1).grants_probes = true;
    stage.elapse(310ms);
    EXPECT_EQ(stage.election().campaigns, 1U) << stage.told();
}

// --- The cool-down ---

// "After three failures in a row it cools down (D, 2D, 4D at most; not eligible, and says so)"
TEST(TheCoolDown, BeginsAfterThreeFailuresInARow) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    stage.elapse(356ms);
    EXPECT_EQ(stage.decisions(Rule::cool_down), 1U);
    EXPECT_EQ(stage.role(), RoleName::follower);
    EXPECT_EQ(stage.shown().eligible, Eligible::no);
    stage.elapse(240ms);
    EXPECT_EQ(stage.role(), RoleName::follower);
    stage.elapse(20ms);
    EXPECT_EQ(stage.shown().eligible, Eligible::soon) << "within one stagger of its end";
    stage.elapse(45ms);
    EXPECT_EQ(stage.role(), RoleName::candidate);
}

TEST(TheCoolDown, DoublesToFourD) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    // Campaigns of 51, 101 and 201 ms, then of 301 ms each, with 300, 600, 1200 and 1200 ms in between, and a write.
    EXPECT_EQ(ends_of_campaigns(stage, 5s), (std::vector<long>{51, 153, 355, 957, 1859, 3361, 4863}));
}

// "A claim ends the cool-down, and of the count leaves one failure."
TEST(TheCoolDown, AClaimEndsIt) {
    Stage stage{best_of_three()};
    stage.silence();
    stage.let_it_stand();
    stage.elapse(360ms);
    ASSERT_EQ(stage.role(), RoleName::follower);
    stage.peer(2).lead({50});
    EXPECT_EQ(stage.election().failures, 1U);
    EXPECT_EQ(stage.election().cooldown_left, Duration{});
    stage.peer(2).let_go();
    stage.elapse(2ms);  // It writes that term (4.6), and once more to rehearse.
    EXPECT_EQ(stage.role(), RoleName::candidate);
}

// --- Far apart ---

ClusterOptions with_round_trip_of(Duration round_trip, bool follows = true) {
    return {.params = {.lease = 1s, .timeout_follows_network = follows}, .link_delay = round_trip / 2};
}

std::uint64_t campaigns_of_a_failover(const ClusterOptions& options) {
    Cluster cluster{options};
    cluster.elapse_until(all_follow(3), 60s);
    cluster.elapse(1s);
    const auto campaigns = [&] { return cluster.election(1).campaigns + cluster.election(2).campaigns; };
    const std::uint64_t before = campaigns();
    cluster.kill(3);
    cluster.elapse_until(somebody_leads());
    return campaigns() - before;
}

// 7.13: "Unless the file sets the campaign timeout, a node adds the slowest round trip of its links to it"
TEST(TheTimeout, FollowsTheNetworkSoThatTheFirstCampaignWins) {
    for (const Duration round_trip : {1ms, 50ms, 80ms, 150ms, 400ms}) {
        EXPECT_EQ(campaigns_of_a_failover(with_round_trip_of(round_trip)), 1U) << round_trip / 1ms;
    }
}

TEST(TheTimeout, StaysAsTheFileSetsIt) { EXPECT_GT(campaigns_of_a_failover(with_round_trip_of(80ms, false)), 1U); }

// "plus 0.25 ms for each election of that voter"
TEST(TheTimeout, AllowsAVoterMoreTimeForManyElections) {
    const auto late_campaigns = [](int elections) {
        ClusterOptions options = with_round_trip_of(1ms);
        for (int i = 1; i < elections; ++i) options.more_elections.push_back("shard-" + std::to_string(i));
        Cluster cluster{options};
        cluster.elapse_until(all_follow(3));
        cluster.elapse(200ms);
        cluster.write_slowly(1, 110ms);
        cluster.kill(3);
        cluster.elapse_until(leads(2));
        return cluster.decisions(Rule::campaign_late);
    };
    EXPECT_GT(late_campaigns(1), 0U);
    EXPECT_EQ(late_campaigns(300), 0U);
}

TEST(TheTimeout, LetsAFarSuccessorLeadWithinTwoRoundTrips) {
    for (const Duration round_trip : {80ms, 150ms, 400ms}) {
        Cluster cluster{with_round_trip_of(round_trip)};
        cluster.elapse_until(all_follow(3));
        const std::uint64_t command = cluster.transfer(3, 1);
        cluster.elapse_until(nobody_leads());
        cluster.elapse_until(leads(1), 2 * round_trip);
        cluster.elapse_until(is_answered(command));
        EXPECT_TRUE(cluster.answer(command).value().done);
    }
}

}  // namespace
}  // namespace bellwether::tests
