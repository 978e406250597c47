#include "node/health/verdict.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Health;

// What each result makes of the host; one a second, `+` passes and `-` fails.
std::string verdicts(const HealthCheck& check, std::string_view results, Health health = Health::passes) {
    Verdict verdict{check, health};
    std::string all;
    protocol::Time time{1h};
    for (const char result : results) {
        switch (verdict.note(time += 1s, result == '+')) {
            case Health::passes: all += 'p'; break;
            case Health::unsure: all += 'u'; break;
            case Health::fails: all += 'F'; break;
        }
    }
    return all;
}

const HealthCheck one_a_second{.interval = 1s, .timeout = 500ms, .rise = 2, .fall = 3};

TEST(AVerdict, AHostIsUnsureFromItsFirstFailureAndFailsAfterAsManyAsItMay) {
    EXPECT_EQ(verdicts(one_a_second, "+---+++-"), "puuFFppu");
    EXPECT_EQ(verdicts(one_a_second, "--+--+-+"), "uuuuuuuu") << "never three in a row, nor two successes";
}

// Otherwise a failure of all hosts would move a leader to one that has not looked yet.
TEST(AVerdict, OneFailureIsNotEnoughBeforeTheOthersHaveLookedToo) {
    HealthCheck check = one_a_second;
    check.fall = 1;
    EXPECT_EQ(verdicts(check, "---"), "uuF");
}

TEST(AVerdict, AtAStartOneSuccessIsEnoughUnlessOneHasFailed) {
    EXPECT_EQ(verdicts(one_a_second, "+", Health::unsure), "p");
    EXPECT_EQ(verdicts(one_a_second, "-++", Health::unsure), "uup");
}

}  // namespace
}  // namespace bellwether::node
