// docs/internals/rules.md, "Scheduled jobs on workers": which records a voter takes from a worker (23.6 to 23.8).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/jobs/desk.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/support/job_records.hpp"
#include "tests/virtual/mesh/calling_workers.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using namespace protocol;
using jobs::Record;
using jobs::Stage;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// Of the worker that a test makes up, for the first minute of the test.
Record made_up_claim(std::uint64_t number = 1, const std::string& job = "made-up") {
    Record claim = job_record(0, Stage::claimed);
    claim.election = *ElectionName::parse(job);
    claim.claim = {{worker_id, {WorkerMesh::made_up}}, number};
    claim.worker = "made-up";
    return claim;
}

TEST(RecordsOfWorkers, TheirMessagesAreReadBackAndANameOfOtherCharactersIsRefused) {
    Record claim = made_up_claim();
    const std::vector<FollowedJob> followed{{claim.election, 7}, {{}, UINT64_MAX}};
    const std::vector<Message> messages{
        JobsRequest{.sender = worker_id, .incarnation{9}, .receiver{11}, .jobs = followed},
        JobsReply{.sender{1}, .incarnation{11}, .receiver{9}, .jobs = followed, .membership{3, 1, 5}, .is_full = true}};
    const Codec codec{"mesh"};
    for (const Message& message : messages) {
        std::vector<std::byte> frame;
        codec.encode(message, frame);
        Message read;
        ASSERT_EQ(codec.decode(frame, read), DecodeError::none);
        EXPECT_EQ(read, message);
    }
    EXPECT_EQ(jobs::decode_records(jobs::encode_records({claim})), std::vector{claim});
    claim.worker = "two words";
    EXPECT_FALSE(jobs::decode_records(jobs::encode_records({claim})));
}

// --- 23.6 ---

TEST(RecordsOfWorkers, OnlyTheClaimingLifeChangesARecord) {
    for (const bool is_of_voter : {true, false}) {
        CallingWorkers mesh;
        const Id web = mesh.worker("web");
        EXPECT_EQ(mesh.end_of(mesh.call(is_of_voter ? Id{3} : web, {.first = Call::First::dies})), "died");
        Record forged = mesh.host(1).records.read().at(0);
        forged.stage = Stage::withdrawn;
        forged.worker = "web";
        EXPECT_FALSE(mesh.bring(1, {forged}));
        EXPECT_EQ(mesh.job(1).result, "claimed");
    }
}

TEST(RecordsOfWorkers, ARecordKeepsItsSlotAndItsRound) {
    CallingWorkers mesh;
    Record claim = made_up_claim();
    ASSERT_TRUE(mesh.bring(1, {claim}));
    claim.stage = Stage::ended;
    Record moved = claim;
    moved.slot.begin -= 1min;
    EXPECT_FALSE(mesh.bring(1, {moved}));
    Record repeated = claim;
    repeated.details.round = 1;
    EXPECT_FALSE(mesh.bring(1, {repeated}));
    EXPECT_TRUE(mesh.bring(1, {claim}));
    EXPECT_THAT(mesh.host(2).records.read(), ElementsAre(claim));
}

TEST(RecordsOfWorkers, ARecordOfAnotherJobWithTheSameIdReplacesNone) {
    CallingWorkers mesh;
    ASSERT_TRUE(mesh.bring(1, {made_up_claim()}));
    EXPECT_FALSE(mesh.bring(1, {made_up_claim(1, "other")}));
    EXPECT_THAT(mesh.host(1).records.read(), ElementsAre(made_up_claim()));
}

TEST(RecordsOfWorkers, AWorkerDeclaresNoJobAndWritesNothingWithoutItsNameOrAboutTheVoters) {
    CallingWorkers mesh;
    Record declaration = made_up_claim();
    declaration.stage = Stage::withdrawn;
    declaration.details.reason = "declared";
    Record nameless = made_up_claim();
    nameless.worker.clear();
    for (const Record& record : {declaration, nameless, made_up_claim(0), made_up_claim(1, voters_election().str())}) {
        EXPECT_FALSE(mesh.bring(1, {record}));
    }
    EXPECT_EQ(mesh.records(1), 0U);
}

