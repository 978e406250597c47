// docs/internals/rules.md 19.17, 19.20 and 19.27: a call that is marked as an inner one is served while a lock is held,
// and a wait for a paused lock is reported.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/virtual/mesh/busy_locks.hpp"
#include "tests/virtual/mesh/job_cluster.hpp"
#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using testing::HasSubstr;

ProcessOptions call_of_process_70(const std::string& lock, bool is_inner = false) {
    return {.election = lock, .priority = 1, .is_of_package = true, .is_lock = true, .is_inner = is_inner, .pid = 70};
}

class AnInnerLock : public WorkOnAHost {
protected:
    AnInnerLock()
        : WorkOnAHost{{.params = {.heartbeat = 250ms, .lease = 2s, .campaign_timeout = 250ms}, .keeps_story = false}} {
        mesh.elapse(1s);
    }

    void stop(StopKind kind) { mesh.command(host, {.kind = CommandKind::shutdown, .stop = kind}); }
    void expect_exit() {
        mesh.elapse_until({"the daemon has left", [this](const Cluster& all) { return !all.runs(host); }}, 3s);
    }
    void order(CommandKind kind, const char* name) {
        mesh.command(1, {.kind = kind, .election = *ElectionName::parse(name)});
        mesh.elapse(2s);
    }
    [[nodiscard]] std::string report() const { return finding("inner_lock_waits"); }

    const ProcessOptions accounts = call_of_process_70("accounts");
    const ProcessOptions ledger = call_of_process_70("ledger");
    const ProcessOptions inner_ledger = call_of_process_70("ledger", /*is_inner=*/true);
};
INSTANTIATE_TEST_SUITE_P(On, AnInnerLock, on_voters_and_workers, name_of_hosts);

TEST_P(AnInnerLock, IsGrantedOnADrainedHostAheadOfACallWithoutTheMark) {
    const SessionId outer = begin(accounts);
    mesh.drain(host, 1h);
    const SessionId plain = mesh.campaign(host, ledger);
    mesh.resign(begin(inner_ledger));
    mesh.elapse_without(acts(plain), 3s);
    mesh.resign(outer);
    mesh.elapse(1s);
    const std::uint64_t drain = mesh.drain(host, 1h);
    mesh.elapse_without(acts(plain), 1s);
    EXPECT_TRUE(mesh.answer(drain).value().done);
}

TEST_P(AnInnerLock, IsNotGrantedOnADrainedHostAfterItsOuterLockHasEnded) {
    const SessionId elsewhere = rival(ledger);
    const SessionId outer = begin(accounts);
    mesh.drain(host, 1h);
    const SessionId late = mesh.campaign(host, inner_ledger);
    mesh.resign(outer);
    mesh.elapse(1s);
    mesh.resign(elsewhere);
    mesh.elapse_without(acts(late), 3s);
}

TEST_P(AnInnerLock, IsGrantedInsideALockThatBeganDuringAStop) {
    const SessionId oldest = begin(call_of_process_70("oldest"));
    stop(StopKind::restart);
    const SessionId older = begin(call_of_process_70("older"));
    mesh.resign(oldest);
    mesh.elapse(100ms);
    const SessionId outer = begin(accounts);
    mesh.resign(older);
    mesh.elapse(1s);
    const SessionId inner = begin(inner_ledger);
    mesh.elapse(3s);
    EXPECT_FALSE(was_revoked(outer) || was_revoked(inner));
    mesh.resign(inner);
    mesh.resign(outer);
    expect_exit();
}

TEST_P(AnInnerLock, DoesNotPutOffItsOwnEndAtAStop) {
    const SessionId outer = begin(accounts);
    stop(StopKind::signal);
    const SessionId inner = begin(inner_ledger);
    mesh.resign(outer);
    mesh.elapse(4s);
    EXPECT_TRUE(was_revoked(inner));
    expect_exit();
}

TEST_P(AnInnerLock, ThatIsPausedIsReportedWithBothLocksAndTheRemedy) {
    begin(accounts);
    order(CommandKind::pause, "ledger");
    const SessionId inner = mesh.campaign(host, inner_ledger);
    mesh.elapse(4s);
    EXPECT_EQ(report(), "");
    mesh.elapse(3s);
    EXPECT_THAT(report(), HasSubstr(R"(the process 70 holds "accounts", and waits for "ledger", which is paused until )"
                                    "`bellwether resume ledger`"));
    order(CommandKind::resume, "ledger");
    mesh.elapse_until(acts(inner));
    mesh.elapse(1s);
    EXPECT_EQ(report(), "");
}

