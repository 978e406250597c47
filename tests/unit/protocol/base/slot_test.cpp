#include "protocol/base/slot.hpp"

#include <algorithm>
#include <vector>

#include <gtest/gtest.h>

#include "tests/support/job_records.hpp"

namespace bellwether::protocol::jobs {
namespace {

using namespace std::chrono_literals;
using tests::new_year;

TEST(JobSlot, APeriodDividesAnHourOrADayOrIsWholeDays) {
    for (const Seconds good : std::initializer_list<Seconds>{1s, 90s, 15min, 1h, 90min, 12h, 24h, 72h, max_period}) {
        EXPECT_TRUE(is_period(good)) << good.count();
    }
    for (const Seconds bad : std::initializer_list<Seconds>{0s, -1s, 7s, 45min, 5h, 36h, max_period + 24h}) {
        EXPECT_FALSE(is_period(bad)) << bad.count();
    }
}

TEST(JobSlot, APeriodIsWrittenInItsLargestWholeUnit) {
    EXPECT_EQ(period_text(90s), "90s");
    EXPECT_EQ(period_text(90min), "90m");
    EXPECT_EQ(period_text(12h), "12h");
    EXPECT_EQ(period_text(max_period), "7d");
}

TEST(JobSlot, UpToAnHourItCountsInUtcAndAboveInLocalTime) {
    EXPECT_EQ(Slot::at(new_year + 50min, 1h, 5h + 30min).text(), "2026-01-01 00:00:00 UTC");
    EXPECT_EQ(Slot::at(new_year + 50min, 2h, 5h + 30min).text(), "2026-01-01 06:00:00 UTC+05:30");
    EXPECT_EQ(Slot::at(new_year, 24h, -8h).text(), "2025-12-31 00:00:00 UTC-08:00");
}

TEST(JobSlot, AWeekBeginsOnMonday) {
    EXPECT_EQ(Slot::at(new_year, max_period, 0s).text(), "2025-12-29 00:00:00 UTC");
    EXPECT_EQ(Slot::at({}, max_period, 0s).text(), "1969-12-29 00:00:00 UTC");
}

// Calls every minute for the four local days around a change of the offset.
std::size_t runs_around_a_change(Seconds period, Seconds before, Seconds after) {
    std::vector<Slot> runs;
    for (TimeOfDay time = new_year - before; time < new_year + 96h - after; time += 1min) {
        const Slot slot = Slot::at(time, period, time < new_year + 25h ? before : after);
        EXPECT_TRUE(slot.is_near(time));
        if (std::ranges::none_of(runs, [&](const Slot& run) { return run.collides_with(slot); })) {
            runs.push_back(slot);
        }
    }
    return runs.size();
}

TEST(JobSlot, BothChangesOfDaylightSavingTimeNeitherAddNorSkipARun) {
    EXPECT_EQ(runs_around_a_change(24h, 1h, 2h), 4U);
    EXPECT_EQ(runs_around_a_change(24h, 2h, 1h), 4U);
    EXPECT_EQ(runs_around_a_change(2h, 1h, 2h), 48U);
    EXPECT_EQ(runs_around_a_change(2h, 2h, 1h), 48U);
    EXPECT_EQ(runs_around_a_change(1h, 1h, 2h), 95U);
    EXPECT_EQ(runs_around_a_change(1h, 2h, 1h), 97U);
}

TEST(JobSlot, IsNearFromFiveMinutesBeforeItsBeginningUntilFiveAfterItsEnd) {
    const Slot slot{new_year, 1h};
    EXPECT_FALSE(slot.is_near(new_year - 5min - 1s));
    EXPECT_TRUE(slot.is_near(new_year - 5min));
    EXPECT_TRUE(slot.is_near(new_year + 65min - 1s));
    EXPECT_FALSE(slot.is_near(new_year + 65min));
}

}  // namespace
}  // namespace bellwether::protocol::jobs
