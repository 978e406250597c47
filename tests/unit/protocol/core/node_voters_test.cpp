#include <gtest/gtest.h>

#include <algorithm>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// These nodes have a file with these voters from now on.
void change_voters(Cluster& cluster, const std::vector<Id>& voters, const std::vector<Id>& read_by) {
    for (const Id node : read_by) {
        cluster.change(node, [&](Setup& setup) {
            for (Member& member : setup.members) {
                member.voter = std::ranges::contains(voters, member.id.value);
            }
        });
    }
}

TEST(ChangingVoters, AVoterThatIsToBeRemovedHandsOverAndIsRemovedThen) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    change_voters(cluster, {1, 2}, {1, 2, 3});
    cluster.elapse(3s);
    for (const Id node : {Id{1}, Id{2}}) {
        EXPECT_EQ(cluster.status(node).voter_list, (std::vector<NodeId>{{1}, {2}}));
        EXPECT_EQ(cluster.status(node).elections.front().leader, NodeId{2});
    }
    EXPECT_EQ(cluster.status(1).change, "");
}

TEST(ChangingVoters, AMinorityThatHasReadAnotherFileChangesNothing) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    change_voters(cluster, {1, 2}, {1});
    cluster.elapse(3s);
    EXPECT_EQ(cluster.status(1).voter_list.size(), 3U);
    EXPECT_EQ(cluster.status(1).change,
              "waits until a majority of the voters has the new voter list; it is missing on n2, n3");
}

TEST(ChangingVoters, NeitherADrainNorAPriorityOfZeroHoldsItUp) {
    for (const bool is_drained : {true, false}) {
        Cluster cluster{is_drained ? ClusterOptions{} : ClusterOptions{.priorities = {{1, 0}, {2, 0}, {3, 0}}}};
        for (const Id node : cluster.nodes()) {
            if (is_drained) cluster.drain(node);
        }
        change_voters(cluster, {1, 2}, {1, 2, 3});
        cluster.elapse(3s);
        EXPECT_EQ(cluster.status(1).voter_list.size(), 2U);
        EXPECT_EQ(cluster.election(1).leader, nobody);
    }
}

TEST(ChangingVoters, AFormerVoterIsNotBoundByTheVotesThatItKeeps) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    change_voters(cluster, {2, 3}, {1, 2, 3});
    cluster.elapse(3s);
    cluster.kill(1);
    cluster.start(1);
    cluster.elapse_until(all_follow(3));
    EXPECT_EQ(cluster.election(1).term, Term{});
    EXPECT_FALSE(cluster.disk(1).elections.empty());
}

}  // namespace
}  // namespace bellwether::tests
