// docs/internals/rules.md 19.19 and 19.20: hosts take turns at a lock, and locks leave room for other work. A busy lock
// is no finding.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using namespace std::chrono_literals;

class BusyLocks : public testing::Test {
protected:
    // A thread that holds its lock for 5 ms, and then asks again.
    struct Taker {
        Id host{};
        std::string lock{};
        SessionId session{};
        TrueTime asked_at{};
        Duration held{};
    };

    explicit BusyLocks(const Params& params = {}) : mesh{{.params = params, .keeps_story = false}} {
        mesh.elapse(10 * params.lease);
    }

    SessionId call(Id host, const std::string& lock) {
        return mesh.campaign(host, {.election = lock, .priority = 1, .is_of_package = true, .is_lock = true});
    }

    // As `run --lock` and C++ call, over ZeroMQ.
    SessionId run(Id host, const std::string& lock) {
        return mesh.campaign(host, {.election = lock, .priority = 1, .is_lock = true});
    }

    // How many of these names join over HTTP at once. Each call gives up again.
    int begin_names(Id host, const std::string& prefix, int count) {
        int begun = 0;
        for (int number = 0; number < count; ++number) {
            const SessionId session = call(host, prefix + std::to_string(number));
            if (!refusal_of(session).empty()) continue;
            mesh.resign(session, {.is_unused = true});
            ++begun;
        }
        return begun;
    }

    void add_takers(const std::vector<Id>& hosts, int threads, const std::string& lock) {
        for (const Id host : hosts) {
            for (int each = 0; each < threads; ++each) takers.push_back({host, lock, call(host, lock), mesh.now()});
        }
    }

    void take_turns(Duration span, Duration longest_pause = 0ms) {
        for (const TrueTime end = mesh.now() + span; mesh.now() < end;) {
            mesh.elapse(1ms);
            for (Taker& taker : takers) {
                if (mesh.now() < taker.asked_at) continue;
                if (taker.session == SessionId{}) taker.session = call(taker.host, taker.lock);
                longest_wait = std::max<Duration>(longest_wait, mesh.now() - taker.asked_at);
                if (mesh.acts(taker.session)) taker.held += 1ms;
                if (taker.held < 5ms) continue;
                ASSERT_THAT(mesh.process(taker.session).heard<session::Revoke>(), testing::IsEmpty());
                const int turn = ++turns[taker.lock][taker.host];
                mesh.resign(taker.session);
                taker = {taker.host, taker.lock, {}, mesh.now() + longest_pause * ((turn * 7 + taker.host) % 11) / 10};
            }
        }
    }

    void expect_a_quarter_each(const std::vector<Id>& hosts) {
        for (auto& [lock, of_host] : turns) {
            int all = 0;
            for (const Id host : hosts) all += of_host[host];
            for (const Id host : hosts) EXPECT_GE(4 * of_host[host], all) << lock << " on " << host;
        }
        EXPECT_GT(longest_wait, 0ms);
        EXPECT_LT(longest_wait, 500ms);
    }

    // The text of its refusal; "" if it has joined.
    std::string refusal_of(SessionId session) {
        const auto refusals = mesh.process(session).heard<session::Refused>();
        if (refusals.empty()) return "";
        EXPECT_EQ(refusals.front().reason, "limit");
        return refusals.front().text;
    }

    // How many calls for this lock join, before one is refused.
    int fill(Id host, const std::string& lock) {
        int joined = 0;
        while (refusal_of(call(host, lock)).empty()) ++joined;
        return joined;
    }

    std::vector<std::string> causes_of(SessionId session) {
        std::vector<std::string> reasons;
        for (const auto& pending : mesh.process(session).heard<session::Pending>()) reasons.push_back(pending.reason);
        return reasons;
    }

    std::set<std::string> codes_on(Id host) {
        std::set<std::string> codes;
        for (const Finding& finding : findings(mesh.status(host))) codes.insert(finding.code);
        return codes;
    }

    bool passes_forecast(Id voter) {
        const MeshForecast forecast = forecast_of(mesh.status(voter)).value();
        return forecast.without_leader.empty() && forecast.survivable_failures > 0;
    }

