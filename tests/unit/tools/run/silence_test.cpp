#include "tools/run/silence.hpp"

#include <gtest/gtest.h>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

struct TheSilenceOfACommand : testing::Test {
    // Returns for how long the command may then be silent.
    protocol::Duration after(std::string_view message) {
        now += 1s;
        silence.hear(now, message);
        return silence.stuck_at() - now;
    }

    protocol::Time now{1h};
    Silence silence{{.stuck_after = 10s, .start_within = 90s}, now};
};

TEST_F(TheSilenceOfACommand, MayBeLongerUntilItsFirstSignOfLife) {
    EXPECT_EQ(after("STATUS=loading\nWATCHDOG=10\nready=1"), 89s);
    EXPECT_FALSE(silence.has_started());
    EXPECT_EQ(after("STATUS=up\nREADY=1\n"), 10s);
    EXPECT_EQ(after(""), 9s);
    EXPECT_FALSE(silence.has_fed());
    EXPECT_EQ(after("WATCHDOG=1"), 10s);
    EXPECT_TRUE(silence.has_started());
    EXPECT_TRUE(silence.has_fed());
}

TEST_F(TheSilenceOfACommand, DoesNotCountWhileItsReportsCouldNotArrive) {
    EXPECT_EQ(after("WATCHDOG=1"), 10s);
    silence.excuse_missed_report(now + 9s);
    EXPECT_EQ(silence.stuck_at(), now + 19s);
}

TEST_F(TheSilenceOfACommand, MayBeAsLongWhileItReloadsOrStops) {
    EXPECT_EQ(after("WATCHDOG=1\nRELOADING=1"), 90s);
    EXPECT_EQ(after("WATCHDOG=1"), 90s);
    EXPECT_EQ(after("READY=1"), 10s);
    EXPECT_EQ(after("STOPPING=1"), 90s);
}

TEST_F(TheSilenceOfACommand, HasTheLimitsThatTheCommandAsksFor) {
    EXPECT_EQ(after("EXTEND_TIMEOUT_USEC=200000000"), 200s);
    EXPECT_EQ(after("READY=1\nWATCHDOG_USEC=3000000"), 3s);
    EXPECT_EQ(after("WATCHDOG_USEC=soon\nWATCHDOG_USEC=-1\nWATCHDOG_USEC=\nWATCHDOG=1"), 3s);
    EXPECT_EQ(after("EXTEND_TIMEOUT_USEC=18446744073709551615"), std::chrono::years{1});
    EXPECT_EQ(after("WATCHDOG=trigger"), 0s);
}

TEST_F(TheSilenceOfACommand, DoesNotCountWithoutALimit) {
    silence = {{}, now};
    (void)after("READY=1\nWATCHDOG=trigger");
    EXPECT_EQ(silence.stuck_at(), protocol::never);
}

}  // namespace
}  // namespace bellwether::run
