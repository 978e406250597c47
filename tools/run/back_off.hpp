// Decides when a command that has ended is started again, and whether other hosts should go first.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class BackOff {
public:
    enum class End : std::uint8_t { succeeded, failed, lost_leadership };

    static constexpr protocol::Duration proven = std::chrono::minutes{10};  // After so long a run, no failure counts.

    // Returns the wait after the command ran for `ran`. It starts at 100 ms, doubles up to 10 s, and starts again at
    // 100 ms after a run of 60 s or more. A lost leadership is no fault of the command, and does not count.
    protocol::Duration after(protocol::Duration ran, End end = End::failed) {
        if (ran >= steady) next_ = shortest;
        if (end != End::lost_leadership) early_ends_ = ran < steady ? early_ends_ + 1 : 0;
        if (ran >= proven || end == End::succeeded) failures_ = 0;
        if (end == End::lost_leadership) return shortest;
        if (end == End::failed) ++failures_;
        return std::exchange(next_, std::min(2 * next_, longest));
    }

    [[nodiscard]] bool has_failed() const { return failures_ >= 1; }
    [[nodiscard]] bool keeps_failing() const { return failures_ >= 2; }

    // Another run that is so short is a fault, even with status 0; 0 while none is.
    [[nodiscard]] protocol::Duration too_short() const { return early_ends_ >= 2 ? steady : protocol::Duration{}; }

private:
    static constexpr protocol::Duration steady = std::chrono::seconds{60};
    static constexpr protocol::Duration shortest = std::chrono::milliseconds{100};
    static constexpr protocol::Duration longest = std::chrono::seconds{10};

    protocol::Duration next_ = shortest;
    std::uint64_t failures_ = 0;  // In a row.
    std::uint64_t early_ends_ = 0;  // In a row.
};

}  // namespace bellwether::run
