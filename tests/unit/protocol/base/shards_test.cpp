#include "protocol/base/shards.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace bellwether::protocol {
namespace {

std::map<NodeId, Priority> equal_hosts(std::uint16_t count) {
    std::map<NodeId, Priority> hosts;
    for (std::uint16_t id = 1; id <= count; ++id) hosts[{id}] = {1};
    return hosts;
}

NodeId owner_of(ShardName shard, const std::map<NodeId, Priority>& hosts, NodeId down = nobody) {
    auto priorities = shard_priorities(shard, hosts);
    priorities.erase(down);
    return std::ranges::max_element(priorities, {}, [](const auto& entry) { return entry.second; })->first;
}

TEST(TheSharesOfShards, DifferByOneAtMostAndByTwoWithAHostDown) {
    for (std::uint16_t hosts = 2; hosts <= 9; ++hosts) {
        for (std::uint16_t down = 0; down <= hosts; ++down) {
            std::map<NodeId, int> shares;
            for (const auto& [id, tier] : equal_hosts(hosts)) shares[id] = 0;
            shares.erase({down});
            for (std::uint16_t shard = 0; shard < max_shards; ++shard) {
                ++shares[owner_of({"orders", shard}, equal_hosts(hosts), {down})];
                const auto [least, most] =
                    std::ranges::minmax_element(shares, {}, [](auto& each) { return each.second; });
                ASSERT_LE(most->second - least->second, down == 0 ? 1 : 2) << hosts << ' ' << down << ' ' << shard;
            }
        }
    }
}

TEST(TheSharesOfShards, BeginOnOtherHostsForOtherNames) {
    for (const auto& names :
         {std::vector{"orders", "mail", "index", "billing", "tenants"}, std::vector{"q1", "q2", "q3", "q4", "q5"}}) {
        std::set<NodeId> first;
        for (const char* name : names) first.insert(owner_of({name, 0}, equal_hosts(3)));
        EXPECT_GT(first.size(), 1U) << names.front();
    }
}

TEST(TheSharesOfShards, GoToALowerTierOnlyWithoutTheHigherOne) {
    const std::map<NodeId, Priority> hosts{{{1}, {5}}, {{2}, {9}}, {{3}, {9}}};
    EXPECT_EQ((std::set{owner_of({"a", 0}, hosts), owner_of({"a", 1}, hosts)}), (std::set<NodeId>{{2}, {3}}));
    EXPECT_EQ(owner_of({"a", 0}, hosts, {2}), NodeId{3});
}

TEST(TheNameOfAShard, EndsWithItsNumber) {
    const ElectionName name = shard_name(*ElectionName::parse("my-orders"), 255);
    EXPECT_EQ(split_shard_name(name).value().set, "my-orders");
    EXPECT_EQ(split_shard_name(name).value().shard, 255);
    for (const char* other : {"orders", "orders-", "-1", "orders-01", "orders-256", "orders-1x"}) {
        EXPECT_FALSE(split_shard_name(*ElectionName::parse(other))) << other;
    }
    EXPECT_EQ(objection_to_shard(*ElectionName::parse(std::string(60, 'x')), 255, 256), "");
    EXPECT_NE(objection_to_shard(*ElectionName::parse(std::string(61, 'x')), 0, 1), "");
    EXPECT_NE(objection_to_shard({}, 3, 3), "");
}

}  // namespace
}  // namespace bellwether::protocol
