// docs/internals/rules.md 13.3, 16.7 and 16.8: a node reports no more than it knows.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "protocol/findings/findings.hpp"
#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/recorders.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Not;

std::set<std::string> codes_reported_by(const Cluster& mesh, Id node) {
    std::set<std::string> codes;
    for (const protocol::Finding& finding : findings(mesh.status(node))) codes.insert(finding.code);
    return codes;
}

// Node 5 leads with nodes 4 and 3. Only node 3 hears nodes 1 and 2.
class BehindABridge : public ::testing::Test {
protected:
    BehindABridge() { mesh.elapse_until(all_follow(5)); }

    void cut() { mesh.split({5, 4}, {2, 1}); }
    // Looks each millisecond.
    std::set<std::string> codes_during(Duration span, Id node) {
        std::set<std::string> codes;
        for (Duration passed{}; passed < span; passed += 1ms) {
            mesh.elapse(1ms);
            codes.merge(codes_reported_by(mesh, node));
        }
        return codes;
    }

    Cluster mesh{{.nodes = 5, .keeps_story = false}};
    Recorders recorders{mesh};
};

TEST_F(BehindABridge, AHostCannotTellWhetherTheLeaderLeadsAndRecordsNoLoss) {
    cut();
    const auto codes = codes_during(600ms, 1);
    EXPECT_THAT(codes, Contains("partial_cut"));
    EXPECT_THAT(codes, Not(Contains("no_leader")));
    mesh.elapse(10s);
    EXPECT_EQ(mesh.election(1).unheard_leader, protocol::NodeId{5});
    EXPECT_THAT(mesh.election(1).supporters, ElementsAre(protocol::NodeId{3}));
    EXPECT_EQ(mesh.announcement(1).reason, protocol::Reason::lease_lost);
    EXPECT_EQ(recorders.newest(1).leader, "n5");
}

TEST_F(BehindABridge, AServiceOnTheOtherSideIsNotSaidToRunNowhere) {
    mesh.elapse_until(acts(mesh.campaign(5, {.election = "indexer", .is_service = true})));
    mesh.elapse(1s);
    cut();
    mesh.elapse(5s);
    EXPECT_THAT(codes_reported_by(mesh, 1), ElementsAre("node_silent", "partial_cut"));
}

TEST_F(BehindABridge, TheDeathOfTheLeaderIsRecordedWithItsOwnTime) {
    for (const Id node : {Id{1}, Id{2}, Id{3}, Id{4}}) mesh.drain(node, 1h);
    cut();
    mesh.elapse(1min);
    const auto killed_ms = static_cast<double>(mesh.now().time_since_epoch() / 1ms);
    mesh.kill(5);
    mesh.elapse(10s);
    EXPECT_THAT(codes_reported_by(mesh, 1), Contains("no_candidate"));
    EXPECT_EQ(recorders.newest(1).cause, protocol::Cause::ended);
    EXPECT_NEAR(static_cast<double>(recorders.newest(1).unix_ms), killed_ms, 1500);
}

TEST_F(BehindABridge, AnOrdinaryCrashIsNoPartialCutEvenIfTheLastHeartbeatReachedOnlySome) {
    cut();
    mesh.elapse(protocol::Params{}.heartbeat);
    mesh.kill(5);
    mesh.heal();
    EXPECT_THAT(codes_during(600ms, 1), Not(Contains("partial_cut")));
}

TEST(AToken, IsAnnouncedOnlyWithTheMetadataOfItsOwnHolder) {
    Cluster mesh{{.election = {.candidate = protocol::Candidacy::session}}};
    std::map<protocol::Token, std::set<std::vector<std::uint8_t>>> announced;
    mesh.be_witnessed([&](const Host&, auto, auto, const protocol::Event&, const protocol::Actions& actions) {
        for (const protocol::Action& action : actions) {
            const auto* announce = std::get_if<protocol::Announce>(&action);
            if (announce != nullptr && !announce->announcement.metadata.empty())
                announced[announce->announcement.token].insert(announce->announcement.metadata);
        }
    });
    const std::vector<std::uint8_t> of_first{0x81, 0xa1, 'n', 0x01};
    const std::vector<std::uint8_t> of_second{0x81, 0xa1, 'n', 0x02};
    mesh.subscribe(1);
    const auto first = mesh.campaign(1, {.metadata = of_first});
    mesh.elapse_until(acts(first));
    const auto second = mesh.campaign(1, {.metadata = of_second});
    mesh.elapse(1s);
    mesh.resign(first);
    mesh.elapse_until(acts(second));
    mesh.elapse(1s);
    ASSERT_EQ(announced.size(), 2U);
    EXPECT_THAT(announced.begin()->second, ElementsAre(of_first));
    EXPECT_THAT(announced.rbegin()->second, ElementsAre(of_second));
}

TEST(TheTermInTheLog, NeverFallsWhenHostsAskForALockAtNearlyTheSameMoment) {
    Cluster mesh{{.keeps_story = false}};
    std::map<std::pair<protocol::NodeId, protocol::ElectionName>, protocol::Term> logged;
    mesh.be_witnessed([&](const Host& host, auto, auto, const protocol::Event&, const protocol::Actions& actions) {
        for (const protocol::Action& action : actions) {
            const auto* change = std::get_if<protocol::RoleChange>(&action);
            if (change == nullptr) continue;
            EXPECT_LE(std::exchange(logged[{host.id(), change->election}], change->term), change->term)
                << words(*change);
        }
    });
    mesh.elapse(2s);
    for (int turn = 0; turn < 30; ++turn) {
        const ProcessOptions lock{.election = "build" + std::to_string(turn), .is_lock = true};
        const auto one = mesh.campaign(2, lock);
        mesh.elapse(turn * 100us);
        const auto other = mesh.campaign(3, lock);
        mesh.elapse(500ms);
        mesh.resign(one);
        mesh.resign(other);
    }
    EXPECT_EQ(logged.size(), 3U * 31);
}

TEST(ATableWithoutRoom, IsAFindingUntilTheQuarantineEndsAndIdleNamesMayGo) {
    Cluster mesh{{.nodes = 1, .keeps_story = false}};
    mesh.elapse_until(acts(mesh.campaign(1, {.election = "idle"})));
    mesh.kill(1);
    protocol::Setup& file = mesh.host(1).setup;
    for (std::size_t i = 2; i < protocol::max_elections; ++i)
        file.elections.emplace_back(*protocol::ElectionName::parse("e" + std::to_string(i)), file.dynamic);
    mesh.start(1);
    const auto mailer = *protocol::ElectionName::parse("mailer");
    mesh.change(1, [&](protocol::Setup& setup) { setup.elections.emplace_back(mailer, setup.dynamic); });
    EXPECT_THAT(mesh.status(1).tables_without_room, ElementsAre(mailer));
    EXPECT_THAT(codes_reported_by(mesh, 1), Contains("table_without_room"));
    mesh.elapse(1s);
    EXPECT_THAT(codes_reported_by(mesh, 1), Not(Contains("table_without_room")));
    EXPECT_TRUE(mesh.election(1, "mailer").is_declared);
}

}  // namespace
}  // namespace bellwether::tests
