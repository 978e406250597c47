// docs/internals/rules.md, "Shards", 13.4, 16.5 and 16.6.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using protocol::SessionId;
using ::testing::AnyOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string warnings_of(const Cluster& mesh, Id node) {
    std::string all;
    for (const protocol::Finding& finding : findings(mesh.status(node))) {
        if (finding.severity != protocol::Severity::info) all += finding.code + ": " + finding.sentence + "\n";
    }
    return all;
}

class Shards : public ::testing::Test {
protected:
    Shards() { mesh.elapse(2s); }

    // With 0, one process stands for the name itself.
    void run_on(Id node, std::uint16_t shards) {
        if (shards == 0) lines[node].push_back(mesh.campaign(node, {.election = "orders", .is_service = true}));
        for (std::uint16_t shard = 0; shard < shards; ++shard) {
            const std::string name = "orders-" + std::to_string(shard);
            lines[node].push_back(mesh.campaign(node, {.election = name, .is_service = true, .shards = shards}));
        }
    }

    void stop_on(Id node) {
        for (const SessionId session : std::exchange(lines[node], {})) mesh.resign(session);
    }

    [[nodiscard]] long share(Id node) {
        return std::ranges::count_if(lines[node], [&](SessionId session) { return mesh.acts(session); });
    }

    [[nodiscard]] std::vector<long> shares() { return {share(1), share(2), share(3)}; }

    void declare(protocol::ElectionSettings table) {
        table.candidate = protocol::Candidacy::session;
        for (const Id node : mesh.nodes()) {
            mesh.change(node, [&](auto& setup) {
                setup.elections.emplace_back(*protocol::ElectionName::parse("orders"), table);
            });
        }
    }

    Cluster mesh{{.nodes = 3, .keeps_story = false}};
    std::map<Id, std::vector<SessionId>> lines;
};

TEST_F(Shards, EachStartsOnceIfTheHostsStartWithinASecond) {
    for (const Id node : mesh.nodes()) {
        run_on(node, 6);
        mesh.elapse(500ms);
    }
    mesh.elapse(4s);
    EXPECT_THAT(shares(), ElementsAre(2, 2, 2));
    EXPECT_EQ(mesh.decisions(protocol::Rule::session_granted), 6U);
    EXPECT_EQ(warnings_of(mesh, 1), "");
}

TEST_F(Shards, OnlyThoseOfADrainedOrUnfitHostMoveAndTheyReturn) {
    for (const Id node : mesh.nodes()) run_on(node, 6);
    mesh.elapse(1s);
    mesh.drain(3);
    mesh.elapse(1s);
    EXPECT_THAT(shares(), ElementsAre(3, 3, 0));
    mesh.undrain(3);
    mesh.check(1, protocol::Health::fails);
    mesh.elapse(4s);
    EXPECT_THAT(shares(), ElementsAre(0, 3, 3));
    mesh.check(1, protocol::Health::passes);
    mesh.elapse(15s);
    EXPECT_THAT(shares(), ElementsAre(2, 2, 2));
}

TEST_F(Shards, FollowTheTableOfTheirName) {
    declare({.required = true, .priorities = {{{3}, {0}}}});
    mesh.elapse(1s);
    EXPECT_THAT(warnings_of(mesh, 1), HasSubstr("no_process: \"orders\" has no leader"));
    for (const Id node : mesh.nodes()) run_on(node, 6);
    mesh.elapse(1s);
    EXPECT_THAT(shares(), ElementsAre(3, 3, 0));
    EXPECT_EQ(warnings_of(mesh, 3), "");
    for (const Id node : mesh.nodes()) stop_on(node);
    mesh.elapse(1s);
    EXPECT_THAT(warnings_of(mesh, 3), HasSubstr("no_process: 6 shards of orders have no leader"));
}

