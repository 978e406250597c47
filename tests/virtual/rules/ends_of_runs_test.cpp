// docs/internals/rules.md 17.8, 17.15 and "Work that fails": how a run has ended, and what follows for a service.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/readiness.hpp"
#include "tests/virtual/mesh/recorders.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::HasSubstr;

// Each test runs on voters and on workers. The default election is required, and all others are not.
class EndsOfRuns : public ::testing::TestWithParam<bool> {
protected:
    static constexpr Duration lease = 4s;

    EndsOfRuns() {
        if (GetParam()) {
            third = mesh.add_worker("third");
            second = mesh.add_worker("second");
            mesh.elapse(10ms);
            best = mesh.add_worker("best");
        }
        mesh.elapse(3 * lease);
    }

    SessionId wait_on(Id host) {
        const SessionId session = mesh.campaign(host, program);
        mesh.elapse(1s);
        return session;
    }

    SessionId lead_on(Id host) {
        const SessionId session = mesh.campaign(host, program);
        mesh.elapse_until(acts(session), 5 * lease);
        mesh.elapse(1s);
        return session;
    }

    void end(SessionId session, std::uint8_t status) {
        mesh.resign(session, {.exit_status = status});
        mesh.elapse(1s);
    }

    // As a program that catches its error, and leads again.
    SessionId retry(SessionId session) {
        mesh.report(session, SessionAlive{.exit_status = 1});
        mesh.hang_up(session);
        const SessionId next = mesh.campaign(mesh.process(session).node, program);
        mesh.elapse(lease + 1s);
        return next;
    }

    // As a program that leaves its block after each second of work.
    void return_from_batches(int count) {
        for (int batch = 0; batch < count; ++batch) mesh.resign(lead_on(best));
    }

    void use_shard() {
        program.election = "orders-0";
        program.shards = 1;
    }

    [[nodiscard]] Standing standing(Id host) { return mesh.status(host).work.at(0).standing; }
    [[nodiscard]] std::string why_unready(Id host) { return why_not_ready_for(mesh.status(host), ElectionName{}); }
    [[nodiscard]] bool finds_failure(Id host) {
        return std::ranges::count(findings(mesh.status(host)), "job_failed", &Finding::code) > 0;
    }

    WorkerMesh mesh{{.params{.heartbeat = 500ms, .lease = lease, .campaign_timeout = 500ms},
                     .election{.preempt = false, .required = true},
                     .unnamed{.candidate = Candidacy::session, .preempt = false},
                     .keeps_story = false}};
    Recorders history{mesh};
    Id best = 3;
    Id second = 2;
    Id third = 1;
    ProcessOptions program{.is_of_package = true, .reports_end = true};
};

INSTANTIATE_TEST_SUITE_P(On, EndsOfRuns, ::testing::Bool(),
                         [](const auto& on) { return on.param ? "Workers" : "Voters"; });

TEST_P(EndsOfRuns, TheReportOfAnEndFreesNothing) {
    const SessionId failed = lead_on(best);
    const SessionId standby = wait_on(second);
    mesh.report(failed, SessionAlive{.exit_status = 1});
    mesh.elapse_without(acts(standby), 2 * lease);
    EXPECT_TRUE(mesh.acts(failed));
}

TEST_P(EndsOfRuns, AReportedErrorShowsAtOnceOnOtherHostsAndCountsOnce) {
    const SessionId failed = lead_on(best);
    const SessionId standby = wait_on(second);
    mesh.report(failed, SessionAlive{.exit_status = 7});
    mesh.elapse(1s);
    EXPECT_EQ(why_unready(best), "default fails here: its last run ended with status 7");
    EXPECT_TRUE(finds_failure(best) && finds_failure(1));
    EXPECT_EQ(mesh.decisions(Rule::run_failed, best), 1U);
    wait_on(best);
    mesh.kill_process(failed);
    mesh.elapse_without(acts(standby), 1s);
    EXPECT_EQ(mesh.status(best).work.at(0).failures, 1U);
    EXPECT_TRUE(mesh.status(best).report.troubles.empty());
    EXPECT_EQ(history.newest().exit_status, 7);
}

