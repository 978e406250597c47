#include "tools/run/group_wires.hpp"

#include <gtest/gtest.h>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

TEST(ThePauseBetweenSearches, DoublesAfterTheStartUpToATenthOfASecond) {
    EXPECT_EQ(pause_between_searches(0s, 1, 1), 10ms);
    EXPECT_EQ(pause_between_searches(40ms, 1, 1), 40ms);
    EXPECT_EQ(pause_between_searches(1h, 20, 1), 100ms);
}

TEST(ThePauseBetweenSearches, GrowsWithThreadsAndShardsUpToASecond) {
    EXPECT_EQ(pause_between_searches(1h, 100, 1), 500ms);
    EXPECT_EQ(pause_between_searches(1h, 3, 12), 180ms);
    EXPECT_EQ(pause_between_searches(1h, 100'000, 256), 1s);
}

}  // namespace
}  // namespace bellwether::run
