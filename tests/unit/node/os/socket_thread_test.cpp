#include "node/os/socket_thread.hpp"

#include <atomic>
#include <stdexcept>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "node/log/log.hpp"
#include "node/os/thread.hpp"
#include "node/service.hpp"
#include "tests/support/mesh_sockets.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

TEST(ASocketThread, DoesItsJobsInTheOrderInWhichTheyWerePostedEvenIfItEnds) {
    std::vector<int> done;
    {
        SocketThread thread{"test"};
        thread.start([] { return SocketThread::Rest{}; });
        for (int i = 0; i < 1000; ++i) thread.post([&done, i] { done.push_back(i); });
    }
    ASSERT_EQ(done.size(), 1000U);
    for (int i = 0; i < 1000; ++i) EXPECT_EQ(done.at(static_cast<std::size_t>(i)), i);
}

TEST(ASocketThread, WakesAtTheTimeThatItsTurnNames) {
    std::atomic<int> turns{0};
    SocketThread thread{"test"};
    thread.start([&] { return SocketThread::Rest{.until = ++turns < 5 ? clock_now() + 1ms : protocol::never}; });
    EXPECT_TRUE(tests::eventually([&] { return turns == 5; }));
}

TEST(ASocketThread, DoesNotSleepWhileThereIsMore) {
    std::atomic<int> turns{0};
    SocketThread thread{"test"};
    thread.start([&] { return SocketThread::Rest{.has_more = ++turns < 1000}; });
    EXPECT_TRUE(tests::eventually([&] { return turns == 1000; }));
}

TEST(ASocketThread, WhoseJobThrowsEndsTheDaemonWithItsNameAndTheErrorInTheLog) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    const auto fail = [] {
        prepare_process();
        const Log log{{.format = LogFormat::json}};
        SocketThread thread{"history"};
        thread.start([] { return SocketThread::Rest{}; });
        thread.post([] { throw std::out_of_range{"no such key"}; });
    };
    EXPECT_EXIT(fail(), ::testing::ExitedWithCode(1), "[{].*the thread ..history.. has failed.*: no such key");
}

TEST(WorkThatFailsAlone, ReturnsEachFailureAndLogsARepeatedOneOnce) {
    static std::vector<std::string> lines;
    lines.clear();
    const FailureLog before = failure_log.exchange([](const std::string& line, bool) { lines.push_back(line); });
    EXPECT_EQ(try_alone("reading", [] {}), std::nullopt);
    for (const char* error : {"one", "one", "two"}) {
        EXPECT_EQ(try_alone("reading", [&] { throw std::logic_error{error}; }),
                  std::string{"reading has failed: "} + error);
    }
    failure_log = before;
    EXPECT_EQ(lines, (std::vector<std::string>{"reading has failed: one", "reading has failed: two"}));
}

}  // namespace
}  // namespace bellwether::node
