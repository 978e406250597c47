// docs/rules.md, "Scheduled jobs".
#include <gtest/gtest.h>

#include "tests/support/job_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using protocol::CommandKind;

TEST(ScheduledJob, StartsOnceAndTheOtherCallsLearnOfIt) {
    JobMesh mesh{3};
    for (const int host : {1, 2, 3}) mesh.call(host, {});
    mesh.elapse(2s);
    EXPECT_EQ(mesh.starts(), 1);
    for (const auto& call : mesh.calls()) EXPECT_EQ(call.end, call.starts == 1 ? "ran" : "done");
    for (const int host : {1, 2, 3}) EXPECT_EQ(mesh.status(host).result, "succeeded");
}

TEST(ScheduledJob, IsNotRepeatedAfterItHasFailed) {
    JobMesh mesh{1};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {.exit_status = 3})), "ran");
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "done");
    EXPECT_EQ(mesh.status(1).result, "failed");
    EXPECT_EQ(mesh.status(1).last_success, 0U);
}

TEST(ScheduledJob, StartsJustAfterACrashAndWhileTheBestHostIsDrained) {
    JobMesh mesh{3};
    ASSERT_TRUE(mesh.command(1, {.kind = CommandKind::drain, .hold = 1h}).done);
    mesh.crash(2);
    const auto& drained = mesh.call(1, {});
    EXPECT_EQ(mesh.end_of(mesh.call(3, {})), "ran");
    EXPECT_EQ(mesh.end_of(drained), "done");
}

TEST(ScheduledJob, ACallThatWaitsForAClaimedSlotKeepsNoLaterSlotFromRunning) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(2, {.per = 5s, .dies_at_start = true})), "died");
    const auto& waiting = mesh.call(1, {.per = 5s, .wait = 20s});
    mesh.elapse(3s);
    EXPECT_EQ(mesh.status(3).result, "claimed");
    EXPECT_EQ(mesh.end_of(mesh.call(3, {.per = 5s})), "ran");
    EXPECT_EQ(mesh.end_of(waiting), "claimed");
}

TEST(ScheduledJob, DoesNotStartBeforeAMajorityHasTheClaimOnDisk) {
    for (const int slow : {1, 2}) {
        JobMesh mesh{3};
        mesh.host(slow).record_write = mesh.host(3).record_write = 1h;
        EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "recording");
    }
}

TEST(ScheduledJob, AVoterWhoseDiskHangsOnlyDelaysIt) {
    JobMesh mesh{3};
    mesh.host(3).record_write = 1h;
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "ran");
}

TEST(ScheduledJob, WithoutAMajorityTheCallSaysSo) {
    JobMesh mesh{3};
    mesh.host(1).is_cut_off = true;
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "no_majority");
}

TEST(ScheduledJob, VotersOfOlderVersionsDoNotCount) {
    JobMesh mesh{3};
    mesh.host(2).is_old = mesh.host(3).is_old = true;
    mesh.elapse(1s);
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "old_voters");
    mesh.host(2).is_old = false;
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "ran");
}

TEST(ScheduledJob, AClaimThatLosesItsLeaseIsWithdrawnAndTheSlotIsFreeAgain) {
    JobMesh mesh{3};
    mesh.on_claim = [&](int host) { mesh.after(2ms, [&, host] { mesh.host(host).is_cut_off = true; }); };
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "no_majority");
    mesh.on_claim = {};
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "claimed");
    mesh.host(1).is_cut_off = false;
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "ran");
}

TEST(ScheduledJob, AClaimIsNeverWithdrawnAfterItsGrant) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {.dies_at_start = true})), "died");
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "claimed");
}

TEST(ScheduledJob, AWrongClockFailsLoudlyAndBlocksNoLaterSlot) {
    JobMesh mesh{3};
    mesh.host(1).clock_ahead = 1h;
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "clock");
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "ran");
    mesh.host(2).clock_ahead = 1h + 10min;
    mesh.host(1).clock_ahead = 1h + 10min;
    EXPECT_EQ(mesh.end_of(mesh.call(3, {})), "clock") << "it is behind now, and its slot is done";
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "ran");
}

TEST(ScheduledJob, AHostThatIsJustOneSlotBehindFailsLoudly) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "ran");
    mesh.host(1).clock_ahead = 1h;
    mesh.host(2).clock_ahead = 1h;
    EXPECT_EQ(mesh.end_of(mesh.call(3, {})), "clock");
    EXPECT_EQ(mesh.end_of(mesh.call(3, {.per = 24h})), "overlap") << "all clocks are within this slot";
}

TEST(ScheduledJob, ACallThatOutlastsItsSlotSaysWhatItHasWaitedFor) {
    JobMesh mesh{1};
    mesh.call(1, {.per = 1s, .takes = 1h});
    mesh.elapse(2s);
    const auto& late = mesh.call(1, {.per = 1s, .wait = 1h});
    mesh.elapse(5min);
    EXPECT_EQ(mesh.end_of(late), "clock");
    EXPECT_NE(late.refusal.find("still runs"), std::string::npos) << late.refusal;
}