TEST_P(EndsOfRuns, AFrozenProcessShowsAtOnceAndKeepsItsToken) {
    const SessionId frozen = lead_on(best);
    const SessionId standby = wait_on(second);
    mesh.hush(frozen);
    mesh.elapse_until({"it is given up", [](const Cluster& all) { return all.decisions(Rule::session_silent) > 0; }},
                      1min);
    mesh.elapse_without(acts(standby), 2s);
    EXPECT_TRUE(finds_failure(best) && finds_failure(1));
    EXPECT_EQ(mesh.decisions(Rule::run_failed, 1), GetParam() ? 1U : 0U);
    mesh.elapse(lease);
    EXPECT_TRUE(mesh.acts(standby));
    EXPECT_EQ(history.newest().cause, Cause::session_silent);
    EXPECT_TRUE(mesh.status(best).report.troubles.empty());
}

TEST_P(EndsOfRuns, GoodBatchesInARowCountTogetherAndAFewClearNothing) {
    for (int round = 0; round < 4; ++round) {
        end(lead_on(best), 1);
        return_from_batches(2);
        EXPECT_EQ(standing(best), Standing::fails);
    }
    return_from_batches(10);
    EXPECT_EQ(standing(best), Standing::works);
}

TEST_P(EndsOfRuns, TheBatchesOfAPackageThatMayHideItsErrorsDoNotCount) {
    program.reports_end = false;
    return_from_batches(16);
    EXPECT_EQ(standing(best), Standing::untried);
}

TEST_P(EndsOfRuns, CommandsThatSucceedCountTogetherOnlyIfEachHasOutlastedATrial) {
    program = {.is_service = true};
    const auto run_for = [&](Duration span, std::uint8_t status) {
        const SessionId session = lead_on(best);
        mesh.elapse(span - 1s);
        end(session, status);
    };
    run_for(9s, 1);
    for (int round = 0; round < 3; ++round) run_for(9s, 0);
    EXPECT_EQ(standing(best), Standing::fails);
    for (int round = 0; round < 3; ++round) run_for(11s, 0);
    EXPECT_EQ(standing(best), Standing::works) << "though no run took twice as long as the failed one";
}

TEST_P(EndsOfRuns, ASlowStartDoesNotMakeRestartsEarly) {
    program.reports_start = true;
    for (int round = 0; round < 2; ++round) {
        const SessionId session = lead_on(best);
        mesh.elapse(30s);
        mesh.report(session, SessionAlive{.has_started = true});
        mesh.elapse(30s);
        mesh.hang_up(session);
    }
    EXPECT_EQ(standing(best), Standing::works);
}

TEST_P(EndsOfRuns, ADeathAfterAReportedStopIsNoFailure) {
    const SessionId stopped = lead_on(best);
    wait_on(second);
    mesh.report(stopped, SessionAlive{.exit_status = 143});
    mesh.kill_process(stopped);
    mesh.elapse(2s);
    wait_on(best);
    EXPECT_EQ(why_unready(best), "");
    EXPECT_FALSE(history.newest().process_died);
}

TEST_P(EndsOfRuns, TheNextReleaseIsUntriedThoughTheStoppedOneStillHasItsToken) {
    const SessionId stopped = lead_on(best);
    mesh.elapse(10s);
    ASSERT_EQ(standing(best), Standing::works);
    mesh.report(stopped, SessionAlive{.exit_status = 143});
    mesh.hang_up(stopped);
    wait_on(best);
    EXPECT_EQ(standing(best), Standing::untried);
}

TEST_P(EndsOfRuns, APackageThatDoesNotPromiseTheReportNeedsOneMoreLease) {
    program.reports_end = false;
    lead_on(best);
    EXPECT_EQ(why_unready(best), "default has not run here for 14 s yet");
}

TEST_P(EndsOfRuns, TheSecondEarlyHangUpInARowIsAFailure) {
    program.reports_end = false;
    mesh.hang_up(lead_on(best));
    const SessionId again = lead_on(best);
    EXPECT_EQ(standing(best), Standing::untried);
    EXPECT_FALSE(history.newest().process_died);
    mesh.hang_up(again);
    EXPECT_EQ(standing(best), Standing::fails);
    lead_on(best);
    EXPECT_TRUE(history.newest().process_died);
    EXPECT_EQ(history.newest().cause, Cause::session_closed);
}

TEST_P(EndsOfRuns, AGoodMinuteForgivesAnEarlyHangUp) {
    program.reports_end = false;
    for (const Duration lasts : {Duration{1s}, Duration{2min}, Duration{1s}}) {
        const SessionId session = lead_on(best);
        mesh.elapse(lasts);
        mesh.hang_up(session);
    }
    wait_on(second);
    mesh.campaign(best, program);
    mesh.elapse(3 * lease);
    EXPECT_NE(standing(best), Standing::fails);
    EXPECT_FALSE(mesh.election(best).keeps_failing);
}