TEST_F(Shards, AnotherCountBeginsALeaseAfterTheLastLeaderOfTheOldOne) {
    std::uint16_t before = 0;
    for (const Id node : mesh.nodes()) run_on(node, before);
    for (const std::uint16_t after : std::vector<std::uint16_t>{6, 9, 3, 0}) {
        mesh.elapse(5s);
        for (const Id node : {Id{1}, Id{2}}) {
            stop_on(node);
            run_on(node, after);
            mesh.elapse(3s);
            EXPECT_EQ(share(node), 0) << "UNSAFE: " << after << " beside " << before;
        }
        EXPECT_EQ(share(3), std::max(long{before}, 1L));
        for (const Id node : mesh.nodes()) {
            EXPECT_THAT(warnings_of(mesh, node), HasSubstr("shard_counts_differ: orders is led"));
            EXPECT_LT(findings(mesh.status(node)).front().severity, protocol::Severity::critical);
        }
        stop_on(3);
        run_on(3, after);
        mesh.elapse(200ms);
        EXPECT_THAT(shares(), ElementsAre(0, 0, 0)) << "UNSAFE: " << after << " after " << before;
        mesh.elapse(1s);
        EXPECT_EQ(share(1) + share(2) + share(3), std::max(long{after}, 1L));
        EXPECT_EQ(warnings_of(mesh, 1), "") << after;
        before = after;
    }
}

TEST_F(Shards, AVoterSupportsOneCountAtATimeAlsoIfTheirHostsDoNotHearEachOther) {
    mesh.cut(1, 2);
    mesh.elapse(1s);
    run_on(1, 3);
    run_on(2, 6);
    for (int look = 0; look < 500; ++look) {
        mesh.elapse(10ms);
        ASSERT_FALSE(share(1) > 0 && share(2) > 0) << "UNSAFE: 6 beside 3";
    }
    EXPECT_THAT(shares(), AnyOf(ElementsAre(3, 0, 0), ElementsAre(0, 6, 0)));
}

TEST_F(Shards, DoNotBeginBesideTheWholeIfItsHostFailsDuringTheChange) {
    run_on(3, 0);
    mesh.elapse(3s);
    run_on(1, 0);
    run_on(2, 3);
    mesh.elapse(3s);
    mesh.kill(3);
    mesh.elapse(400ms);
    EXPECT_EQ(share(1), 1);
    EXPECT_EQ(share(2), 0) << "UNSAFE: shards beside the whole";
}

TEST_F(Shards, AClaimCountsWhileItsLeaderGoesByAnotherListOfVoters) {
    run_on(2, 3);
    mesh.elapse(5s);
    run_on(1, 6);
    mesh.elapse(3s);
    protocol::Heartbeat claims;
    mesh.be_witnessed([&](const Host&, protocol::Time, protocol::Time, const protocol::Event&, const auto& actions) {
        for (const protocol::Action& action : actions) {
            const auto* publish = std::get_if<protocol::Publish>(&action);
            if (publish != nullptr && publish->heartbeat.sender.value == 2) claims = publish->heartbeat;
        }
    });
    mesh.cut_one_way(2, 1);
    for (int beat = 0; beat < 20; ++beat) {
        mesh.elapse(100ms);
        protocol::Heartbeat of_next_list = claims;
        ++of_next_list.membership.generation;
        of_next_list.voters.clear();  // So 1 stays behind, as with a slow disk.
        mesh.inject(1, {.from = {2}, .message = of_next_list});
        ASSERT_THAT(shares(), ElementsAre(0, 3, 0)) << "UNSAFE: 6 beside 3";
    }
}

TEST(UsedNames, MakeRoomAndThatOfAServiceGoesLast) {
    Cluster mesh{{.nodes = 1, .keeps_story = false}};
    mesh.elapse(2s);
    const auto use = [&](ProcessOptions options) {
        const SessionId session = mesh.campaign(1, std::move(options));
        mesh.elapse_until({"it acts", [&](const Cluster&) { return mesh.acts(session); }});
        mesh.kill_process(session);
        mesh.elapse(1ms);
    };
    use({.election = "indexer", .is_service = true});
    for (std::size_t order = 0; order < protocol::max_elections + 10; ++order)
        use({.election = "o" + std::to_string(order)});
    EXPECT_EQ(warnings_of(mesh, 1), "service_gone: the service \"indexer\" runs nowhere: its last process is gone\n");
}

protocol::Token use_name(Cluster& mesh, const std::string& name) {
    const SessionId session = mesh.campaign(1, {.election = name});
    mesh.elapse_until(acts(session));
    const protocol::Token token = mesh.announcement(1, name).token;
    mesh.resign(session);
    return token;
}

