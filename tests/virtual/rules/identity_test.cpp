// docs/internals/rules.md 6.8, 14.2, 14.9, 14.10 and 16.3: a second mesh is not founded, is ignored, or is shown.
#include <gtest/gtest.h>

#include <vector>

#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

constexpr MeshId our_mesh{7};
constexpr MeshId trial_mesh{8};

StageOptions witness_of_our_mesh() {
    StageOptions options = witness();
    options.stored.membership = {.generation = 1, .lists = {{{1}, {2}, {3}}}, .mesh = our_mesh};
    return options;
}

void show_list(Peer& peer, const Membership& list) {
    peer.heartbeat.membership = list.mark();
    peer.heartbeat.voters = list.lists.front();
    peer.heartbeat.mesh = list.mesh;
    peer.beat();
}

TEST(AFirstBootOfAll, WaitsForEveryVoterAndNamesTheMissingOnes) {
    Cluster cluster{{.asleep = {1}, .first_boot = true}};
    for (const Id node : {Id{2}, Id{3}}) {
        cluster.change(node, [](protocol::Setup& setup) { setup.first_boot = protocol::FirstBoot::all; });
    }
    cluster.elapse_without(somebody_leads(), 5s);
    EXPECT_EQ(cluster.status(3).first_boot_waits_for, std::vector{NodeId{1}});
    cluster.start(1);
    cluster.elapse_until(all_follow(3), 2s);
    EXPECT_TRUE(cluster.status(3).first_boot_waits_for.empty());
}

TEST(MeshIdentity, FoundersALateVoterAndAReplacedDiskHaveTheSame) {
    Cluster cluster{{.asleep = {1}, .first_boot = true}};
    cluster.elapse_until(all_follow(3));
    const MeshId founded = cluster.disk(3).membership.mesh;
    EXPECT_NE(founded, MeshId{});
    cluster.start(1);
    cluster.elapse(2s);
    cluster.kill(2);
    cluster.wipe(2);
    cluster.start(2);
    cluster.elapse(2s);
    for (const Id node : cluster.nodes()) EXPECT_EQ(cluster.disk(node).membership.mesh, founded);
}

TEST(MeshIdentity, FoundersWhoseFilesDifferInANameAreOneMesh) {
    Cluster cluster{{.first_boot = true}};
    cluster.change(1, [](protocol::Setup& setup) {
        setup.members[2].name = "misspelt";
        ++setup.config_hash;
    });
    cluster.elapse(3s);
    EXPECT_EQ(cluster.status(1).linked, 3U);
}

TEST(MeshIdentity, AMeshWithoutOneGetsItWhenItsListChanges) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    ASSERT_EQ(cluster.disk(3).membership.mesh, MeshId{});
    for (const Id node : cluster.nodes()) {
        cluster.change(node, [](protocol::Setup& setup) { setup.members[0].voter = false; });
    }
    cluster.elapse(3s);
    EXPECT_NE(cluster.disk(3).membership.mesh, MeshId{});
    EXPECT_EQ(cluster.disk(2).membership, cluster.disk(3).membership);
}

TEST(MeshIdentity, ANewerListOfAnotherMeshChangesNothing) {
    Stage stage{witness_of_our_mesh()};
    const Durable before = stage.disk();
    show_list(stage.peer(2), {.generation = 2000, .lists = {{{2}, {9}}}, .mesh = trial_mesh});
    stage.elapse(1s);
    EXPECT_EQ(stage.disk(), before);
    EXPECT_TRUE(stage.status().peers[0].other_mesh);
    stage.peer(2).stop();
    stage.elapse(1s);
    EXPECT_FALSE(stage.status().peers[0].other_mesh);
}

TEST(MeshIdentity, ANodeOfAnotherMeshWithTheSameIdsGetsNoSupportAndNoVote) {
    Stage stage{witness_of_our_mesh()};
    stage.peer(2).heartbeat.mesh = trial_mesh;
    stage.peer(2).lead({5});
    EXPECT_EQ(stage.bound_to(), nobody);
    EXPECT_FALSE(stage.ask(2, {6}));
}

TEST(MeshIdentity, ItOutlastsAListFromAnEarlierRelease) {
    Stage stage{witness_of_our_mesh()};
    show_list(stage.peer(2), {.generation = 2000, .lists = {{{1}, {2}}}});
    stage.elapse(10ms);
    EXPECT_EQ(stage.disk().membership, (Membership{.generation = 2000, .lists = {{{1}, {2}}}, .mesh = our_mesh}));
}

TEST(ARivalList, IsShownOnceItLasts) {
    Stage stage{witness()};
    show_list(stage.peer(2), single_list({{2}}));
    stage.elapse(300ms);
    EXPECT_FALSE(stage.status().peers[0].rival_list);
    stage.elapse(1s);
    const PeerStatus rival = stage.status().peers[0];
    EXPECT_TRUE(rival.rival_list);
    EXPECT_EQ(rival.voter_list, std::vector{NodeId{2}});
    EXPECT_LE(rival.heard_ago.value(), stage.heartbeat_interval());
}

TEST(AFallenToken, IsShownAndPublishedUnlessTheClaimWasOnlyDelayed) {
    Stage stage{witness()};
    stage.peer(2).echo = stage.last_sent();
    stage.peer(3).lead({49});
    stage.peer(3).let_go();
    stage.peer(2).lead({1});
    stage.elapse(100ms);
    EXPECT_EQ(stage.election().fallen_from, Token{});
    stage.peer(2).echo.reset();
    stage.elapse(200ms);
    EXPECT_EQ(stage.election().fallen_from, Token{49001});
    EXPECT_EQ(stage.shown().remarks.fallen_from, Token{49001});
    stage.peer(2).lead({50});
    EXPECT_EQ(stage.election().fallen_from, Token{});
}

TEST(AFallenToken, IsShownByTheLeaderWhoseNextTermIsAboveIt) {
    Stage stage{best_of_three()};
    stage.let_it_lead();
    stage.peer(1).view.remarks.fallen_from = {49001};
    stage.peer(1).beat();
    EXPECT_EQ(stage.election().fallen_from, Token{49001});
    stage.stand_still(1s);
    stage.peer(1).support({});
    stage.peer(2).support({});
    stage.elapse(1s);
    EXPECT_EQ(stage.election().token, Token{50001}) << stage.told();
    EXPECT_EQ(stage.election().fallen_from, Token{});
}

}  // namespace
}  // namespace bellwether::tests
