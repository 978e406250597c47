// docs/internals/rules.md 21.1 to 21.7: what a worker is, what it and the voters tell each other, and why its lease is
// safe.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <ranges>

#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// --- 21.1 ---

TEST(Workers, AWorkerLeadsByTheVotesOfAMajorityAndWritesNothing) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    EXPECT_TRUE(mesh.acts(web.session));
    EXPECT_EQ(mesh.token(web), Token{1001});
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        EXPECT_EQ(mesh.disk(voter).elections.at(0).vote, mesh.instance(web.host));
    }
    mesh.elapse_undisturbed(web, 10s);
}

TEST(Workers, LivesHaveNoOrderSoEachRestartOfAWorkerLeadsWithAHigherToken) {
    WorkerMesh mesh;
    Working web = mesh.join("web");
    bool was_lower = false;
    for (int restart = 0; restart < 5; ++restart) {
        const Incarnation life = mesh.instance(web.host).incarnation;
        const Incarnation announced = mesh.announcement(web.host).incarnation;
        const Token token = mesh.token(web);
        mesh.kill(web.host);
        mesh.start(web.host);
        web.session = mesh.campaign(web.host);
        mesh.elapse_until(acts(web.session), 400ms);
        EXPECT_GT(mesh.token(web), token);
        EXPECT_GT(mesh.announcement(web.host).incarnation, announced) << "clients drop a lower one";
        was_lower |= mesh.instance(web.host).incarnation < life;
    }
    EXPECT_TRUE(was_lower);
}

TEST(Workers, TwoThatStartAtOneMomentWithOneNameNeverShareAToken) {
    WorkerMesh mesh;
    const Id one = mesh.add_worker("web");
    const Id other = mesh.add_worker("web");
    mesh.cut(one, 3);
    mesh.cut(other, 1);
    const SessionId first = mesh.campaign(one);
    const SessionId second = mesh.campaign(other);
    mesh.elapse(3s);
    EXPECT_EQ(mesh.status(2).workers.count, 2U);
    EXPECT_NE(mesh.acts(first), mesh.acts(second));
    EXPECT_EQ(mesh.leaderships().size(), 1U);
}

TEST(Workers, AnOldHeartbeatOfALifeChangesNothing) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    const WorkerHeartbeat before_it_stood = mesh.letters<WorkerHeartbeat>(web.host, 1).at(0);
    mesh.inject(1, {worker_id, before_it_stood, {web.host}});
    EXPECT_TRUE(mesh.is_bound(1));
}

// --- 21.2 ---

TEST(Workers, AWorkerSpeaksEveryHeartbeatWhileItStandsAndElseTwiceALease) {
    WorkerMesh mesh;
    const Working leader = mesh.join("a");
    const Working waiting = mesh.join("b");
    mesh.elapse(1s);
    mesh.forget_letters();
    mesh.elapse(3s);
    EXPECT_EQ(mesh.letters<WorkerHeartbeat>(leader.host, 1).size(), 60U);
    EXPECT_EQ(mesh.letters<WorkerHeartbeat>(waiting.host, 1).size(), 20U);
    EXPECT_EQ(mesh.last<WorkerHeartbeat>(waiting.host, 1).links, (std::vector<NodeId>{{1}, {2}, {3}}));
}

// --- 21.20 ---

// Four workers that lead an election each, and have started at scattered times.
class BusyWorkers : public ::testing::Test {
protected:
    BusyWorkers() {
        for (const std::string name : {"a", "b", "c", "d"}) {
            workers.push_back(mesh.join(name, {.election = name}));
            mesh.elapse(12ms);
        }
        mesh.elapse(2s);
    }

    // When each worker sends a heartbeat in the next ten seconds.
    std::map<Id, std::vector<TrueTime>> beats() {
        std::map<Id, std::vector<TrueTime>> times;
        mesh.on_wire([&](Id from, Id to, Message& message) {
            if (to == 3 && std::holds_alternative<WorkerHeartbeat>(message)) times[from].push_back(mesh.now());
            return true;
        });
        mesh.elapse(10s);
        mesh.on_wire({});
        return times;
    }

