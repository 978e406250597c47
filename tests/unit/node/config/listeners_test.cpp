#include "node/config/listeners.hpp"

#include <gtest/gtest.h>

#include <string>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

// Two nodes with these further lines; the first is at 10.0.0.1.
Config two_listening(const std::string& first, const std::string& second_host, const std::string& second) {
    return parsed(
        "cluster = 'demo'\nfirst_boot = 'all'\nsecurity.allow_plaintext = true\n[[node]]\nname = 'a'\nid = 1\n"
        "heartbeat = 'tcp://10.0.0.1:7101'\nvote = 'tcp://10.0.0.1:7102'\n" +
        first + "\n[[node]]\nname = 'b'\nid = 2\nheartbeat = 'tcp://" + second_host + ":7103'\nvote = 'tcp://" +
        second_host + ":7104'\n" + second);
}

TEST(Listeners, CollideThroughTheSecondPortOfBind) {
    EXPECT_EQ(lines_of(parsed(with("bind = '127.0.0.1:7100'\n")).collisions),
              "mesh.toml:18:8: node.bind: port 7101 of one host cannot serve both votes of \"charlie\" and heartbeats "
              "of \"alpha\" (node.heartbeat, line 6): choose another port\n");
}

TEST(Listeners, CollideIfOneAddressIncludesTheOther) {
    EXPECT_EQ(two_listening("http = '0.0.0.0:7101'", "10.0.0.2", "").collisions.size(), 1U);
    EXPECT_EQ(two_listening("http = '127.0.0.1:7102'\nbind = '::'", "10.0.0.2", "").collisions.size(), 1U);
    EXPECT_EQ(two_listening("http = '[::1]:7102'\nbind = '0.0.0.0'", "10.0.0.2", "").collisions.size(), 0U);
    EXPECT_EQ(two_listening("http = '127.0.0.1:7101'", "10.0.0.2", "").collisions.size(), 0U);
}

TEST(Listeners, ForAllNodesCollideOnlyOnOneHost) {
    const std::string http = "[http]\nlisten = '0.0.0.0:7180'\n";
    EXPECT_EQ(parsed(with(http)).collisions.size(), 1U);
    EXPECT_EQ(two_listening("", "10.0.0.1", http).collisions.size(), 1U);
    EXPECT_EQ(two_listening("", "10.0.0.2", http).collisions.size(), 0U);
}

TEST(Listeners, BehindOneAddressMayBeInContainers) {
    const Config config = two_listening("bind = '0.0.0.0:7501'", "10.0.0.1", "bind = '0.0.0.0:7501'");
    EXPECT_EQ(config.collisions.size(), 0U);
    EXPECT_EQ(config.advice.size(), 1U);
}

}  // namespace
}  // namespace bellwether::node
