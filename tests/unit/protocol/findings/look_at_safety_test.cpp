#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(LookingAtSafety, NamesARivalAndNotWhatFollowsFromIt) {
    Status status = seen_mesh();
    status.peers[0].hears = {{1}};
    status.peers[1].same_membership = status.peers[1].link_up = false;
    status.peers[1].rival_list = true;
    EXPECT_EQ(codes_found(as_received(status)), "critical rival_voters");
    status.peers[1].other_mesh = true;
    EXPECT_EQ(codes_found(as_received(status)), "critical other_mesh");
}

TEST(LookingAtSafety, NamesBothTokensIfOneHasFallen) {
    Status status = seen_mesh();
    status.elections[0].fallen_from = {15001};
    EXPECT_EQ(codes_found(status), "critical token_fell");
    EXPECT_THAT(findings(status)[0].sentence, ::testing::HasSubstr("alpha leads with 12000, and a voter knew 15001"));
}

}  // namespace
}  // namespace bellwether::protocol