    void expect_bursts(std::ptrdiff_t at_most = 201) {
        std::vector<TrueTime> all;
        for (const auto& [worker, times] : beats()) {
            EXPECT_THAT(times.size(), testing::AllOf(testing::Ge(200U), testing::Le(203U)));
            all.append_range(times);
        }
        std::ranges::sort(all);
        const auto is_pause = [](TrueTime one, TrueTime next) { return next - one > 50ms / 8; };
        EXPECT_LE(std::ranges::count(all | std::views::pairwise_transform(is_pause), true), at_most);
        for (const Working& worker : workers) EXPECT_TRUE(mesh.acts(worker.session));
    }

    WorkerMesh mesh;
    std::vector<Working> workers;
};

TEST_F(BusyWorkers, KeepPaceWithTheFirstVoter) { expect_bursts(); }

TEST_F(BusyWorkers, KeepPaceWithTheNextVoterWhenTheFirstDies) {
    mesh.kill(1);
    mesh.elapse(2s);
    expect_bursts();
}

TEST_F(BusyWorkers, KeepPaceThoughTheirClocksDiffer) {
    mesh.run_clock_fast(workers[0].host, 2000);
    mesh.run_clock_fast(workers[1].host, -2000);
    mesh.run_clock_fast(1, 1000);
    mesh.elapse(10s);
    expect_bursts(/*at_most=*/230);  // A fast clock runs ahead of the pace, and its worker moves on to the next beat.
}

TEST_F(BusyWorkers, NeverSpeakLaterForJitterAndAtMostASeventhMoreOften) {
    const Id worker = workers[0].host;
    std::mt19937 random{7};
    std::vector<TrueTime> times;
    mesh.on_wire([&](Id from, Id to, Message& message) {
        if (from != worker || to != 3 || !std::holds_alternative<WorkerHeartbeat>(message)) return true;
        times.push_back(mesh.now());
        mesh.delay(1, worker, random() % 40 * 1ms);
        return true;
    });
    mesh.elapse_undisturbed(workers[0], 10s);
    EXPECT_LE(std::ranges::max(times | std::views::pairwise_transform([](auto one, auto next) { return next - one; })),
              50ms);
    EXPECT_LE(times.size(), 200U * 8 / 7 + 1);
}

// --- 21.3 ---

TEST(Workers, AVoterAnswersEachHeartbeatWithAnAckForThatLifeAlone) {
    WorkerMesh mesh;
    const Working leader = mesh.join("a");
    (void)mesh.join("b");
    mesh.forget_letters();
    mesh.elapse(1s);
    const auto answers = mesh.letters<WorkerAnswer>(2, leader.host);
    EXPECT_EQ(answers.size(), mesh.letters<WorkerHeartbeat>(leader.host, 2).size());
    const std::vector<Ack>& acks = answers.at(0).heartbeat.acks;
    EXPECT_EQ(std::ranges::count(acks, worker_id, &Ack::peer), 1);
    EXPECT_EQ(acks.back().incarnation, mesh.instance(leader.host).incarnation);
}

TEST(Workers, BothLeaveOutAListThatTheOtherHasAcknowledged) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.elapse(1s);
    EXPECT_NE(mesh.last<WorkerHeartbeat>(web.host, 1).list_since, Sent{});
    EXPECT_TRUE(mesh.last<WorkerHeartbeat>(web.host, 1).heartbeat.elections.empty());
    EXPECT_NE(mesh.last<WorkerAnswer>(1, web.host).list_since, Sent{});
    EXPECT_TRUE(mesh.last<WorkerAnswer>(1, web.host).heartbeat.elections.empty());
}

TEST(Workers, AVoterThatLacksTheListGivesNoAckUntilItGetsIt) {
    WorkerMesh mesh;
    const auto acks_for = [&](Sent list_since) {
        WorkerHeartbeat beat = mesh.made_up_heartbeat();
        beat.list_since = list_since;
        mesh.say(1, beat);
        return std::ranges::count(mesh.last<WorkerAnswer>(1, WorkerMesh::made_up).heartbeat.acks, worker_id,
                                  &Ack::peer);
    };
    EXPECT_EQ(acks_for({1}), 0);
    EXPECT_EQ(acks_for({}), 1);
    EXPECT_EQ(acks_for({2}), 1);
}

// --- 21.4 ---

