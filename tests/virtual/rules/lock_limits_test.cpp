// docs/internals/rules.md 19.20: locks leave room for other work.
#include "tests/virtual/mesh/busy_locks.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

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

}  // namespace
}  // namespace bellwether::tests
