#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/sets.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(TheSetsOfAStatus, HaveTheirShardsAndNoElectionThatOnlyHasSuchAName) {
    Status status = seen_mesh();
    status.elections.push_back({.name = *ElectionName::parse("orders-99"), .leader = {2}});
    add_seen_set(status, "orders", 3);
    EXPECT_EQ(status.elections[1].set, "");
    EXPECT_EQ(status.elections.back().set, "orders");
    EXPECT_EQ(status.elections.back().shard, 2);
}

TEST(TheSetsOfAStatus, HaveTheHostsThatCouldTakeAShare) {
    Status status = seen_mesh();
    add_seen_set(status, "orders", 1);
    status.elections[1].candidates = {{1}};
    status.peers[1].priority = {};
    complete_sets(status);
    EXPECT_THAT(status.names_of(status.shard_sets[0].hosts), ::testing::ElementsAre("alpha", "bravo"));
}

TEST(TheSetsOfAStatus, AreLabelledWithNumbersUnlessAllShardsAreMeant) {
    Status status = seen_mesh();
    add_seen_set(status, "orders", 12);
    std::vector<ElectionName> names;
    const auto label_of_first = [&](std::size_t count) {
        while (names.size() < count) names.push_back(status.elections[1 + names.size()].name);
        return label_with_numbers(status, names);
    };
    EXPECT_EQ(label_of_first(1), "orders-0");
    EXPECT_EQ(label_of_first(2), "shards 0 and 1 of orders");
    EXPECT_EQ(label_of_first(11), "shards 0, 1, 2, 3, 4, 5, 6 and 4 more of orders");
    EXPECT_EQ(label_of_first(12), "12 shards of orders");
}

}  // namespace
}  // namespace bellwether::protocol