TEST(Workers, AfterTheDeathOfTheLeaderTheNextWorkerLeadsWhenThePromisesHaveEnded) {
    WorkerMesh mesh;
    const Working first = mesh.join("a");
    const Working second = mesh.join("b");
    mesh.kill(first.host);
    mesh.elapse_without(acts(second.session), 249ms);
    mesh.elapse_until(acts(second.session), 60ms);
    EXPECT_EQ(mesh.token(second), Token{2001});
    EXPECT_EQ(mesh.status(1).workers.count, 1U);
}

TEST(Workers, AVoterPromisesItsOwnLeaseWhateverTheWorkerCountsOn) {
    WorkerMesh mesh;
    const Id greedy = mesh.add_worker("a", [](protocol::Setup& setup) { setup.params.lease = 10s; });
    mesh.elapse_until(acts(mesh.campaign(greedy)));
    const Working next = mesh.join("b");
    EXPECT_LE(mesh.election(greedy).lease_left, 300ms);
    mesh.isolate(greedy);
    mesh.elapse_until(acts(next.session), 310ms);
}

// 10.2
TEST(Workers, AHandOverWaitsForADeadlineFromBeforeTheHeartbeatIntervalShrank) {
    WorkerMesh mesh;
    const Working first = mesh.join("first");
    mesh.subscribe(first.host);
    const Working next = mesh.join("next");
    // The subscriber has a deadline that is 100 to 150 ms ahead.
    mesh.change(first.host, [](auto& setup) { setup.params.heartbeat = 10ms; });
    mesh.elapse(10ms);
    // It loses its connection, and the shorter deadlines pass.
    mesh.listen(first.host, "default", false);
    mesh.elapse(40ms);
    (void)mesh.shutdown(first.host);
    mesh.elapse_without(acts(next.session), 50ms);
    mesh.elapse_until(acts(next.session), 70ms);
}

TEST(Workers, AVoterThatServesWorkersNoMoreKeepsItsPromise) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    const SessionId on_voter = mesh.campaign(3);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.change(voter, [](auto& setup) { setup.max_workers = 0; });
    mesh.elapse_without(acts(on_voter), 249ms);
    mesh.elapse_until(acts(on_voter), 60ms);
    EXPECT_FALSE(mesh.acts(web.session));
}

TEST(Workers, AVoterWhoseLimitIsLoweredKeepsTheLivesThatItHas) {
    WorkerMesh mesh;
    (void)mesh.join("a", {.election = "other"});
    const Working web = mesh.join("b");
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.change(voter, [](auto& setup) { setup.max_workers = 1; });
    mesh.elapse_undisturbed(web, 2s);
    EXPECT_EQ(mesh.status(1).workers.count, 2U);
}

TEST(Workers, ANamesakeThatLeavesFreesNoVoter) {
    WorkerMesh mesh;
    const Working first = mesh.join("web");
    const Working namesake = mesh.join("web");
    (void)mesh.shutdown(namesake.host);
    mesh.elapse(5ms);
    EXPECT_TRUE(mesh.is_bound(1) && mesh.is_bound(2) && mesh.is_bound(3));
    mesh.elapse_undisturbed(first, 2s);
}

// --- 21.5 ---

TEST(Workers, AFullVoterRefusesANewLifeUntilThereIsRoom) {
    WorkerMesh mesh{{.max_workers = 1}};
    const Working first = mesh.join("a");
    const Working second = mesh.join("b", {.election = "other"});
    mesh.elapse_without(acts(second.session), 1s);
    EXPECT_EQ(mesh.status(second.host).workers.full_voters, (std::vector<NodeId>{{1}, {2}, {3}}));
    EXPECT_EQ(mesh.status(1).workers.count, 1U);
    EXPECT_GT(mesh.status(1).workers.turned_away, 0U);
    mesh.kill(first.host);
    mesh.elapse_until(acts(second.session), 600ms);
    EXPECT_TRUE(mesh.status(second.host).workers.full_voters.empty());
}

