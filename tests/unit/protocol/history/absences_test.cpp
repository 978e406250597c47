#include "protocol/history/absences.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

TEST(AnAbsence, IsASilenceOrARestartButNoPauseOfThisNode) {
    Absences absences{Time{10s}};
    const auto hear = [&](Duration at, std::uint64_t life) { return absences.hear(Time{at}, {2}, {life}, 1s); };
    EXPECT_EQ(hear(15s, 1), 5s) << "since the start of this node";
    EXPECT_EQ(hear(16s, 1), std::nullopt);
    EXPECT_EQ(hear(19s, 1), 3s);
    EXPECT_EQ(hear(19500ms, 2), 500ms);
    absences.excuse(10s);
    EXPECT_EQ(hear(30s, 2), std::nullopt);
}

}  // namespace
}  // namespace bellwether::protocol