    WorkerMesh mesh;
    std::vector<Id> voters{1, 2, 3};
    std::vector<Id> workers{mesh.add_worker("one"), mesh.add_worker("two"), mesh.add_worker("three")};
    std::vector<Taker> takers;
    std::map<std::string, std::map<Id, int>> turns;
    Duration longest_wait{};
};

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

TEST_F(BusyLocks, ACallOverHttpIsToldWhileTheLockIsHeld) {
    for (const Id host : {Id{1}, workers[0]}) {
        const SessionId holder = call(3, "db");
        mesh.elapse_until(acts(holder));
        mesh.elapse(200ms);
        const SessionId first = call(host, "db");
        const SessionId second = call(host, "db");
        const SessionId of_run = mesh.campaign(host, {.election = "db", .priority = 1, .is_lock = true});
        mesh.elapse(20ms);
        EXPECT_THAT(causes_of(first), testing::ElementsAre("held"));
        mesh.resign(holder);
        mesh.elapse_until(acts(first));
        EXPECT_THAT(causes_of(holder), testing::IsEmpty());
        EXPECT_THAT(causes_of(first), testing::ElementsAre("held", "not_leading"));
        EXPECT_THAT(causes_of(second), testing::ElementsAre("held"));
        EXPECT_THAT(causes_of(of_run), testing::IsEmpty());
        for (const SessionId each : {of_run, second, first}) mesh.resign(each);
        mesh.elapse(1s);
    }
}

TEST_F(BusyLocks, AHostBeginsABurstOfNewNamesAndThenEightASecond) {
    for (const Id host : {Id{1}, workers[0]}) {
        int names = 0;
        const auto begin = [&] {
            return refusal_of(call(host, "order-" + std::to_string(host) + '-' + std::to_string(names++)));
        };
        for (int each = 0; each < 64; ++each) EXPECT_EQ(begin(), "");
        EXPECT_THAT(begin(), testing::ContainsRegex("8 new names a second, after a burst of 64: hash"));
        EXPECT_EQ(refusal_of(call(host, "order-" + std::to_string(host) + "-0")), "") << "the name is not new";
        EXPECT_EQ(refusal_of(mesh.campaign(host, {.election = "service", .priority = 1})), "");
        int begun = 0;
        for (int each = 0; each < 100; ++each) {
            mesh.elapse(10ms);
            begun += begin().empty() ? 1 : 0;
        }
        EXPECT_EQ(begun, 8);
    }
}

TEST_F(BusyLocks, OnlyTheLast64NamesOfAHostAreNotNew) {
    const auto begin = [&](int user) {
        const SessionId session = call(1, "user-" + std::to_string(user));
        if (refusal_of(session).empty()) mesh.resign(session, {.is_unused = true});
        return refusal_of(session).empty();
    };
    for (int user = 0; user < 100; ++user) {
        mesh.elapse(125ms);
        ASSERT_TRUE(begin(user));
    }
    for (int user = 36; user < 100; ++user) EXPECT_TRUE(begin(user));
    EXPECT_EQ(begin_names(1, "other-", 60), 60);
    EXPECT_EQ(begin_names(1, "user-", 36), 3);
}

TEST_F(BusyLocks, LocksOverZeroMqNeitherMeetTheRateOfNewNamesNorUseItUp) {
    for (const Id host : {Id{1}, workers[0]}) {
        const std::string prefix = "on-" + std::to_string(host);
        for (int each = 0; each < 70; ++each) {
            const SessionId session = run(host, prefix + "-tenant-" + std::to_string(each));
            EXPECT_EQ(refusal_of(session), "");
            mesh.resign(session, {.is_unused = true});
        }
        mesh.elapse(1ms);  // The sessions end.
        EXPECT_EQ(begin_names(host, prefix + "-order-", 70), 64);
        EXPECT_EQ(refusal_of(run(host, prefix + "-cron")), "");
    }
}

TEST_F(BusyLocks, ADeclaredNameIsNeverNew) {
    for (const Id host : {Id{1}, workers[0]}) {
        EXPECT_EQ(refusal_of(call(host, "default")), "");
        EXPECT_EQ(begin_names(host, "order-" + std::to_string(host) + '-', 70), 64);
        EXPECT_EQ(refusal_of(call(host, "default")), "");
    }
}

class BusyLocksWithLongTimers : public BusyLocks {
protected:
    BusyLocksWithLongTimers() : BusyLocks{{.heartbeat = 200ms, .lease = 6s, .campaign_timeout = 2s}} {}
};

