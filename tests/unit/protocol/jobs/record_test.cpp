#include "protocol/jobs/record.hpp"

#include <gtest/gtest.h>

#include "protocol/wire/codec.hpp"
#include "tests/support/job_records.hpp"
#include "tests/support/wire_messages.hpp"

namespace bellwether::protocol::jobs {
namespace {

using namespace std::chrono_literals;

// They are on disk, too, so they must never change.
TEST(JobRecord, IsTheseBytes) {
    const auto bytes = encode_records({tests::job_record(0)});
    EXPECT_EQ(tests::hex_of(std::as_bytes(std::span{bytes})),
              "91 9b a7 64 65 66 61 75 6c 74 01 0b 00 ce 69 55 b9 00 3c 00 cd 03 e9 04 ce 69 55 b9 00 00");
}

TEST(JobRecord, APageOfTheLongestFitsIntoAMessageAndIsReadBack) {
    const TimeOfDay last{max_unix_time};
    const Record longest{.election = *ElectionName::parse(std::string(ElectionName::max_size, 'x')),
                         .claim{{{UINT16_MAX}, {UINT64_MAX}}, UINT64_MAX},
                         .slot{last, max_period, -max_utc_offset},
                         .token{UINT64_MAX},
                         .since = last,
                         .exit_status = UINT8_MAX};
    const std::vector<Record> page(records_per_page, longest);
    EXPECT_LE(encode_records(page).size(), max_job_records);
    EXPECT_EQ(decode_records(encode_records(page)), page);
}

TEST(JobRecord, OneThatIsCutOffOrOutOfRangeIsRefused) {
    const auto bytes = encode_records({tests::job_record(0)});
    for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(decode_records(std::span{bytes}.first(size)));
    for (const Slot& slot : {Slot{{}, 0s}, Slot{{}, -1s}, Slot{{}, 24h, -19h}, Slot{TimeOfDay::max(), 1s}}) {
        EXPECT_FALSE(decode_records(encode_records({{.slot = slot}})));
    }
}

}  // namespace
}  // namespace bellwether::protocol::jobs
