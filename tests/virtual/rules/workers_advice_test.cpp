// docs/internals/rules.md 21.8 to 21.10 and 21.14: which worker leads next, how work moves, and what a worker may not
 // do.
#include <gtest/gtest.h>

#include <algorithm>

#include "protocol/peers/voter_steps.hpp"
#include "protocol/workers/limits.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// --- 21.8 ---

// One worker leads, and dies when the test has set up those that wait.
class AdviceToWorkers : public ::testing::Test {
protected:
    void expect_next(const Working& best) {
        mesh.elapse(1s);
        mesh.kill(first.host);
        mesh.elapse_until(acts(best.session), 320ms);
        EXPECT_EQ(mesh.token(best), Token{2001}) << "in one campaign";
    }

    WorkerMesh mesh;
    Working first = mesh.join("first");
};

TEST_F(AdviceToWorkers, GoesToTheOneThatStartedLast) {
    (void)mesh.join("older");
    expect_next(mesh.join("newer"));
    EXPECT_EQ(mesh.decisions(Rule::campaign_advised), 2U);
}

TEST_F(AdviceToWorkers, GoesToFewerLeadershipsBeforeALaterStart) {
    const Working idle = mesh.join("idle");
    (void)mesh.campaign(mesh.join("busy").host, {.election = "other"});
    expect_next(idle);
}

TEST_F(AdviceToWorkers, GoesToMoreLinksBeforeFewerLeaderships) {
    const Working busy = mesh.join("busy");
    (void)mesh.campaign(busy.host, {.election = "other"});
    mesh.cut(mesh.join("limping").host, 1);
    expect_next(busy);
}

TEST_F(AdviceToWorkers, GoesToOneThatHasLastedBeforeOneThatHasJustRestarted) {
    const Working steady = mesh.join("steady");
    mesh.elapse(1s);
    mesh.kill(first.host);
    mesh.start(first.host);
    (void)mesh.campaign(first.host);
    mesh.elapse_until(acts(steady.session), 320ms);
}

TEST_F(AdviceToWorkers, GoesToAHigherPriorityBeforeMoreLinks) {
    const Working limping = mesh.join("limping", {.priority = 7});
    mesh.cut(limping.host, 1);
    (void)mesh.join("low", {.priority = 6});
    expect_next(limping);
}

TEST_F(AdviceToWorkers, GoesToAnEligibleOneBeforeAHigherPriority) {
    const Working low = mesh.join("low", {.priority = 6});
    mesh.check(mesh.join("unfit").host, Health::fails);
    expect_next(low);
}

TEST_F(AdviceToWorkers, PassesOverOneThatDoesNotHearTheVoters) {
    const Working sound = mesh.join("sound");
    const Working deaf = mesh.join("deaf");
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.cut_one_way(voter, deaf.host);
    expect_next(sound);
}

TEST_F(AdviceToWorkers, PassesOverOneThatDiesWithTheLeader) {
    const Working survivor = mesh.join("survivor");
    const Working best = mesh.join("best");
    mesh.kill(first.host);
    mesh.kill(best.host);
    mesh.elapse_until(acts(survivor.session), 320ms);
}

TEST_F(AdviceToWorkers, IsNotGivenWhileANodeOutranksTheBestWorker) {
    (void)mesh.join("low", {.priority = 15});
    expect_next({2, mesh.campaign(2)});
    EXPECT_EQ(mesh.decisions(Rule::campaign_advised), 1U);
}

TEST_F(AdviceToWorkers, GoesToAWorkerBeforeANodeOfTheSamePriority) {
    (void)mesh.campaign(3);
    expect_next(mesh.join("equal", {.priority = 30}));
}

TEST(Workers, AWorkerDoesNotCampaignOnTheAdviceOfAMinority) {
    WorkerMesh mesh;
    for (const Id voter : {Id{2}, Id{3}}) mesh.change(voter, [](auto& setup) { setup.max_workers = 0; });
    const Working web = mesh.join("web");
    mesh.elapse(2s);
    EXPECT_EQ(mesh.election(web.host).campaigns, 0U);
    mesh.change(2, [](auto& setup) { setup.max_workers = 8; });
    mesh.elapse_until(acts(web.session), 400ms);
}

// --- 21.9 ---

std::string refusal_on_worker(const Process& process) {
    const auto refused = process.heard<session::Refused>();
    return refused.empty() ? "" : refused.front().reason;
}

TEST(Workers, AWorkerRefusesElectionsOfNodes) {
    WorkerMesh mesh;
    const Id worker = mesh.add_worker("web", [](protocol::Setup& setup) {
        setup.elections.emplace_back(*ElectionName::parse("hosts"), ElectionSettings{});
    });
    const auto refusal_of = [&](ProcessOptions options) {
        return refusal_on_worker(mesh.process(mesh.campaign(worker, std::move(options))));
    };
    EXPECT_EQ(refusal_of({.election = "hosts"}), "node_stands");
    EXPECT_EQ(refusal_of({.election = voters_election().str()}), "node_stands");
}

