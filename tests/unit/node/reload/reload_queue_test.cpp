#include "node/reload/reload_queue.hpp"

#include <fstream>
#include <map>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/mesh_file.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

class AReloadQueue : public ::testing::Test {
protected:
    AReloadQueue() { std::ofstream{file} << mesh_file::three_nodes; }

    void take() {
        queue.take([](int reading) { return accept_reload({"reading " + std::to_string(reading)}); },
                   [&](std::uint64_t, const protocol::ControlReply& reply) { replies[reply.id] = reply.text; });
    }

    template <class Condition>
    void take_until(Condition condition) {
        EXPECT_TRUE(tests::eventually([&] {
            take();
            return condition();
        }));
    }

    tests::TemporaryDirectory folder;
    std::filesystem::path file = folder.path() / "mesh.toml";
    int readings = 0;
    int failing_reading = 0;
    std::map<std::uint64_t, std::string> replies;  // By request.
    ReloadQueue<int> queue{file, [this] {
                               return [this, reading = ++readings](const Config&) {
                                   if (reading == failing_reading) throw std::logic_error{"a bug"};
                                   return reading;
                               };
                           }};
};

TEST_F(AReloadQueue, ReadsOnceMoreForAllThatAskDuringAReading) {
    for (const std::uint64_t request : {1U, 2U, 3U}) ASSERT_TRUE(queue.ask(Asking{.caller = 7, .request = request}));
    take_until([&] { return replies.size() == 3; });
    EXPECT_EQ(replies, (decltype(replies){{1, "reading 1"}, {2, "reading 2"}, {3, "reading 2"}}));
    EXPECT_EQ(readings, 2);
}

TEST_F(AReloadQueue, KeepsTheFirstMistakeOnlyWhileNoClientHasSeenIt) {
    std::ofstream{file} << "colour = 1\nsize = 2\n" << mesh_file::three_nodes;
    ASSERT_TRUE(queue.ask(std::nullopt));
    take_until([&] { return !queue.unseen_refusal().empty(); });
    const std::string first = queue.unseen_refusal();
    ASSERT_TRUE(queue.ask(Asking{.caller = 7, .request = 1}));
    take_until([&] { return !replies.empty(); });
    EXPECT_THAT(replies[1], ::testing::StartsWith(first + '\n'));
    EXPECT_EQ(queue.unseen_refusal(), "");
}

TEST_F(AReloadQueue, RefusesAReadingThatThrowsAndTakesTheNext) {
    failing_reading = 1;
    for (const std::uint64_t request : {1U, 2U}) ASSERT_TRUE(queue.ask(Asking{.caller = 7, .request = request}));
    take_until([&] { return replies.size() == 2; });
    EXPECT_EQ(replies[1], file.string() + ": reading the configuration has failed: a bug");
    EXPECT_EQ(replies[2], "reading 2");
}

}  // namespace
}  // namespace bellwether::node