TEST(Workers, AFullVoterAdmitsALifeThatAnotherVoterSupports) {
    WorkerMesh mesh{{.max_workers = 1}};
    const Working web = mesh.join("a");
    mesh.cut(web.host, 1);
    (void)mesh.add_worker("b");
    mesh.elapse_undisturbed(web, 1s);
    EXPECT_EQ(mesh.status(1).workers.count, 1U);
    mesh.heal();
    mesh.elapse_undisturbed(web, 200ms);
    EXPECT_EQ(mesh.status(1).workers.count, 2U);
    EXPECT_TRUE(mesh.is_bound(1));
}

// --- 21.6 ---

TEST(Workers, AWorkerDoesNotCountItself) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.cut(web.host, 1);
    mesh.elapse_undisturbed(web, 1s);
    mesh.cut(web.host, 2);
    mesh.elapse(300ms);
    EXPECT_FALSE(mesh.acts(web.session));
    mesh.elapse_without(somebody_leads(), 2s);
}

TEST(Workers, AVoterGrantsAWorkerNoTermUpToItsFloor) {
    WorkerMesh mesh;
    Durable disk = mesh.disk(1);
    disk.floor = {50};
    disk.elections = {{ElectionName{}, {3}, {}}};
    mesh.kill(1);
    mesh.restore(1, disk);
    mesh.start(1);
    mesh.elapse(1s);
    EXPECT_EQ(mesh.ask(1, {}, {50}), Verdict::stale_term);
    EXPECT_EQ(mesh.ask(1, {}, {51}), Verdict::granted);
}

// In the end only the worker knows the term, so nothing else keeps its token from being given again.
TEST(Workers, ALifeThatHasForgottenAnElectionDoesNotStandForItsTermAgain) {
    ClusterOptions options{.params{.heartbeat = 15s, .lease = 60s, .campaign_timeout = 15s}, .keeps_story = false};
    WorkerMesh mesh{options};
    mesh.elapse(2min);
    const Working web = mesh.join("web", {.election = "rare"});
    mesh.elapse_until(acts(web.session), 1min);
    const Token first = mesh.token(web);
    mesh.resign(web.session);
    mesh.elapse(forget_after + 2min);
    ASSERT_EQ(mesh.decisions(Rule::forgotten, web.host), 1U);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.kill(voter);
    mesh.elapse(10ms);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        mesh.restore(voter, {.membership = mesh.disk(voter).membership});
        mesh.start(voter);
    }
    mesh.elapse(2min);
    const SessionId again = mesh.campaign(web.host, {.election = "rare"});
    mesh.elapse_until(acts(again), 1min);
    EXPECT_GT(term_of(mesh.process(again).token), term_of(first));
}

// --- 21.7 ---

TEST(Workers, AVoterPromisesNothingToAWorkerWithAnotherMark) {
    WorkerMesh mesh;
    WorkerHeartbeat beat = mesh.made_up_heartbeat();
    ++beat.heartbeat.membership.generation;
    mesh.say(1, beat);
    const Heartbeat answer = mesh.last<WorkerAnswer>(1, WorkerMesh::made_up).heartbeat;
    EXPECT_EQ(std::ranges::count(answer.acks, worker_id, &Ack::peer), 0);
    EXPECT_EQ(answer.voters, (std::vector<NodeId>{{1}, {2}, {3}}));
    EXPECT_EQ(mesh.status(1).workers.count, 0U);
}

TEST(Workers, AWorkerWhoseFileHasOneVoterTakesTheListFromIt) {
    WorkerMesh mesh;
    const Id worker = mesh.add_worker("web", [](protocol::Setup& setup) {
        setup.members.erase(setup.members.begin() + 1, setup.members.begin() + 3);
    });
    mesh.cut(worker, 2);
    mesh.cut(worker, 3);
    const SessionId session = mesh.campaign(worker);
    mesh.elapse_without(acts(session), 2s);
    EXPECT_EQ(mesh.status(worker).voters, 3U);
    mesh.heal(worker, 2);
    mesh.elapse_until(acts(session), 500ms);
}

