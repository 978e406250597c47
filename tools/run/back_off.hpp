// Decides when a command that has ended is started again, and whether other hosts should go first.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "protocol/base/time.hpp"
#include "protocol/step/ending.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::run {

class BackOff {
public:
    static constexpr protocol::Duration steady = std::chrono::minutes{1};  // A run that ends sooner is early.
    static constexpr protocol::Duration proven = std::chrono::minutes{10};  // After so long a run, no failure counts.

    // Returns the wait after the command ran for `ran`. It starts at 100 ms, and doubles up to 10 s. It starts again
    // after a steady run, or one that has lasted and succeeded. A lost leadership is no fault of the command.
    protocol::Duration after(protocol::Duration ran, protocol::Ending ending = protocol::Ending::failed) {
        const bool has_succeeded = ending == protocol::Ending::succeeded;
        if (ran >= (has_succeeded ? protocol::usual_trial : steady)) next_ = shortest;
        if (ran >= proven || has_succeeded) failures_ = 0;
        if (ending == protocol::Ending::interrupted) return shortest;
        if (is_failure(ending)) ++failures_;
        return std::exchange(next_, std::min(2 * next_, longest));
    }

    [[nodiscard]] bool has_failed() const { return failures_ >= 1; }
    [[nodiscard]] bool keeps_failing() const { return failures_ >= 2; }

private:
    static constexpr protocol::Duration shortest = std::chrono::milliseconds{100};
    static constexpr protocol::Duration longest = std::chrono::seconds{10};

    protocol::Duration next_ = shortest;
    std::uint64_t failures_ = 0;  // In a row.
};

}  // namespace bellwether::run
