// docs/internals/rules.md, "Pauses".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "protocol/findings/findings.hpp"
#include "tests/support/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::HasSubstr;

class Pauses : public ::testing::Test {
protected:
    Pauses() { mesh.elapse(2s); }

    Answer order(Id at, CommandKind kind, const std::string& name = "default", Duration hold = {}) {
        Command command{.kind = kind, .election = *ElectionName::parse(name), .hold = hold, .user = "ann"};
        command.text = "migration";
        command.is_set = name == "orders";
        command.is_shard = name.starts_with("orders-");
        const std::uint64_t id = mesh.command(at, command);
        mesh.elapse_until(is_answered(id), 20s);
        return mesh.answer(id).value_or(Answer{});
    }

    // As the command does it.
    void pause(Id at, const std::string& name = "default", Duration hold = {}) {
        EXPECT_EQ(order(at, CommandKind::pause, name, hold).reason, "");
        EXPECT_EQ(order(at, CommandKind::await_stop, name, 10s).reason, "");
    }

    void run_on(Id host, const ProcessOptions& options = {}) { sessions.push_back(mesh.campaign(host, options)); }
    void run_on_voters(const ProcessOptions& options = {}) {
        for (const Id voter : {Id{3}, Id{2}, Id{1}}) run_on(voter, options);
        mesh.elapse(500ms);
    }
    void run_set_on(Id host) {
        for (const char* shard : {"orders-0", "orders-1", "orders-2"}) run_on(host, {.election = shard, .shards = 3});
    }

    [[nodiscard]] long working() const {
        return std::ranges::count_if(sessions, [&](SessionId session) { return mesh.acts(session); });
    }
    [[nodiscard]] Condition any_works() const {
        return {"the work runs", [this](const Cluster&) { return working() > 0; }};
    }

    WorkerMesh mesh{{.keeps_jobs = true, .keeps_story = false}};
    std::vector<SessionId> sessions;
};

TEST_F(Pauses, TheWorkGetsItsGraceAndHasStoppedWhenThePauseIsDone) {
    run_on_voters({.stops_after = 2s});
    EXPECT_THAT(order(1, CommandKind::pause).text, HasSubstr("default is paused by ann on n1 since"));
    EXPECT_EQ(order(1, CommandKind::await_stop, "default", 1500ms).reason, "still_runs");
    EXPECT_EQ(working(), 1);
    EXPECT_TRUE(order(1, CommandKind::await_stop, "default", 700ms).done);
    mesh.elapse_without(any_works(), 5s);
    EXPECT_EQ(mesh.status(2).pauses.at(0).reason, "migration");
    EXPECT_TRUE(mesh.election(2).is_paused);
}

TEST_F(Pauses, PausedWorkLacksNoLeaderHasNoCandidateAndIsOnlyANote) {
    run_on_voters();
    const Id worker = mesh.add_worker("w");
    run_on(worker);
    mesh.elapse(3s);
    pause(2);
    mesh.elapse(1s);
    for (const Id host : {Id{1}, Id{3}, worker}) {
        const Status status = mesh.status(host);
        EXPECT_FALSE(status.lacks_leader(mesh.election(host)));
        EXPECT_THAT(mesh.election(host).candidates, ::testing::IsEmpty());
        const Findings found = findings(status);
        ASSERT_EQ(found.size(), 1U) << found.front().sentence;
        EXPECT_EQ(found.front().severity, Severity::info);
        EXPECT_THAT(found.front().sentence, HasSubstr(host == worker ? "is paused" : "paused by ann on n2"));
    }
}

TEST_F(Pauses, AfterAResumeTheBestHostStartsTheWorkOnce) {
    run_on_voters();
    pause(2);
    EXPECT_EQ(order(1, CommandKind::resume).text, "default is resumed");
    mesh.elapse(4s);
    EXPECT_TRUE(mesh.acts(sessions[0]));
    EXPECT_EQ(mesh.decisions(Rule::session_granted), 2U);
    EXPECT_EQ(order(1, CommandKind::resume).text, "default was not paused");
}

