// Notices when this machine stands still, so that a late wake-up is not taken for a slow mesh.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <stop_token>
#include <thread>

#include "protocol/base/time.hpp"

namespace bellwether::bench {

// Whether a round does not count in which a thread that should run was so late.
[[nodiscard]] inline bool is_too_long(protocol::Duration stall, protocol::Duration measured) {
    return stall > std::max<protocol::Duration>(std::chrono::milliseconds{5}, measured / 10);
}

class Witness {
public:
    Witness() : thread_{[this](const std::stop_token& stop) { watch(stop); }} {}

    // The longest time since the last call by which the thread was late.
    [[nodiscard]] protocol::Duration take_stall() { return protocol::Duration{stall_.exchange(0)}; }

private:
    void watch(const std::stop_token& stop);

    std::atomic<protocol::Duration::rep> stall_{};
    std::jthread thread_;  // Last: it uses the other.
};

}  // namespace bellwether::bench
