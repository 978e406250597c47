#include "protocol/findings/lost_voters.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

// The files of alpha and bravo have the new node 4 in the place of charlie.
Status while_charlie_is_replaced() {
    Status status = seen_mesh();
    status.voter_list = {{1}, {2}, {3}};
    status.wanted_voters = status.peers[0].wanted_voters = {{1}, {2}, {4}};
    status.change = "adds 4";
    status.peers[0].hears = {{1}};
    status.peers[1].heard_ago = 1min;
    status.peers[1].is_unlisted = true;
    return status;
}

std::string remedies_in(const Status& status) {
    std::string all;
    for (const Finding& finding : for_people(findings(as_received(status)))) all += finding.remedy;
    return all;
}

TEST(ALostVoter, IsNeitherStartedNorPutBackIntoTheFile) {
    const Status status = while_charlie_is_replaced();
    EXPECT_EQ(codes_found(status), "warning node_silent, info voters_change");
    EXPECT_EQ(remedies_in(status), "stop no other voter until the change of the voters has removed charlie");
}

TEST(ALostVoter, IsKnownOnAHostThatStillHasTheOldFile) {
    Status status = while_charlie_is_replaced();
    status.wanted_voters = status.voter_list;
    status.peers[1].is_unlisted = false;
    EXPECT_THAT(remedies_in(status), ::testing::HasSubstr("lost for good, give all hosts the file of bravo"));
    status.peers[0].wanted_voters = {{2}};  // The voters of that file could not remove it.
    EXPECT_THAT(remedies_in(status), ::testing::StartsWith("start the daemon of charlie"));
}

TEST(ALostVoter, IsNoneThatAVoterWithTheOldFileHears) {
    Status status = while_charlie_is_replaced();
    status.peers[0].hears = {{1}, {3}};
    status.peers[1].is_heard_elsewhere = true;
    EXPECT_TRUE(is_given_up(status, status.peers[1]));  // bravo says so for a lease after the death.
    status.peers[0].wanted_voters = status.voter_list;
    EXPECT_THAT(remedies_in(status), ::testing::HasSubstr("restore the old file"));
}

TEST(ALostVoter, IsLeftOutOfTheVotersToStart) {
    Status status = while_charlie_is_replaced();
    status.peers[0].heard_ago = 1min;
    status.linked = 1;
    EXPECT_THAT(remedies_in(status), ::testing::HasSubstr("start the missing voters other than charlie"));
    EXPECT_THAT(remedies_in(status), ::testing::HasSubstr("start the daemon of bravo"));
    EXPECT_THAT(remedies_in(status), ::testing::Not(::testing::HasSubstr("do the same for")));
}

}  // namespace
}  // namespace bellwether::protocol