TEST(RecordsOfWorkers, AVoterThatServesNoWorkersAnyMoreTakesNone) {
    CallingWorkers mesh;
    mesh.change(1, [](protocol::Setup& setup) { setup.max_workers = 0; });
    EXPECT_FALSE(mesh.bring(1, {made_up_claim()}));
    EXPECT_EQ(mesh.records(1), 0U);
}

TEST(RecordsOfWorkers, TheNameOutlastsACopyThatHasComeThroughAnOlderVoter) {
    Record nameless = made_up_claim();
    nameless.worker.clear();
    for (const Stage stage : {Stage::claimed, Stage::ended}) {
        nameless.stage = stage;
        for (const auto& copies : {std::vector{nameless, made_up_claim()}, std::vector{made_up_claim(), nameless}}) {
            const jobs::Ledger ledger{copies, {}};
            EXPECT_EQ(ledger.find(nameless).record->worker, "made-up");
            EXPECT_EQ(ledger.find(nameless).record->stage, stage);
        }
    }
}

// --- 23.7 ---

TEST(RecordsOfWorkers, AVoterTakesNoClaimOfALaterSlotAndNoTimeOfTheFuture) {
    CallingWorkers mesh;
    Record later = made_up_claim();
    later.slot.begin += 6min;
    EXPECT_FALSE(mesh.bring(1, {later}));
    Record success = made_up_claim();
    success.stage = Stage::ended;
    success.since += 1000h;
    EXPECT_TRUE(mesh.bring(1, {success}));
    EXPECT_LT(mesh.host(1).records.read().at(0).since, new_year + 7min);  // Five minutes after the end of its slot.
}

TEST(RecordsOfWorkers, AVoterWithASlowClockDoesNotDateASuccessBack) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    const Process& call = mesh.call(web, {.per = 24h, .takes = 3s});
    mesh.elapse_until(has_started(call));
    mesh.host(1).time_of_day_ahead = -48h;
    for (const Id voter : {Id{2}, Id{3}}) mesh.delay(web, voter, 20ms);  // They get the end from the slow voter first.
    EXPECT_EQ(mesh.end_of(call), "ran");
    mesh.elapse(5s);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        const Record record = mesh.host(voter).records.read().at(0);
        EXPECT_EQ(record.stage, Stage::ended);
        EXPECT_GE(record.since, new_year) << voter;
    }
}

TEST(RecordsOfWorkers, NeitherAWithdrawnRecordNorAnOffsetLeadsToALaterSlot) {
    CallingWorkers mesh;
    Record shifted = made_up_claim();
    shifted.slot.utc_offset = 5h;
    EXPECT_FALSE(mesh.bring(1, {shifted}));
    Record later = made_up_claim();
    later.slot.begin += 5h;
    later.stage = Stage::withdrawn;
    EXPECT_TRUE(mesh.bring(1, {later}));
    later.stage = Stage::started;
    EXPECT_FALSE(mesh.bring(1, {later}));
}

// Each voter may be told other records.
TEST(RecordsOfWorkers, TheyFillAtMostNineTenthsOfTheRecordsOfAllVotersTogether) {
    constexpr std::size_t voters = 30;
    const Instance self{{1}, {11}};
    jobs::Ledger ledger{{}, {}};
    jobs::Desk desk{self};
    desk.go_by({}, voters);
    std::size_t answers = 0;
    std::size_t answers_with_room = 0;
    for (std::uint64_t number = 1; number <= jobs::max_records / voters; ++number) {
        const JobsRequest request{.incarnation{WorkerMesh::made_up},
                                  .receiver = self.incarnation,
                                  .records = jobs::encode_records({made_up_claim(number)}),
                                  .jobs = {{.after = ledger.position()}}};
        desk.hear(request, {}, ledger, {{}, new_year});
        if (ledger.begin_write()) ledger.end_write();
        for (const Send& send : desk.take_answers(ledger, new_year)) {
            ++answers;
            answers_with_room += std::get<JobsReply>(send.message).is_full ? 0U : 1U;
        }
    }
    EXPECT_EQ(ledger.size() * voters, jobs::max_records * 9 / 10);
    EXPECT_EQ(answers, ledger.size());
    EXPECT_EQ(answers_with_room, ledger.size() - jobs::room_for_notes);
}

