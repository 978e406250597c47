#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(LookingAtElections, FindsOneThatASingleNodeMayLead) {
    Status status = seen_mesh();
    status.elections[0].candidates = {{1}};
    EXPECT_EQ(codes_found(status), "warning no_successor");
}

TEST(LookingAtElections, GivesAProcessThatHasEndedItsRunAMomentToStandAgain) {
    Status status = seen_mesh();
    status.elections[0].candidates = {{1}};
    status.elections[0].reason = Reason::session_ended;
    status.elections[0].unchanged_for = 1s;
    EXPECT_EQ(codes_found(status), "info no_successor");
    status.elections[0].unchanged_for = 4s;
    EXPECT_EQ(codes_found(status), "warning no_successor");
}

TEST(LookingAtElections, AdvisesToWaitWhileTheVotersOfAMajorityAreOnlyStarting) {
    Status status = seen_mesh();
    status.votes = false;
    status.linked = 0;
    status.quarantine_left = 60s;
    for (PeerStatus& peer : status.peers) peer.votes = false;
    EXPECT_THAT(findings(status).at(0).remedy, ::testing::StartsWith("start the missing voters"));
    status.peers[0].quarantine = true;
    EXPECT_THAT(findings(status).at(0).remedy, ::testing::StartsWith("wait until"));
}

TEST(LookingAtElections, MissesAProcessOnlyWhereOneIsRequired) {
    Status status = seen_mesh();
    status.elections[0] = {.candidate = Candidacy::session};
    EXPECT_EQ(codes_found(status), "");
    status.elections[0].required = true;
    EXPECT_EQ(codes_found(status), "critical no_process");
}

TEST(LookingAtElections, SaysWhyNoNodeMayLeadOneThatNeverBegan) {
    Status status = seen_mesh();
    status.peers[0].draining = true;
    status.peers[0].hindered_jobs = {*ElectionName::parse("mail")};
    EXPECT_EQ(findings(status).at(0).sentence,
              "\"mail\" has no leader, as no node may lead: bravo is drained; alpha and charlie are without a process");
}

TEST(LookingAtElections, SaysHowToEndTheWaitOfABetterNode) {
    Status status = seen_mesh();
    status.elections[0].waiting_node = {2};
    status.elections[0].preemption_wait = 27s;
    EXPECT_EQ(codes_found(status), "info preemption_waits");
    EXPECT_EQ(findings(status)[0].remedy, "`bellwether transfer bravo --election default` ends the wait");
}

TEST(LookingAtElections, MissesNoLeaderForTheMomentOfAHandOver) {
    Status status = seen_mesh();
    status.elections[0].leader = nobody;
    status.elections[0].unchanged_for = 5ms;
    EXPECT_EQ(codes_found(status), "critical no_leader");
    status.elections[0].was_let_go = true;
    EXPECT_EQ(codes_found(as_received(status)), "info handing_over");
    status.elections[0].unchanged_for = 5s;
    EXPECT_EQ(codes_found(status), "critical no_leader");
}

}  // namespace
}  // namespace bellwether::protocol
