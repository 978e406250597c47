#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/status.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(AStatus, NamesAnUnknownNodeByItsNumber) {
    EXPECT_THAT(seen_mesh().names_of({{1}, {3}, {9}, nobody}), ::testing::ElementsAre("alpha", "charlie", "9", ""));
}

TEST(AStatus, CountsTheVotersThatWereHeardWithinALease) {
    Status status = seen_mesh();
    status.peers[0].heard_ago = 299ms;
    status.peers[1].heard_ago = 300ms;
    EXPECT_EQ(status.voters_up(), 2U);
}

}  // namespace
}  // namespace bellwether::protocol
