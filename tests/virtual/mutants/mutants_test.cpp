// That each bug is caught is what bin/mutants tries, which ctest runs as well. Here: that none is left out of it, and
// that a catch means something.
#include "tests/virtual/mutants/mutants.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "tests/virtual/sim/called.hpp"

namespace bellwether::mutants {
namespace {

using sim::Called;
using testing::HasSubstr;

TEST(Mutants, HaveANumberAndANameEach) {
    std::size_t number = 0;
    for (const Mutant& mutant : all_mutants()) {
        EXPECT_EQ(static_cast<std::size_t>(mutant.bug), ++number) << mutant.name;
        EXPECT_EQ(mutant_named(mutant.name), &mutant) << mutant.name;
    }
    EXPECT_GE(number, 80U);
}

TEST(Mutants, AreCaughtWithin1000SeedsInHalfOfTheCases) {
    std::vector<std::uint64_t> seeds;
    for (const Mutant& mutant : all_mutants()) {
        EXPECT_TRUE(mutant.seed != 0 || !mutant.test.empty()) << mutant.name;
        EXPECT_EQ(mutant.seed != 0, hunting_ground(mutant.where).has_value()) << mutant.name;
        if (mutant.seed != 0) seeds.push_back(mutant.seed);
    }
    ASSERT_GE(seeds.size(), 25U);
    std::ranges::sort(seeds);
    EXPECT_LE(seeds[seeds.size() / 2], 1'000U);
}

TEST(AHunt, FindsTheSeedThatShowsTheBugAndNothingWithoutIt) {
    const Mutant& mutant = *mutant_named("grant_outlives_binding");
    const sim::Options options = *hunting_ground(mutant.where);
    const auto caught = hunt(mutant.bug, options, 1, 100);
    ASSERT_TRUE(caught.has_value());
    EXPECT_EQ(hunt(mutant.bug, options, 1, 100, 2)->seed, caught->seed);
    EXPECT_FALSE(hunt(Bug::none, options, caught->seed, caught->seed).has_value());
}

TEST(AHunt, LeavesNoBugBehind) {
    (void)hunt(mutant_named("forgets_votes")->bug, {.duration = std::chrono::seconds{1}}, 1, 1);
    EXPECT_EQ(planted_bug, Bug::none);
}

// Two nodes, each of which takes itself for a majority.
class AViolation : public ::testing::Test {
protected:
    AViolation() { planted_bug = mutant_named("half_is_a_quorum")->bug; }
    ~AViolation() override { planted_bug = Bug::none; }
};

TEST_F(AViolation, IsStatus1AndALineThatReplaysIt) {
    const Called called{{"--seeds", "1..2", "--mix", "two"}};
    EXPECT_EQ(called.status, 1);
    const std::string text = called.out.str();
    EXPECT_THAT(text, HasSubstr(": 1 violations\n"));
    const std::string start = "  replay: simulate ";
    const std::size_t line = text.find(start);
    ASSERT_NE(line, std::string::npos) << text;
    std::istringstream replay{text.substr(line + start.size(), text.find('\n', line) - line - start.size())};
    const std::vector<std::string> words{std::istream_iterator<std::string>{replay}, {}};
    std::vector<const char*> arguments;
    arguments.reserve(words.size());
    for (const std::string& word : words) arguments.push_back(word.c_str());
    const Called again{arguments};
    EXPECT_EQ(again.status, 1) << again.err.str();
    EXPECT_THAT(again.out.str(), HasSubstr(", 1 violation\n"));
}

TEST_F(AViolation, IsStatus1AsJsonToo) {
    const Called called{{"--seeds", "1..2", "--mix", "two", "--json"}};
    EXPECT_EQ(called.status, 1);
    EXPECT_EQ(nlohmann::json::parse(called.out.str()).at("violations").at(0).at("seed"), 2);
}

}  // namespace
}  // namespace bellwether::mutants
