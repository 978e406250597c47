#include "protocol/election/leader_view.hpp"

#include <gtest/gtest.h>

#include "tests/support/lone_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

struct ALeaderView : testing::Test {
    void hear(std::uint16_t id, const ElectionView& word) {
        (void)others.hear(lone.context(), lone.hear(id, word), word);
        if (claim_of(word) != Token{}) view.note_claim(claim_of(word));
    }
    // What is announced now, if anything is.
    std::optional<Announcement> next() {
        std::optional<Announcement> said =
            view.next(lone.context(), view.heard_of(lone.host, others), {}, idle_announcement);
        if (said) view.announce(lone.context(), *said);
        return said;
    }

    LoneHost lone;
    Others others{2s};
    LeaderView view{41};
};

ElectionView view_of_leader(std::uint64_t term) {
    return {.stands = Stands::leading, .term = {term}, .holder = 1, .reason = Reason::preempted};
}

TEST_F(ALeaderView, SaysWhatIsNewAndRepeatsItOnceASecond) {
    hear(3, view_of_leader(5));
    const auto first = next();
    ASSERT_TRUE(first.has_value());
    EXPECT_EQ(first->leader, "n3");
    EXPECT_EQ(first->token, Token{5001});
    EXPECT_EQ(first->reason, Reason::preempted);
    EXPECT_EQ(view.last_seq(), 42U);
    EXPECT_FALSE(next().has_value());
    lone.elapse(1s);
    hear(3, view_of_leader(5));
    EXPECT_TRUE(next().has_value());
}

TEST_F(ALeaderView, BelievesNoOlderClaimThanOneThatItHasHeard) {
    hear(3, view_of_leader(5));
    hear(2, view_of_leader(6));
    lone.elapse(200ms);
    hear(3, view_of_leader(5));
    lone.elapse(200ms);
    EXPECT_EQ(view.heard_of(lone.host, others).node, nobody);
}

TEST_F(ALeaderView, SaysNothingNewOfALeaderThatOthersSupportAMomentLonger) {
    hear(3, view_of_leader(5));
    ASSERT_TRUE(next().has_value());
    lone.elapse(299ms);
    hear(2, {.supports = LoneHost::instance(3)});
    lone.elapse(2ms);
    ASSERT_FALSE(lone.host.liveness.hears(LoneHost::instance(3), lone.host.now));
    EXPECT_FALSE(next().has_value());
    hear(2, {});
    const auto last = next();
    ASSERT_TRUE(last.has_value());
    EXPECT_EQ(last->leader_id, nobody);
    EXPECT_EQ(last->reason, Reason::lease_lost);
}

TEST_F(ALeaderView, SaysNoMoreThatANodeLeadsWhichLetGoUntilItIsVotedForAgain) {
    hear(3, view_of_leader(5));
    ASSERT_TRUE(next().has_value());
    hear(3, {});
    EXPECT_EQ(next()->leader_id, nobody);
    lone.elapse(301ms);
    hear(2, {.supports = LoneHost::instance(3), .voted = {5}});
    EXPECT_FALSE(next().has_value()) << "that voter has still to hear it";
    hear(2, {.supports = LoneHost::instance(3), .voted = {6}});
    const auto later = next();
    ASSERT_TRUE(later.has_value());
    EXPECT_EQ(later->leader_id, NodeId{3});
    EXPECT_EQ(later->token, Token{});
}

TEST_F(ALeaderView, SaysWhyTheLeaderLetGo) {
    hear(3, view_of_leader(5));
    ASSERT_TRUE(next().has_value());
    view.note_parting(Reason::shutdown);
    hear(3, {});
    EXPECT_EQ(next()->reason, Reason::shutdown);
}

TEST_F(ALeaderView, FetchesTheMetadataThatTheLeaderTellsOf) {
    ElectionView word = view_of_leader(5);
    word.metadata_version = 9;
    hear(3, word);
    EXPECT_TRUE(next()->metadata.empty());
    ASSERT_EQ(lone.sent<Request>().size(), 1U);
    view.on_response(
        {.sender = {3}, .request = lone.sent<Request>()[0].request, .done = true, .metadata = {0x81, 0xa1, 'a', 1}});
    EXPECT_EQ(next()->metadata.size(), 4U);
}

}  // namespace
}  // namespace bellwether::tests
