// The timeouts that programs pass to the library, and those that `run` and the four calls have in common.
#pragma once

#include <algorithm>
#include <chrono>

#include "protocol/base/time.hpp"

namespace bellwether::client {

inline constexpr std::chrono::minutes default_wait_for_slot{1};
// However short its timeout is, a call for a free lock gets the time for an election, which takes much less.
inline constexpr std::chrono::seconds time_for_short_try{1};
inline constexpr std::chrono::seconds time_for_one_try{5};  // With a timeout of 0.

// The end of the default wait, when the daemon has just said that it stops.
[[nodiscard]] inline protocol::Time end_of_renewed_wait(protocol::Time since, protocol::Time now,
                                                        std::chrono::seconds wait_up_to) {
    return std::max<protocol::Time>(since + default_wait_for_slot,
                                    std::min<protocol::Time>(now + default_wait_for_slot, since + wait_up_to));
}

// A program passes milliseconds::max() for a wait without end, and that would overflow in nanoseconds.
[[nodiscard]] inline protocol::Duration clamped(std::chrono::milliseconds timeout) {
    return std::clamp<std::chrono::milliseconds>(timeout, {}, std::chrono::years{100});
}

}  // namespace bellwether::client
