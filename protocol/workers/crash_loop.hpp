// How old a worker must be to get shards of one set, after others have failed soon after they got theirs. A worker in a
// crash loop is always the emptiest, and has a new name each time, so only its age tells it from the rest.
// docs/internals/rules.md 22.5.
#pragma once

#include <algorithm>

#include "protocol/workers/limits.hpp"

namespace bellwether::protocol {

class CrashLoop {
public:
    struct Failure {
        Time came{};
        Time got_shards = long_ago;  // For the first time.
        Time failed{};
    };

    // Workers that fail together are no loop: that takes one that came after the first had failed.
    void note(const Failure& failure) {
        if (failure.failed >= std::max(failure.came, failure.got_shards) + early_failure) return;
        if (failure.failed >= until_) *this = CrashLoop{};
        first_failure_ = std::min(first_failure_, failure.failed);
        if (failure.came > first_failure_) {
            age_ = std::clamp<Duration>(2 * (failure.failed - failure.came), age_, oldest_demanded_age);
        }
        until_ = std::max(until_, failure.failed + age_ + loop_memory);
    }

    [[nodiscard]] Duration demanded_age(Time now) const { return now < until_ ? age_ : Duration{}; }
    [[nodiscard]] Time until() const { return until_; }  // Then it is forgotten.

private:
    Time first_failure_ = never;
    Duration age_{};
    Time until_ = long_ago;
};

}  // namespace bellwether::protocol