TEST_P(EndsOfRuns, ARunCannotLastAfterItsHangUp) {
    const SessionId session = lead_on(best);
    mesh.elapse(8s);
    mesh.hang_up(session);
    mesh.elapse(2s);
    EXPECT_EQ(standing(best), Standing::untried);
}

TEST_P(EndsOfRuns, ALockMayBeReleasedByClosing) {
    program.election = "lock";
    SessionId holder = lead_on(best);
    wait_on(second);
    for (int round = 0; round < 3; ++round) {
        mesh.hang_up(holder);
        holder = lead_on(best);
    }
    EXPECT_EQ(mesh.status(best).work.at(0).failures, 0U);
}

TEST_P(EndsOfRuns, AHostKeepsItsTurnAtALockAfterErrors) {
    program.election = "lock";
    program.is_lock = true;
    SessionId holder = mesh.campaign(best, program);
    mesh.elapse_until(acts(holder));
    mesh.campaign(second, program);
    for (int error = 0; error < 3; ++error) {
        const SessionId next = mesh.campaign(best, program);
        mesh.elapse(20ms);
        mesh.resign(holder, {.exit_status = 1});
        holder = next;
        mesh.elapse_until(acts(holder), 100ms);
    }
    EXPECT_FALSE(mesh.status(best).work.at(0).is_service);
}

TEST_P(EndsOfRuns, AHangUpAfterAFailureMovesTheServiceToo) {
    const SessionId broken = retry(lead_on(best));
    const SessionId standby = wait_on(second);
    mesh.hang_up(broken);
    wait_on(best);
    mesh.elapse(lease);
    EXPECT_TRUE(mesh.acts(standby));
}

TEST_P(EndsOfRuns, OnlyAnUnaskedStatusOfSigtermThatRepeatsItselfIsAFailure) {
    for (int round = 0; round < 3; ++round) end(lead_on(best), 143);
    for (const Standing expected : {Standing::untried, Standing::fails}) {
        const SessionId session = lead_on(best);
        mesh.report(session, SessionAlive{.exit_status = 143, .is_unasked = true});
        EXPECT_EQ(standing(best), expected);
        mesh.kill_process(session);
        mesh.elapse(1s);
    }
    lead_on(best);
    EXPECT_THAT(history.newest().sentence, HasSubstr("ended with status 143 soon after its start"));
}

TEST_P(EndsOfRuns, AfterTwoEarlyFailuresInARowAServiceGoesToAnotherHost) {
    SessionId broken = lead_on(best);
    const SessionId standby = wait_on(second);
    broken = retry(broken);
    ASSERT_TRUE(mesh.acts(broken)) << "after one failure, the next process of the same host leads";
    retry(broken);
    EXPECT_TRUE(mesh.acts(standby));
}

TEST_P(EndsOfRuns, AServiceLeavesForAVoterOfALowerRankToo) {
    const SessionId broken = lead_on(best);
    program.priority = 2;
    const SessionId standby = wait_on(1);
    program.priority.reset();
    retry(retry(broken));
    EXPECT_TRUE(mesh.acts(standby));
}

TEST_P(EndsOfRuns, TwoBrokenHostsDoNotKeepAServiceFromASoundOne) {
    const SessionId broken = lead_on(best);
    const SessionId also_broken = wait_on(second);
    retry(retry(broken));
    const SessionId sound = wait_on(third);
    retry(retry(also_broken));
    EXPECT_TRUE(mesh.acts(sound));
}

TEST_P(EndsOfRuns, ADaemonThatStopsPassesOverTheBrokenHost) {
    const SessionId broken = lead_on(best);
    const SessionId standby = wait_on(second);
    retry(retry(broken));
    ASSERT_TRUE(mesh.acts(standby));
    const SessionId sound = wait_on(third);
    (void)mesh.command(second, {.kind = CommandKind::shutdown});
    mesh.elapse(1s);
    EXPECT_TRUE(mesh.acts(sound));
}

TEST_P(EndsOfRuns, AFailingServiceStaysIfNoOtherHostIsAble) {
    EXPECT_TRUE(mesh.acts(retry(retry(lead_on(best)))));
    EXPECT_EQ(mesh.decisions(Rule::handover_let_go), 0U);
}

