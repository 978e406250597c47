#include "node/config/difference.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;
using Names = std::vector<std::string>;

Names differences_after(std::string_view what, std::string_view by) {
    return differences(parsed(three_nodes), parsed(replaced(three_nodes, what, by)));
}

Names differences_with(std::string_view tables) { return differences(parsed(three_nodes), parsed(with(tables))); }

TEST(TheDifferences, OfAFileToItselfAreNone) {
    EXPECT_EQ(differences(parsed(three_nodes), parsed(three_nodes)), Names{});
    EXPECT_EQ(rekeyed_nodes(parsed(three_nodes), parsed(three_nodes)), Names{});
}

TEST(TheDifferences, AreNamedAsInTheFile) {
    EXPECT_EQ(differences_after("demo", "other"), Names{"cluster"});
    EXPECT_EQ(differences_after("priority = 30", "priority = 31"), Names{"node.priority of alpha"});
    EXPECT_EQ(differences_after("id = 2", "id = 4"), Names{"node.id of bravo"});
    EXPECT_EQ(differences_after("127.0.0.1:7101", "127.0.0.1:7201"), Names{"node.heartbeat of alpha"});
    EXPECT_EQ(differences_after("127.0.0.1:7102", "127.0.0.1:7202"), Names{"node.vote of alpha"});
    EXPECT_EQ(differences_after("id = 3", "id = 3\nbind = \"127.0.0.2\""), Names{"node.bind of charlie"});
    EXPECT_EQ(differences_after("id = 3", "id = 3\nmetadata = { a = \"b\" }"), Names{"node.metadata of charlie"});
    EXPECT_EQ(differences_after("\"charlie\"", "\"delta\""), (Names{"node charlie is gone", "node delta is new"}));
    EXPECT_EQ(differences_with("[timing]\nheartbeat = \"60ms\"\nlease = \"400ms\"\nclock_drift_ppm = 1\n"),
              (Names{"timing.heartbeat", "timing.lease", "timing.campaign_timeout", "timing.clock_drift_ppm"}));
    EXPECT_EQ(differences_with("[timing]\ncampaign_timeout = \"50ms\"\n"), Names{"timing.campaign_timeout"});
    EXPECT_EQ(differences_with("[election]\npreempt = false\n"), Names{"election.preempt"});
    EXPECT_EQ(differences_with("[elections.jobs]\ncandidate = \"session\"\n"), Names{"elections.jobs"});
    EXPECT_EQ(differences_with("[health]\nfile = \"/srv\"\nfall = 1\n"), (Names{"health.file", "health.fall"}));
    EXPECT_EQ(
        differences(parsed(with("[elections.jobs]\n")), parsed(with("[elections.jobs]\npriority = { bravo = 9 }\n"))),
        Names{"elections.jobs.priority of bravo"});
    EXPECT_EQ(differences_with("[security]\nallow_plaintext = true\nsecret_key_dir = \"else\"\n"),
              (Names{"security.secret_key_dir", "security.allow_plaintext"}));
    EXPECT_EQ(
        differences_with("[local]\nsession_timeout = \"3s\"\nwatch = \"everybody\"\ntcp = \"tcp://127.0.0.1:7199\"\n"),
        (Names{"local.watch", "local.tcp", "local.session_timeout"}));
}

TEST(TheDifferences, DoNotTellOfKeysWhichAreToldByNode) {
    const std::string key(40, 'k');
    const Config other = parsed(replaced(three_nodes, "id = 2", "id = 2\npublic_key = \"" + key + "\""));
    EXPECT_EQ(differences(parsed(three_nodes), other), Names{});
    EXPECT_EQ(rekeyed_nodes(parsed(three_nodes), other), Names{"bravo"});
    EXPECT_EQ(rekeyed_nodes(other, parsed(three_nodes)), Names{"bravo"});
    EXPECT_EQ(rekeyed_nodes(other, parsed(replaced(three_nodes, "bravo", "delta"))), Names{});
}

// What is in effect after a reload of this file, and what is not.
std::pair<Names, Names> reloaded(const std::string& file, const std::string& before = std::string{three_nodes},
                                 bool can_vote = true) {
    const Config running = parsed(before);
    const Config read = parsed(file);
    const Config next = after_reload(running, read, {.name = "alpha", .can_vote = can_vote});
    return {differences(running, next), differences(next, read)};
}

TEST(AfterAReload, WhatMattersToOneNodeAtATimeIsInEffect) {
    EXPECT_EQ(
        reloaded(with("[election]\npreempt = false\n[health]\nfile = \"/srv\"\n[local]\nsession_timeout = \"3s\"\n"
                      "[timing]\nlease = \"400ms\"\n")),
        (std::pair{Names{"local.session_timeout", "health.file", "election.preempt"}, Names{"timing.lease"}}));
    EXPECT_EQ(reloaded(replaced(three_nodes, "priority = 30", "priority = 3\nmetadata = { a = 1 }")),
              (std::pair{Names{"node.priority of alpha", "node.metadata of alpha"}, Names{}}));
}

TEST(AfterAReload, AnElectionHasItsOldKindOfCandidates) {
    const auto [now, later] =
        reloaded(with("[elections.a]\ncandidate = \"session\"\n[elections.b]\ncandidate = \"node\"\n"));
    EXPECT_EQ(now, Names{"elections.a"});
    EXPECT_EQ(later, Names{"elections.b"});
}

TEST(AfterAReload, OtherNodesAreInEffect) {
    EXPECT_EQ(reloaded(replaced(three_nodes, "\"charlie\"\nid = 3", "\"delta\"\nid = 4")),
              (std::pair{Names{"node charlie is gone", "node delta is new"}, Names{}}));
    EXPECT_EQ(reloaded(replaced(three_nodes, "id = 3", "id = 3\nrole = \"observer\"")),
              (std::pair{Names{"node.role of charlie"}, Names{}}));
    EXPECT_EQ(reloaded(replaced(three_nodes, "127.0.0.1:7105", "127.0.0.1:7205")),
              (std::pair{Names{"node.heartbeat of charlie"}, Names{}}));
}

TEST(AfterAReload, TheNodeItselfListensWhereItWasStarted) {
    EXPECT_EQ(reloaded(replaced(three_nodes, "127.0.0.1:7101", "127.0.0.1:7201")),
              (std::pair{Names{}, Names{"node.heartbeat of alpha"}}));
}

TEST(AfterAReload, AVoterMayBecomeAnObserverAndAVoterAgain) {
    const std::string observer = replaced(three_nodes, "id = 1", "id = 1\nrole = \"observer\"");
    EXPECT_EQ(reloaded(observer), (std::pair{Names{"node.role of alpha"}, Names{}}));
    EXPECT_EQ(reloaded(std::string{three_nodes}, observer), (std::pair{Names{"node.role of alpha"}, Names{}}));
    EXPECT_EQ(reloaded(std::string{three_nodes}, observer, /*can_vote=*/false),
              (std::pair{Names{}, Names{"node.role of alpha"}}));
}

// The mesh has not removed it yet.
TEST(AfterAReload, AnObserverWithoutEndpointsIsReachedAtItsOldOnes) {
    std::string file = replaced(three_nodes, "heartbeat = \"tcp://127.0.0.1:7105\"\n", "role = \"observer\"\n");
    file = replaced(file, "vote = \"tcp://127.0.0.1:7106\"\n", "");
    EXPECT_EQ(after_reload(parsed(three_nodes), parsed(file), {.name = "alpha"}).nodes[2].vote.port, 7106);
}

}  // namespace
}  // namespace bellwether::node