TEST(Workers, AWorkerAndAVoterOfDifferentMeshesIgnoreEachOther) {
    WorkerMesh mesh{{.first_boot = true}};
    const Working web = mesh.join("web");
    mesh.elapse(1s);
    const MeshId own = mesh.last<WorkerHeartbeat>(web.host, 1).heartbeat.mesh;
    ASSERT_NE(own, MeshId{});
    const MeshId other{own.value ^ 1U};

    WorkerHeartbeat stranger = mesh.made_up_heartbeat();
    stranger.heartbeat.mesh = other;
    mesh.say(1, stranger);
    EXPECT_EQ(mesh.status(1).workers.count, 1U);

    WorkerAnswer foreign{.heartbeat = mesh.last<WorkerAnswer>(1, web.host).heartbeat};
    ++foreign.heartbeat.sent.value;
    foreign.heartbeat.mesh = other;
    foreign.heartbeat.voters = {{1}};
    foreign.heartbeat.membership = Membership{.generation = 9, .lists = {{{1}}}}.mark();
    mesh.inject(web.host, {{1}, foreign});
    EXPECT_EQ(mesh.status(web.host).voters, 3U);
    mesh.elapse_undisturbed(web, 1s);
    EXPECT_EQ(mesh.last<WorkerHeartbeat>(web.host, 1).heartbeat.mesh, own);
}

TEST(Workers, AWorkerTakesNoListThatHasItsOwnId) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    WorkerAnswer wrong{.heartbeat = mesh.last<WorkerAnswer>(1, web.host).heartbeat};
    ++wrong.heartbeat.sent.value;
    wrong.heartbeat.voters = {{1}, worker_id};
    wrong.heartbeat.membership = Membership{.generation = 9, .lists = {wrong.heartbeat.voters}}.mark();
    mesh.inject(web.host, {{1}, wrong});
    ASSERT_EQ(mesh.status(web.host).voters, 3U);
    mesh.elapse_undisturbed(web, 1s);
}

class WorkersAndNewVoters : public ::testing::Test {
protected:
    // All files, and the roster of the worker, name the voters 4, 5 and 6 in the place of 1, 2 and 3.
    void replace_the_voters() {
        for (Id node = 1; node <= 6; ++node) {
            if (node > 3) mesh.kill(node);
            mesh.change(node, [](protocol::Setup& setup) {
                for (Member& member : setup.members) member.voter = member.id.value > 3;
            });
            if (node > 3) mesh.wipe(node);
            if (node > 3) mesh.start(node);
        }
        mesh.change(web.host, [&](protocol::Setup& setup) {
            const Member own = setup.own();
            setup.members = mesh.host(1).setup.members;
            setup.members.push_back(own);
        });
    }
    [[nodiscard]] bool are_replaced() const { return mesh.disk(4).membership.lists.back() == new_voters; }

    const std::vector<NodeId> new_voters{{4}, {5}, {6}};
    WorkerMesh mesh{{.nodes = 6, .observers = {4, 5, 6}}};
    Working web = mesh.join("web");
};

TEST_F(WorkersAndNewVoters, TheWorkGoesOnWhileAllVotersAreReplacedAndTokensRiseAfterwards) {
    replace_the_voters();
    mesh.elapse_undisturbed(web, 15s);
    ASSERT_TRUE(are_replaced());
    for (const Id old : {Id{1}, Id{2}, Id{3}}) mesh.kill(old);
    mesh.elapse_undisturbed(web, 1s);

    const Token before = mesh.token(web);
    mesh.kill(web.host);
    const Working fresh = mesh.join("fresh");
    mesh.elapse_until(acts(fresh.session), 1s);
    EXPECT_GT(mesh.token(fresh), before);
}

TEST_F(WorkersAndNewVoters, AWorkerReportsNoLinkToAVoterThatHasLeftTheList) {
    replace_the_voters();
    mesh.elapse_undisturbed(web, 15s);
    EXPECT_EQ(mesh.last<WorkerHeartbeat>(web.host, 4).links, new_voters);
}

TEST_F(WorkersAndNewVoters, TheVotersDoNotChangeWhileAWorkerThatLeadsMissesTheNextOnes) {
    for (const Id next : {Id{4}, Id{5}, Id{6}}) mesh.cut(web.host, next);
    replace_the_voters();
    mesh.elapse_undisturbed(web, 10s);
    EXPECT_FALSE(are_replaced());
    mesh.heal();
    mesh.elapse_undisturbed(web, 15s);
    EXPECT_TRUE(are_replaced());
}

}  // namespace
}  // namespace bellwether::tests
