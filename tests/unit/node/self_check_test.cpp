#include "node/self_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

TEST(ASelfCheckInRealTime, ReportsAFileWithWhichTheDaemonWouldNotStartUntilItIsMended) {
    const tests::TemporaryDirectory directory;
    const auto file = directory.path() / "mesh.toml";
    const std::string good =
        "cluster = \"demo\"\n[[node]]\nname = \"a\"\nid = 1\n"
        "heartbeat = \"tcp://127.0.0.1:1\"\nvote = \"tcp://127.0.0.1:2\"\n";
    std::ofstream{file} << good;
    const Config config = std::get<Config>(load(file));
    const SelfCheck check{config, config.nodes.front()};
    const auto await_troubles = [&](std::size_t count) {
        EXPECT_TRUE(tests::eventually([&] { return check.troubles().size() == count; }, 60s));
        return check.troubles();
    };

    std::ofstream{file} << good << "priorty = 5\n";
    EXPECT_THAT(await_troubles(1).at(0).text, ::testing::HasSubstr("mesh.toml:7:1"));
    std::ofstream{file} << good;
    EXPECT_TRUE(await_troubles(0).empty());
}

}  // namespace
}  // namespace bellwether::node
