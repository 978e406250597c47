#include "protocol/core/crash_watch.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

std::size_t crashes_at(const CrashWatch& watch, Time now) {
    Status status{.now = now, .peers = {{.id{2}}}};
    watch.add_to(status);
    return status.peers[0].crashes;
}

TEST(ACrashWatch, CountsReturnsWithoutAWordOfLeavingForTenMinutes) {
    CrashWatch watch;
    for (const std::uint64_t life : {1U, 1U, 2U, 1U, 2U, 3U})
        watch.hear(Time{life * 1min}, {.sender{2}, .incarnation{life}});
    EXPECT_EQ(crashes_at(watch, Time{4min}), 2U);
    EXPECT_EQ(crashes_at(watch, Time{12min}), 1U);
}

TEST(ACrashWatch, BeginsAnewAfterAStopInOrder) {
    CrashWatch watch;
    watch.hear({}, {.sender{2}, .incarnation{1}});
    watch.hear({}, {.sender{2}, .incarnation{2}, .leaving = true});
    watch.hear({}, {.sender{2}, .incarnation{3}});
    EXPECT_EQ(crashes_at(watch, {}), 0U);
}

}  // namespace
}  // namespace bellwether::protocol
