// Each history of stories/ ends as its file says; and what a file may not say is refused.
#include "tests/virtual/sim/story.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "tests/support/places.hpp"
#include "tests/virtual/sim/campaign.hpp"
#include "tests/virtual/sim/gate.hpp"
#include "tests/virtual/sim/run.hpp"

namespace bellwether::sim {
namespace {

using testing::HasSubstr;

std::vector<std::string> story_names() {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator{tests::source_dir() / "tests/virtual/sim/stories"}) {
        if (entry.path().extension() == ".plan") names.push_back(entry.path().stem().string());
    }
    std::ranges::sort(names);
    return names;
}

class AStory : public ::testing::TestWithParam<std::string> {};

TEST_P(AStory, EndsAsItsFileSays) {
    const auto story = read_story((tests::source_dir() / "tests/virtual/sim/stories" / GetParam()).string() + ".plan");
    const std::uint64_t seeds = seeds_of_gate({.story = story});
    const Totals totals = campaign({.story = story}, 1, seeds, 1);
    EXPECT_EQ(totals.seeds, seeds);
    for (const Failure& failure : totals.failures) {
        ADD_FAILURE() << failure.violation.number << ": " << failure.violation.what << "\n  simulate "
                      << arguments(failure.options) << " --trace";
    }
}

INSTANTIATE_TEST_SUITE_P(Of, AStory, testing::ValuesIn(story_names()), [](const auto& test) { return test.param; });

Plan plan_of(const std::string& text) {
    std::istringstream lines{text};
    return plan_of_story(lines, "here");
}

Outcome play(const std::string& text) {
    return run({.story = std::make_shared<const Story>(Story{"here", plan_of(text)})});
}

constexpr const char* three = "duration 3s\nnode 1\nnode 2\nnode 3\n";

TEST(AStoryFile, SaysWhatIsDoneAndWhen) {
    const Plan plan =
        plan_of(std::string{three} + "2s 1ms kill 3 power\n1.5s 200us cut 3 1 heartbeats holds  # First.\n");
    ASSERT_EQ(plan.faults.size(), 2U);
    EXPECT_EQ(words(plan.faults[0]), "0: 1.500s for 0ms cut 3 -> 1 heartbeats, what is sent waits");
    EXPECT_EQ(words(plan.faults[1]), "1: 2.000s for 1ms power loss of 3");
    EXPECT_EQ(plan.voters().size(), 3U);
}

TEST(AStoryFile, MayExpectALeader) {
    const std::string all_but_one = std::string{three} + "1s 2s kill 3\n1s 2s kill 2\n";
    EXPECT_FALSE(play(all_but_one).violation);
    const Outcome outcome = play(all_but_one + "expect 1s knowing 1 within 1s\n");
    ASSERT_TRUE(outcome.violation);
    EXPECT_EQ(outcome.violation->number, "L1");
}

TEST(AStoryFile, MayExpectWords) {
    EXPECT_FALSE(play(std::string{three} + "1s 1s kill 3\nexpect 1.5s told start 3\n").violation);
    const Outcome outcome = play(std::string{three} + "1s 1s kill 3\nexpect 2.5s told start 3\n");
    ASSERT_TRUE(outcome.violation);
    EXPECT_THAT(outcome.violation->what, HasSubstr("\"start 3\""));
}

TEST(AStoryFile, MayExpectThatAStatedLimitShows) {
    const std::string no_leader = std::string{three} + "1s 2s kill 3\n1s 2s kill 2\nexpect 1s within 1s\n";
    EXPECT_FALSE(play(no_leader + "expect breaks L1\n").violation);
    const Outcome outcome = play(std::string{three} + "expect breaks L1\n");
    ASSERT_TRUE(outcome.violation);
    EXPECT_THAT(outcome.violation->what, HasSubstr("it held"));
}

// The list of each node changes when 3 loses its leaderships, and 3 hears none of the whole heartbeats that follow.
TEST(AShortHeartbeat, MakesANodeThatLacksTheListAskForIt) {
    const std::string many = std::string{three} + "many 8\n";
    const Outcome at_rest = play(many);
    EXPECT_GT(at_rest.short_heartbeats, 0U);
    EXPECT_EQ(at_rest.lists_asked_for, 0U);
    const Outcome cut_off = play(many + "1s 1500ms isolate 3\nexpect 2500ms knowing 1 2 3 within 300ms\n");
    EXPECT_FALSE(cut_off.violation);
    EXPECT_GT(cut_off.lists_asked_for, 0U);
}

struct Wrong {
    std::string line;
    std::string said;
};

class AStoryLine : public ::testing::TestWithParam<Wrong> {};

TEST_P(AStoryLine, IsRefusedWithItsPlaceAndWhatWouldBeRight) {
    try {
        (void)plan_of(three + GetParam().line);
        ADD_FAILURE() << "taken: " << GetParam().line;
    } catch (const BadStory& bad) {
        EXPECT_THAT(bad.what(), HasSubstr(GetParam().said));
        EXPECT_THAT(bad.what(), testing::StartsWith("here:"));
    }
}

INSTANTIATE_TEST_SUITE_P(
    Of, AStoryLine,
    testing::Values(Wrong{"delai 2ms", "here:5: no line begins with \"delai\"; it may be a fault"},
                    Wrong{"delay 2", "a time like 250us"}, Wrong{"delay", "the line ends where delay should stand"},
                    Wrong{"delay -2ms", "0s or more"}, Wrong{"delay nan", "a time like"},
                    Wrong{"delay 1e300h", "a time like"}, Wrong{"first_boot 3", "\"3\" is one word too many"},
                    Wrong{"node 5", "the next one is node 4"}, Wrong{"node 4 D 100ms", "lease"},
                    Wrong{"node 4 fast", "a node has no \"fast\""}, Wrong{"node 4 prio 1001", "from 0 to 1000"},
                    Wrong{"2s 1ms kil 3", "no fault is called \"kil\"; there are kill"},
                    Wrong{"2s 1ms kill 4", "from 1 to 3, not \"4\""}, Wrong{"2s 1ms cut 3 3", "two nodes"},
                    Wrong{"2s 1ms kill 3 holds", "\"holds\" means nothing for kill, which may have:  power"},
                    Wrong{"2s 1ms slow_link 3 1", "slow_link needs amount"},
                    Wrong{"2s 1ms flap 3 amount 2s period 1s", "the shorter one"},
                    Wrong{"2s -1ms kill 3", "0s or more"}, Wrong{"2s 1ms cut 3 1 heartbeats votes", "name none"},
                    Wrong{"stands 3 1s 1s", "write \"sessions\""}, Wrong{"elections a/b", "1 to 64"},
                    Wrong{"lease 3 100ms 1s", "lease"}, Wrong{"revert 3 2s 1s", "after it was taken"},
                    Wrong{"expect 4s within 1s", "is never asked"},
                    Wrong{"expect 1s soon", "nobody can expect \"soon\""},
                    Wrong{"expect 1s within 1s\nexpect 2s within 1s", "here:6: one line says"},
                    Wrong{"duration 0s", "longer than 0s"}, Wrong{"worker 5", "the next one is worker 4"},
                    Wrong{"worker 4\nnode 4", "before the first worker"}, Wrong{"worker 4 name a/b", "1 to 63"},
                    Wrong{"worker 4 prio 1", "a worker has no \"prio\""},
                    Wrong{"worker 4\n1s 1s wipe 4", "is for nodes"}));

TEST(AStoryFile, NeedsANodeThatMayLead) {
    EXPECT_THROW((void)plan_of(""), BadStory);
    EXPECT_THROW((void)plan_of("2s 1ms kill 1\nnode 1"), BadStory);
    EXPECT_THROW((void)plan_of("node 1 prio 0"), BadStory);
    EXPECT_THROW((void)plan_of("node 1 observer"), BadStory);
}

}  // namespace
}  // namespace bellwether::sim