TEST(RecordsOfWorkers, ACallThatFindsTheVotersFullIsReportedAsMissed) {
    CallingWorkers mesh;
    mesh.on_wire([](Id, Id, Message& message) {
        if (auto* reply = std::get_if<JobsReply>(&message)) reply->is_full = !reply->jobs.empty();
        return true;
    });
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "limit");
    EXPECT_THAT(mesh.warnings(1), ElementsAre(HasSubstr("on web, no majority: workers have as many records")));
    EXPECT_EQ(mesh.end_of(mesh.call(3)), "ran");
}

TEST(RecordsOfWorkers, AWorkerFollowsTheJobsThatItHasCalledLast) {
    CallingWorkers mesh{{.keeps_story = false}};
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    for (std::size_t job = 0; job < max_followed_jobs; ++job) {
        mesh.call(web, {.obstacle = "no such command", .election = "job-" + std::to_string(job)});
        mesh.elapse(1ms);
    }
    mesh.elapse(50ms);
    EXPECT_EQ(mesh.last<JobsRequest>(web, 1).jobs.size(), max_followed_jobs);
    EXPECT_EQ(mesh.job(web).result, "");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "done");
}

// --- 23.8 ---

TEST(RecordsOfWorkers, AllWorkersShareOneNoteOfAMissedSlotWhicheverVoterTheyReach) {
    CallingWorkers mesh;
    std::vector<Id> workers;
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        workers.push_back(mesh.worker("web-" + std::to_string(voter)));
        for (const Id other : {Id{1}, Id{2}, Id{3}}) {
            if (other != voter) mesh.cut(workers.back(), other);
        }
    }
    mesh.elapse(1s);
    for (const Id worker : workers) mesh.call(worker, {.wait = 2s});
    mesh.elapse(3s);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        EXPECT_EQ(mesh.records(voter), 1U);
        EXPECT_THAT(mesh.warnings(voter), ElementsAre(testing::ContainsRegex("was missed: on web-., no majority")));
    }
}

TEST(RecordsOfWorkers, ANoteWaitsOnItsWorkerUntilAVoterIsReached) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    mesh.isolate(web);
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "no_majority");
    mesh.heal();
    mesh.elapse(1s);
    EXPECT_THAT(mesh.warnings(2), ElementsAre(HasSubstr("was missed: on web, no majority")));
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.again = true})), "ran");
    EXPECT_THAT(mesh.warnings(2), IsEmpty());
}

TEST(RecordsOfWorkers, ASecondCommandIsAFaultOnOneWorkerButNotOnItsNamesake) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"), {.command = 2})), "done");
    EXPECT_THAT(mesh.warnings(1), IsEmpty());
    EXPECT_EQ(mesh.end_of(mesh.call(web, {.command = 2})), "other_command");
    EXPECT_THAT(mesh.warnings(1), ElementsAre(HasSubstr("on web, this host has called another command")));
}

TEST(RecordsOfWorkers, AJobThatOnlyOneWorkerCallsIsToldFromOneOfNamesakes) {
    CallingWorkers mesh;
    const Id web = mesh.worker("web");
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    mesh.suspend_all(1h);
    EXPECT_EQ(mesh.end_of(mesh.call(web)), "ran");
    EXPECT_THAT(mesh.job(1).callers, ElementsAre("web"));
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("web"))), "done");
    EXPECT_THAT(mesh.job(1).callers, ElementsAre("workers", "web"));
}

TEST(RecordsOfWorkers, AWorkerWithTheNameOfANodeIsToldFromIt) {
    CallingWorkers mesh;
    EXPECT_EQ(mesh.end_of(mesh.call(mesh.worker("n1"))), "ran");
    EXPECT_THAT(mesh.job(1).host, testing::MatchesRegex("n1~...."));
}

}  // namespace
}  // namespace bellwether::tests
