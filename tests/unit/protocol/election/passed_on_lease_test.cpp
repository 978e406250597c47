// Beside leaders of the first release, which pass their lease on where processes stand.
#include "protocol/election/passed_on_lease.hpp"

#include <gtest/gtest.h>

#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// Node 1 is bound to 3, which leads term 5 of three voters.
struct Bound {
    Bound() {
        stage.peer(3).lead({5});
        EXPECT_EQ(stage.bound_to(), NodeId{3});
    }
    Stage stage{{.self = 1, .nodes = 4}};
};

TEST(PassedOnLease, AVoterThatIsBoundToTheLeaderIsFreeForTheHeirAlone) {
    Bound bound;
    bound.stage.peer(3).pass_on(2, 200ms);
    EXPECT_EQ(bound.stage.bound_to(), NodeId{3});
    EXPECT_EQ(bound.stage.ask(4, {6}), Verdict::bound);
    EXPECT_EQ(bound.stage.ask(2, {6}), Verdict::granted);
    EXPECT_EQ(bound.stage.bound_to(), NodeId{2});
    EXPECT_EQ(bound.stage.ask(4, {7}), Verdict::bound);
}

TEST(PassedOnLease, AnOlderWordThanTheMessageThatBoundFreesNoVoter) {
    Stage stage{{.self = 1, .nodes = 4}};
    stage.peer(3).pass_on(2, 200ms);
    stage.peer(3).stop();
    EXPECT_EQ(stage.ask(3, {6}), Verdict::granted);
    EXPECT_EQ(stage.ask(2, {7}), Verdict::bound);
}

TEST(PassedOnLease, AnHeirThatAskedTooEarlyIsAnsweredWhenTheVoterHearsOfIt) {
    Bound bound;
    bound.stage.peer(2).campaign({6});
    EXPECT_EQ(bound.stage.ask(2, {6}), Verdict::bound);
    bound.stage.mark();
    bound.stage.peer(3).pass_on(2, 200ms);
    bound.stage.elapse(2ms);
    const auto replies = bound.stage.sent<VoteReply>(2);
    ASSERT_EQ(replies.size(), 1U);
    EXPECT_EQ(replies.front().verdict, Verdict::granted);
}

// A process stands on node 2, which follows node 3 in term 5.
struct Heir {
    Heir() {
        stage.step(SessionEvent{.session = {1}, .news = SessionJoin{}});
        stage.peer(3).lead({5});
        stage.peer(1).support(stage.peer(3).instance());
        stage.elapse(60ms);
        stage.mark();
    }
    [[nodiscard]] std::vector<session::Granted> granted() const {
        std::vector<session::Granted> granted;
        for (const TellSession& tell : stage.of<TellSession>()) {
            if (const auto* one = std::get_if<session::Granted>(&tell.message)) granted.push_back(*one);
        }
        return granted;
    }
    Stage stage{{.self = 2, .election = {.candidate = Candidacy::session}}};
};

TEST(PassedOnLease, TheHeirCampaignsAtOnceAndItsProcessActsOnlyWhenItHasWon) {
    Heir heir;
    heir.stage.hold_disk();
    heir.stage.peer(3).pass_on(2, 200ms);
    EXPECT_EQ(heir.stage.role(), RoleName::candidate);
    EXPECT_EQ(heir.stage.sent<VoteRequest>().size(), 2U);
    heir.stage.elapse(20ms);
    EXPECT_TRUE(heir.granted().empty());
    heir.stage.let_disk_go();
    heir.stage.elapse(2ms);
    ASSERT_EQ(heir.granted().size(), 1U);
    EXPECT_EQ(heir.granted()[0].token, Token{6001});
}

TEST(PassedOnLease, AnHeirThatMayNotCampaignDeclines) {
    Heir heir;
    heir.stage.step(SessionEvent{.session = {1}, .news = SessionResign{}});
    heir.stage.peer(3).pass_on(2, 200ms);
    const auto answers = heir.stage.sent<Transfer>(3);
    ASSERT_EQ(answers.size(), 1U);
    EXPECT_EQ(answers[0].step, TransferStep::declined);
    EXPECT_EQ(answers[0].request, 5U);
}

}  // namespace
}  // namespace bellwether::tests
