// docs/internals/rules.md 19.15, and what the status says of a job that keeps failing.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/virtual/mesh/calling_workers.hpp"
#include "tests/virtual/mesh/job_cluster.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// All hosts call it each day.
class FailingJob : public ::testing::Test {
protected:
    // Returns the hosts that ran it, as in "1123".
    std::string run_days(int days, const std::set<Id>& broken) {
        std::string hosts;
        for (int day = 0; day < days; ++day) {
            std::vector<const Process*> calls;
            calls.reserve(3);
            for (const Id node : mesh.nodes()) {
                const std::uint8_t exit_status = broken.contains(node) ? 3 : 0;
                calls.push_back(&mesh.call(node, {.per = 24h, .exit_status = exit_status}));
            }
            for (std::size_t i = 0; i < calls.size(); ++i) {
                if (mesh.end_of(*calls[i]) == "ran") hosts += std::to_string(i + 1);
            }
            mesh.suspend_all(24h);
            mesh.elapse(3s);
        }
        return hosts;
    }

    JobCluster mesh{3, /*keeps_story=*/false};
};

TEST_F(FailingJob, MovesAfterTwoFailuresOnOneHostAndTriesItAgainADayLater) {
    EXPECT_EQ(run_days(2, {1}), "11");
    EXPECT_THAT(mesh.status(3).jobs.at(0).standing_back, ElementsAre("n1"));
    EXPECT_EQ(run_days(3, {1}), "212");
    EXPECT_EQ(run_days(2, {}), "11");
}

TEST_F(FailingJob, StillRunsIfOnlyTheHostThatStandsBackCallsIt) {
    run_days(2, {1});
    EXPECT_EQ(mesh.end_of(mesh.call(1, {.per = 24h})), "ran");
}

TEST_F(FailingJob, IsAFindingThatCountsTheFailuresAndLastsWhileTheNextRunIsUnderWay) {
    run_days(3, {1, 2, 3});
    EXPECT_THAT(mesh.warnings(3), HasSubstr("ended with status 3 on n2: 3 runs in a row failed"));
    const Process& next = mesh.call(3, {.per = 24h, .takes = 3s});
    mesh.elapse_until(has_started(next), 5s);
    mesh.elapse(100ms);
    EXPECT_THAT(mesh.warnings(1),
                AllOf(HasSubstr("last_run_failed"), HasSubstr("3 runs in a row failed; the next one")));
    EXPECT_EQ(mesh.end_of(next), "ran");
    EXPECT_EQ(mesh.warnings(1), "");
}

TEST_F(FailingJob, IsNotCalledLostWhileAnotherVoterHearsItsHost) {
    mesh.cut(1, 2);
    mesh.elapse(3s);
    const Process& run = mesh.call(2, {.takes = 1min});
    mesh.elapse_until(has_started(run), 5s);
    for (int second = 0; second < 12; ++second) {
        mesh.elapse(1s);
        EXPECT_EQ(mesh.warnings(1), "") << second;
    }
    mesh.isolate(2);
    mesh.elapse(3s);
    EXPECT_THAT(mesh.warnings(1), HasSubstr("has no known result on n2: n2 is cut off, or has lost its process"));
}

TEST_F(FailingJob, WithoutAKnownEndIsNotCalledFailedWhenTheNextRunBegins) {
    run_days(1, {1});
    mesh.elapse_until(has_started(mesh.call(2, {.per = 24h, .takes = 48h})), 5s);
    mesh.elapse(1s);
    mesh.kill(2);
    mesh.elapse(3s);
    EXPECT_THAT(mesh.warnings(3), HasSubstr("2 runs in a row are not known to have succeeded"));
    mesh.suspend_all(24h);
    mesh.elapse(3s);
    mesh.elapse_until(has_started(mesh.call(3, {.per = 24h, .takes = 1min})), 5s);
    mesh.elapse(100ms);
    EXPECT_THAT(mesh.warnings(1), AllOf(HasSubstr("has no known result on n2"),
                                        HasSubstr("not known to have succeeded; the next one has begun on n3")));
}

TEST_F(FailingJob, IsNotMissedByACallThatMeetsAnObstacleDuringAPause) {
    run_days(1, {});
    EXPECT_TRUE(mesh.command(2, {.kind = protocol::CommandKind::pause}).done);
    mesh.elapse(2s);
    mesh.end_of(mesh.call(1, {.per = 24h, .obstacle = "no such command"}));
    mesh.elapse(2s);
    EXPECT_EQ(mesh.warnings(3), "");
    EXPECT_TRUE(mesh.command(2, {.kind = protocol::CommandKind::resume}).done);
    EXPECT_EQ(mesh.warnings(3), "");
}

TEST(AJobThatHangs, HasTwoFindingsThatAdviseTheSameCommand) {
    JobCluster mesh{3, /*keeps_story=*/false};
    mesh.declare({.overdue_after = 12s});
    mesh.elapse_until(has_started(mesh.call(1, {.per = 10s, .takes = 1h})), 5s);
    mesh.elapse(8s);
    mesh.end_of(mesh.call(2, {.per = 10s, .wait = 2s}));
    mesh.elapse(3s);
    const std::string command = "--once-per 10s --slot 2026-01-01T00:00:10Z -- COMMAND`, or make_up in a package\n";
    EXPECT_THAT(mesh.warnings(3), AllOf(HasSubstr(command + "job_overdue"), ::testing::EndsWith(command)));
}

TEST(AWorkerOnWhichAJobKeepsFailing, LetsAnotherOneGoFirst) {
    CallingWorkers mesh;
    const Id broken = mesh.worker("broken");
    const Id other = mesh.worker("other");
    for (int slot = 0; slot < 2; ++slot) {
        EXPECT_EQ(mesh.end_of(mesh.call(broken, {.per = 8s, .exit_status = 3})), "ran");
        mesh.elapse(8s);
    }
    const Process& first = mesh.call(broken, {.per = 8s});
    mesh.elapse(300ms);
    EXPECT_EQ(mesh.end_of(mesh.call(other, {.per = 8s})), "ran");
    EXPECT_EQ(mesh.end_of(first), "done");
}

}  // namespace
}  // namespace bellwether::tests
