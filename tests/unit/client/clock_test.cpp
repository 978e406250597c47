#include "client/clock.hpp"

#include <gtest/gtest.h>

#include "tests/support/boot_clock.hpp"

namespace bellwether::client {
namespace {

// With a clock that stands still meanwhile, a process would wake up and act on a lease that is long over.
TEST(TheClockOfAProcess, GoesOnWhileTheHostSleeps) {
    const protocol::Time before = tests::time_since_boot();
    const protocol::Time read = now();
    EXPECT_LE(before, read);
    EXPECT_LE(read, tests::time_since_boot());
}

}  // namespace
}  // namespace bellwether::client
