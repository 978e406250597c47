// docs/internals/rules.md, "Scheduled jobs on workers": 23.1 to 23.5, 23.9, and what section 19 promises there.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/virtual/mesh/calling_workers.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using namespace protocol;
using jobs::Stage;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// --- 23.1 ---

TEST(JobsOnWorkers, OneCallStartsAtOnceAndTheOthersEndAsDone) {
    CallingWorkers mesh;
    const std::vector<Id> hosts{mesh.worker("one"), mesh.worker("two"), mesh.worker("three"), 1};
    std::vector<const Process*> calls;
    calls.reserve(hosts.size());
    for (const Id host : hosts) calls.push_back(&mesh.call(host));
    mesh.elapse(30ms);
    EXPECT_EQ(mesh.starts(), 1U);
    mesh.elapse(300ms);
    for (const Process* call : calls) EXPECT_EQ(call->end, call->starts == 1 ? "ran" : "done");
    const Process* run = *std::ranges::max_element(calls, {}, &Process::starts);
    for (const Id host : mesh.nodes()) {
        EXPECT_EQ(mesh.job(host).host, mesh.host(run->node).setup.own().name) << host;
        EXPECT_EQ(mesh.job(host).result, "succeeded") << host;
    }
}

TEST(JobsOnWorkers, AWorkerGetsOnlyTheRecordsOfTheJobsThatItHasCalled) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(3, {.election = "other"})), "ran");
    mesh.elapse(11s);
    EXPECT_THAT(mesh.letters<JobsRequest>(web, 1), IsEmpty());
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    EXPECT_EQ(mesh.status(web).job_records, 1U);
    EXPECT_TRUE(mesh.host(web).records.content.empty());
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.election = "other"})), "done") << "older records than it has read";
}

TEST(JobsOnWorkers, AWorkerReadsAllPagesOfItsJobBeforeItClaims) {
    CallingWorkers mesh{{.keeps_story = false}};
    for (int slot = 0; slot < 210; ++slot) {
        mesh.suspend_all(1s);
        EXPECT_EQ(mesh.end_of(mesh.call(3, {.per = 1s, .takes = 2ms})), "ran");
    }
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.per = 1h})), "overlap");
    EXPECT_GT(mesh.status(web).job_records, jobs::records_per_page);
}

// --- 23.2 ---

TEST(JobsOnWorkers, AJobDoesNotStartBeforeAMajorityHasTheClaimOnDisk) {
    CallingWorkers mesh;
    mesh.host(2).record_write = mesh.host(3).record_write = 1h;
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "recording");
}

TEST(JobsOnWorkers, ASlotOfAWorkerIsNotRunAgainByAVoterNorTheReverse) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    mesh.kill(web);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.kill(voter);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.start(voter);
    EXPECT_EQ(mesh.end_of(mesh.call(3)), "done");
    EXPECT_EQ(mesh.job(3).host, "web");

    mesh.suspend_all(1h);
    EXPECT_EQ(mesh.end_of(mesh.call(3)), "ran");
    mesh.start(web);
    const Process& late = mesh.call(web);
    EXPECT_EQ(mesh.end_of(late), "done");
    EXPECT_THAT(late.text, HasSubstr("has started on n3"));
}

TEST(JobsOnWorkers, ANewLifeDoesNotRunWhatTheLastOneHasClaimed) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.first = Call::First::dies})), "died");
    mesh.kill(web);
    mesh.start(web);
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "claimed");
}

TEST(JobsOnWorkers, ATokenThatWasLeftUnusedFreesTheSlot) {
    CallingWorkers mesh;
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"), {.first = Call::First::leaves_it_unused})), "ran");
}

TEST(JobsOnWorkers, AWrongClockFailsLoudlyAndBlocksNoLaterSlot) {
    CallingWorkers mesh;
    const Id ahead = mesh.worker("ahead");
    mesh.host(ahead).time_of_day_ahead = 1h;
    EXPECT_EQ(mesh.end_of(mesh.call(ahead)), "clock");
    mesh.suspend_all(1h);
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "ran");
}

