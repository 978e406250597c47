#include "node/jobs/record_file.hpp"

#include <fstream>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/job_records.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tests/support/watched_disk.hpp"

namespace bellwether::node {
namespace {

using tests::job_record;

TEST(RecordFile, IsNotCreatedBeforeTheFirstRecord) {
    const tests::TemporaryDirectory directory;
    EXPECT_TRUE(RecordFile{directory.path()}.read().empty());
    EXPECT_TRUE(std::filesystem::is_empty(directory.path()));
}

TEST(RecordFile, KeepsTheLastStageOfEachClaimThatIsNotForgotten) {
    const tests::TemporaryDirectory directory;
    RecordFile{directory.path()}.write({.changed{job_record(0), job_record(1, protocol::jobs::Stage::claimed)}});
    RecordFile{directory.path()}.write({.forgotten{job_record(0)}, .changed{job_record(1)}});
    EXPECT_EQ(RecordFile{directory.path()}.read(), std::vector{job_record(1)});
}

TEST(RecordFile, ADamagedOneIsNotTakenForEmpty) {
    const tests::TemporaryDirectory directory;
    std::ofstream{directory.path() / RecordFile::name} << std::string(4096, 'x');
    EXPECT_THROW((void)RecordFile{directory.path()}.read(), std::runtime_error);
}

// Otherwise a power cut could let a job run twice. With so many writes, the log is also moved into the file.
TEST(RecordFile, LeavesNothingUnsyncedWhenAWriteReturns) {
    const tests::TemporaryDirectory directory;
    tests::WatchedDisk disk;
    RecordFile file{directory.path()};
    for (std::uint32_t minute = 0; minute < 300; ++minute) {
        const std::size_t before = disk.writes();
        file.write({.changed{job_record(minute)}});
        ASSERT_GT(disk.writes(), before);
        ASSERT_THAT(disk.unsynced(), ::testing::IsEmpty()) << "after record " << minute;
    }
}

}  // namespace
}  // namespace bellwether::node
