#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/readiness.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(Readiness, DependsNeitherOnALeaderNorOnADrainOrCheck) {
    Status status = seen_mesh();
    status.elections[0] = {};
    status.draining = true;
    status.condition.health = Health::fails;
    EXPECT_EQ(why_not_ready(status), "");
}

TEST(Readiness, LastsWhileAnotherHostDiesAndComesBack) {
    Status status = seen_mesh();
    PeerStatus& peer = status.peers[0];
    peer.link_up = false;
    EXPECT_EQ(why_not_ready(status), "");
    peer.heard_ago = 1min;
    EXPECT_EQ(why_not_ready(status), "");
    peer = {.id = peer.id, .voter = true, .heard_ago = 1ms, .quarantine = true};
    EXPECT_EQ(why_not_ready(status), "");
}

TEST(Readiness, NeedsAVoteAMajorityAndToBeHeard) {
    Status status = seen_mesh();
    status.peers[1].hears = {{2}};
    EXPECT_EQ(why_not_ready(status), "it is not heard by charlie");
    for (PeerStatus& peer : status.peers) peer.heard_ago = 1s;
    EXPECT_EQ(why_not_ready(status), "it hears no majority: 1 voter of 3");
    status.votes = false;
    EXPECT_EQ(why_not_ready(status), "it has just started, and does not vote yet");
}

TEST(Readiness, OfTheLastNewVoterWaitsUntilALostOneIsRemoved) {
    Status status = seen_mesh();
    status.wanted_voters = {{1}, {2}};
    status.has_joined_last = true;
    EXPECT_EQ(why_not_ready(status), "");  // A voter that runs still helps the majority.
    status.peers[1].heard_ago = 1min;
    EXPECT_EQ(why_not_ready(as_received(status)), "the change of the voters has not removed charlie yet");
    status.has_joined_last = false;
    EXPECT_EQ(why_not_ready(status), "");
}

TEST(Readiness, OfTheMeshWaitsUntilTheLastListIsConfirmed) {
    Status status = seen_mesh();
    status.voter_list = status.wanted_voters = {{1}, {2}, {3}};
    status.change = "waits";
    EXPECT_THAT(what_is_missing(status), ::testing::ElementsAre("the change of the voters waits"));
    status.wanted_voters.push_back({4});  // A script may restart the old voters before it starts the new one.
    EXPECT_THAT(what_is_missing(status), ::testing::IsEmpty());
}

TEST(Readiness, OfAnObserverNeedsOnlyAMajorityUnlessItIsToVote) {
    Status status = seen_mesh();
    status.self = {9};
    status.voter = status.votes = false;
    EXPECT_EQ(why_not_ready(status), "");
    status.wanted_voters = {{9}};
    EXPECT_EQ(why_not_ready(status), "it is not among the voters of the mesh yet");
}

}  // namespace
}  // namespace bellwether::protocol
