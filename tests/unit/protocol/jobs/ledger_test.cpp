#include "protocol/jobs/ledger.hpp"

#include <gtest/gtest.h>

#include "tests/support/job_records.hpp"

namespace bellwether::protocol::jobs {
namespace {

using namespace std::chrono_literals;
using tests::job_record;
using tests::new_year;

TEST(JobLedger, TheLaterStageWinsInAnyOrder) {
    Ledger ledger{{job_record(0, Stage::claimed)}, {}};
    ledger.merge(job_record(0, Stage::ended), {});
    ledger.merge(job_record(0, Stage::started), {});
    EXPECT_EQ(ledger.after(0).records, std::vector{job_record(0, Stage::ended)});
    EXPECT_EQ(ledger.position(), 2U);
}

TEST(JobLedger, WhatComesDuringAWriteIsNotStoredByIt) {
    Ledger ledger{{job_record(0)}, {}};
    EXPECT_FALSE(ledger.begin_write());
    ledger.merge(job_record(1), {});
    EXPECT_EQ(ledger.begin_write().value().changed, std::vector{job_record(1)});
    ledger.merge(job_record(2), {});
    EXPECT_FALSE(ledger.begin_write());
    ledger.end_write();
    EXPECT_TRUE(ledger.is_stored(2));
    EXPECT_FALSE(ledger.is_stored(3));
}

TEST(JobLedger, ARecordIsForgottenOnlyWhenBothClocksSayThatItIsOld) {
    Ledger ledger{{job_record(0), job_record(1), job_record(2)}, {}};
    ledger.forget({Time{10min}, new_year + 10'000h});
    ledger.forget({Time{10'000h}, new_year + 5min});
    EXPECT_EQ(ledger.size(), 3U);
    ledger.forget({Time{11min}, new_year + job_shown_for + 1min});
    EXPECT_EQ(ledger.begin_write().value().forgotten, std::vector{job_record(0)});
}

TEST(JobLedger, TheLastRunAndTheLastSuccessAreKeptForThirtyDays) {
    Ledger ledger{{job_record(0), job_record(1), job_record(2, Stage::started), job_record(3, Stage::claimed)}, {}};
    ledger.forget({Time{1h}, new_year + job_shown_for + 3min});
    EXPECT_EQ(
        ledger.after(0, [](const Record& record, std::uint64_t /*position*/) { return !record.is_mark(); }).records,
        (std::vector{job_record(1), job_record(2, Stage::started), job_record(3, Stage::claimed)}));
    ledger.forget({Time{2h}, new_year + job_shown_for + 1h});
    EXPECT_TRUE(ledger.size() == 0);
}

TEST(JobLedger, ARunInTheFutureHidesNoPresentOne) {
    const Ledger ledger{{job_record(0), job_record(60)}, {}};
    EXPECT_EQ(*Outline(ledger.of({}), new_year).last_run, job_record(0));
}

}  // namespace
}  // namespace bellwether::protocol::jobs
