// Thousands of seeds over all mixes, in pieces that ctest runs side by side.
#include "tests/virtual/sim/run.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <string>
#include <tuple>

#include "tests/virtual/sim/campaign.hpp"
#include "tests/virtual/sim/gate.hpp"
#include "tests/virtual/sim/scenarios.hpp"

#ifdef BELLWETHER_SANITIZED
#define BELLWETHER_SLOW 1
#else
#define BELLWETHER_SLOW 0
#endif

namespace bellwether::sim {
namespace {

constexpr unsigned pieces = 2;
constexpr std::uint64_t seeds_a_scenario = BELLWETHER_SLOW != 0 ? 4 : 40;

// What fails tells how to see it again.
std::string told(const Totals& totals) {
    std::string text;
    for (const Failure& failure : totals.failures) {
        text += failure.violation.number + ": " + failure.violation.what + "\n  simulate " +
                arguments(failure.options) + " --trace\n";
    }
    return text;
}

std::string identifier(std::string_view name) {
    std::string text;
    for (const char c : name) {
        text += std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
    }
    return text;
}

class EveryStepOf : public ::testing::TestWithParam<std::tuple<NamedMix, unsigned>> {};

// The first piece has jobs, and the last fifth of each has shards.
TEST_P(EveryStepOf, KeepsTheInvariants) {
    const auto& [mix, piece] = GetParam();
    Options options;
    options.mix = mix.mix;
    options.has_calls = piece == 0;
    const std::uint64_t seeds = seeds_of_piece(mix.mix);
    const std::uint64_t with_shards = seeds_with_shards(mix.mix);
    std::uint64_t first = 1 + piece * seeds;
    for (const std::uint64_t part : {seeds - with_shards, with_shards}) {
        const Totals totals = campaign(options, first, first + part - 1, 1);
        EXPECT_EQ(totals.seeds, part);
        EXPECT_TRUE(totals.failures.empty()) << told(totals);
        EXPECT_GT(totals.faults, totals.seeds) << "nothing was done to it";
        EXPECT_GE(totals.leaderships, totals.seeds / 2) << "no node led";
        first += part;
        options.has_shards = true;
    }
}

INSTANTIATE_TEST_SUITE_P(Mixes, EveryStepOf,
                         testing::Combine(testing::ValuesIn(all_mixes()), testing::Range(0U, pieces)),
                         [](const auto& test) {
                             return identifier(std::get<0>(test.param).name) + "_" +
                                    std::to_string(std::get<1>(test.param));
                         });

class LocksIn : public ::testing::TestWithParam<NamedMix> {};

TEST_P(LocksIn, KeepTheInvariants) {
    for (std::uint64_t seed = 1; seed <= 2; ++seed) {
        const Options options{.mix = GetParam().mix,
                              .duration = 8s,
                              .nodes = GetParam().mix == Mix::two ? 2U : 3U,
                              .has_workers = seed == 2,
                              .has_locks = true};
        const Totals totals = campaign(options, seed, seed, 1);
        EXPECT_TRUE(totals.failures.empty()) << told(totals);
    }
}

INSTANTIATE_TEST_SUITE_P(Mixes, LocksIn, testing::ValuesIn(all_mixes()),
                         [](const auto& test) { return identifier(test.param.name); });

TEST(SimulatedLocks, AreGranted) {
    EXPECT_GT(campaign({.has_locks = true}, 1, 3, 1).leaderships, campaign({}, 1, 3, 1).leaderships + 15);
}

TEST(SimulatedLocks, MakeProgressOnVotersAndWorkers) {
    const Options options{.mix = Mix::handover, .duration = 8s, .has_workers = true, .has_locks = true};
    const Totals totals = campaign(options, 1, seeds_a_piece / 4, 1);
    EXPECT_TRUE(totals.failures.empty()) << told(totals);
    EXPECT_GE(2 * totals.locks_judged, totals.seeds);
}

TEST(SimulatedCircles, EndByOneRefusalAndNoOtherCallIsRefused) {
    for (const Mix mix : {Mix::handover, Mix::links}) {
        const Options options{.mix = mix,
                              .duration = 2min,
                              .nodes = 3,
                              .has_workers = mix == Mix::handover,
                              .has_locks = true,
                              .has_circles = true};
        const Totals totals = campaign(options, 1, 3, 1);
        EXPECT_TRUE(totals.failures.empty()) << told(totals);
        EXPECT_GT(totals.locks_judged, 0U);
    }
}

class PartialPartition : public ::testing::TestWithParam<NamedScenario> {};

TEST_P(PartialPartition, HasALeaderWithin4DAndNoChangeAfterwards) {
    Options options;
    options.scenario = GetParam().name;
    const Totals totals = campaign(options, 1, seeds_a_scenario, 1);
    EXPECT_TRUE(totals.failures.empty()) << told(totals);
    EXPECT_EQ(totals.leader_changes, GetParam().steady ? 0 : seeds_a_scenario);
    EXPECT_EQ(totals.waits.size(), seeds_a_scenario);
}

INSTANTIATE_TEST_SUITE_P(Named, PartialPartition, testing::ValuesIn(all_scenarios()),
                         [](const auto& test) { return identifier(test.param.name); });

TEST(AMinority, ChangesNeitherLeaderNorTerm) {
    const Totals totals = campaign({.mix = Mix::minority}, 1'000, 1'000 + seeds_a_piece, 1);
    EXPECT_TRUE(totals.failures.empty()) << told(totals);
    EXPECT_EQ(totals.leader_changes, 0U);
    EXPECT_EQ(totals.terms_grown, 0U);
}

TEST(ASeed, IsOneRunBitForBit) {
    for (const NamedMix& mix : all_mixes()) {
        const Options options{.seed = 11, .mix = mix.mix, .duration = 8s};
        const Outcome once = run(options);
        const Outcome again = run(options);
        EXPECT_EQ(once.hash, again.hash) << mix.name;
        EXPECT_EQ(once.steps, again.steps) << mix.name;
        EXPECT_NE(once.hash, run({.seed = 12, .mix = mix.mix, .duration = 8s}).hash) << mix.name;
    }
}

// A node looks only at elections that have something to do. The naive one, which looks at all of them in each step,
// does the same at the same moments: each frame, write, announcement and decision, and each word to a session.
TEST(ASeed, GoesTheSameWayWithoutRest) {
    for (const NamedMix& mix : all_mixes()) {
        for (std::uint64_t seed = 101; seed <= 100 + share_of(mix.mix, seeds_a_piece / 8); ++seed) {
            const Options options{.seed = seed, .mix = mix.mix, .duration = 10s, .has_shards = seed % 3 == 2};
            Options naive = options;
            naive.lets_none_rest = true;
            EXPECT_EQ(run(options).hash, run(naive).hash) << "simulate " << arguments(options) << " --no-rest";
        }
    }
}

TEST(ASetOfShards, ChangesItsCountAndComesToRest) {
    const Totals totals = campaign({.mix = Mix::drift, .nodes = 3, .has_shards = true}, 1, 12, 1);
    EXPECT_TRUE(totals.failures.empty()) << told(totals);
    EXPECT_GT(totals.changes_of_count, 0U);
    EXPECT_GT(totals.shares_judged, 0U);
}

TEST(ANode, HasNothingToDoBeforeTheDeadlineThatItGave) {
    for (const NamedMix& mix : all_mixes()) {
        for (std::uint64_t seed = 201; seed <= 200 + share_of(mix.mix, seeds_a_piece / 8); ++seed) {
            const Totals totals =
                campaign({.mix = mix.mix, .has_shards = seed % 5 == 1, .asks_early = true}, seed, seed, 1);
            EXPECT_TRUE(totals.failures.empty()) << told(totals);
        }
    }
}

TEST(ASeed, GoesTheSameWayOnAnyNumberOfThreads) {
    const Options options{.mix = Mix::handover, .duration = 5s};
    EXPECT_EQ(campaign(options, 1, 12, 1).hash, campaign(options, 1, 12, 3).hash);
}

TEST(ASeed, GoesTheSameWayWhileItsStoryIsTold) {
    const Options options{.seed = 5, .duration = 5s};
    std::size_t lines = 0;
    const Outcome told = run(options, [&](TrueTime, NodeId, const std::string&, bool) { ++lines; });
    EXPECT_EQ(told.hash, run(options).hash);
    EXPECT_GT(lines, 50U);
}

TEST(APlan, HasItsFaultsWhereTheyAreWhateverIsLeftOut) {
    Options options{.seed = 3};
    const Plan all = make_plan(options);
    options.only_faults = {{1}};
    const Plan one = make_plan(options);
    ASSERT_EQ(all.faults.size(), one.faults.size());
    for (std::size_t i = 0; i < all.faults.size(); ++i) {
        EXPECT_EQ(words(all.faults[i]), words(one.faults[i]));
        EXPECT_EQ(all.faults[i].index, i);
    }
    EXPECT_EQ(run(options).faults, 1U);
}

TEST(APlan, TakesTheSizesOfTheCall) {
    const Plan plan = make_plan({.seed = 4, .nodes = 7, .voters = 5});
    EXPECT_EQ(plan.nodes.size(), 7U);
    EXPECT_EQ(plan.voters().size(), 5U);
    EXPECT_EQ(make_plan({.seed = 4, .nodes = 6}).voters().size(), 6U);
}

}  // namespace
}  // namespace bellwether::sim
