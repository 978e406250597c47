#include "protocol/election/candidate.hpp"

#include <gtest/gtest.h>

#include "tests/support/lone_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// Node 1 of three stands for term 5; its own vote is on disk.
struct ACandidate : testing::Test {
    ACandidate() { candidate.count_own_vote(lone.context(), 50ms); }

    void answer(std::uint16_t id, Verdict verdict) {
        candidate.count(lone.context(),
                        {.sender = {id}, .term = {5}, .verdict = verdict, .ack = since, .lease = 300ms});
    }
    [[nodiscard]] CampaignEnd end() const { return candidate.end(lone.host, true, false); }

    LoneHost lone;
    Sent since = lone.host.next_sent();
    Candidate candidate{
        .term = {5}, .lease = Lease{since, lone.host.params().counted_lease()}, .deadline = lone.host.now + 300ms};
};

TEST_F(ACandidate, WinsWithAMajority) {
    EXPECT_EQ(end(), CampaignEnd::none);
    answer(2, Verdict::granted);
    EXPECT_EQ(end(), CampaignEnd::won);
}

// "a vote counts only while the promise that came with it runs"
TEST_F(ACandidate, DoesNotWinByAVoteWhosePromiseHasRunOut) {
    answer(2, Verdict::granted);
    lone.elapse(295ms);
    EXPECT_EQ(end(), CampaignEnd::late);
}

TEST_F(ACandidate, AnOldClaimDoesNotReviveTheVoteOfAVoterThatHasVotedHigherSince) {
    answer(2, Verdict::granted);
    lone.elapse(200ms);
    const Sent echo = lone.host.next_sent();
    candidate.deadline = never;
    candidate.count_support(lone.hear(2), {.voted = {6}}, echo, 294ms);
    lone.elapse(100ms);
    EXPECT_EQ(end(), CampaignEnd::none);
    candidate.count_support(lone.hear(2), {.voted = {5}}, echo, 294ms);
    EXPECT_EQ(end(), CampaignEnd::won);
}

TEST_F(ACandidate, IsRefusedWhenNoMajorityIsLeft) {
    answer(2, Verdict::voted);
    EXPECT_EQ(end(), CampaignEnd::none);
    answer(3, Verdict::bound);
    EXPECT_EQ(end(), CampaignEnd::refused);
}

TEST_F(ACandidate, BoundIsNoRefusalToAnHeir) {
    candidate.is_heir = true;
    answer(2, Verdict::bound);
    answer(3, Verdict::bound);
    EXPECT_EQ(end(), CampaignEnd::none);
    answer(2, Verdict::granted);
    EXPECT_EQ(end(), CampaignEnd::won);
}

TEST_F(ACandidate, EndsWhenTheLastSessionHasEnded) {
    answer(2, Verdict::granted);
    EXPECT_EQ(candidate.end(lone.host, false, false), CampaignEnd::unmanned);
}

}  // namespace
}  // namespace bellwether::tests
