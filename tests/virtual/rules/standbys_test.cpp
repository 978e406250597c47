// docs/internals/rules.md 11.16, 17.16, 17.17 and 25.7: the process that waits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "protocol/findings/readiness.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Each test runs on voters and on workers.
class AStandby : public ::testing::TestWithParam<bool> {
protected:
    AStandby() {
        if (GetParam()) {
            other = mesh.add_worker("other");
            mesh.elapse(10ms);
            own = mesh.add_worker("own");
        }
        mesh.elapse(3s);
    }

    SessionId wait_on(Id host) {
        const SessionId session = mesh.campaign(host, program);
        mesh.elapse(1s);
        return session;
    }

    SessionId lead_on(Id host) {
        const SessionId session = wait_on(host);
        mesh.elapse_until(acts(session));
        return session;
    }

    void check(SessionId session, Health health) {
        mesh.report(session, {.condition = Condition{health, health == Health::fails ? "no mount" : ""}});
        mesh.elapse(1s);
    }

    void order(Id host, CommandKind kind) {
        mesh.elapse_until(is_answered(mesh.command(host, {.kind = kind, .hold = 1h})));
        mesh.elapse(1s);
    }

    [[nodiscard]] std::vector<std::string> causes(SessionId session) {
        std::vector<std::string> reasons;
        for (const auto& pending : mesh.process(session).heard<session::Pending>()) reasons.push_back(pending.reason);
        return reasons;
    }

    // The status for probes leaves out what it can, so both must agree.
    [[nodiscard]] std::string why_unready(Id host) {
        const ElectionName work = ElectionName::parse(program.shards == 0 ? program.election : "orders").value();
        std::string why = why_not_ready_for(mesh.status(host), work);
        EXPECT_EQ(why_not_ready_for(mesh.status_for_probes(host), work), why);
        return why;
    }

    using Condition = protocol::Condition;
    WorkerMesh mesh{{.unnamed{.candidate = Candidacy::session, .preempt = false}, .keeps_story = false}};
    Id own = 3;
    Id other = 2;
    ProcessOptions program{.election = "mail", .is_service = true};
};

INSTANTIATE_TEST_SUITE_P(On, AStandby, ::testing::Bool(),
                         [](const auto& on) { return on.param ? "Workers" : "Voters"; });

TEST_P(AStandby, BehindAHealthyLeaderIsToldNoCause) {
    const SessionId leader = lead_on(own);
    const SessionId beside = wait_on(own);
    const SessionId elsewhere = wait_on(other);
    mesh.resign(leader);
    mesh.elapse(2s);
    mesh.resign(beside);
    mesh.elapse_until(acts(elsewhere));
    for (const SessionId session : {leader, beside, elsewhere}) EXPECT_THAT(causes(session), IsEmpty());
}

TEST_P(AStandby, IsToldOnceOfEachCauseAndOfItsEnd) {
    lead_on(other);
    const SessionId standby = wait_on(own);
    check(standby, Health::fails);
    check(standby, Health::fails);
    order(own, CommandKind::drain);
    check(standby, Health::passes);
    order(own, CommandKind::undrain);
    mesh.isolate(own);
    mesh.elapse(5s);
    EXPECT_THAT(causes(standby), ElementsAre("check_fails", "drained", "not_leading", "no_majority"));
}

TEST_P(AStandby, IsToldAtOnceOfACauseThatBeganBeforeIt) {
    mesh.check(own, Health::fails);
    lead_on(other);
    const SessionId standby = mesh.campaign(own, program);
    mesh.elapse(1ms);
    EXPECT_THAT(causes(standby), ElementsAre("check_fails"));
}

TEST_P(AStandby, WithAnotherCountOfShardsIsToldSo) {
    program = {.election = "orders-0", .is_service = true, .shards = 1};
    lead_on(other);
    program.shards = 2;
    const auto told = mesh.process(wait_on(own)).heard<session::Pending>();
    EXPECT_THAT(told, ElementsAre(session::Pending{"other_count", "orders is led with another count of shards"}));
}

TEST_P(AStandby, WhoseCheckFailsLetsAFitHostGoFirstAlsoOnTheHostOfTheLeader) {
    const SessionId leader = lead_on(own);
    const SessionId unfit = wait_on(own);
    const SessionId fit = wait_on(other);
    check(unfit, Health::fails);
    mesh.resign(leader);
    mesh.elapse_until(acts(fit));
    EXPECT_THAT(mesh.process(unfit).heard<session::Granted>(), IsEmpty());
}

TEST_P(AStandby, WhoseCheckFailsStillLeadsAsALastResort) {
    const SessionId leader = lead_on(own);
    const SessionId unfit = wait_on(own);
    check(unfit, Health::fails);
    mesh.resign(leader);
    mesh.elapse_until(acts(unfit));
}

TEST_P(AStandby, IsNotReadyUntilItsCheckHasPassed) {
    lead_on(other);
    const SessionId standby = wait_on(own);
    for (const Health health : {Health::unsure, Health::fails}) {
        check(standby, health);
        EXPECT_THAT(why_unready(own), ::testing::StartsWith("mail could not take over here: its check "));
        EXPECT_EQ(why_not_ready(mesh.status(own)), "");
    }
    check(standby, Health::passes);
    EXPECT_EQ(why_unready(own), "");
}

TEST_P(AStandby, IsNotReadyWithAFailingCheckThoughItsShardHasWorkedThere) {
    program = {.election = "orders-0", .is_service = true, .shards = 1};
    const SessionId first = lead_on(own);
    mesh.elapse(15s);
    check(first, Health::fails);
    EXPECT_EQ(why_unready(own), "") << "a leader that works stays ready";
    mesh.elapse_until(acts(wait_on(other)));
    EXPECT_EQ(why_unready(own), "orders could not take over here: its check fails: no mount");
}

TEST_P(AStandby, IsReadyThoughTheHealthCheckOfItsHostFails) {
    lead_on(other);
    wait_on(own);
    mesh.check(own, Health::fails);
    mesh.elapse(1s);
    EXPECT_EQ(why_unready(own), "");
}

TEST_P(AStandby, ThatLeavesItsTokenUnusedHasNotStoppedTheService) {
    mesh.resign(lead_on(own), {.is_unused = true});
    mesh.elapse(1s);
    EXPECT_EQ(mesh.election(1, "mail").service, Service::wanted);
    mesh.resign(lead_on(own), {.exit_status = 143, .is_unused = true});
    mesh.elapse(1s);
    EXPECT_EQ(mesh.election(1, "mail").service, Service::stopped);
}

TEST_P(AStandby, ThatLeavesItsTokenUnusedIsNeitherAFailureNorASuccess) {
    program = {.election = "lock", .is_of_package = true, .reports_end = true};
    mesh.resign(lead_on(own), {.exit_status = 1});
    for (int call = 0; call < 20; ++call) mesh.resign(lead_on(own), {.is_unused = true});
    wait_on(own);
    const WorkStatus work = mesh.status(own).work.at(0);
    EXPECT_EQ(work.standing, Standing::fails);
    EXPECT_EQ(work.failures, 1U);
}

}  // namespace
}  // namespace bellwether::tests
