#include "node/mesh/roster_of.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

TEST(RosterOf, HasEachNodeThatVotesOrWillVoteAndNoObserver) {
    using protocol::NodeId;
    const auto indexer = *protocol::ElectionName::parse("indexer");
    Config config;
    config.cluster = "shop";
    config.elections[indexer] = {.candidate = protocol::Candidacy::session};
    config.nodes = {{.name = "joins", .id = NodeId{4}, .workers = {"d", 7103}, .priorities = {{indexer, {9}}}},
                    {.name = "watches", .id = NodeId{5}, .role = Role::observer},
                    {.name = "retires", .id = NodeId{2}, .role = Role::observer}};
    config.departing = {{.name = "departs", .id = NodeId{1}, .workers = {"a", 7103}}};
    config.present_voters = {NodeId{1}, NodeId{2}};

    protocol::RosterWriter writer{roster_of(config), NodeId{4}};
    protocol::RosterAnswer answer;
    ASSERT_EQ(read_answer(writer.answer({}, {}), answer), protocol::DecodeError::none);

    std::string voters;
    for (const auto& voter : answer.roster->voters) voters += voter.name + "@" + voter.host + " ";
    EXPECT_EQ(voters, "departs@a retires@ joins@d ");
    EXPECT_EQ(answer.roster->config_hash, config.safety_hash());
    EXPECT_EQ(answer.roster->elections.at(1).second.priorities.at(NodeId{4}), protocol::Priority{9});
}

}  // namespace
}  // namespace bellwether::node