TEST(UsedNames, MakeRoomWhenANewNameComesAnd128AreIdle) {
    Cluster mesh{{.nodes = 1, .keeps_story = false}};
    mesh.elapse(2s);
    const protocol::Token first = use_name(mesh, "o0");
    for (int order = 1; order < 128; ++order) use_name(mesh, "o" + std::to_string(order));
    mesh.elapse(2s);
    use_name(mesh, "o127");
    mesh.elapse(2s);
    EXPECT_EQ(mesh.decisions(protocol::Rule::forgotten), 0U);
    use_name(mesh, "new");
    EXPECT_EQ(mesh.decisions(protocol::Rule::forgotten), 64U);
    EXPECT_EQ(mesh.status(1).find(*protocol::ElectionName::parse("o0")), nullptr);
    EXPECT_GT(use_name(mesh, "o0"), first);
}

TEST(UsedNames, OfAVoterInQuarantineMakeNoRoom) {
    Cluster mesh{{.nodes = 1, .params = {.lease = 10s}, .keeps_story = false}};
    mesh.elapse(30s);
    for (int order = 0; order < 130; ++order) use_name(mesh, "o" + std::to_string(order));
    mesh.kill(1);
    mesh.host(1).setup.params.lease = 300ms;  // The quarantine still lasts for the old lease.
    mesh.start(1);
    mesh.elapse(2s);
    mesh.campaign(1, {.election = "early"});
    mesh.elapse(10s);
    EXPECT_EQ(mesh.decisions(protocol::Rule::forgotten), 0U);
    use_name(mesh, "late");
    EXPECT_EQ(mesh.decisions(protocol::Rule::forgotten), 64U);
}

TEST(AFirstShard, WaitsOutTheLongerLeaseOfTheLeaderOfTheWholeName) {
    Stage stage{{.election = {.candidate = protocol::Candidacy::session}, .more_elections = {"default-0"}}};
    stage.peer(2).heartbeat.lease = 2s;
    stage.peer(2).lead({5});
    stage.peer(2).stop();
    stage.elapse(100ms);
    const protocol::ElectionName shard = *protocol::ElectionName::parse("default-0");
    stage.step(protocol::SessionEvent{{1}, protocol::SessionJoin{.election = shard, .shards = 1}});
    stage.elapse(1800ms);
    EXPECT_TRUE(stage.status().find(shard)->waits_for_count) << "UNSAFE: the whole may still be worked";
    stage.elapse(200ms);
    EXPECT_FALSE(stage.status().find(shard)->waits_for_count);
}

// 20.2. Voters that have restarted may have forgotten that count, so the host must wait by itself.
TEST(ASessionOfAnotherCount, WaitsOutTheLongerLeaseOfTheLeaderThatItHeard) {
    Stage stage{{.election = {.candidate = protocol::Candidacy::session}, .more_elections = {"default-0"}}};
    const protocol::ElectionName shard = *protocol::ElectionName::parse("default-0");
    stage.peer(2).heartbeat.lease = 2s;
    stage.peer(2).view.name = *protocol::ElectionName::parse("default-2");
    stage.peer(2).view.remarks.shards = 3;
    stage.peer(2).lead({5});
    stage.step(protocol::SessionEvent{{1}, protocol::SessionJoin{.election = shard, .shards = 2}});
    stage.peer(2).stop();
    stage.elapse(1900ms);
    EXPECT_TRUE(stage.status().find(shard)->waits_for_count) << "UNSAFE: the other count may still be worked";
    stage.elapse(200ms);
    EXPECT_FALSE(stage.status().find(shard)->waits_for_count);
}

