#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/findings.hpp"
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

}  // namespace
}  // namespace bellwether::protocol