TEST_F(BusyLocksWithLongTimers, AVoterMayForgetANameALeaseAfterAWorkerHasReleasedIt) {
    // Each new name comes first in the list of its worker, and so moves all others.
    for (std::size_t name = 999; name > 700; --name) {
        const SessionId session = call(workers[name % 3], "order-" + std::to_string(name));
        mesh.elapse_until(acts(session));
        mesh.resign(session);
        mesh.elapse(125ms);
    }
    EXPECT_LT(mesh.status(1).elections.size(), 128U + 6 * 8 + 10);
}

TEST_F(BusyLocksWithLongTimers, ANameThatTheHostHasForgottenIsNewAgain) {
    EXPECT_EQ(begin_names(1, "order-", 64), 64);
    mesh.elapse(10s);
    mesh.suspend_all(forget_after);
    mesh.elapse(20s);
    EXPECT_EQ(begin_names(1, "order-", 70), 64);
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

TEST_F(BusyLocks, WaitersLeaveSessionsToOtherLocksAndOtherWork) {
    const Id worker = workers[0];
    EXPECT_EQ(fill(worker, "first"), 40);
    EXPECT_THAT(refusal_of(call(worker, "first")), testing::HasSubstr("40 calls on this host"));
    int all = 40;
    for (int lock = 0; lock < 10; ++lock) all += fill(worker, "lock" + std::to_string(lock));
    EXPECT_EQ(all, 80);
    for (int service = 0; service < 20; ++service)
        EXPECT_EQ(refusal_of(mesh.campaign(worker, {.election = "service"})), "");
    EXPECT_EQ(fill(1, "first"), 512);
}

TEST_F(BusyLocks, WaitersOverZeroMqLeaveSessionsToOtherWork) {
    int joined = 0;
    for (int each = 0; each < 150; ++each)
        joined += refusal_of(run(workers[0], "lock" + std::to_string(each % 10))).empty() ? 1 : 0;
    EXPECT_LE(joined, 80);
    EXPECT_THAT(refusal_of(run(workers[0], "lock0")), testing::HasSubstr("on this host wait for a lock"));
    for (int service = 0; service < 20; ++service)
        EXPECT_EQ(refusal_of(mesh.campaign(workers[0], {.election = "service"})), "");
}

TEST_F(BusyLocks, HoldersOverZeroMqLeaveRoomForTheLocksThatTheyTakeInside) {
    for (int tenant = 0; tenant < 99; ++tenant)
        mesh.elapse_until(acts(run(workers[0], "tenant-" + std::to_string(tenant))));
    EXPECT_THAT(refusal_of(call(workers[0], "ledger")), testing::HasSubstr("99 calls on this host hold a lock"));
    mesh.elapse_until(acts(run(workers[0], "ledger")));
}

TEST_F(BusyLocks, TheFirstLockOfAHostJoinsEvenALongLineOfServices) {
    for (int service = 0; service < 99; ++service) mesh.campaign(workers[0], {.election = "service"});
    EXPECT_EQ(refusal_of(call(workers[0], "service")), "");
}

TEST_F(BusyLocks, AWorkerThatIsNearlyFullOfServicesStillTakesALock) {
    for (int service = 0; service < 99; ++service) mesh.campaign(workers[0], {.election = "service"});
    mesh.elapse_until(acts(call(workers[0], "db")));
}

TEST_F(BusyLocks, WaitersLeaveElectionsToOtherWork) {
    for (int name = 0; name < 1001; ++name)
        mesh.campaign(1, {.election = "idle" + std::to_string(name), .priority = 0});
    int names = 0;
    while (refusal_of(call(1, "lock" + std::to_string(names))).empty()) ++names;
    EXPECT_EQ(names, 12);
    EXPECT_THAT(refusal_of(call(1, "one-more")), testing::HasSubstr("use 12 names"));
    EXPECT_EQ(refusal_of(mesh.campaign(1, {.election = "another"})), "");
    for (int name = 0; name < 9; ++name) EXPECT_EQ(refusal_of(run(1, "script" + std::to_string(name))), "");
    EXPECT_THAT(refusal_of(run(1, "one-more")), testing::HasSubstr("1024 elections in use"));
}

TEST_F(BusyLocks, IdleElectionsCountAsFree) {
    for (int name = 0; name < 100; ++name) mesh.resign(run(1, "idle" + std::to_string(name)), {.is_unused = true});
    mesh.elapse(2s);
    for (int name = 0; name < 901; ++name) mesh.campaign(1, {.election = "used" + std::to_string(name), .priority = 0});
    int names = 0;
    while (refusal_of(call(1, "lock" + std::to_string(names))).empty()) ++names;
    EXPECT_EQ(names, 62);
}

TEST_F(BusyLocks, TheirOrdinaryLifeIsNoFindingAndFailsNoForecast) {
    add_takers(voters, 1, "on-voters");
    add_takers(workers, 1, "on-workers");
    add_takers({1}, 1, "alone");
    for (int look = 0; look < 150; ++look) {
        if (look % 10 == 0) call(look % 20 == 0 ? Id{2} : workers[1], "new" + std::to_string(look));
        take_turns(1ms);
        for (const Id voter : voters) ASSERT_TRUE(passes_forecast(voter)) << look;
        const ElectionStatus alone = mesh.election(1, "alone");
        ASSERT_FALSE(alone.sessions > 0 && mesh.status(1).is_idle(alone)) << look;
        for (const Id host : mesh.nodes()) ASSERT_THAT(codes_on(host), testing::IsEmpty()) << look;
    }
}

TEST_F(BusyLocks, AVoterThatDoesNotHearTheHolderLearnsFromTheOthersThatItIsALock) {
    mesh.cut(3, workers[0]);
    mesh.elapse_until(acts(call(workers[0], "db")));
    mesh.elapse(100ms);
    EXPECT_TRUE(mesh.election(3, "db").is_lock);
}

TEST_F(BusyLocks, OneWhoseHolderHasHungUpFailsNoForecastUntilItsDeadline) {
    const SessionId holder = call(1, "db");
    mesh.elapse_until(acts(holder));
    mesh.hang_up(holder);
    mesh.elapse(100ms);
    ASSERT_EQ(mesh.election(2, "db").leader, NodeId{1});
    for (const Id voter : voters) EXPECT_TRUE(passes_forecast(voter));
}

TEST_F(BusyLocks, ALackOfALeaderIsReportedAfterFourSecondsAndForAServiceAtOnce) {
    mesh.elapse_until(is_answered(mesh.drain(3, 1h)));
    const SessionId earlier = call(2, "db");
    mesh.elapse_until(acts(earlier));
    mesh.resign(earlier);
    mesh.elapse(1min);
    const SessionId waiter = mesh.campaign(3, {.election = "db", .priority = 1});
    mesh.elapse(3900ms);
    for (const Id voter : voters) EXPECT_THAT(codes_on(voter), testing::Not(testing::Contains("no_candidate")));
    EXPECT_TRUE(passes_forecast(1));
    mesh.elapse(200ms);
    for (const Id voter : voters) EXPECT_THAT(codes_on(voter), testing::Contains("no_candidate"));
    EXPECT_FALSE(passes_forecast(1));

    mesh.resign(waiter);
    mesh.campaign(3, {.election = "mail", .is_service = true});
    mesh.elapse(200ms);
    EXPECT_THAT(codes_on(3), testing::Contains("no_candidate"));
    EXPECT_FALSE(passes_forecast(3));
}

TEST_F(BusyLocks, TheFourSecondsWithoutALeaderBeginAfterADrain) {
    mesh.elapse_until(is_answered(mesh.drain(3, 1h)));
    const SessionId waiter = run(3, "db");
    mesh.elapse(10s);
    mesh.undrain(3);
    for (const TrueTime end = mesh.now() + 2s; !mesh.acts(waiter); mesh.elapse(100us)) {
        ASSERT_LT(mesh.now(), end);
        ASSERT_TRUE(passes_forecast(3));
    }
}

TEST_F(BusyLocks, ALostMajorityIsReportedAtOnce) {
    mesh.kill(2);
    mesh.kill(3);
    call(1, "db");
    mesh.elapse(500ms);
    EXPECT_THAT(codes_on(1), testing::Contains("no_majority"));
    EXPECT_FALSE(passes_forecast(1));
}

}  // namespace
}  // namespace bellwether::tests
