#include "tools/run/pace.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

struct Series {
    protocol::Duration took{};
    std::size_t most_at_once{};
};

// 256 starts on two processors, which all runnable threads share evenly.
Series series_of(protocol::Duration cost, int other_threads) {
    constexpr protocol::Duration tick = 5ms;
    Pace pace{2};
    Series series;
    std::vector<protocol::Duration> left;
    for (int started = 0; started < 256; series.took += tick) {
        const int runnable = other_threads + static_cast<int>(left.size());
        for (protocol::Duration& work : left) work -= 2 * tick / std::max(runnable, 2);
        std::erase_if(left, [](protocol::Duration work) { return work <= 0s; });
        if (!pace.allows_start(protocol::Time{1h} + series.took, runnable)) continue;
        ++started;
        left.push_back(cost);
        series.most_at_once = std::max(series.most_at_once, left.size());
    }
    return series;
}

TEST(ThePaceOfStarts, KeepsTheProcessorsBusyAndTheirQueueShort) {
    for (const protocol::Duration cost : {10ms, 100ms, 1000ms}) {
        const Series series = series_of(cost, 0);
        EXPECT_LT(series.took, 256 * cost / 2 * 11 / 10);
        EXPECT_LE(series.most_at_once, 12U);
    }
}

TEST(ThePaceOfStarts, DoesNotWaitForALoadThatWasThereBefore) { EXPECT_LT(series_of(1ms, 20).took, 5s); }

TEST(ThePaceOfStarts, AllowsOneASecondUnderAnyLoad) {
    Pace pace{2};
    const protocol::Time begin{1h};
    for (int i = 0; i < 4; ++i) EXPECT_TRUE(pace.allows_start(begin, 1000 * i));
    EXPECT_FALSE(pace.allows_start(begin + 999ms, 5000));
    EXPECT_TRUE(pace.allows_start(begin + 1s, 5000));
}

}  // namespace
}  // namespace bellwether::run
