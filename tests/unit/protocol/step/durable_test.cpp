#include "protocol/step/durable.hpp"

#include <gtest/gtest.h>

#include <set>

namespace bellwether::protocol {
namespace {

constexpr std::uint64_t wall_clock_now = 1'700'000'000'000'000;

TEST(NextIncarnation, FollowsTheTimeOfDay) {
    EXPECT_EQ(next_incarnation({5}, wall_clock_now, 7).value, wall_clock_now / 1024 * 1024 + 7);
}

TEST(NextIncarnation, RisesEvenIfTheTimeOfDayIsBehind) {
    for (const std::uint64_t random : {std::uint64_t{0}, std::uint64_t{1023}, ~std::uint64_t{0}}) {
        EXPECT_GT(next_incarnation({wall_clock_now}, 0, random), Incarnation{wall_clock_now});
        EXPECT_GT(next_incarnation({wall_clock_now}, wall_clock_now, random), Incarnation{wall_clock_now});
    }
}

// A replaced disk may know the life before the last one only.
TEST(NextIncarnation, OfLivesThatDoNotKnowEachOtherDiffersByChance) {
    EXPECT_NE(next_incarnation({5}, 1'000'000, 1), next_incarnation({5}, 1'000'000, 2));
    std::set<std::uint64_t> lives;
    for (std::uint64_t i = 0; i < 10'000; ++i)
        lives.insert(next_incarnation({wall_clock_now}, 0, i * 0x9E3779B97F4A7C15).value);
    EXPECT_GT(lives.size(), 9'990U);
}

TEST(RaisedTerms, LeaveNoVoteUpToThere) {
    Durable state{.floor = {3}, .elections = {{{}, {7}, {{2}, {5}}}}};
    state.raise_terms({5});
    EXPECT_EQ(state.floor, Term{5});
    EXPECT_EQ(state.elections[0].vote, (Instance{{2}, {5}}));
    state.raise_terms({9});
    EXPECT_EQ(state.elections[0], (ElectionRecord{{}, {9}, {}}));
}

}  // namespace
}  // namespace bellwether::protocol