TEST(Workers, AWorkerTakesAHundredSessions) {
    WorkerMesh mesh;
    const Id worker = mesh.add_worker("web");
    for (std::size_t i = 0; i < max_sessions_of_worker; ++i) {
        EXPECT_EQ(refusal_on_worker(mesh.process(mesh.campaign(worker))), "");
    }
    EXPECT_EQ(refusal_on_worker(mesh.process(mesh.campaign(worker))), "limit");
}

TEST(Workers, AProcessThatJoinedBeforeTheRosterIsRefusedIfNodesStandThere) {
    Cluster cluster{{.max_workers = 8}};
    cluster.elapse_until(all_follow(3));
    const auto choose = [](Candidacy kind) {
        return [kind](protocol::Setup& setup) { setup.elections.at(0).second.candidate = kind; };
    };
    const Id worker = cluster.add_worker("web", choose(Candidacy::session));
    const SessionId session = cluster.campaign(worker);
    cluster.elapse_without(acts(session), 3s);
    cluster.change(worker, choose(Candidacy::node));
    EXPECT_EQ(refusal_on_worker(cluster.process(session)), "node_stands");
    EXPECT_EQ(cluster.announcement(worker).leader, "n3");
}

TEST(Workers, AVoterGivesAWorkerNoVoteAmongVotersOrNodes) {
    WorkerMesh mesh{{.priorities = {{1, 0}, {2, 0}, {3, 0}}, .unnamed = {.candidate = Candidacy::node}}};
    for (const ElectionName& name : {voters_election(), *ElectionName::parse("hosts")}) {
        EXPECT_EQ(mesh.ask(1, name, {1}), Verdict::not_standing);
        mesh.say(1, mesh.made_up_heartbeat({{.name = name, .stands = Stands::leading, .term{1}, .holder = 1}}));
        mesh.elapse(5ms);
        EXPECT_EQ(mesh.election(1, name.view()).bound_to, nobody);
    }
    EXPECT_TRUE(mesh.disk(1).elections.empty());
}

TEST(Workers, AVoterTakesNoCommandAndNoListFromAWorker) {
    WorkerMesh mesh;
    const SessionId leader = mesh.campaign(3);
    (void)mesh.campaign(2);
    mesh.elapse_until(acts(leader));
    WorkerHeartbeat beat = mesh.made_up_heartbeat();
    mesh.say(3, beat);
    mesh.say(3, Request{.sender = worker_id, .incarnation{WorkerMesh::made_up}, .request = 1, .target{2}});
    mesh.say(3, Transfer{.sender = worker_id, .incarnation{WorkerMesh::made_up}, .request = 2});
    beat = mesh.made_up_heartbeat();
    beat.heartbeat.votes = true;
    beat.heartbeat.floor = beat.heartbeat.ceiling = max_term;
    beat.heartbeat.voters = {{3}};
    beat.heartbeat.membership = Membership{.generation = 9, .lists = {{{3}}}}.mark();
    mesh.say(3, beat);
    mesh.say(3, beat.heartbeat);
    mesh.elapse_undisturbed({3, leader}, 2s);
    EXPECT_EQ(mesh.status(3).voters, 3U);
    EXPECT_EQ(mesh.disk(3).floor, Term{});
}

// --- 21.10 ---

TEST(Workers, AVoterRefusesATermMoreThanAThousandAboveAllThatItKnows) {
    WorkerMesh mesh;
    EXPECT_EQ(mesh.ask(1, {}, max_term), Verdict::limit);
    EXPECT_EQ(mesh.ask(1, {}, {max_term_leap + 1}), Verdict::limit);
    EXPECT_EQ(mesh.ask(1, {}, {max_term_leap}), Verdict::granted);
}

TEST(Workers, AVoterMovesThatBoundOnceASecond) {
    WorkerMesh mesh;
    EXPECT_EQ(mesh.ask(1, {}, {max_term_leap}), Verdict::granted);
    EXPECT_EQ(mesh.ask(1, {}, {max_term_leap + 1}), Verdict::limit);
    mesh.elapse(time_for_a_leap);
    EXPECT_EQ(mesh.ask(1, {}, {2 * max_term_leap}), Verdict::granted);
}

TEST(Workers, AVoterIgnoresAClaimOfSuchATerm) {
    WorkerMesh mesh;
    mesh.say(1, mesh.made_up_heartbeat({{.stands = Stands::leading, .term = max_term, .holder = 1}}));
    EXPECT_FALSE(mesh.is_bound(1));
    EXPECT_EQ(mesh.token(mesh.join("web")), Token{1001});
}

TEST(Workers, TheClaimsOfOneHeartbeatDoNotClimbOnEachOther) {
    WorkerMesh mesh;
    std::vector<ElectionView> ladder;
    for (std::uint64_t rung = 1; rung <= 9; ++rung) {
        ladder.push_back({.name = *ElectionName::parse("e" + std::to_string(rung)),
                          .stands = Stands::leading,
                          .term{rung * max_term_leap},
                          .holder = 1});
    }
    mesh.invariants() = Invariants{{}, [](auto&&...) {}};  // The voter announces a claim that is made up.
    mesh.say(1, mesh.made_up_heartbeat(ladder));
    mesh.elapse(5ms);
    EXPECT_EQ(std::ranges::max(mesh.disk(1).elections, {}, &ElectionRecord::term).term, Term{max_term_leap});
}

