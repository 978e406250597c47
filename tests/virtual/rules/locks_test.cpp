// docs/internals/rules.md 19.17 and 19.18: the holder of a lock counts as a running job, and a free lock comes at once.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/virtual/mesh/job_cluster.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using namespace std::chrono_literals;

class ALock : public testing::Test {
protected:
    // The election is the one to which JobCluster gives its commands.
    SessionId ask(Id host, bool is_lock = true) {
        const SessionId session = mesh.campaign(host, {.election = "backups", .priority = 1, .is_lock = is_lock});
        mesh.elapse(500ms);
        return session;
    }

    void run_job(Id host, Duration takes) {
        const Process& job = mesh.call(host, {.takes = takes, .election = "vacuum"});
        mesh.elapse(500ms);
        ASSERT_EQ(job.starts, 1U);
    }

    Answer drain(Id host) { return mesh.command(host, {.kind = CommandKind::drain, .hold = 1h}); }
    [[nodiscard]] bool was_granted(SessionId id) const { return !mesh.process(id).heard<session::Granted>().empty(); }
    [[nodiscard]] bool was_revoked(SessionId id) const { return !mesh.process(id).heard<session::Revoke>().empty(); }

    JobCluster mesh{3};
};

TEST_F(ALock, IsNotTakenAwayByAPlannedStepOrABetterHost) {
    const SessionId holder = ask(3);
    const SessionId better = mesh.campaign(1, {.election = "backups"});
    mesh.elapse(5s);
    EXPECT_EQ(mesh.command(3, {.kind = CommandKind::stepdown}).reason, "job_runs");
    EXPECT_EQ(mesh.command(2, {.kind = CommandKind::transfer, .target{1}}).reason, "job_runs");
    EXPECT_EQ(drain(3).reason, "job_runs");
    mesh.elapse(5s);
    EXPECT_FALSE(was_revoked(holder));
    mesh.resign(holder);
    mesh.elapse_until(acts(better));
    EXPECT_TRUE(drain(3).done);
}

TEST_F(ALock, EndsAtAShutdownOrAnOutage) {
    const SessionId first = ask(1);
    const SessionId second = ask(2);
    mesh.shutdown(1);
    mesh.elapse_until(acts(second));
    EXPECT_TRUE(was_revoked(first));
    mesh.isolate(2);
    mesh.elapse(1s);
    EXPECT_FALSE(mesh.acts(second));
}

TEST_F(ALock, IsNotPassedOnWithinADrainedHost) {
    for (const bool is_next_a_lock : {true, false}) {
        const SessionId holder = ask(1);
        const SessionId next = ask(1, is_next_a_lock);
        EXPECT_EQ(drain(1).reason, "job_runs");
        mesh.resign(holder);
        mesh.elapse(5s);
        EXPECT_FALSE(was_granted(next));
        EXPECT_TRUE(drain(1).done);
        mesh.undrain(1);
        mesh.elapse_until(acts(next));
        mesh.resign(next);
    }
}

TEST_F(ALock, IsGrantedOnADrainedHostOnlyWhileAScheduledJobRuns) {
    run_job(1, 5s);
    EXPECT_EQ(drain(1).reason, "job_runs");
    const SessionId without_flag = ask(1, /*is_lock=*/false);
    const SessionId inner = ask(1);
    EXPECT_TRUE(mesh.acts(inner));
    mesh.elapse(5s);
    const SessionId nested = mesh.campaign(1, {.election = "other", .priority = 1, .is_lock = true});
    mesh.elapse(5s);
    EXPECT_EQ(drain(1).text, "a command on n1 holds the lock \"backups\"");
    EXPECT_FALSE(was_revoked(inner) || was_granted(without_flag) || was_granted(nested));
}

TEST_F(ALock, OfAnotherProcessIsGrantedOnADrainedHostBesideAScheduledJobButNotBesideAService) {
    const ProcessOptions apart{.election = "other", .is_lock = true, .is_apart = true};
    run_job(1, 5s);
    drain(1);
    const SessionId for_job = mesh.campaign(1, apart);
    mesh.elapse_until(acts(for_job), 1s);
    mesh.resign(for_job);

    const ProcessOptions service{.election = "mail", .stops_after = 5s, .is_service = true};
    mesh.elapse_until(acts(mesh.campaign(2, service)));
    mesh.campaign(3, service);
    mesh.elapse(500ms);
    mesh.drain(2);
    mesh.elapse_without(acts(mesh.campaign(2, apart)), 3s);
}

TEST_F(ALock, GoesFromADepartingVoterToItsSuccessor) {
    const SessionId holder = ask(3);
    const SessionId next_here = ask(3);
    const SessionId elsewhere = ask(1);
    mesh.keep_voters(2);
    mesh.elapse(5s);
    EXPECT_EQ(mesh.status(1).voter_list.size(), 3U);
    EXPECT_FALSE(was_revoked(holder));
    mesh.resign(holder);
    mesh.elapse(5s);
    EXPECT_TRUE(mesh.acts(elsewhere));
    EXPECT_FALSE(was_granted(next_here));
    EXPECT_EQ(mesh.status(1).voter_list.size(), 2U);
}

TEST_F(ALock, IsGrantedOnAnUnfitHostAsALastResort) {
    mesh.check(1, Health::fails);
    mesh.elapse_until(acts(ask(1)));
}

