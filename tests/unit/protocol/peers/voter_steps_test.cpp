#include "protocol/peers/voter_steps.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace bellwether::protocol {
namespace {

using VoterIds = std::vector<NodeId>;

constexpr auto every_node = [](const auto& /*any*/) { return true; };

// Every list on the way.
std::vector<VoterIds> way(VoterIds from, const VoterIds& to) {
    std::vector<VoterIds> lists;
    while (
        const auto next = next_voters(
            {.present = from, .wanted = to, .may_join = every_node, .may_go = every_node, .is_backed = every_node})) {
        from = *next;
        lists.push_back(from);
    }
    return lists;
}

TEST(VoterSteps, ReplaceAVoterByAddingTheNewOneFirst) {
    EXPECT_EQ(way({{1}, {2}, {3}}, {{1}, {2}, {4}}), (std::vector<VoterIds>{{{1}, {2}, {3}, {4}}, {{1}, {2}, {4}}}));
}

TEST(VoterSteps, MoveAWholeMeshThroughListsThatAreAtMostOneVoterLonger) {
    const auto lists = way({{1}, {2}, {3}}, {{4}, {5}, {6}});
    ASSERT_EQ(lists.size(), 6U);
    EXPECT_EQ(lists.back(), (VoterIds{{4}, {5}, {6}}));
    EXPECT_TRUE(std::ranges::all_of(lists, [](const VoterIds& list) { return list.size() <= 4; }));
}

TEST(VoterSteps, RemoveNoVoterBeforeTheOneThatReplacesItMayJoin) {
    const VoterStep step{.present = {{1}, {2}, {3}},
                         .wanted = {{1}, {2}, {4}},
                         .may_join = [](NodeId node) { return node != NodeId{4}; },
                         .may_go = every_node,
                         .is_backed = every_node};
    EXPECT_FALSE(next_voters(step));
}

TEST(VoterSteps, AddAnHeirWhereNoVoterThatIsToGoCanHandOver) {
    const VoterStep step{.present = {{1}, {2}},
                         .wanted = {{3}},
                         .may_join = every_node,
                         .may_go = [](NodeId /*node*/) { return false; },
                         .is_backed = every_node};
    EXPECT_EQ(next_voters(step), (VoterIds{{1}, {2}, {3}}));
}

TEST(VoterSteps, FirstRemoveTheVoterWithoutWhichTheOthersAreAMajority) {
    const VoterStep step{.present = {{1}, {2}, {3}},
                         .wanted = {{4}},
                         .may_join = every_node,
                         .may_go = every_node,
                         .is_backed = [](const VoterIds& list) { return list == VoterIds{{1}, {3}}; }};
    EXPECT_EQ(next_voters(step), (VoterIds{{1}, {3}}));
}

TEST(VoterSteps, EndWithTheWantedList) { EXPECT_TRUE(way({{1}, {2}}, {{1}, {2}}).empty()); }

}  // namespace
}  // namespace bellwether::protocol
