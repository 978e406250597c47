// When the command of `run` must be killed, by the extensions that the daemon has sent.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocol/base/params.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::run {

class LeaseEnd {
public:
    // See Plan.
    explicit LeaseEnd(protocol::Duration time_for_the_others) : time_for_the_others_{time_for_the_others} {}

    // `left` was left of the lease when the daemon extended it.
    void extend(protocol::Time until, protocol::Duration left) {
        valid_until_ = until;
        if (const protocol::Time clock = until - left; clock >= span_ends_) {
            longest_before_ = std::exchange(longest_, {});
            span_ends_ = clock + std::max(longest_before_, left);
        }
        longest_ = std::max(longest_, left);
    }

    [[nodiscard]] protocol::Time valid_until() const { return valid_until_; }
    // Killed processes need a moment to end. The daemon also kills the command this long before the end of the lease.
    [[nodiscard]] protocol::Duration margin() const {
        return protocol::kill_margin(std::max(longest_before_, longest_));
    }
    // The guardian kills everything then, a little before the daemon, so that `run` can report the end.
    [[nodiscard]] protocol::Time kill_at() const {
        return valid_until_ - margin() - std::chrono::milliseconds{5} - std::min(time_for_the_others_, margin());
    }
    // `run` does it then, if the guardian has not.
    [[nodiscard]] protocol::Time abolish_at() const { return valid_until_ - margin() / 2; }

private:
    protocol::Duration time_for_the_others_;
    protocol::Time valid_until_ = protocol::never;
    // A late extension shows only a part of the lease, and the mesh may change to a shorter one. So the longest
    // extension counts, but only of this span and the one before. A span lasts a lease, and so outlasts an outage.
    protocol::Duration longest_{};
    protocol::Duration longest_before_{};
    protocol::Time span_ends_ = protocol::long_ago;
};

}  // namespace bellwether::run
