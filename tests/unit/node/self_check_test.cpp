#include "node/self_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

TEST(ASelfCheckInRealTime, ReportsAFileWithWhichTheDaemonWouldNotStartUntilItIsMended) {
    const tests::TemporaryDirectory directory;
    const auto file = directory.path() / "mesh.toml";
    const std::string good = "cluster = \"demo\"\n[[node]]\nname = \"a\"\nid = 1\nheartbeat = \"tcp://127.0.0.1:" +
                             std::to_string(tests::free_port()) +
                             "\"\nvote = \"tcp://127.0.0.1:" + std::to_string(tests::free_port()) + "\"\n";
    std::ofstream{file} << good;
    std::ofstream{directory.path() / "state.sqlite3"} << "votes";
    const Config config = load(file).value();
    const SelfCheck check{config, config.nodes.front(), directory.path()};
    const auto await_troubles = [&](std::size_t count) {
        EXPECT_TRUE(tests::eventually([&] { return check.troubles().size() == count; }));
        return check.troubles();
    };

    const std::map<std::string, std::string> bad_files{
        {good + "priorty = 5\n", "mesh.toml:7:1"},
        {good + "bind = \"192.0.2.77\"\n[security]\nallow_plaintext = true\n", "lacks the address 192.0.2.77"},
        {"cluster = \"prod\"" + good.substr(good.find('\n')), "another cluster"}};
    for (const auto& [text, cause] : bad_files) {
        std::ofstream{file} << text;
        EXPECT_THAT(await_troubles(1).at(0).text, ::testing::HasSubstr(cause));
        std::ofstream{file} << good;
        EXPECT_TRUE(await_troubles(0).empty());
    }
    std::filesystem::remove(directory.path() / "state.sqlite3");
    EXPECT_EQ(await_troubles(1).at(0).code, "state_deleted");
}

TEST(AnOpenedFile, IsInPlaceAgainAfterAMoveBackButNotAsACopy) {
    const tests::TemporaryDirectory directory;
    const auto path = directory.path() / "state";
    const auto moved = directory.path() / "moved";
    const std::ofstream held{path};
    OpenedFile file{path};
    std::filesystem::rename(path, moved);
    EXPECT_EQ(file.look(), OpenedFile::Fate::missing);
    std::filesystem::copy(moved, path);
    EXPECT_EQ(file.look(), OpenedFile::Fate::replaced);
    std::filesystem::rename(moved, path);
    EXPECT_EQ(file.look(), OpenedFile::Fate::in_place);
}

}  // namespace
}  // namespace bellwether::node
