#include "protocol/host/shard_counts.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

ElectionName named(std::string_view election) { return *ElectionName::parse(election); }

Heartbeat claim(std::string_view election, std::uint16_t shards) {
    return {.lease = 2s, .elections{{.name = named(election), .stands = Stands::leading, .remarks{.shards = shards}}}};
}

TEST(CountsOfShards, AreRivalsForTheLongerOfTheTwoLeases) {
    ShardCounts counts;
    EXPECT_TRUE(counts.hear(claim("orders-3", 12), Time{}, 1s));
    EXPECT_FALSE(counts.hear(claim("orders-4", 12), Time{1s}, 1s));
    EXPECT_FALSE(counts.rival_of(named("orders-0"), 12, Time{1s}));
    EXPECT_EQ(counts.rival_of(named("orders-0"), 16, Time{1s}).value().until, Time{3s});
    EXPECT_FALSE(counts.rival_of(named("orders"), 0, Time{3s}));
}

TEST(CountsOfShards, KeepNothingOfElectionsThatHaveNoShards) {
    ShardCounts counts;
    EXPECT_FALSE(counts.hear(claim("orders", 0), Time{}, 1s));
    counts.watch("orders", long_ago);
    EXPECT_TRUE(counts.hear(claim("orders", 0), Time{}, 1s));
    EXPECT_EQ(counts.rival_of(named("orders-0"), 12, Time{}).value().count, 0);
}

TEST(CountsOfShards, GetTheVoteOfANodeOneAtATime) {
    ShardCounts counts;
    counts.watch("orders", long_ago);
    counts.note_vote(named("orders"), 0, Time{1s});
    EXPECT_TRUE(counts.may_support(named("orders"), 0, Time{}));
    EXPECT_FALSE(counts.may_support(named("orders-2"), 3, Time{}));
    EXPECT_TRUE(counts.may_support(named("mail-2"), 3, Time{}));
    EXPECT_TRUE(counts.may_support(named("orders-2"), 3, Time{1s}));
}

TEST(CountsOfShards, OfTwoCandidatesTheLowerOneGoesFirst) {
    ShardCounts counts;
    counts.watch("orders", long_ago);
    counts.note_campaign(named("orders-2"), 3, Time{1s});
    EXPECT_TRUE(counts.may_grant(named("orders"), 0, Time{}));
    EXPECT_FALSE(counts.may_grant(named("orders-5"), 6, Time{}));
    EXPECT_TRUE(counts.may_grant(named("orders-5"), 6, Time{1s}));
}

}  // namespace
}  // namespace bellwether::protocol
