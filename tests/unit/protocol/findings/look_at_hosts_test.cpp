#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/readiness.hpp"
#include "protocol/status/forecast.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

using ::testing::StartsWith;

TEST(LookingAtHosts, ShowsWhatAPeerReportsEvenUnderACodeOfALaterVersion) {
    Status status = seen_mesh();
    status.peers[0].report.troubles = {{"disk_full", "no room"}, {"on_fire", "50 %"}};
    EXPECT_EQ(codes_found(as_received(status)), "warning disk_full, warning host_trouble");
    EXPECT_EQ(findings(status)[1].sentence, "bravo reports a fault: 50 %");
    EXPECT_EQ(forecast(status).survivable_failures, 1U);  // Votes have room set aside.
}

TEST(LookingAtHosts, AVoteThatCannotBeGivenCountsOnNoSurface) {
    Status closed = seen_mesh();
    closed.elections[0].leader = {2};
    Status read_only = closed;
    closed.peers[0].report.unreached = closed.peers[1].report.unreached = {{1}};
    closed.report.unreached = {{3}};
    read_only.report.troubles = {{"disk_fails", ""}};
    for (const Status& status : {closed, read_only}) {
        EXPECT_EQ(forecast(as_received(status)).survivable_failures, 0U);
        EXPECT_NE(why_not_ready(status), "");
        EXPECT_NE(codes_found(status), "");
    }
}

TEST(LookingAtHosts, BlamesTheClockThatMostHostsDisagreeWith) {
    Status status = seen_mesh();
    status.unix_s = 10'000;
    status.peers[0].unix_s = status.peers[1].unix_s = 10'100;
    EXPECT_EQ(codes_found(status), "");
    status.unix_s = 6'500;
    EXPECT_THAT(findings(as_received(status)).at(0).sentence, StartsWith("the clock of alpha is 60 min behind"));
}

TEST(LookingAtHosts, AHostWhoseClockIsAheadCallsNoRunMissedOrOverdue) {
    Status status = seen_mesh();
    status.jobs = {{.result = "succeeded", .missed_slot = 13'600, .overdue_after_s = 60, .without_success_s = 3600}};
    status.unix_s = 13'600;
    status.peers[0].unix_s = status.peers[1].unix_s = 10'000;
    EXPECT_EQ(codes_found(as_received(status)), "warning time_differs");
    status.peers[0].unix_s = status.unix_s;
    EXPECT_EQ(codes_found(status), "warning time_differs, warning job_missed, warning job_overdue");
}

TEST(LookingAtHosts, WarnsOfTheThirdCrashAndOfLimitsThatAreNear) {
    Status status = seen_mesh();
    status.peers[0].crashes = 2;
    EXPECT_EQ(codes_found(status), "");
    status.peers[0].crashes = 3;
    status.job_records = 45'000;
    EXPECT_EQ(codes_found(as_received(status)), "warning limit_near, warning node_crashes");
}

TEST(LookingAtHosts, WarnsBeforeAVoterTurnsTheJobsOfWorkersAway) {
    Status status = seen_mesh();
    status.workers.limit = 256;
    for (PeerStatus& peer : status.peers) peer.serves_workers = true;
    status.job_records = status.job_records_of_workers = 13'499;
    EXPECT_EQ(codes_found(status), "");
    status.job_records = status.job_records_of_workers = 13'500;
    EXPECT_EQ(codes_found(as_received(status)), "warning limit_near");
    status.job_records = 40'500;
    status.job_records_of_workers = 0;
    EXPECT_EQ(codes_found(status), "warning limit_near");
}

}  // namespace
}  // namespace bellwether::protocol
