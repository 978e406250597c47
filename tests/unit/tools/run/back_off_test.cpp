#include "tools/run/back_off.hpp"

#include <gtest/gtest.h>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

TEST(BackingOff, DoublesFromATenthOfASecondToTen) {
    BackOff back_off;
    EXPECT_EQ(back_off.after(1s), 100ms);
    EXPECT_EQ(back_off.after(1s), 200ms);
    EXPECT_EQ(back_off.after(1s), 400ms);
    for (int i = 0; i < 10; ++i) (void)back_off.after(59s);
    EXPECT_EQ(back_off.after(59s), 10s);
}

TEST(BackingOff, BeginsAgainAfterAMinuteOfRunning) {
    BackOff back_off;
    for (int i = 0; i < 10; ++i) (void)back_off.after(1s);
    EXPECT_EQ(back_off.after(60s), 100ms);
    EXPECT_EQ(back_off.after(1s), 200ms);
}

TEST(BackingOff, DoesNotCountALostLeadership) {
    BackOff back_off;
    for (int i = 0; i < 10; ++i) EXPECT_EQ(back_off.after(1s, protocol::Ending::interrupted), 100ms);
    EXPECT_FALSE(back_off.keeps_failing());
    EXPECT_EQ(back_off.after(1s), 100ms);
}

TEST(BackingOff, TakesTwoFailuresWithinTenMinutesOfRunningForABrokenHost) {
    BackOff back_off;
    (void)back_off.after(1s);
    EXPECT_FALSE(back_off.keeps_failing());
    (void)back_off.after(9min);
    EXPECT_TRUE(back_off.keeps_failing());
    (void)back_off.after(10min);
    EXPECT_FALSE(back_off.keeps_failing());
}

TEST(BackingOff, StartsACommandAtOnceThatHasLastedAndSucceeded) {
    BackOff back_off;
    (void)back_off.after(9s, protocol::Ending::succeeded);
    EXPECT_EQ(back_off.after(9s, protocol::Ending::succeeded), 200ms);
    EXPECT_EQ(back_off.after(10s, protocol::Ending::succeeded), 100ms);
}

TEST(BackingOff, PausesLongerAfterCleanStopsButCountsNoFailure) {
    BackOff back_off;
    (void)back_off.after(63s, protocol::Ending::given_up);
    EXPECT_EQ(back_off.after(2s, protocol::Ending::given_up), 200ms);
    EXPECT_FALSE(back_off.has_failed());
}

}  // namespace
}  // namespace bellwether::run
