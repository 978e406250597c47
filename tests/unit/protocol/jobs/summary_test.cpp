#include "protocol/jobs/summary.hpp"

#include <gtest/gtest.h>

#include "tests/support/job_records.hpp"

namespace bellwether::protocol::jobs {
namespace {

using namespace std::chrono_literals;

Record daily_record(std::uint16_t host, Seconds time, Seconds utc_offset, Stage stage) {
    return {.claim{.host{{host}}}, .slot = Slot::at(tests::new_year + time, 24h, utc_offset), .stage = stage};
}

std::string disagreement_of(const Records& records) {
    return summarize(records, {}, {}, tests::new_year + 48h).value().disagreement;
}

TEST(JobSummary, AnotherTimeZoneIsADisagreementAlsoOnAnotherDate) {
    const Record run = daily_record(1, 2h, 1h, Stage::ended);
    const Record london = daily_record(2, 2h, 0h, Stage::withdrawn);
    const Record seattle = daily_record(2, 2h, -8h, Stage::ended);
    EXPECT_EQ(disagreement_of({&run, &london}), "once per 1d in UTC+01:00 on node 1, but once per 1d in UTC on node 2");
    EXPECT_NE(disagreement_of({&run, &seattle}), "");
}

TEST(JobSummary, DaylightSavingTimeIsNone) {
    const Record run = daily_record(1, 0h, 1h, Stage::ended);
    const Record same_host = daily_record(1, 5h, 2h, Stage::withdrawn);
    const Record other_host = daily_record(2, 5h, 2h, Stage::withdrawn);
    const Record next_day = daily_record(2, 25h, 2h, Stage::ended);
    EXPECT_EQ(disagreement_of({&run, &same_host, &other_host}), "");
    EXPECT_EQ(disagreement_of({&run, &next_day}), "");
}

TEST(JobSummary, AJobRunsOnlyWhileItsTokenLeads) {
    const Record run = tests::job_record(0, Stage::started);
    EXPECT_EQ(summarize({&run}, run.token, {}, tests::new_year).value().result, "running");
    EXPECT_EQ(summarize({&run}, {}, {}, tests::new_year).value().result, "unknown");
}

}  // namespace
}  // namespace bellwether::protocol::jobs