TEST(JobsOnWorkers, ARepetitionRunsTheLastSlotOnceAlsoIfTwoWorkersAskForIt) {
    CallingWorkers mesh;
    EXPECT_EQ(mesh.end_of(mesh.call(3, {.exit_status = 1})), "ran");
    mesh.suspend_all(1h);
    const Id one = mesh.worker("one");
    const Id two = mesh.worker("two");
    const Process& first = mesh.call(one, {.again = true});
    const Process& second = mesh.call(two, {.again = true});
    EXPECT_THAT((std::vector{mesh.end_of(first), mesh.end_of(second)}), testing::UnorderedElementsAre("ran", "done"));
    EXPECT_THAT(mesh.warnings(1), IsEmpty());
    EXPECT_EQ(mesh.end_of(mesh.call(one)), "ran") << "the present slot is still free";
}

TEST(JobsOnWorkers, ASuccessOnAWorkerEndsTheFindingOfAnOverdueJob) {
    CallingWorkers mesh;
    for (const Id voter : mesh.nodes()) {
        mesh.change(voter, [](protocol::Setup& setup) {
            setup.elections.emplace_back(*ElectionName::parse("backups"),
                                         ElectionSettings{.candidate = Candidacy::session, .overdue_after = 2h});
        });
    }
    mesh.elapse(1s);
    mesh.suspend_all(3h);
    const Id web = mesh.worker("web");
    EXPECT_THAT(mesh.warnings(1), ElementsAre(HasSubstr("job_overdue")));
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    EXPECT_THAT(mesh.warnings(1), IsEmpty());
}

TEST(JobsOnWorkers, ACallThatDoesNotLeadIsToldOfItsPriorityOnlyIfThatIsTheCause) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    const Process& first = mesh.call(web, {.per = 1s});
    ASSERT_EQ(mesh.end_of(first), "ran");
    mesh.elapse_until(acts(mesh.campaign(web, {.election = first.election.str()})));
    mesh.elapse(2s);
    const Process& call = mesh.call(web, {.per = 1s});
    EXPECT_EQ(mesh.end_of(call), "not_leading");
    EXPECT_THAT(call.text, ::testing::Not(HasSubstr("priority")));
}

TEST(JobsOnWorkers, NoHandOverInterruptsARunAndADrainedWorkerBeginsNone) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    const Process& call = mesh.call(web, {.per = 1s, .takes = 3s});
    mesh.elapse_until(has_started(call));
    const std::uint64_t drain = mesh.drain(web);
    mesh.elapse(1s);
    EXPECT_EQ(mesh.answer(drain).value().reason, "job_runs");
    const Process& next = mesh.call(mesh.worker("next"), {.per = 1s});
    EXPECT_EQ(mesh.end_of(call), "ran");
    EXPECT_EQ(mesh.end_of(next), "ran");
    const Process& drained = mesh.call(web, {.per = 1s});
    EXPECT_EQ(mesh.end_of(drained), "not_leading");
    EXPECT_THAT(drained.text, HasSubstr("drained"));
}

// --- 23.3 ---

TEST(JobsOnWorkers, FiftyCallersLeaveNoMoreRecordsThanThreeAndNeedOneElection) {
    for (const Duration takes : {2ms, 2000ms}) {
        CallingWorkers mesh{{.keeps_story = false, .max_workers = 50}};
        std::vector<Id> workers;
        for (int i = 0; i < 50; ++i) {
            workers.push_back(mesh.add_worker("web-" + std::to_string(i)));
            mesh.elapse(3ms);
        }
        mesh.elapse(200ms);
        for (const Id worker : workers) mesh.call(worker, {.takes = takes, .command = worker});
        mesh.elapse(1200ms);
        EXPECT_EQ(mesh.starts(), 1U);
        EXPECT_EQ(mesh.leaderships().size(), 1U);
        for (const Id voter : {Id{1}, Id{2}, Id{3}}) EXPECT_EQ(mesh.records(voter), 2U) << "the run, and one note";
    }
}

