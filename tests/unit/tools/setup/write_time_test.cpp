#include "tools/cli/setup/write_time.hpp"

#include <gtest/gtest.h>

#include "tests/support/temporary_directory.hpp"

namespace bellwether::cli {
namespace {

TEST(TimeOfAWrite, IsMeasuredWhereThisUserMayWriteAndLeavesNothing) {
    const tests::TemporaryDirectory directory;
    const auto time = time_of_write(directory.path());
    ASSERT_TRUE(time.has_value());
    EXPECT_GT(time.value().count(), 0);
    EXPECT_TRUE(std::filesystem::is_empty(directory.path()));
    EXPECT_EQ(time_of_write(directory.path() / "missing").error(), std::errc::no_such_file_or_directory);
}

}  // namespace
}  // namespace bellwether::cli