// 20.2. Two counts can begin side by side if a voter restarts between its two votes.
TEST(ALeaderOfAShard, LetsGoWhenItHearsTheClaimOfALowerCount) {
    Cluster mesh{{.nodes = 3, .keeps_story = false}};
    const SessionId session = mesh.campaign(1, {.election = "orders-0", .is_service = true, .shards = 3});
    mesh.elapse_until(acts(session));
    protocol::Heartbeat claim;
    mesh.be_witnessed([&](const Host& host, protocol::Time, protocol::Time, const auto&, const auto& actions) {
        for (const protocol::Action& action : actions) {
            const auto* publish = std::get_if<protocol::Publish>(&action);
            if (publish != nullptr && host.id().value == 2) claim = publish->heartbeat;
        }
    });
    mesh.cut(1, 2);
    mesh.elapse(100ms);
    claim.elections.push_back({.name = *protocol::ElectionName::parse("orders-1"),
                               .stands = protocol::Stands::leading,
                               .term = {1},
                               .holder = 1,
                               .remarks = {.shards = 2}});
    ++claim.membership.generation;  // So node 1 announces no leader that the checker does not know.
    claim.voters.clear();
    mesh.inject(1, {.from = {2}, .message = claim});
    mesh.elapse(50ms);
    EXPECT_FALSE(mesh.acts(session)) << "UNSAFE: 3 beside 2";
}

// 20.4. The leader of the whole name would count this voter for its lease, while the shard wins by its vote.
TEST(AVoterForAShard, BindsToNoClaimOfAnotherCountForALease) {
    Stage stage{witness()};
    protocol::VoteRequest request = stage.peer(2).vote_request({1});
    request.election = *protocol::ElectionName::parse("default-0");
    request.shards = 1;
    stage.hear(2, request);
    stage.peer(2).stop();
    stage.elapse(10ms);
    ASSERT_THAT(stage.sent<protocol::VoteReply>(2),
                ElementsAre(::testing::Field(&protocol::VoteReply::verdict, protocol::Verdict::granted)));
    stage.peer(3).lead({5});
    stage.elapse(stage.setup().params.lease - 20ms);
    EXPECT_EQ(stage.bound_to(), protocol::nobody) << "UNSAFE: it supports two counts";
    stage.elapse(2 * stage.heartbeat_interval());
    EXPECT_EQ(stage.bound_to(), protocol::NodeId{3});
}

TEST(ACandidate, RefusesAHigherCountOfItsName) {
    Stage stage{best_of_three()};
    stage.silence();
    const auto probe_for_a_shard = [&] {
        protocol::VoteRequest request = stage.peer(2).vote_request({1}, true);
        request.election = *protocol::ElectionName::parse("default-0");
        request.shards = 1;
        stage.hear(2, request);
        return stage.sent<protocol::VoteReply>(2).back().verdict;
    };
    stage.elapse(100ms);
    ASSERT_EQ(probe_for_a_shard(), protocol::Verdict::quarantine);  // So it knows that the name has shards.
    stage.let_it_stand();
    EXPECT_EQ(probe_for_a_shard(), protocol::Verdict::bound);
}

TEST(AServiceWithoutAProcess, IsGoneOrStoppedByItsLastLeaderAlsoForANodeThatRestarts) {
    Cluster mesh{{.nodes = 3}};
    const auto start_on = [&](Id node) {
        const SessionId session = mesh.campaign(node, {.election = "indexer", .is_service = true});
        mesh.elapse(2s);
        return session;
    };
    const auto expect_everywhere = [&](const char* code) {
        for (const Id node : mesh.nodes()) {
            mesh.shutdown(node);
            mesh.elapse(1s);
            mesh.start(node);
            mesh.elapse(2s);
            EXPECT_THAT(warnings_of(mesh, node), ::testing::StartsWith(code)) << node;
        }
    };
    mesh.resign(start_on(3), {.exit_status = 143});
    mesh.elapse(1s);
    expect_everywhere("service_stopped");
    mesh.kill_process(start_on(2));
    mesh.elapse(1s);
    expect_everywhere("service_gone");
    mesh.suspend_all(61min);
    mesh.elapse(2s);
    EXPECT_EQ(warnings_of(mesh, 1), "");
}

TEST(ANewLeader, IsAnnouncedWithItsMetadata) {
    Cluster mesh{{.nodes = 3}};
    mesh.elapse(2s);
    const std::vector<std::uint8_t> address{0x81, 0xa1, 'p', 80};
    mesh.campaign(3, {.election = "web", .metadata = address});
    mesh.elapse(1ms);
    mesh.elapse_until({"1 names it", [](const Cluster& all) {
                           return all.status(1).elections.size() == 2 &&
                                  all.announcement(1, "web").leader_id.value == 3;
                       }});
    EXPECT_EQ(mesh.announcement(1, "web").metadata, address);
}

}  // namespace
}  // namespace bellwether::tests
