#include "tools/cli/status/mesh_table.hpp"

#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

using namespace std::chrono_literals;
using protocol::seen_mesh;
using protocol::seen_peer;
using Why = client::NoReply::Why;

Account answers(const protocol::Status& status) { return {status.name, StatusReply{as_received(status)}}; }
Account fails(const std::string& node, Why why) { return {node, std::unexpected{client::NoReply{why, "no"}}}; }

Account names(const std::string& node, const std::string& leader) {
    protocol::Status status = seen_mesh();
    status.elections[0].leader = leader.empty()      ? protocol::nobody
                                 : leader == "alpha" ? status.self
                                                     : status.peers[0].id;
    return {node, StatusReply{status}};
}

TEST(MeshTable, ShowsAllNodesAsOneOfThemKnowsThem) {
    protocol::Status status = seen_mesh();
    status.peers[0].priority = {};
    status.peers.push_back(seen_peer(4, "delta", {}));
    status.peers.push_back(seen_peer(5, "echo", {}));
    status.peers[1].heard_ago = 2s;
    status.peers[2].incarnation = {};
    status.peers[2].heard_ago.reset();
    status.peers[3].votes = false;
    EXPECT_EQ(mesh_table({answers(status)}, {}, false),
              "NODE     STATE        PRIORITY  VERSION  LEADS\n"
              "alpha    up           30        0.2.0    default\n"
              "bravo    up           0\n"
              "charlie  silent       10\n"
              "delta    never heard  10\n"
              "echo     starts       10\n");
}

TEST(MeshTable, TakesANodesOwnWordWhereItWasAsked) {
    protocol::Status bravo = seen_mesh();
    bravo.name = "bravo";
    bravo.self = {2};
    bravo.draining = true;
    protocol::Status observer = seen_mesh();
    observer.name = "watcher";
    observer.self = {9};
    observer.voter = false;
    EXPECT_EQ(mesh_table({answers(seen_mesh()), answers(bravo), fails("charlie", Why::no_daemon), answers(observer),
                          fails("other", Why::no_daemon), fails("secret", Why::forbidden)},
                         {}, false),
              "NODE     STATE      PRIORITY  VERSION  LEADS\n"
              "alpha    up         30        0.2.0    default\n"
              "bravo    drained    30        0.2.0\n"
              "charlie  up         10\n"
              "watcher  observes   -         0.2.0\n"
              "other    not here   -\n"
              "secret   no access  -\n");
}

TEST(MeshTable, TellsAVoterThatIsAboutToJoinFromAnObserver) {
    protocol::Status status = seen_mesh();
    status.peers[1].voter = false;
    status.wanted_voters = {{1}, {2}, {3}};
    EXPECT_NE(mesh_table({answers(status)}, {}, false).find("charlie  joins  -"), std::string::npos);
}

TEST(MeshTable, IsShortWhereManyNodesAreAsUsual) {
    protocol::Status status = seen_mesh();
    for (std::uint16_t id = 4; id < 40; ++id) status.peers.push_back(seen_peer(id, "n" + std::to_string(id), {}));
    status.peers[7].heard_ago = 2s;
    EXPECT_EQ(mesh_table({answers(status)}, {}, false),
              "NODE   STATE   PRIORITY  VERSION  LEADS\n"
              "alpha  up      30        0.2.0    default\n"
              "n9     silent  10\n"
              "and 37 more as usual; --verbose shows all\n");
}

TEST(MeshTable, PrefersTheStatusOfANodeThatReachesAMajority) {
    protocol::Status alone = seen_mesh();
    alone.name = "alone";
    alone.quorum_linked = false;
    const std::vector<Account> accounts{fails("gone", Why::late), answers(alone), answers(seen_mesh())};
    EXPECT_EQ(best_status(accounts)->name, "alpha");
    EXPECT_EQ(best_status({fails("gone", Why::late)}), nullptr);
}

TEST(MeshTable, IsWellWhenAllNameOneLeader) {
    EXPECT_EQ(mesh_status({names("alpha", "alpha"), names("bravo", "alpha")}, {}), 0);
}

TEST(MeshTable, IsUnknownWhenTheyDifferOrNobodyLeads) {
    EXPECT_EQ(mesh_status({names("alpha", "alpha"), names("bravo", "bravo")}, {}), 3);
    EXPECT_EQ(mesh_status({names("alpha", "")}, {}), 3);
}

TEST(MeshTable, IsNoDaemonWhenNobodyAnswered) { EXPECT_EQ(mesh_status({fails("alpha", Why::no_daemon)}, {}), 4); }

}  // namespace
}  // namespace bellwether::cli
