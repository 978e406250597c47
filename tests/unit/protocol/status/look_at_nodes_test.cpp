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

TEST(LookingAtNodes, NamesTheTimeOfDayIfTheOthersKnowALaterRunOfThisOne) {
    Status status = seen_mesh();
    status.new_state = status.peers[0].knows_later_life = true;
    status.peers[0].link_up = false;
    EXPECT_EQ(codes_found(status), "warning old_state");
    EXPECT_THAT(findings(status)[0].sentence, ::testing::HasSubstr("time of day"));
}

}  // namespace
}  // namespace bellwether::protocol
