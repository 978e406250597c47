// The kernel's own CLOCK_BOOTTIME, to compare the clocks of the product with. It differs from CLOCK_MONOTONIC only on a
// host that has slept, and under `unshare --time --boottime 86400`, as in .ci/run.
#pragma once

#include <chrono>
#include <ctime>

#include "protocol/base/time.hpp"

namespace bellwether::tests {

[[nodiscard]] inline protocol::Time time_since_boot() {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return protocol::Time{std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec}};
}

}  // namespace bellwether::tests
