#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(TheFindings, OfAHealthyMeshAreNone) { EXPECT_EQ(codes_found(seen_mesh()), ""); }

TEST(TheFindings, BeginWithTheWorst) {
    Status status = seen_mesh();
    status.change = "adds delta";
    status.draining = true;
    status.elections[0].leader = nobody;
    EXPECT_EQ(codes_found(status), "critical no_leader, warning drained, info voters_change");
}

}  // namespace
}  // namespace bellwether::protocol
