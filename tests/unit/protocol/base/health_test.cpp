#include "protocol/base/health.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

TEST(AHealth, IsFoundByItsName) {
    for (const Health health : {Health::passes, Health::unsure, Health::fails}) {
        EXPECT_EQ(health_named(to_string(health)), health);
    }
    EXPECT_FALSE(health_named("well"));
}

TEST(ACondition, IsToldWithWhatTheCheckSaid) {
    EXPECT_EQ(words(Condition{.health = Health::passes, .text = "all is well"}), "passes");
    EXPECT_EQ(words(Condition{.health = Health::unsure}), "has not passed yet");
    EXPECT_EQ(words(Condition{.health = Health::unsure, .text = "no answer"}), "has failed: no answer");
    EXPECT_EQ(words(Condition{.health = Health::fails, .text = "no answer"}), "fails: no answer");
}

}  // namespace
}  // namespace bellwether::protocol
