// Decides when a command that has ended is started again, and whether other hosts should go first.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "protocol/time.hpp"

namespace bellwether::run {

class BackOff {
public:
    enum class End : std::uint8_t { succeeded, failed, lost_leadership };

    // Returns the wait after the command ran for `ran`. It starts at 100 ms, doubles up to 10 s, and starts again at
    // 100 ms after a run of 60 s or more. A lost leadership is no fault of the command, and does not count.
    protocol::Duration after(protocol::Duration ran, End end = End::failed) {
        if (ran >= std::chrono::seconds{60}) next_ = shortest;
        if (ran >= std::chrono::minutes{10} || end == End::succeeded) failures_ = 0;
        if (end == End::lost_leadership) return shortest;
        if (end == End::failed) ++failures_;
        return std::exchange(next_, std::min(2 * next_, longest));
    }

    [[nodiscard]] bool keeps_failing() const { return failures_ >= 2; }

private:
    static constexpr protocol::Duration shortest = std::chrono::milliseconds{100};
    static constexpr protocol::Duration longest = std::chrono::seconds{10};

    protocol::Duration next_ = shortest;
    std::uint64_t failures_ = 0;  // In a row.
};

}  // namespace bellwether::run
