// docs/internals/rules.md 19.22 and 19.23: a call that finds its slot used reports no success that did not happen.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>
#include <string>

#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr days monday{4};  // The first one after the start of the test.

class SecondCalls : public WorkOnAHost {
protected:
    void suspend_until(int date, Duration time) {
        mesh.suspend_all(TrueTime{} + monday + days{date} + time - mesh.now());
        mesh.elapse(3s);
    }
    std::string call_at(int date, Duration time, const Call& call = daily) {
        suspend_until(date, time);
        return mesh.end_of(mesh.call(host, call));
    }
    void run_on(std::initializer_list<int> nights, Duration time, const Call& call = daily) {
        for (const int date : nights) ASSERT_EQ(call_at(date, time, call), "ran") << date;
    }
    void expect_a_missed_run() {
        mesh.elapse(1s);
        EXPECT_THAT(mesh.warnings(1), Contains(HasSubstr("has used the slot before the job's usual time")));
    }
    void expect_silence() {
        mesh.elapse(1s);
        EXPECT_THAT(mesh.warnings(1), IsEmpty());
    }

    static inline const Call daily{.per = days{1}};
    static inline const Call weekly{.per = days{7}};
    static inline const Call failing{.per = days{1}, .exit_status = 3};
};

using ARetry = SecondCalls;
INSTANTIATE_TEST_SUITE_P(On, ARetry, on_voters_and_workers, name_of_hosts);

TEST_P(ARetry, FailsOnlyOnTheHostWhoseRunHasFailed) {
    run_on({0}, 2h, failing);
    EXPECT_EQ(call_at(0, 2h + 1min), "interrupted");
    EXPECT_EQ(mesh.end_of(mesh.call(other, daily)), "done");
}

TEST_P(ARetry, OfAPackageIsSkipped) {
    run_on({0}, 2h, {.per = days{1}, .exit_status = 1, .command = 0});
    EXPECT_EQ(call_at(0, 2h + 1min, {.per = days{1}, .command = 0}), "done");
}

TEST_P(ARetry, FailsForAnHourFromTheFirstRefusal) {
    run_on({0}, 2h, failing);
    EXPECT_EQ(call_at(0, 5h), "interrupted");
    EXPECT_EQ(call_at(0, 5h + 59min), "interrupted");
    EXPECT_EQ(call_at(0, 6h + 1min), "done");
}

TEST_P(ARetry, SucceedsBeforeItCouldTakeTheNextSlot) {
    run_on({0}, 23h + 30min, failing);
    EXPECT_EQ(call_at(0, 23h + 40min), "interrupted");
    EXPECT_EQ(call_at(0, 23h + 51min), "done");
}

TEST_P(ARetry, SucceedsOnceAnotherHostHasRepeatedTheJob) {
    run_on({0}, 2h, failing);
    EXPECT_EQ(mesh.end_of(mesh.call(other, {.per = days{1}, .again = true})), "ran");
    EXPECT_EQ(call_at(0, 2h + 1min), "done");
}

using ACallAtTheUsualTime = SecondCalls;
INSTANTIATE_TEST_SUITE_P(On, ACallAtTheUsualTime, on_voters_and_workers, name_of_hosts);

TEST_P(ACallAtTheUsualTime, FailsAfterARunByHandUntilTheJobIsRepeated) {
    run_on({0, 1}, 23h + 30min);
    run_on({2}, 8h);
    EXPECT_EQ(call_at(2, 23h + 30min), "other_command");
    expect_a_missed_run();
    EXPECT_EQ(mesh.end_of(mesh.call(other, {.per = days{1}, .again = true})), "ran");
    expect_silence();
}

TEST_P(ACallAtTheUsualTime, FailsAfterTwoCallsByHandAndAgainTwoDaysLater) {
    run_on({0, 1}, 23h + 30min);
    run_on({2}, 8h);
    EXPECT_EQ(call_at(2, 9h), "done");
    EXPECT_EQ(call_at(2, 23h + 30min), "other_command");
    run_on({3}, 23h + 30min);
    expect_silence();
    run_on({4}, 10h);
    EXPECT_EQ(call_at(4, 23h + 30min), "other_command");
}