TEST_P(EndsOfRuns, ATrialCountsFromTheFirstSignOfLife) {
    program.reports_start = true;
    const SessionId slow = lead_on(best);
    mesh.elapse(20s);
    EXPECT_EQ(why_unready(best), "default has started here, and has given no sign of life yet");
    mesh.report(slow, SessionAlive{.has_started = true});
    mesh.elapse(9s);
    EXPECT_EQ(why_unready(best), "default has not run here for 10 s yet");
    mesh.elapse(2s);
    EXPECT_EQ(why_unready(best), "");
}

TEST_P(EndsOfRuns, AWorkerIsReadyForWorkThatHasLastedUntilItsLeaseEnds) {
    lead_on(best);
    mesh.elapse(10s);
    for (const Id voter : {Id{1}, Id{2}}) {
        mesh.kill(voter);
        mesh.start(voter);
    }
    mesh.elapse(2s);
    EXPECT_NE(why_not_ready(mesh.status(best)), "");
    EXPECT_EQ(why_unready(best).empty(), GetParam());
    mesh.isolate(best);
    mesh.elapse(lease);
    EXPECT_NE(why_unready(best), "");
}

TEST_P(EndsOfRuns, ACleanStopClearsAStandbyAtOnce) {
    end(lead_on(best), 1);
    lead_on(second);
    const SessionId standby = wait_on(best);
    ASSERT_EQ(standing(best), Standing::fails);
    end(standby, 143);
    wait_on(best);
    EXPECT_EQ(why_unready(best), "");
}

TEST_P(EndsOfRuns, TheEndOfAnOutageClearsAStandby) {
    end(lead_on(best), 1);
    end(lead_on(second), 1);
    lead_on(best);
    wait_on(second);
    mesh.elapse(6s);
    EXPECT_EQ(standing(second), Standing::fails);
    mesh.elapse(7s);
    EXPECT_EQ(why_unready(second), "");
}

TEST_P(EndsOfRuns, AReleaseThatHasFailedHereAloneStaysUnready) {
    end(lead_on(best), 1);
    mesh.elapse(61s);
    end(lead_on(second), 1);
    lead_on(best);
    wait_on(second);
    mesh.elapse(20s);
    EXPECT_EQ(standing(second), Standing::fails);
}

TEST_P(EndsOfRuns, AFailingSetThatWasStoppedIsShownAgainOnlyWithItsNextProcess) {
    use_shard();
    end(lead_on(best), 1);
    end(wait_on(best), 143);
    mesh.elapse(10s);
    EXPECT_TRUE(mesh.status(best).work.empty());
    wait_on(best);
    EXPECT_EQ(standing(best), Standing::fails);
}

TEST_P(EndsOfRuns, AHandOverWaitsOneMoreLeaseForAShardOfAPackageAndThenFails) {
    use_shard();
    program.stops_after.reset();
    const SessionId slow = lead_on(best);
    program.priority = 1;
    wait_on(second);
    const std::uint64_t drain = mesh.drain(best);
    mesh.elapse(10s + lease - 100ms);
    EXPECT_FALSE(mesh.answer(drain));
    const Time deadline = mesh.process(slow).heard<session::Revoke>().at(0).deadline;
    EXPECT_GT(mesh.process(slow).valid_until, deadline + lease) << "it is extended beyond the deadline of `revoke`";
    mesh.elapse_until(is_answered(drain), 1s);
    EXPECT_FALSE(mesh.answer(drain)->done);
}

TEST_P(EndsOfRuns, AShardThatComesBackInThatLeaseHasNotOverrun) {
    use_shard();
    program.stops_after = 12s;
    lead_on(best);
    program.priority = 1;
    const SessionId next = wait_on(second);
    (void)mesh.drain(best);
    mesh.elapse_until(acts(next), 14s);
    EXPECT_EQ(mesh.decisions(Rule::work_killed) + mesh.decisions(Rule::session_late), 0U);
}

TEST_P(EndsOfRuns, AShutdownExtendsNoShardBeyondTheDeadlineOfItsRevoke) {
    use_shard();
    program.stops_after.reset();
    const SessionId slow = lead_on(best);
    (void)mesh.shutdown(best);
    mesh.elapse(10s + lease);
    EXPECT_FALSE(mesh.acts(slow));
}

TEST_P(EndsOfRuns, AHandOverTimeoutOfTheFileIsNotLengthened) {
    use_shard();
    mesh.change(best, [](protocol::Setup& setup) { setup.dynamic.timeout_follows_grace = false; });
    lead_on(best);
    EXPECT_EQ(mesh.election(best, "orders-0").handover_time, 10s);
}

}  // namespace
}  // namespace bellwether::tests
