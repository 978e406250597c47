#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/base/wording.hpp"
#include "protocol/findings/losses.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

std::vector<Loss> recent_losses(const std::vector<Change>& changes, std::uint64_t unix_ms) {
    Status status;
    add_losses(status, changes, unix_ms);
    return status.losses;
}

TEST(RecentLosses, AreCountedByKindWithTheNewestSentence) {
    const ElectionName other = *ElectionName::parse("other");
    const auto losses = recent_losses({{.unix_ms = 9'000, .cause = Cause::stopped, .sentence = "newest"},
                                       {.election = other, .unix_ms = 8'000, .cause = Cause::cut_off},
                                       {.unix_ms = 7'000, .cause = Cause::lease_late},
                                       {.unix_ms = 6'000, .cause = Cause::busy}},
                                      10'000);
    ASSERT_EQ(losses.size(), 2U);
    EXPECT_EQ(losses[0].kind, LossKind::lease_lost);
    EXPECT_EQ(losses[0].elections, (std::vector{ElectionName{}, other}));
    EXPECT_EQ(losses[0].times, 2U);
    EXPECT_EQ(losses[0].ago, 1s);
    EXPECT_EQ(losses[0].sentence, "newest");
    EXPECT_EQ(losses[1].kind, LossKind::job_killed);
}

TEST(RecentLosses, OfDifferentHostsAreToldApartAndCountedTogether) {
    const ElectionName other = *ElectionName::parse("other");
    const auto losses = recent_losses({{.previous = "a", .unix_ms = 9'000, .cause = Cause::crashed},
                                       {.election = other, .previous = "c", .unix_ms = 5'000, .cause = Cause::crashed},
                                       {.previous = "c", .unix_ms = 5'000, .cause = Cause::crashed}},
                                      10'000);
    ASSERT_EQ(losses.size(), 2U);
    EXPECT_EQ(losses[0].elections, std::vector{ElectionName{}});
    EXPECT_EQ(losses[0].times, 2U);
    EXPECT_EQ(losses[1].elections, std::vector{other});
    EXPECT_EQ(losses[1].ago, 5s);
}

TEST(RecentLosses, OfServicesThatHaveDiedUnequallyOftenAreToldApart) {
    const Change often{.previous = "a", .cause = Cause::session_ended, .process_died = true};
    Change once = often;
    once.election = *ElectionName::parse("other");
    const auto losses = recent_losses({often, often, once}, 0);
    ASSERT_EQ(losses.size(), 2U);
    EXPECT_EQ(losses[1].times, 1U);
}

TEST(RecentLosses, NameNoSuccessorIfThereAreSeveral) {
    const Change first{.leader = "b", .previous = "a", .cause = Cause::crashed, .sentence = "b took over from a: so"};
    Change second = first;
    second.election = *ElectionName::parse("other");
    EXPECT_EQ(recent_losses({first, second}, 0).at(0).sentence, first.sentence);
    second.leader = "c";
    EXPECT_EQ(recent_losses({first, second}, 0).at(0).sentence, "several hosts took over from a: so");
}

TEST(RecentLosses, AreForgottenAfterFiveMinutesOrAStepOfTheClock) {
    const std::vector<Change> changes{{.unix_ms = 1'000'000, .cause = Cause::stopped}};
    EXPECT_EQ(recent_losses(changes, 1'299'999).size(), 1U);
    EXPECT_TRUE(recent_losses(changes, 1'300'000).empty());
    EXPECT_EQ(recent_losses(changes, 999'000).at(0).ago, 0s);
    EXPECT_TRUE(recent_losses(changes, 1'000).empty());
}

TEST(RecentLosses, CountFromTheEndOfTheOldLeader) {
    const Change change{.leader = "bravo", .unix_ms = 9'000, .cause = Cause::crashed, .gap = 3s};
    EXPECT_EQ(recent_losses({change}, 10'000).at(0).ago, 4s);
}

TEST(RecentLosses, LeaveOutWhatAPersonOrTheProcessHasEnded) {
    for (const Cause cause : {Cause::drain, Cause::shutdown, Cause::session_ended, Cause::session_closed}) {
        EXPECT_TRUE(recent_losses({{.cause = cause}}, 0).empty()) << to_string(cause);
    }
}

TEST(RecentLosses, OfOneHostNameWhatHasNoLeaderApart) {
    const Change job{.election = *ElectionName::parse("backups"),
                     .previous = "a",
                     .cause = Cause::silent,
                     .sentence = "b knows no leader"};
    const Change service{.leader = "b", .previous = "a", .cause = Cause::silent, .sentence = "b took over from a"};
    const auto losses = recent_losses({job, service}, 0);
    ASSERT_EQ(losses.size(), 2U);
    EXPECT_EQ(losses[1].elections, std::vector{service.election});
    EXPECT_EQ(losses[1].sentence, service.sentence);
    EXPECT_TRUE(losses[0].is_leaderless);
    EXPECT_FALSE(losses[1].is_leaderless);
}

// bravo has taken over from charlie, which crashed at `lost_ms`.
Change crash_in(const std::string& election, Duration gap, std::uint64_t lost_ms = 100'000) {
    Change change{.election = *ElectionName::parse(election),
                  .leader = "bravo",
                  .previous = "charlie",
                  .unix_ms = lost_ms + static_cast<std::uint64_t>(gap / 1ms),
                  .cause = Cause::crashed,
                  .gap = gap};
    change.sentence = "bravo took over from charlie after " + text(gap) + " without a leader: it crashed";
    return change;
}

Status with_services(const std::vector<std::string>& names) {
    Status status = seen_mesh();
    for (const std::string& name : names)
        status.elections.push_back({.name = *ElectionName::parse(name), .leader = {2}, .service = Service::wanted});
    return status;
}

TEST(RecentLosses, GiveTheWaitForTheNextCallOfAJobOrLockAsNoOutage) {
    Status status = with_services({"web"});
    status.elections.push_back({.name = *ElectionName::parse("backups"), .leader = {2}});
    status.jobs.push_back({.election = status.elections.back().name});
    status.elections.push_back({.name = *ElectionName::parse("held"), .leader = {2}, .is_lock = true});
    status.elections.push_back({.name = *ElectionName::parse("free"), .candidate = Candidacy::session});
    add_losses(status, {crash_in("backups", 40s), crash_in("held", 20s), crash_in("free", 1s), crash_in("web", 2s)},
               200'000);
    ASSERT_EQ(status.losses.size(), 2U);
    EXPECT_EQ(status.losses[0].elections.size(), 3U);
    EXPECT_EQ(status.losses[0].sentence, "bravo took over from charlie: it crashed");
    EXPECT_EQ(status.losses[0].gap, 0s);
    EXPECT_EQ(status.losses[1].sentence, "bravo took over from charlie after 2 s without a leader: it crashed");
}

TEST(RecentLosses, OfOneHostNameALongOutageAndAnEarlierCrashApart) {
    Status status = with_services({"slow", "quick", "also-quick", "earlier"});
    add_losses(
        status,
        {crash_in("slow", 40s), crash_in("quick", 1s), crash_in("also-quick", 1s), crash_in("earlier", 1s, 40'000)},
        200'000);
    ASSERT_EQ(status.losses.size(), 3U);
    EXPECT_EQ(status.losses[0].gap, 40s);
    EXPECT_EQ(status.losses[1].elections.size(), 2U);
    EXPECT_EQ(status.losses[1].gap, 1s);
    EXPECT_EQ(status.losses[2].ago, 160s);
}

TEST(RecentLosses, AreKeptForEachElectionHoweverManyFollow) {
    const auto failure = [](const char* election, std::uint64_t term) {
        return Change{.election = *ElectionName::parse(election),
                      .previous_term = {term},
                      .unix_ms = term,
                      .cause = Cause::job_failed};
    };
    std::vector<Change> changes;
    for (std::uint64_t term = 1000; term > 1; --term) changes.push_back(failure("busy", term));
    const auto kept = losses_to_keep(changes, {failure("busy", 1000), failure("quiet", 1)}, 1000);
    ASSERT_EQ(kept.size(), 301U);
    EXPECT_EQ(kept[1].previous_term, Term{999});
    EXPECT_EQ(kept.back().election.str(), "quiet");
    EXPECT_TRUE(losses_to_keep({}, kept, 3'600'000).empty());
}

TEST(RecentLosses, LeaveOutAWorkerOfWhichOtherVotersKnowThatItHasLetGo) {
    Change change{.leader = "two", .previous_term = {1}, .unix_ms = 1000, .cause = Cause::silent};
    change.was_worker = true;
    const auto kept = losses_to_keep({change}, {}, 1000);
    ASSERT_EQ(kept.size(), 1U);
    change.cause = Cause::session_ended;
    EXPECT_TRUE(losses_to_keep({change}, kept, 1000).empty());
}

// Twelve required shards, and the failures of some.
class FailingShards : public ::testing::Test {
protected:
    FailingShards() {
        add_seen_set(mesh, "orders", 12);
        for (ElectionStatus& election : mesh.elections) election.required = true;
    }

    void fail(std::uint16_t shard, const std::string& host, const std::string& next, session::Failure failure = {}) {
        changes.insert(changes.begin(), {.election = of(shard).name,
                                         .leader = next,
                                         .previous = host,
                                         .unix_ms = now_ms,
                                         .cause = Cause::job_failed,
                                         .gap = 0ms,
                                         .shards = 12,
                                         .failure = failure,
                                         .exit_status = 1});
    }
    void fail_everywhere(std::uint16_t shard) {
        for (const auto& [host, next] :
             {std::pair{"alpha", "bravo"}, {"bravo", "charlie"}, {"charlie", "alpha"}, {"alpha", "bravo"}}) {
            now_ms += 500;
            fail(shard, host, next);
        }
    }
    ElectionStatus& of(std::uint16_t shard) { return mesh.elections.at(1U + shard); }
    [[nodiscard]] Status after(Duration span) const {
        Status status = mesh;
        add_losses(status, changes, now_ms + static_cast<std::uint64_t>(span / 1ms));
        return as_received(status);
    }

    Status mesh = seen_mesh();
    std::vector<Change> changes;
    std::uint64_t now_ms = 1'000'000;
};

TEST_F(FailingShards, AreOneFindingThatNamesThemAndTheirEnd) {
    for (const std::uint16_t shard : std::vector<std::uint16_t>{10, 2, 7}) fail_everywhere(shard);
    const Findings found = findings(after(1s));
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].sentence,
              "the work of shards 2, 7 and 10 of orders failed 4 times in 5 min: the last time, 1 s ago, the work on "
              "alpha ended with "
              "status 1; it failed on alpha, bravo and charlie");
}

TEST_F(FailingShards, StayTheSameFindingWhileTheirProcessesPauseAndRetry) {
    fail_everywhere(7);
    EXPECT_EQ(codes_found(after(100ms)), "critical job_failed");
    of(7).candidates = {{2}};
    EXPECT_EQ(codes_found(after(200ms)), "critical job_failed");
    of(7).leader = nobody;
    EXPECT_EQ(codes_found(after(2s)), "critical job_failed");
    of(7).candidates.clear();
    EXPECT_EQ(codes_found(after(10s)), "critical job_failed");
    of(7).required = false;
    EXPECT_EQ(codes_found(after(10s)), "warning job_failed");
    EXPECT_EQ(codes_found(after(1min)), "warning service_gone, warning job_failed") << "no process has come back";
}

TEST_F(FailingShards, FailOnOneWorkerThoughItRestartsEachTime) {
    fail(0, "w1", "w1~05aa");
    fail(0, "w1~05aa", "w1");
    fail(0, "w1", "w1~77b0");
    EXPECT_EQ(codes_found(after(100ms)), "critical job_failed");
    EXPECT_THAT(findings(after(100ms))[0].sentence, ::testing::EndsWith("it failed only there"));
}

TEST_F(FailingShards, AreCriticalNoMoreOnceARunOutlastsThoseThatFailed) {
    fail_everywhere(7);
    of(7).unchanged_for = 5s;
    EXPECT_EQ(codes_found(after(5s)), "warning job_failed");
}

TEST_F(FailingShards, OnOneHostAreAWarningForAsLongAsThatHostWaits) {
    for (int times = 0; times < 4; ++times) fail(0, "alpha", "bravo");
    of(0).waiting_node = {1};
    of(0).preemption_wait = 2min;
    EXPECT_EQ(codes_found(after(1s)), "warning job_failed");
    EXPECT_EQ(findings(after(1s))[0].remedy, "the output of the work on alpha says why");
    EXPECT_EQ(codes_found(after(8min)), "warning job_failed");
    of(0).waiting_node = nobody;
    EXPECT_EQ(codes_found(after(8min)), "");
}

TEST_F(FailingShards, ThatHealAtOnceAreNoFaultUnlessTheyHung) {
    fail(0, "alpha", "bravo");
    EXPECT_EQ(codes_found(after(1min)), "info job_failed");
    changes[0].gap = 20s;
    EXPECT_EQ(codes_found(after(1min)), "warning job_failed");
    changes.clear();
    fail(0, "alpha", "bravo", session::Failure::stuck);
    EXPECT_EQ(codes_found(after(1min)), "warning job_failed");
    EXPECT_THAT(findings(after(1s))[0].sentence, ::testing::HasSubstr("the work on alpha was stuck"));
    EXPECT_THAT(findings(after(1s))[0].remedy, ::testing::HasSubstr("--stuck-after"));
}

}  // namespace
}  // namespace bellwether::protocol
