#include "tools/cli/leader/leader_check.hpp"

#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

using namespace std::chrono_literals;

class AskingIfItLeads : public ::testing::Test {
protected:
    [[nodiscard]] std::string why(protocol::Duration span) const { return check_leader(status_, {}, span).why; }

    AskingIfItLeads() {
        election().preempts = true;
        election().candidates = {};
        status_.peers[1].priority = {40};
        status_.peers[1].link_up = false;
    }

    protocol::ElectionStatus& election() { return status_.elections[0]; }

    protocol::Status status_ = protocol::seen_mesh();
};

TEST_F(AskingIfItLeads, YesIfItDoes) {
    EXPECT_TRUE(check_leader(status_, {}, 0s).leads);
    EXPECT_TRUE(check_leader(status_, {}, 30s).leads);
}

TEST_F(AskingIfItLeads, NoIfAnotherDoesOrNobody) {
    election().role = protocol::RoleName::follower;
    election().leader = {2};
    EXPECT_EQ(why(0s), "bravo leads");
    election().leader = protocol::nobody;
    EXPECT_EQ(why(0s), "no leader is known");
}

TEST_F(AskingIfItLeads, NoIfItsLeaseHasRunOut) {
    election().lease_left = 0ms;
    EXPECT_EQ(why(0s), "its lease has run out");
}

TEST_F(AskingIfItLeads, NoWhileNoneOfItsSessionsLeads) {
    election().sessions = 2U;
    EXPECT_EQ(why(0s), "no session leads at present");
    election().session = {7};
    EXPECT_EQ(why(0s), "");
}

TEST_F(AskingIfItLeads, NoIfTheElectionIsUnknown) {
    election().name = *protocol::ElectionName::parse("backups");
    EXPECT_NE(why(0s).find("no election \"default\" is known"), std::string::npos);
}

TEST_F(AskingIfItLeads, NotForLongIfItIsAboutToLetGo) {
    const protocol::Status before = status_;
    const auto expect = [&](const std::string& sentence) {
        EXPECT_EQ(why(30s), sentence);
        EXPECT_EQ(why(0s), "");
        status_ = before;
    };
    status_.leaving = true;
    expect("it is shutting down");
    status_.draining = true;
    election().candidates = {{2}};
    expect("it is being drained");
    election().heir = {2};
    expect("it hands over to bravo");
    election().revoking = true;
    expect("its session is asked to stop");
    status_.quorum_linked = false;
    expect("it has lost its quorum");
    election().lease_left = 149ms;
    expect("its lease is not renewed");
}

TEST_F(AskingIfItLeads, YesWhileABetterRankedNodeMayNotLead) {
    status_.peers[1].link_up = true;
    EXPECT_EQ(why(30s), "");
}

TEST_F(AskingIfItLeads, YesIfItIsDrainedAndNoOtherNodeMayLead) {
    status_.draining = true;
    EXPECT_EQ(why(30s), "");
}

TEST_F(AskingIfItLeads, NotForLongIfABetterRankedNodeMayTakeOver) {
    election().challenger = {3};
    EXPECT_EQ(why(30s), "charlie outranks it and may take over");
    election().hold_left = 30'000ms;
    EXPECT_EQ(why(30s), "");
    EXPECT_EQ(why(31s), "charlie outranks it and may take over");
    election().preempts = false;
    EXPECT_EQ(why(31s), "");
}

TEST_F(AskingIfItLeads, YesIfTheChallengerHasToWaitLongerThanThat) {
    election().challenger = {3};
    election().challenger_wait = 40s;
    EXPECT_EQ(why(30s), "");
    EXPECT_EQ(why(41s), "charlie outranks it and may take over");
}

TEST_F(AskingIfItLeads, WhereProcessesStandOnlyANodeThatHasOneMayTakeOver) {
    election().sessions = 1U;
    election().session = {7};
    status_.peers[1].link_up = true;
    EXPECT_EQ(why(30s), "");
    election().challenger = {3};
    EXPECT_EQ(why(30s), "charlie outranks it and may take over");
    EXPECT_EQ(why(0s), "");
    election().hold_left = 30'000ms;
    EXPECT_EQ(why(30s), "");
}

}  // namespace
}  // namespace bellwether::cli
