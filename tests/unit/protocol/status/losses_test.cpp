#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/losses.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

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

}  // namespace
}  // namespace bellwether::protocol
