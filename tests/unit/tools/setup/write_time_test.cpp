#include "tools/cli/setup/write_time.hpp"

#include <gtest/gtest.h>

#include "tests/support/temporary_directory.hpp"

namespace bellwether::cli {
namespace {

TEST(TimeOfAWrite, IsMeasuredWhereThisUserMayWriteAndLeavesNothing) {
    const tests::TemporaryDirectory directory;
    const auto time = time_of_write(directory.path());
    ASSERT_TRUE(std::holds_alternative<std::chrono::microseconds>(time));
    EXPECT_GT(std::get<std::chrono::microseconds>(time).count(), 0);
    EXPECT_TRUE(std::filesystem::is_empty(directory.path()));
    EXPECT_EQ(std::get<std::error_code>(time_of_write(directory.path() / "missing")),
              std::errc::no_such_file_or_directory);
}

}  // namespace
}  // namespace bellwether::cli
