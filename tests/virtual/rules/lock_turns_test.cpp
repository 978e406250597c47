// docs/internals/rules.md 19.19: hosts take turns at a lock.
#include "tests/virtual/mesh/busy_locks.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

class TurnsAtALock : public BusyLocks, public testing::WithParamInterface<std::tuple<bool, int>> {};
INSTANTIATE_TEST_SUITE_P(OnVotersAndWorkers, TurnsAtALock, testing::Combine(testing::Bool(), testing::Values(1, 4)));

TEST_P(TurnsAtALock, GoToEachHostAlsoWithSeveralBusyLocks) {
    const auto [on_workers, threads] = GetParam();
    const std::vector<Id>& hosts = on_workers ? workers : voters;
    for (const char* lock : {"first", "second"}) add_takers(hosts, threads, lock);
    take_turns(1500ms);
    EXPECT_EQ(turns.size(), 2U);
    expect_a_quarter_each(hosts);
}

TEST_F(BusyLocks, TheVotersGoAfterARoundOfTheWorkers) {
    const std::vector<Id> hosts{1, 2, workers[0], workers[1], workers[2]};
    add_takers(hosts, 2, "db");
    take_turns(3s);
    int all = 0;
    for (const Id host : hosts) all += turns["db"][host];
    for (const Id host : hosts) EXPECT_GE(7 * turns["db"][host], all) << host;
}

TEST_F(BusyLocks, AVoterThatDiesWithAWaitingCallDoesNotKeepALockFromAWorker) {
    add_takers({workers[0]}, 2, "db");
    take_turns(200ms);
    call(3, "db");
    mesh.kill(3);
    take_turns(3s);
    EXPECT_LT(longest_wait, 3 * Params{}.lease);
    EXPECT_GT(turns["db"][workers[0]], 300);
}

TEST_F(BusyLocks, AHostThatIsAloneKeepsItsLockWithoutAnElection) {
    add_takers({2}, 2, "db");
    take_turns(500ms);
    EXPECT_GT(turns["db"][2], 50);
    EXPECT_EQ(mesh.election(2, "db").wins, 1U);
}

TEST_F(BusyLocks, TheEndOfATurnCutsNoHolderShort) {
    const SessionId holder = call(1, "db");
    mesh.elapse_until(acts(holder));
    const SessionId next_here = call(1, "db");
    const SessionId elsewhere = call(2, "db");
    mesh.elapse_undisturbed({1, holder}, 3s);
    mesh.resign(holder);
    mesh.elapse_until(acts(elsewhere), 50ms);
    mesh.resign(elsewhere);
    mesh.elapse_until(acts(next_here), 50ms);
}

TEST_F(BusyLocks, AHostKeepsItsLockForItsTurnAndThenLogsWhyItLetsGo) {
    const SessionId first = call(1, "db");
    mesh.elapse_until(acts(first));
    const SessionId second = call(1, "db");
    call(1, "db");
    const SessionId elsewhere = call(2, "db");
    mesh.elapse(60ms);
    mesh.resign(first);
    mesh.elapse_until(acts(second), 5ms);
    std::vector<std::string> said;
    mesh.be_witnessed([&](const Host&, Time, Time, const Event&, const Actions& actions) {
        for (const Action& action : actions) {
            const auto* decision = std::get_if<Decision>(&action);
            if (decision != nullptr && decision->rule == Rule::handover_let_go) said.push_back(words(*decision));
        }
    });
    mesh.elapse(60ms);
    mesh.resign(second);
    mesh.elapse_until(acts(elsewhere), 50ms);
    EXPECT_THAT(said, testing::ElementsAre(testing::StartsWith("the turn of this host is over, ")));
}

TEST_F(BusyLocks, OtherWorkGoesToTheBestRankedHostAndNotRound) {
    const auto stand = [&](Id host) { return mesh.campaign(host, {.election = "mail", .priority = 1}); };
    const SessionId leader = stand(2);
    mesh.elapse_until(acts(leader));
    stand(1);
    const SessionId best = stand(3);
    mesh.elapse(200ms);
    mesh.resign(leader);
    mesh.elapse_until(acts(best), 50ms);
}

TEST_F(BusyLocks, AWorkerOfLowerPriorityGetsNoTurn) {
    const auto stand = [&](Id host, std::uint16_t priority) {
        return mesh.campaign(host, {.election = "db", .priority = priority, .is_lock = true});
    };
    SessionId holder = stand(workers[0], 5);
    mesh.elapse_until(acts(holder));
    stand(workers[1], 1);
    for (const Id next : {workers[2], workers[0], workers[2]}) {
        const SessionId waiter = stand(next, 5);
        mesh.elapse(200ms);
        mesh.resign(std::exchange(holder, waiter));
        mesh.elapse_until(acts(holder), 100ms);
    }
}

TEST_F(BusyLocks, AServiceOfHigherPriorityNeedNotWaitForTheTurnsOfAllHosts) {
    const SessionId holder = call(2, "db");
    mesh.elapse_until(acts(holder));
    call(1, "db");
    const SessionId service = mesh.campaign(3, {.election = "db"});
    mesh.elapse(1s);
    mesh.resign(holder);
    mesh.elapse_until(acts(service), 50ms);
}

TEST_F(BusyLocksWithLongTimers, ATurnEndsOnTimeWhileTheNextCallWaitsForTheDeadlineOfASubscriber) {
    mesh.subscribe(1);
    const SessionId holder = call(1, "db");
    mesh.elapse_until(acts(holder));
    call(1, "db");
    call(2, "db");
    mesh.elapse(20ms);
    mesh.resign(holder);
    mesh.elapse(70ms);
    EXPECT_EQ(mesh.election(1, "db").heir, nobody);
    mesh.elapse(15ms);
    EXPECT_EQ(mesh.election(1, "db").heir, NodeId{2});
}

TEST_F(BusyLocksWithLongTimers, AWorkerThatMissesABriefLeaderDoesNotHoldUpTheNextTurns) {
    // This worker hears of the others only after they have let go.
    for (const Id voter : voters) mesh.delay(workers[0], voter, 8ms);
    add_takers(workers, 1, "db");
    take_turns(3s, 12ms);
    expect_a_quarter_each(workers);
}

}  // namespace
}  // namespace bellwether::tests
