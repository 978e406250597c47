#include "node/config/comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::vector<std::string> compared(std::string_view on_a, std::string_view on_b) {
    return compare_settings({"a", on_a}, {"b", on_b});
}

constexpr std::string_view our_settings =
    "cluster demo\nlease 300ms\nvoter 1 name=a priority=30\nelection default candidate=node preempt=true\n"
    "health command=\"/bin/x -a=1\" rise=2\n";

TEST(ComparedSettings, ThatAreTheSameDifferInNothing) { EXPECT_THAT(compared(our_settings, our_settings), IsEmpty()); }

TEST(ComparedSettings, AreNamedWithBothValues) {
    EXPECT_THAT(compared(our_settings,
                         "cluster demo\nlease 500ms\nvoter 1 name=a priority=20\nelection default "
                         "candidate=node preempt=true\nhealth command=\"/bin/x -a=2\" rise=2\n"),
                ElementsAre("command of health (\"/bin/x -a=1\" on a, \"/bin/x -a=2\" on b)",
                            "lease (300ms on a, 500ms on b)", "priority of voter 1 (30 on a, 20 on b)"));
}

TEST(ComparedSettings, MayBeInOneFileOnly) {
    EXPECT_THAT(compared("lease 1s\nvoter 2 name=b\n", "lease 1s\nelection jobs preempt=false\n"),
                ElementsAre("voter 2 (only on a)", "election jobs (only on b)"));
}

TEST(ComparedSettings, MayBeAnyText) { EXPECT_THAT(compared("", "\n\n=\n \" \nlease"), ::testing::Not(IsEmpty())); }

}  // namespace
}  // namespace bellwether::node