TEST_P(AnInnerLock, ThatIsPausedIsReportedOnlyWithTheLocksThatItsCallNames) {
    begin(call_of_process_70("of-another-thread"));
    ProcessOptions inside = inner_ledger;
    inside.lock_call.around = {{*ElectionName::parse("accounts"), mesh.process(begin(accounts)).token}};
    order(CommandKind::pause, "ledger");
    mesh.campaign(host, inside);
    mesh.elapse(7s);
    EXPECT_THAT(report(), HasSubstr(R"(the process 70 holds "accounts", and waits for "ledger")"));
}

TEST_P(AnInnerLock, IsNotSuspectedInACallThatOnlySharesItsProcess) {
    begin(accounts);
    order(CommandKind::pause, "stock");
    mesh.drain(host, 1h);
    mesh.campaign(host, ledger);
    mesh.campaign(host, call_of_process_70("stock"));
    mesh.elapse(40s);
    EXPECT_EQ(report(), "");
}

TEST_P(AnInnerLock, ThatIsMerelyBusyIsNotReported) {
    rival(ledger);
    begin(accounts);
    mesh.campaign(host, inner_ledger);
    mesh.elapse(20s);
    EXPECT_EQ(report(), "");
    mesh.drain(host, 1h);
    mesh.elapse(20s);
    EXPECT_EQ(report(), "");
}

TEST_P(AnInnerLock, IsNotSuspectedInACallOfAnotherProcessOrOneThatIsOlderThanTheLock) {
    order(CommandKind::pause, "ledger");
    mesh.campaign(host, inner_ledger);
    mesh.elapse(1s);
    begin(accounts);
    mesh.campaign(host, {.election = "ledger", .priority = 1, .is_lock = true, .is_inner = true, .pid = 71});
    mesh.elapse(10s);
    EXPECT_EQ(report(), "");
}

TEST(AVoterThatIsRemoved, GetsItsTurnAtAnInnerLockThatAnotherHostWantsToo) {
    JobCluster mesh{3};
    const SessionId outer = mesh.campaign(3, call_of_process_70("accounts"));
    const SessionId elsewhere = mesh.campaign(1, call_of_process_70("ledger"));
    mesh.elapse(500ms);
    mesh.keep_voters(2);
    mesh.elapse(3s);
    mesh.campaign(1, call_of_process_70("ledger"));
    const SessionId inner = mesh.campaign(3, call_of_process_70("ledger", /*is_inner=*/true));
    mesh.elapse(500ms);
    mesh.resign(elsewhere);
    mesh.elapse_until(acts(inner), 500ms);
    mesh.resign(inner);
    mesh.resign(outer);
    mesh.elapse(5s);
    EXPECT_EQ(mesh.status(1).voter_list.size(), 2U);
}

class InnerLocksAtALimit : public BusyLocksWithLongTimers {
protected:
    // Threads of one process take a lock each, until the worker has no room for another.
    std::vector<SessionId> fill_with_outer_locks() {
        std::vector<SessionId> holders;
        while (true) {
            const SessionId session = ask("order-" + std::to_string(holders.size()));
            if (!refusal_of(session).empty()) return holders;
            holders.push_back(session);
            mesh.elapse(125ms);
        }
    }
    SessionId ask(const std::string& lock, bool is_inner = false) {
        return mesh.campaign(workers[0], call_of_process_70(lock, is_inner));
    }
};

TEST_F(InnerLocksAtALimit, MayUseHalfOfTheSpareSessions) {
    EXPECT_EQ(fill_with_outer_locks().size(), 80U);
    int inner = 0;
    while (refusal_of(ask("ledger", /*is_inner=*/true)).empty()) ++inner;
    EXPECT_EQ(inner, 10);
    for (int service = 0; service < 10; ++service)
        EXPECT_EQ(refusal_of(mesh.campaign(workers[0], {.election = "service"})), "");
}

TEST_F(InnerLocksAtALimit, LeaveAVoterConnectionsWithWhichToRelease) {
    int inner = 0;
    while (refusal_of(mesh.campaign(1, call_of_process_70("ledger", /*is_inner=*/true))).empty()) ++inner;
    EXPECT_EQ(inner, 1152);
}

TEST_F(InnerLocksAtALimit, MayUseMoreElectionsThanTheOuterLocks) {
    for (int name = 0; name < 1001; ++name)
        mesh.campaign(1, {.election = "idle" + std::to_string(name), .priority = 0});
    int names = 0;
    while (refusal_of(call(1, "lock" + std::to_string(names))).empty()) ++names;
    const int outer = names;
    while (refusal_of(mesh.campaign(1, call_of_process_70("lock" + std::to_string(names), true))).empty()) ++names;
    EXPECT_EQ(names - outer, 2);
}

}  // namespace
}  // namespace bellwether::tests