TEST_F(Pauses, AVoterWithAPauseGrantsNoVote) {
    pause(2);
    EXPECT_EQ(mesh.ask(1, {}, {1}), Verdict::bound);
}

TEST_F(Pauses, AVoterWithAPauseBindsToNoClaim) {
    pause(2);
    mesh.invariants() = Invariants{{}, [](auto&&...) {}};  // The claim is made up.
    mesh.say(1, mesh.made_up_heartbeat({{.stands = Stands::leading, .term{1}, .holder = 1}}));
    EXPECT_FALSE(mesh.is_bound(1));
}

TEST_F(Pauses, ALeaderThatIsCutOffIsWaitedFor) {
    run_on_voters();
    mesh.isolate(3);
    pause(1);
    EXPECT_EQ(working(), 0);
    mesh.heal();
    mesh.elapse_without(any_works(), 3s);
}

TEST_F(Pauses, AVoterInQuarantineDoesNotSayThatTheWorkHasStopped) {
    run_on_voters({.stops_after = 5s});
    mesh.cut(1, 3);
    EXPECT_TRUE(order(1, CommandKind::pause).done);
    mesh.kill(2);
    mesh.start(2);
    EXPECT_TRUE(order(1, CommandKind::await_stop, "default", 10s).done);
    EXPECT_EQ(working(), 0);
}

TEST_F(Pauses, OneHoldsThroughARestartOfAllAndALostDisk) {
    mesh.kill(3);
    pause(1);
    for (const Id voter : {Id{1}, Id{2}}) mesh.kill(voter);
    mesh.wipe(1);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.start(voter);
    run_on_voters();
    mesh.elapse_without(any_works(), 5s);
    mesh.kill(2);
    mesh.elapse_without(any_works(), 3s);
}

TEST_F(Pauses, WorkersStopAndNewOnesStartNothing) {
    sessions.push_back(mesh.join("old", {.stops_after = 1s}).session);
    pause(1);
    EXPECT_EQ(working(), 0);
    const Working fresh = mesh.join("fresh");
    sessions.push_back(fresh.session);
    mesh.elapse_without(any_works(), 3s);
    EXPECT_EQ(order(fresh.host, CommandKind::resume).reason, "bad_request");
    EXPECT_TRUE(order(3, CommandKind::resume).done);
    mesh.elapse_until(any_works(), 400ms);
}

TEST_F(Pauses, OneOfASetStopsItsShardsAndNoServiceWithASimilarName) {
    run_set_on(1);
    run_set_on(mesh.add_worker("web"));
    run_on(2, {.election = "orders-7"});
    mesh.elapse(6s);
    ASSERT_EQ(working(), 4);
    pause(3, "orders");
    mesh.elapse(3s);
    EXPECT_EQ(working(), 1);
    EXPECT_TRUE(mesh.acts(sessions.back()));
    EXPECT_EQ(order(3, CommandKind::resume, "orders-1").reason, "paused");
}

TEST_F(Pauses, OneOfAShardLeavesTheOthersAloneAndEndsWithAResumeOfTheSet) {
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) run_set_on(voter);
    mesh.elapse(3s);
    pause(1, "orders-1");
    mesh.elapse(3s);
    EXPECT_EQ(working(), 2);
    EXPECT_EQ(mesh.decisions(Rule::session_revoked), 1U);
    EXPECT_TRUE(order(2, CommandKind::resume, "orders").done);
    mesh.elapse(1s);
    EXPECT_EQ(working(), 3);
}

TEST_F(Pauses, WithoutAMajorityNeitherOrderChangesAnything) {
    pause(1, "other");
    run_on_voters();
    mesh.isolate(1);
    EXPECT_THAT(order(1, CommandKind::pause).text, HasSubstr("missing: n2 and n3"));
    EXPECT_THAT(order(1, CommandKind::resume, "other").text, HasSubstr("As far as it knows, other is paused"));
    mesh.heal();
    mesh.elapse_undisturbed({3, sessions[0]}, 2s);
    EXPECT_EQ(mesh.status(3).pauses.size(), 1U);
}

