#include "node/os/worker.hpp"

#include <atomic>
#include <vector>

#include <gtest/gtest.h>

#include "tests/support/mesh_sockets.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

TEST(AWorker, DoesItsJobsInTheOrderInWhichTheyWerePostedEvenIfItEnds) {
    std::vector<int> done;
    {
        Worker worker;
        worker.start([] { return Worker::Rest{}; });
        for (int i = 0; i < 1000; ++i) worker.post([&done, i] { done.push_back(i); });
    }
    ASSERT_EQ(done.size(), 1000U);
    for (int i = 0; i < 1000; ++i) EXPECT_EQ(done.at(static_cast<std::size_t>(i)), i);
}

TEST(AWorker, WakesAtTheTimeThatItsTurnNames) {
    std::atomic<int> turns{0};
    Worker worker;
    worker.start([&] { return Worker::Rest{.until = ++turns < 5 ? clock_now() + 1ms : protocol::never}; });
    EXPECT_TRUE(tests::eventually([&] { return turns == 5; }));
}

TEST(AWorker, DoesNotSleepWhileThereIsMore) {
    std::atomic<int> turns{0};
    Worker worker;
    worker.start([&] { return Worker::Rest{.has_more = ++turns < 1000}; });
    EXPECT_TRUE(tests::eventually([&] { return turns == 1000; }));
}

}  // namespace
}  // namespace bellwether::node
