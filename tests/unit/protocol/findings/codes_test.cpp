// The codes of findings that are hard to bring about with real daemons. tools/lint/layout.py wants a test for each.
#include <gtest/gtest.h>

#include <functional>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

std::string codes_after(const std::function<void(Status&)>& change, const std::vector<Counter>& counters = {}) {
    Status status = seen_mesh();
    change(status);
    return codes_found(as_received(status, counters));
}

TEST(TheCodeOfAFinding, OfAnotherNode) {
    EXPECT_EQ(codes_after([](Status& status) { status.peers[0].hears = {{1}}; }), "warning link_down");
    EXPECT_EQ(codes_after([](Status& status) { status.peers[0].same_membership = false; }), "warning voters_differ");
    EXPECT_EQ(codes_after([](Status& status) { status.peers[0].leaving = true; }), "warning shutting_down");
    EXPECT_EQ(codes_after([](Status& status) { status.peers[0].round_trip = 280ms; }), "warning slow_network");
    EXPECT_EQ(codes_after([](Status& status) {
                  status.peers[0].new_state = true;
                  status.peers[0].votes = false;
              }),
              "warning new_disk");
    EXPECT_EQ(codes_after([](Status& status) {
                  status.change = "it waits for charlie";
                  status.voter_list = {{1}, {2}, {3}};
                  status.peers[1].is_unlisted = true;
              }),
              "warning file_lacks_voters, info voters_change");
}

TEST(TheCodeOfAFinding, OfThisNode) {
    EXPECT_EQ(codes_after([](Status& status) { status.clock_alarms = 1; }), "warning clock_wrong");
    EXPECT_EQ(codes_after([](Status& status) { status.quarantine_left = 1s; }), "info starting");
    EXPECT_EQ(codes_after([](Status& status) { status.waking_waits_for = {{2}}; }), "info waking");
    EXPECT_EQ(codes_after([](Status& status) { status.elections[0].is_paused = true; }), "info paused");
    EXPECT_EQ(codes_after([](Status& status) { status.lease_use.used = 250ms; }), "info lease_tight");
    EXPECT_EQ(codes_after([](Status& status) { status.report.troubles = {{"no_pidfd", ""}}; }), "info no_pidfd");
    EXPECT_EQ(codes_after([](Status&) {}, {{"heartbeat_bytes", 3000}}), "info large_heartbeat");
    EXPECT_EQ(codes_after([](Status& status) {
                  status.elections[0].leader = {2};
                  status.elections[0].stays_out = 1min;
              }),
              "info stepped_down");
}

TEST(TheCodeOfAFinding, OfTwoNodesThatFollowDifferentLeaders) {
    Status other = seen_mesh();
    other.elections[0].leader = {2};
    const Findings found = findings(seen_mesh(), {&other});
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].code, "leaders_differ");
}

}  // namespace
}  // namespace bellwether::protocol
