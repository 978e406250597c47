#include "node/reload/restart_order.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "node/config/difference.hpp"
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
              "when all hosts have reloaded this file, restart the daemon of alpha");
    EXPECT_EQ(advice_after("id = 3", "id = 3\nhttp = \"127.0.0.1:7180\""), "restart the daemon of charlie");
    EXPECT_EQ(advice_after("cluster = \"demo\"", "cluster = \"demo\"\ntiming = { lease = \"400ms\" }"),
              "restart the daemons one after the other: bravo, charlie, alpha");
    EXPECT_EQ(advice_after("demo", "other"), "stop all daemons, then start them: the cluster has another name");
}

}  // namespace
}  // namespace bellwether::node