TEST(JobsOnWorkers, ARepetitionDoesNotTakeTheRunOfAWorkerThatIsGoneForOneUnderWay) {
    for (Duration phase{}; phase < 150ms; phase += 50ms) {
        CallingWorkers mesh;
        const Id next = mesh.worker("next");
        const Id web = mesh.worker("web");
        mesh.elapse_until(has_started(mesh.call(web, {.takes = 1h})));
        mesh.elapse(200ms + phase);
        mesh.kill(web);
        mesh.elapse_until({"it is reported", [&](const Cluster&) { return !mesh.warnings(1).empty(); }});
        EXPECT_EQ(mesh.end_of(mesh.call(next, {.again = true})), "ran");
    }
}

// --- 23.4 ---

// Voter 1 stores the claim, loses its disk, and recovers from 2 and 3. Only then 2 stores it. A rival counts 1 and 3.
TEST(JobsOnWorkers, AnAnswerCountsForLessThanALeaseSoAReplacedDiskDoesNot) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    Id gets_claim = 1;
    mesh.on_wire([&](Id from, Id to, Message& message) {
        const bool is_of_jobs =
            std::holds_alternative<JobsRequest>(message) || std::holds_alternative<JobsReply>(message);
        if (from == web)
            return to == gets_claim || !(brings(message, Stage::claimed) || brings(message, Stage::started));
        return !is_of_jobs || from != gets_claim || to == web;
    });
    mesh.call(web, {.takes = 1h, .wait = 1h});
    mesh.elapse(100ms);
    ASSERT_EQ(mesh.records(1), 1U);

    const auto last_word = mesh.last<WorkerAnswer>(1, web);
    const auto hear_it_late_for = [&](Duration span) {
        for (; span > Duration{}; span -= 100ms) {
            mesh.inject(web, {{1}, last_word, {}});
            mesh.elapse(100ms);
        }
    };
    gets_claim = 0;
    mesh.cut(web, 1);
    mesh.kill(1);
    mesh.wipe(1);
    mesh.start(1);
    hear_it_late_for(3s);
    ASSERT_TRUE(mesh.status(1).votes);
    gets_claim = 2;
    hear_it_late_for(1s);
    ASSERT_EQ(mesh.records(2), 1U);
    EXPECT_EQ(mesh.starts(), 0U);

    mesh.kill(web);
    mesh.kill(2);
    EXPECT_EQ(mesh.end_of(mesh.call(3)), "ran");
}

TEST(JobsOnWorkers, AnAnswerCountsOnlyUnderTheListOfTheWorker) {
    CallingWorkers mesh;
    mesh.on_wire([](Id from, Id /*to*/, Message& message) {
        if (auto* reply = std::get_if<JobsReply>(&message); reply != nullptr && from != 1)
            ++reply->membership.generation;
        return true;
    });
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "recording");
}

TEST(JobsOnWorkers, DisksThatAreSlowerThanALeaseOnlyDelayAJob) {
    CallingWorkers mesh;
    for (const Id voter : mesh.nodes()) mesh.host(voter).record_write = voter * 700ms;
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "ran");
}

TEST(JobsOnWorkers, AWorkerThatIsAsFarAwayAsALeaseAllowsRunsAJob) {
    CallingWorkers mesh{{.params = {.campaign_timeout = 150ms, .timeout_follows_network = true}}};
    const Id web = mesh.worker("web");
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        mesh.delay(web, voter, 20ms + voter * 10ms);
        mesh.delay(voter, web, 20ms + voter * 10ms);
    }
    mesh.elapse(1s);
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
}

