#include "node/http/leader_metadata.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

TEST(TheMetadataOfLeaders, IsToldOnceForEachHostAndOnlyWhileItLeads) {
    const std::vector<std::uint8_t> value{0x81, 0xa1, 'k', 1};
    LeaderMetadata metadata;
    protocol::Status status{.self = {1}, .name = "a"};
    for (const char* name : {"orders-0", "orders-1"}) {
        status.elections.push_back({.name = *protocol::ElectionName::parse(name), .leader = {1}});
        metadata.hear({.election = status.elections.back().name, .leader_id = {1}, .metadata = value});
    }
    const auto shared = metadata.of(status);
    ASSERT_EQ(shared.size(), 1U);
    EXPECT_EQ(shared[0].leader, "a");
    EXPECT_EQ(shared[0].value, value);
    EXPECT_EQ(shared[0].elections.size(), 2U);

    status.elections[0].leader = {2};
    metadata.hear({.election = status.elections[1].name, .leader_id = {1}});
    EXPECT_TRUE(metadata.of(status).empty());
}

}  // namespace
}  // namespace bellwether::node
