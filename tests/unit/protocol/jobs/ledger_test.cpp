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
    EXPECT_EQ(ledger.after(0, [](const Record& record) { return !record.is_mark(); }).records,
              (std::vector{job_record(1), job_record(2, Stage::started), job_record(3, Stage::claimed)}));
    ledger.forget({Time{2h}, new_year + job_shown_for + 1h});
    EXPECT_TRUE(ledger.size() == 0);
}

TEST(JobLedger, ACopyKeepsItsRecordsWhateverBecomesOfTheOriginal) {
    std::optional<Ledger> original = Ledger{{job_record(0, Stage::started)}, {}};
    const Ledger copy = *original;
    original->merge(job_record(0, Stage::ended), {});
    original.reset();
    EXPECT_EQ(*copy.of({}).at(0), job_record(0, Stage::started));
}

TEST(JobLedger, GivesEachChangeOfTheFollowedJobsOnceAndInOrder) {
    const auto job = [](std::uint32_t number) { return *ElectionName::parse("job" + std::to_string(number % 3)); };
    Ledger ledger{{}, {}};
    std::vector<Record> expected;
    for (std::uint32_t minute = 0; minute < 900; ++minute) {
        for (const Stage stage : {Stage::started, Stage::ended}) {
            Record record = job_record(minute, stage);
            record.election = job(minute);
            ledger.merge(record, {});
            const bool is_news = minute % 3 == 0 || (minute % 3 == 1 && ledger.position() > 1000);
            if (is_news && stage == Stage::ended) expected.push_back(record);
        }
    }
    std::vector<Record> read;
    for (Ledger::Page page{.has_more = true}; page.has_more;) {
        page = ledger.news_of({{job(0), page.upto}, {job(1), std::max<std::uint64_t>(page.upto, 1000)}});
        EXPECT_LE(page.records.size(), records_per_page);
        read.append_range(page.records);
    }
    EXPECT_EQ(read, expected);
}

TEST(JobLedger, ADeclarationWithTheStageOfARunIsNoRun) {
    Record declaration = job_record(0, Stage::started);
    declaration.details.reason = "declared";
    const Outline outline{{&declaration}, new_year};
    EXPECT_EQ(outline.last_run, nullptr);
    EXPECT_EQ(outline.run_before, nullptr);
}

TEST(JobLedger, ARunInTheFutureHidesNoPresentOne) {
    const Ledger ledger{{job_record(0), job_record(60)}, {}};
    EXPECT_EQ(*Outline(ledger.of({}), new_year).last_run, job_record(0));
}

}  // namespace
}  // namespace bellwether::protocol::jobs