TEST(Workers, WorkersFillOnlyNineTenthsOfAVotersElections) {
    WorkerMesh mesh{{.keeps_story = false}};
    std::vector<ElectionView> many;
    many.reserve(max_elections);
    for (std::size_t i = 0; i < max_elections; ++i) {
        many.push_back({.name = *ElectionName::parse("e" + std::to_string(1000 + i)), .eligible = Eligible::yes});
    }
    mesh.say(1, mesh.made_up_heartbeat(many));
    EXPECT_EQ(mesh.status(1).elections.size(), max_elections_of_workers);
    mesh.elapse_until(acts(mesh.campaign(1, {.election = "own"})), 100ms);
}

// --- 21.14 ---

class HandOverOfWorkers : public ::testing::Test {
protected:
    // Far sooner than the lease ends.
    void expect_move(Reason reason) {
        mesh.elapse_until(acts(next.session), 20ms);
        EXPECT_EQ(mesh.process(first.session).heard<session::Revoke>().at(0).reason, reason);
        EXPECT_EQ(mesh.token(next), Token{2001});
        mesh.elapse_undisturbed(next, 5s);
    }

    WorkerMesh mesh;
    Working first = mesh.join("first");
    Working next = mesh.join("next");
};

TEST_F(HandOverOfWorkers, AShutdownHandsOverAtOnceAndAsksNoSuccessor) {
    (void)mesh.shutdown(first.host);
    expect_move(Reason::shutdown);
    EXPECT_FALSE(mesh.runs(first.host));
    EXPECT_TRUE(mesh.letters<Transfer>(first.host, 1).empty());
    EXPECT_EQ(mesh.status(1).workers.count, 1U);
}

TEST_F(HandOverOfWorkers, SoDoesAStepdown) {
    const std::uint64_t command = mesh.stepdown(first.host);
    expect_move(Reason::stepdown);
    EXPECT_EQ(mesh.answer(command).value().text, "next leads");
}

TEST_F(HandOverOfWorkers, SoDoesADrain) {
    const std::uint64_t command = mesh.drain(first.host);
    expect_move(Reason::drain);
    EXPECT_TRUE(mesh.answer(command).value().done);
}

TEST_F(HandOverOfWorkers, SoDoesTheEndOfTheProcess) {
    mesh.resign(first.session);
    mesh.elapse_until(acts(next.session), 20ms);
}

TEST_F(HandOverOfWorkers, AWorkerOfTheSamePriorityDoesNotPreempt) { mesh.elapse_undisturbed(first, 10s); }

TEST_F(HandOverOfWorkers, AWorkerCannotNameTheNextLeader) {
    EXPECT_EQ(mesh.answer(mesh.transfer(first.host, 3)).value().reason, "not_eligible");
    EXPECT_EQ(mesh.answer(mesh.drain_for_good(first.host)).value().reason, "bad_request");
    mesh.elapse_undisturbed(first, 1s);
}

TEST(Workers, TheNextWorkerWaitsUntilTheWorkHasStopped) {
    WorkerMesh mesh;
    const Working slow = mesh.join("slow", {.stops_after = 2s});
    const Working next = mesh.join("next");
    (void)mesh.shutdown(slow.host);
    mesh.elapse_without(acts(next.session), 2s);
    mesh.elapse_until(acts(next.session), 20ms);
}

TEST(Workers, AWorkerOfAHigherPriorityPreemptsAfterTheDelay) {
    WorkerMesh mesh;
    const Working low = mesh.join("low", {.priority = 5});
    const Working high = mesh.join("high", {.priority = 6});
    mesh.elapse_undisturbed(low, 1800ms);
    mesh.elapse_until(acts(high.session), 400ms);
}

TEST(Workers, AServiceMovesFromAVoterToAWorkerAndBackWithRisingTokens) {
    WorkerMesh mesh;
    const Working voter{3, mesh.campaign(3)};
    mesh.elapse_until(acts(voter.session));
    EXPECT_EQ(mesh.token(voter), Token{1001});
    const Working web = mesh.join("web");
    mesh.elapse_undisturbed(voter, 1800ms);
    mesh.elapse_until(acts(web.session), 400ms);
    EXPECT_EQ(mesh.token(web), Token{2001});
    mesh.elapse_undisturbed(web, 5s);
    (void)mesh.shutdown(web.host);
    mesh.elapse_until(acts(voter.session), 20ms);
    EXPECT_EQ(mesh.token(voter), Token{3001});
}

TEST(Workers, ANodeOfAHigherPriorityPreemptsAWorker) {
    WorkerMesh mesh;
    const Working low = mesh.join("low", {.priority = 5});
    const SessionId on_voter = mesh.campaign(1);
    mesh.elapse_undisturbed(low, 1900ms);
    mesh.elapse_until(acts(on_voter), 400ms);
}

}  // namespace
}  // namespace bellwether::tests
