#include "tools/run/terminations.hpp"

#include <gtest/gtest.h>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

TEST(TheTerminations, RepeatWhenACommandThatBeganAfterTheFirstEndsEarly) {
    Terminations ends;
    const protocol::Time first{1h};
    EXPECT_FALSE(ends.is_repeated(first, 5s));
    EXPECT_FALSE(ends.is_repeated(first + 1ms, 5s)) << "another shard, by the same pkill";
    EXPECT_TRUE(ends.is_repeated(first + 6s, 5s));
    EXPECT_FALSE(ends.is_repeated(first + 2min, 1min));
    EXPECT_FALSE(ends.is_repeated(first + 12min, 5s));
}

}  // namespace
}  // namespace bellwether::run
