// The timeouts that programs pass to the library.
#pragma once

#include <algorithm>
#include <chrono>

#include "protocol/base/time.hpp"

namespace bellwether::client {

// A program passes milliseconds::max() for a wait without end, and that would overflow in nanoseconds.
[[nodiscard]] inline protocol::Duration clamped(std::chrono::milliseconds timeout) {
    return std::clamp<std::chrono::milliseconds>(timeout, {}, std::chrono::years{100});
}

}  // namespace bellwether::client