TEST_F(Pauses, AResumeThatReachedOneVoterEndsNoLaterPause) {
    pause(1);
    for (const Id voter : {Id{2}, Id{3}}) mesh.delay(voter, 1, 40ms);
    (void)mesh.command(1, {.kind = CommandKind::resume});
    mesh.elapse(20ms);
    for (const Id voter : {Id{2}, Id{3}}) mesh.cut_one_way(1, voter);
    mesh.elapse(1s);
    ASSERT_TRUE(mesh.status(1).pauses.empty());
    ASSERT_EQ(mesh.status(2).pauses.size(), 1U);
    pause(2);
    mesh.heal();
    run_on_voters();
    mesh.elapse_without(any_works(), 3s);
}

TEST_F(Pauses, AVoterThatMissedTheResumeStopsNoWorkWhenItReturns) {
    pause(1);
    mesh.elapse(100ms);
    mesh.kill(1);
    EXPECT_TRUE(order(2, CommandKind::resume).done);
    const Working web = mesh.join("web");
    mesh.start(1);
    mesh.elapse_undisturbed(web, 3s);
    EXPECT_TRUE(mesh.status(1).pauses.empty());
}

TEST_F(Pauses, OneWithAnEndLastsUntilTheClocksOfAMajorityHavePassedIt) {
    run_on_voters();
    pause(1, "default", 5s);
    mesh.host(1).time_of_day_ahead += 1h;
    mesh.elapse_without(any_works(), 4800ms);
    mesh.elapse_until(any_works(), 3s);
}

TEST_F(Pauses, ACallIsDoneAndLeavesNoNoteWhileAJobThatHasBegunFinishes) {
    const Process& first = mesh.call(3, {.takes = 2s});
    mesh.elapse(500ms);
    EXPECT_TRUE(order(1, CommandKind::pause, "backups").done);
    EXPECT_EQ(order(1, CommandKind::await_stop, "backups", 1s).reason, "still_runs");
    EXPECT_TRUE(order(1, CommandKind::await_stop, "backups", 1s).done);
    EXPECT_EQ(first.starts, 1U);
    EXPECT_EQ(mesh.job(1).result, "succeeded");

    mesh.suspend_all(24h);
    mesh.elapse(2s);
    const Id worker = mesh.add_worker("web");
    mesh.elapse(200ms);
    for (const Id host : {Id{2}, worker}) EXPECT_EQ(mesh.end_of(mesh.call(host)), "done");
    EXPECT_EQ(mesh.starts(), 1U);
    EXPECT_EQ(mesh.job(1).missed_slot, 0U);
}

TEST_F(Pauses, AWorkerDoesNotKeepOneThatNoVoterHasAnyMore) {
    const Id worker = mesh.add_worker("web");
    for (const Id voter : {Id{2}, Id{3}}) mesh.delay(voter, 1, 40ms);
    mesh.elapse(500ms);
    (void)mesh.command(1, {.kind = CommandKind::pause, .election = *ElectionName::parse("backups")});
    mesh.elapse(20ms);
    for (const Id voter : {Id{2}, Id{3}}) mesh.cut_one_way(1, voter);
    mesh.elapse(100ms);
    EXPECT_EQ(mesh.end_of(mesh.call(worker)), "done");
    ASSERT_EQ(mesh.starts(), 0U);
    mesh.kill(1);
    mesh.wipe(1);
    mesh.heal();
    mesh.start(1);
    mesh.elapse(2s);
    (void)mesh.end_of(mesh.call(worker));
    EXPECT_EQ(mesh.starts(), 1U);
}

TEST_F(Pauses, AreRefusedWhileAVoterIsTooOld) {
    mesh.on_wire([](Id from, Id, Message& message) {
        if (auto* reply = std::get_if<JobsReply>(&message); reply != nullptr && from == 2) reply->keeps_marks = false;
        return true;
    });
    EXPECT_THAT(order(1, CommandKind::pause).text, HasSubstr("upgrade n2"));
    EXPECT_TRUE(mesh.status(1).pauses.empty());
}

}  // namespace
}  // namespace bellwether::tests