TEST_P(ACallAtTheUsualTime, FailsAfterRunsByHandOnTwoDaysInARow) {
    run_on({0, 1}, 23h + 30min);
    for (const int date : {2, 3}) {
        run_on({date}, date * 3h);
        EXPECT_EQ(call_at(date, 23h + 30min), "other_command");
    }
}

TEST_P(ACallAtTheUsualTime, FailsAfterALateStartAndSoDoesItsRetry) {
    run_on({1}, 10s);
    EXPECT_EQ(call_at(1, 23h + 58min), "other_command");
    EXPECT_EQ(call_at(1, 23h + 59min), "other_command");
    expect_a_missed_run();
}

TEST_P(ACallAtTheUsualTime, FailsWhenTheClocksOfItsScheduleHaveGoneForward) {
    run_on({0, 1}, 15min);
    EXPECT_EQ(call_at(1, 23h + 15min), "other_command");
}

TEST_P(ACallAtTheUsualTime, OfAMonthlyJobFailsAfterARunByHand) {
    run_on({3}, 4h, weekly);
    run_on({29}, 8h, weekly);
    EXPECT_EQ(call_at(33, 4h, weekly), "other_command");
}

TEST_P(ACallAtTheUsualTime, OfAPackageIsSkippedAndReported) {
    const Call of_package{.per = days{1}, .command = 0};
    run_on({0, 1}, 23h + 30min, of_package);
    run_on({2}, 8h, of_package);
    EXPECT_EQ(call_at(2, 23h + 30min, of_package), "done");
    expect_a_missed_run();
}

using CallsThatCatchUp = SecondCalls;
INSTANTIATE_TEST_SUITE_P(On, CallsThatCatchUp, on_voters_and_workers, name_of_hosts);

TEST_P(CallsThatCatchUp, StaySilentLateInTheDay) {
    for (const int date : {0, 1}) {
        run_on({date}, 0h);
        for (const Duration time : {Duration{12h}, Duration{23h}, Duration{23h + 57min}})
            EXPECT_EQ(call_at(date, time), "done");
    }
    expect_silence();
}

TEST_P(CallsThatCatchUp, StaySilentIfTheHostIsOnEarlyAfterAWeekend) {
    for (const int date : {2, 3, 4}) {
        run_on({date}, 9h);
        EXPECT_EQ(call_at(date, 10h), "done");
    }
    run_on({7}, 8h);
    suspend_until(7, 8h + 30min);  // The nodes drop what they no longer need.
    EXPECT_EQ(call_at(7, 9h), "done");
    expect_silence();
}

TEST_P(CallsThatCatchUp, LookLikeAChangeOfTheClocksOnlyOnTheFirstDay) {
    run_on({0}, 0h);
    EXPECT_EQ(call_at(0, 23h), "other_command");
    for (const int date : {1, 2}) {
        run_on({date}, 0h);
        EXPECT_EQ(call_at(date, 23h), "done");
    }
    expect_silence();
}

TEST_P(CallsThatCatchUp, StaySilentOnAHostThatJoinsAfterTheRun) {
    for (const int date : {0, 7, 14}) {
        suspend_until(date, 4h);
        EXPECT_EQ(mesh.end_of(mesh.call(1, weekly)), "ran");
    }
    EXPECT_EQ(call_at(16, 11h, weekly), "done");
    EXPECT_EQ(call_at(17, 4h, weekly), "done");
    expect_silence();
}

TEST_P(CallsThatCatchUp, StaySilentInASlotBelowADay) {
    const Call twice_a_day{.per = 12h};
    run_on({0}, 0h, twice_a_day);
    EXPECT_EQ(call_at(0, 11h + 58min, twice_a_day), "done");
}

}  // namespace
}  // namespace bellwether::tests
