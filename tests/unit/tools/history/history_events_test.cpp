#include "tools/cli/history/history_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tools/cli/history/history_tables.hpp"

namespace bellwether::cli {
namespace {

Json failover_to(const std::string& leader, const std::string& election, unsigned shards, unsigned gap_ms) {
    return {
        {"election", election},    {"leader", leader},          {"term", 2U},
        {"previous", "a"},         {"unix_ms", 1000U + gap_ms}, {"cause", "crashed"},
        {"gap_us", 1000 * gap_ms}, {"shards", shards},          {"sentence", leader + " took over from a: it crashed"}};
}

TEST(TheEventsOfTheHistory, AreOneLineForAllShardsOfAFailover) {
    const auto events = as_events({failover_to("b", "orders-0", 12, 280), failover_to("b", "web-1", 0, 281),
                                   failover_to("b", "web-2", 0, 282), failover_to("c", "orders-3", 12, 290)});
    ASSERT_EQ(events.size(), 3U);
    EXPECT_EQ(events[0], failover_to("b", "web-1", 0, 281));
    const std::string text = history_table(events, {});
    EXPECT_THAT(text, ::testing::StartsWith("2 shards of orders: b and c took over from a: it crashed\n"));
    EXPECT_THAT(text, ::testing::EndsWith("  2 shards of orders  -     b and c  a       290 ms  crashed\n"));
}

}  // namespace
}  // namespace bellwether::cli