TEST(JobsOnWorkers, ARunIsRememberedWhileAllDisksAndThenAllVotersAreReplaced) {
    CallingWorkers mesh{{.nodes = 6, .observers = {4, 5, 6}}};
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    mesh.kill(web);
    for (Id node = 6; node >= 1; --node) {
        mesh.kill(node);
        mesh.wipe(node);
        if (node <= 3) mesh.start(node);
        if (node <= 3) mesh.elapse(3s);
    }
    for (Id node = 1; node <= 6; ++node) {
        mesh.change(node, [](protocol::Setup& setup) {
            for (Member& member : setup.members) member.voter = member.id.value > 3;
        });
        if (node > 3) mesh.wipe(node);
        if (node > 3) mesh.start(node);
    }
    mesh.elapse(15s);
    ASSERT_THAT(mesh.disk(4).membership.lists.back(), ElementsAre(NodeId{4}, NodeId{5}, NodeId{6}));
    for (const Id old : {Id{1}, Id{2}, Id{3}}) mesh.kill(old);
    const Id fresh = mesh.worker("fresh");
    EXPECT_EQ(mesh.end_of(mesh.call(fresh)), "done");
    EXPECT_EQ(mesh.end_of(mesh.call(fresh, {.election = "other"})), "ran");
}

// --- 23.5 ---

TEST(JobsOnWorkers, ARunOnALiveWorkerIsNeverAFinding) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    mesh.cut(web, 3);
    mesh.call(web, {.takes = 400ms});
    const auto is_reported = [&](const Cluster&) {
        return !mesh.warnings(1).empty() || !mesh.warnings(3).empty() || !mesh.warnings(web).empty();
    };
    mesh.elapse_without({"there is a finding", is_reported}, 1500ms);
    EXPECT_EQ(mesh.job(3).result, "succeeded");
}

TEST(JobsOnWorkers, AWorkerThatVanishesInARunIsOneFindingWithItsName) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    mesh.elapse_until(has_started(mesh.call(web, {.takes = 1h})));
    mesh.elapse(10ms);
    mesh.kill(web);
    mesh.elapse(1s);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        EXPECT_THAT(mesh.warnings(voter),
                    ElementsAre(testing::EndsWith("web is cut off, or has lost its process or daemon")));
    }
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("next"))), "done");
}

TEST(JobsOnWorkers, AStoppingWorkerWaitsUntilItsResultIsStored) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    bool is_lost = true;
    mesh.on_wire([&](Id, Id, Message& message) { return !is_lost || !brings(message, Stage::ended); });
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    (void)mesh.shutdown(web);
    mesh.elapse(100ms);
    is_lost = false;
    mesh.elapse(150ms);
    EXPECT_FALSE(mesh.runs(web));
    EXPECT_EQ(mesh.job(1).result, "succeeded");
}

TEST(JobsOnWorkers, ItWaitsForALeaseAtMost) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    mesh.on_wire([](Id, Id, Message& message) { return !brings(message, Stage::ended); });
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    (void)mesh.shutdown(web);
    mesh.elapse(301ms);
    EXPECT_FALSE(mesh.runs(web));
}

TEST(JobsOnWorkers, ARunThatAStopOrALostLeaseEndsIsReportedAsInterrupted) {
    for (const bool is_stopped : {true, false}) {
        CallingWorkers mesh;
        const Id web = mesh.worker("web");
        mesh.elapse_until(has_started(mesh.call(web, {.takes = 1h})));
        mesh.elapse(10ms);
        is_stopped ? (void)mesh.shutdown(web) : mesh.isolate(web);
        mesh.elapse(1s);
        mesh.heal();
        mesh.elapse(1s);
        EXPECT_THAT(mesh.warnings(1), ElementsAre(testing::EndsWith("was interrupted on web")));
    }
}

// --- 23.9 ---

TEST(JobsOnWorkers, ACallOfALowerPriorityWaitsForThoseOfAHigherOne) {
    CallingWorkers mesh;
    const Id spare = mesh.worker("spare");
    const Id web = mesh.worker("web");
    const Process& first = mesh.call(spare, {.priority = 100});
    mesh.elapse(200ms);
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.priority = 900})), "ran");
    EXPECT_EQ(mesh.end_of(first), "done");
}

}  // namespace
}  // namespace bellwether::tests
