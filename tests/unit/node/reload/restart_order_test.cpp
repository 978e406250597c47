#include "node/reload/restart_order.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "node/config/difference.hpp"
#include "protocol/base/advice.hpp"
#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

TEST(TheRestartOrder, BeginsWithNodesThatLeadNothing) {
    protocol::Status status;
    status.self = {1};
    status.name = "alpha";
    status.peers.resize(2);
    status.peers[0].id = {2};
    status.peers[0].name = "bravo";
    status.peers[1].id = {3};
    status.peers[1].name = "charlie";
    status.elections.resize(3);
    status.elections[0].leader = status.elections[1].leader = {1};
    status.elections[2].leader = {2};
    EXPECT_EQ(restart_order(status), (std::vector<std::string>{"charlie", "bravo", "alpha"}));
}

// To alpha, which has read the file.
std::string advice_after(std::string_view what, std::string_view by) {
    const Config read = parsed(replaced(three_nodes, what, by));
    return how_to_restart(after_reload(parsed(three_nodes), read, {.name = "alpha"}), read,
                          {"bravo", "charlie", "alpha"});
}

TEST(TheAdviceToRestart, IsForTheDaemonsThatNeedIt) {
    EXPECT_EQ(advice_after("127.0.0.1:7101", "127.0.0.1:7201"),
              "when all hosts have reloaded this file, " + protocol::drain_and_restart("alpha"));
    EXPECT_EQ(advice_after("id = 3", "id = 3\nhttp = \"127.0.0.1:7180\""), protocol::drain_and_restart("charlie"));
    EXPECT_EQ(advice_after("cluster = \"demo\"", "cluster = \"demo\"\ntiming = { lease = \"400ms\" }"),
              protocol::drain_and_restart_in_turn() + ", in this order: bravo, charlie, alpha");
    EXPECT_THAT(advice_after("demo", "other"), ::testing::ContainsRegex("restore it.*refuses to start.*Other names"));
}

TEST(TheAdviceToRestart, IsNotInTurnIfThatWouldSplitTheMesh) {
    using namespace std::chrono_literals;
    Config running = parsed(three_nodes);
    running.params.lease = 16s;
    running.params.heartbeat = 500ms;
    const auto is_in_turn = [&](SecurityMode mode, protocol::Duration lease, protocol::Duration heartbeat) {
        Config read = running;
        read.security.mode = mode;
        read.params.lease = lease;
        read.params.heartbeat = heartbeat;
        return how_to_restart(running, read, {"alpha", "bravo", "charlie"}).ends_with("order: alpha, bravo, charlie");
    };
    EXPECT_TRUE(is_in_turn(SecurityMode::accept, 4s, 1s));
    EXPECT_TRUE(is_in_turn(SecurityMode::off, 60s, 50ms));
    EXPECT_FALSE(is_in_turn(SecurityMode::serve, 16s, 500ms));
    EXPECT_FALSE(is_in_turn(SecurityMode::off, 3999ms, 500ms));
    EXPECT_FALSE(is_in_turn(SecurityMode::off, 16s, 1001ms));
    running.security.mode = SecurityMode::enforce;
    EXPECT_TRUE(is_in_turn(SecurityMode::serve, 16s, 500ms));
    EXPECT_FALSE(is_in_turn(SecurityMode::accept, 16s, 500ms));
}

}  // namespace
}  // namespace bellwether::node
