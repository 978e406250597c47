#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(LookingAtNodes, BelievesNothingThatASilentOneSaidLast) {
    Status status = seen_mesh();
    status.peers[1].draining = status.peers[1].unfit = true;
    EXPECT_EQ(codes_found(status), "warning drained, warning host_check_fails");
    status.peers[1].heard_ago = 1s;
    EXPECT_EQ(codes_found(status), "warning node_silent");
}

TEST(LookingAtNodes, NamesTheTimeOfDayIfTheOthersKnowALaterRunOfThisOne) {
    Status status = seen_mesh();
    status.new_state = status.peers[0].knows_later_life = true;
    status.peers[0].link_up = false;
    EXPECT_EQ(codes_found(status), "warning old_state");
    EXPECT_THAT(findings(status)[0].sentence, ::testing::HasSubstr("time of day"));
}

TEST(LookingAtNodes, AsksForTheDaemonOnlyIfTheHostAnswers) {
    Status status = seen_mesh();
    status.peers[0].hears = {{1}};
    status.peers[1].heard_ago = 5s;
    status.peers[1].hindrance = "cannot reach it: connection refused";
    EXPECT_THAT(findings(status).at(0).remedy, ::testing::StartsWith("start the daemon of charlie"));
    status.peers[1].link_fault = LinkFault::no_answer;
    EXPECT_EQ(findings(status).at(0).remedy,
              "see that the host of charlie is up, and that no firewall closes its two ports");
}

TEST(LookingAtNodes, NamesTheModeAsASecondCauseOfAWrongKey) {
    Status status = seen_mesh();
    status.peers[1].heard_ago = 5s;
    status.peers[1].link_fault = LinkFault::wrong_key;
    EXPECT_THAT(findings(status).at(0).remedy,
                ::testing::ContainsRegex(
                    "^copy one file.*give charlie the secret key.*If charlie runs without keys.*security.mode"));
}

TEST(LookingAtNodes, NamesTheModeIfAHandshakeFailsForNoKnownReason) {
    Status status = seen_mesh();
    status.peers[1].heard_ago = 5s;
    status.peers[1].link_fault = LinkFault::other;
    status.peers[1].hindrance = "does not speak the protocol of a node";
    EXPECT_THAT(findings(status).at(0).remedy,
                ::testing::ContainsRegex("^see that the daemon of charlie runs.*If it does.*security.mode"));
}

TEST(LookingAtNodes, DoesNotBlameTheKeyOfAVoterThatHasJustBeenKilled) {
    Status status = seen_mesh();
    status.peers[1].link_up = false;
    status.peers[1].hindrance = "cannot reach it: connection refused";
    const Findings found = findings(status);
    const auto finding = std::ranges::find(found, "connection_fails", &Finding::code);
    ASSERT_NE(finding, found.end());
    EXPECT_THAT(finding->remedy, ::testing::StartsWith("start the daemon of charlie"));
}

}  // namespace
}  // namespace bellwether::protocol
