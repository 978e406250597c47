#include "protocol/core/shard_counts.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

Heartbeat claim(std::string_view election, std::uint16_t shards) {
    return {
        .lease = 2s,
        .elections{{.name = *ElectionName::parse(election), .stands = Stands::leading, .remarks{.shards = shards}}}};
}

TEST(CountsOfShards, AreRivalsForTheLongerOfTheTwoLeases) {
    ShardCounts counts;
    EXPECT_TRUE(counts.hear(claim("orders-3", 12), Time{}, 1s));
    EXPECT_FALSE(counts.hear(claim("orders-4", 12), Time{1s}, 1s));
    EXPECT_FALSE(counts.rival("orders", 12, Time{1s}));
    EXPECT_EQ(counts.rival("orders", 16, Time{1s}).value().until, Time{3s});
    EXPECT_FALSE(counts.rival("orders", 0, Time{3s}));
}

TEST(CountsOfShards, KeepNothingOfElectionsThatHaveNoShards) {
    ShardCounts counts;
    EXPECT_FALSE(counts.hear(claim("orders", 0), Time{}, 1s));
    counts.watch("orders", long_ago);
    EXPECT_TRUE(counts.hear(claim("orders", 0), Time{}, 1s));
    EXPECT_EQ(counts.rival("orders", 12, Time{}).value().count, 0);
}

}  // namespace
}  // namespace bellwether::protocol