TEST(ScheduledJob, IsRememberedOverARestartOfAllDaemons) {
    JobMesh mesh{3};
    mesh.call(1, {.takes = 1h});
    mesh.elapse(2s);
    EXPECT_EQ(mesh.status(2).result, "running");
    for (const int host : {1, 2, 3}) mesh.crash(host);
    for (const int host : {2, 3}) mesh.start(host);
    EXPECT_EQ(mesh.end_of(mesh.call(2, {})), "done");
    EXPECT_EQ(mesh.status(2).result, "unknown");
}

TEST(ScheduledJob, IsRememberedWhileAllDisksAreReplacedInTurn) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "ran");
    for (const int host : {1, 2, 3}) {
        mesh.replace_disk(host);
        mesh.start(host);
        mesh.elapse(3s);
    }
    EXPECT_EQ(mesh.end_of(mesh.call(3, {})), "done");
}

TEST(ScheduledJob, OneLinkedVoterThatRemembersTheClaimIsEnough) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "ran");
    mesh.elapse(1s);
    mesh.host(3).records_late = 900ms;
    for (const int host : {1, 2}) {
        mesh.crash(host);
        mesh.host(host).records.clear();
        mesh.start(host);
    }
    EXPECT_EQ(mesh.end_of(mesh.call(1, {})), "done");
}

TEST(ScheduledJob, NoHandOverInterruptsIt) {
    JobMesh mesh{3};
    const auto& job = mesh.call(3, {.per = 1s, .takes = 20s});
    mesh.elapse(2s);
    const auto& next = mesh.call(1, {.per = 1s, .wait = 30s});
    EXPECT_EQ(mesh.end_of(mesh.call(2, {.per = 1s})), "earlier_job");
    EXPECT_EQ(mesh.command(3, {.kind = CommandKind::stepdown}).reason, "job_runs");
    EXPECT_EQ(mesh.command(2, {.kind = CommandKind::transfer, .target{1}}).reason, "job_runs");
    mesh.step(3, protocol::Checked{{.health = protocol::Health::fails}});
    mesh.elapse(1s);
    EXPECT_EQ(mesh.command(3, {.kind = CommandKind::drain, .hold = 1h}).reason, "job_runs");
    EXPECT_EQ(mesh.end_of(job), "ran");
    EXPECT_EQ(mesh.end_of(next), "ran");
}

TEST(ScheduledJob, AHostThatWasDrainedMeanwhileBeginsNoFurtherOne) {
    JobMesh mesh{3};
    const auto& job = mesh.call(3, {.per = 1s, .takes = 5s});
    mesh.elapse(2s);
    EXPECT_EQ(mesh.command(3, {.kind = CommandKind::drain, .hold = 1h}).reason, "job_runs");
    const auto& next = mesh.call(3, {.per = 1s, .wait = 10s});
    EXPECT_EQ(mesh.end_of(job), "ran");
    EXPECT_EQ(mesh.end_of(next), "not_leading");
}

TEST(ScheduledJob, AStopOfTheDaemonOrALostLeaseEndsIt) {
    for (const bool is_stopped : {true, false}) {
        JobMesh mesh{3};
        const auto& job = mesh.call(1, {.takes = 1h});
        mesh.elapse(2s);
        if (is_stopped) mesh.step(1, protocol::Command{.kind = CommandKind::shutdown});
        mesh.host(1).is_cut_off = !is_stopped;
        EXPECT_EQ(mesh.end_of(job), "interrupted");
        mesh.host(1).is_cut_off = false;
        mesh.elapse(2s);
        EXPECT_EQ(mesh.status(2).result, "interrupted");
        EXPECT_EQ(mesh.starts(), 1);
    }
}

TEST(ScheduledJob, AnotherDurationIsRefusedAndKnownToAllNodes) {
    JobMesh mesh{3};
    EXPECT_EQ(mesh.end_of(mesh.call(1, {.per = 1h})), "ran");
    EXPECT_EQ(mesh.end_of(mesh.call(2, {.per = 1min})), "overlap");
    mesh.elapse(1s);
    EXPECT_EQ(mesh.status(3).disagreement, "once per 1h on host1, but once per 1m on host2");
}

TEST(ScheduledJob, ACallBeyondTheLimitIsRefusedAtOnce) {
    JobMesh mesh{3};
    for (std::size_t i = 0; i < protocol::jobs::max_calls; ++i) EXPECT_EQ(mesh.call(1, {}).end, "");
    EXPECT_EQ(mesh.call(1, {}).end, "limit");
    mesh.elapse(2s);
    EXPECT_EQ(mesh.starts(), 1);
}

}  // namespace
}  // namespace bellwether::tests