TEST_F(ALock, ADrainThatHasWaitedAndIsThenRefusedSaysThatItStays) {
    const SessionId service = mesh.campaign(1, {.election = "mail", .stops_after = std::nullopt});
    mesh.elapse_until(acts(service));
    EXPECT_THAT(drain(1).text, testing::Not(testing::HasSubstr("stays drained")));
    mesh.campaign(2, {.election = "mail"});
    ask(1);
    EXPECT_EQ(drain(1).reason, "job_runs");
    mesh.elapse(11s);
    EXPECT_THAT(drain(1).text, testing::HasSubstr("n1 stays drained"));
    EXPECT_TRUE(mesh.status(1).draining);
}

// Three voters and two workers, with a heartbeat that is far longer than a round of votes.
class LocksOnAllHosts : public testing::Test {
protected:
    LocksOnAllHosts() { mesh.elapse(10s); }

    SessionId call(Id host, const std::string& lock) {
        return mesh.campaign(host, {.election = lock, .priority = 1, .is_lock = true});
    }

    // A script needs a moment to start its next call.
    void release(SessionId holder) {
        mesh.resign(holder);
        mesh.elapse(5ms);
    }

    void drain(Id host) {
        mesh.elapse_until(is_answered(mesh.command(host, {.kind = CommandKind::drain, .hold = 1h})));
    }

    // The codes of the critical findings, once that host has heard the news.
    std::string alarms(Id host) {
        mesh.elapse(1s);
        std::string codes;
        for (const Finding& finding : findings(mesh.status(host))) {
            if (finding.severity == Severity::critical) codes += finding.code;
        }
        return codes;
    }

    WorkerMesh mesh{{.params{.heartbeat = 500ms, .lease = 2s, .campaign_timeout = 500ms}}};
    Id worker = mesh.add_worker("one");
    Id second_worker = mesh.add_worker("two");
};

TEST_F(LocksOnAllHosts, ANewOneAndOneThatWasJustReleasedWaitForNoHeartbeat) {
    for (const Id host : {Id{1}, Id{3}, worker}) {
        for (const char* lock : {"first", "first", "first", "second", "third"}) {
            const SessionId session = call(host, lock + std::to_string(host));
            mesh.elapse_until(acts(session), 30ms);
            mesh.elapse(5ms);
            release(session);
        }
    }
}

TEST_F(LocksOnAllHosts, AWaiterGoesBeforeTheNextCallOfTheHostThatHasLetGo) {
    for (const Id host : {Id{1}, Id{3}, worker, second_worker}) {
        for (const Id other : {Id{1}, Id{3}, worker, second_worker}) {
            for (const Duration waited : {20ms, 2000ms}) {
                if (host == other) continue;
                SCOPED_TRACE(testing::Message{} << other << " has waited " << waited / 1ms << " ms for " << host);
                const SessionId holder = call(host, "deploy");
                mesh.elapse_until(acts(holder));
                const SessionId waiter = call(other, "deploy");
                mesh.elapse(waited);
                release(holder);
                const SessionId next = call(host, "deploy");
                mesh.elapse_until(acts(waiter));
                release(waiter);
                mesh.elapse_until(acts(next));
                release(next);
            }
        }
    }
}

TEST_F(LocksOnAllHosts, OneThatWaitsOnlyForADrainRaisesNoAlarm) {
    for (const Id host : {Id{3}, worker}) {
        const SessionId earlier = call(host, "known");
        mesh.elapse_until(acts(earlier));
        release(earlier);
        drain(host);
        call(host, "known");
        call(host, "new");
        mesh.elapse(10s);
        EXPECT_EQ(alarms(1) + alarms(host), "");
        EXPECT_FALSE(mesh.election(host, "known").is_lock);
    }
    mesh.shutdown(3);
    EXPECT_EQ(alarms(1), "");
}

TEST_F(LocksOnAllHosts, AServiceThatWaitsBesideOneStillRaisesItsAlarm) {
    drain(2);
    drain(3);
    call(3, "shared");
    for (const Id host : {Id{2}, Id{3}}) {
        const SessionId service = mesh.campaign(host, {.election = "shared"});
        mesh.elapse(4s);  // So long it may be a lock that is about to be granted.
        EXPECT_EQ(alarms(1), "no_candidate");
        EXPECT_EQ(alarms(3), "no_candidate");
        release(service);
    }
}

TEST_F(ALock, LacksALeaderOnADrainedHostIfItIsRequiredOrHasNoMajority) {
    const auto lacks_leader = [&] { return mesh.status(3).lacks_leader(mesh.election(3, "backups")); };
    EXPECT_TRUE(drain(3).done);
    ask(3);
    EXPECT_FALSE(lacks_leader());
    mesh.declare({.required = true}, "vital");
    mesh.campaign(3, {.election = "vital", .priority = 1, .is_lock = true});
    mesh.elapse(1s);
    EXPECT_THAT(findings(mesh.status(1)), testing::Contains(testing::Field(&Finding::code, "no_candidate")));
    mesh.isolate(3);
    mesh.elapse(5s);
    EXPECT_TRUE(lacks_leader());
}

}  // namespace
}  // namespace bellwether::tests
