#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(LookingAtElections, FindsOneThatASingleNodeMayLead) {
    Status status = seen_mesh();
    status.elections[0].candidates = {{1}};
    EXPECT_EQ(codes_found(status), "warning no_successor");
}

}  // namespace
}  // namespace bellwether::protocol
