// Counts the runs of one service or set that have ended badly on this host. docs/internals/rules.md 25.2, 25.8, 25.9.
#pragma once

#include <cstddef>

#include "protocol/base/time.hpp"

namespace bellwether::protocol {

class FailureSeries {
public:
    // A run that is shorter than `minute` is early. Only simulations have another minute than 60 s.
    explicit FailureSeries(Duration minute) : minute_{minute} {}

    // A failure counts however late it comes, as when each run waits for a firewall that drops its packets.
    void add_failure(Time now, Time granted_at) {
        add(now, granted_at, Duration{});
        failed_at_ = now;
    }
    // Another end counts only if it is early. Runs that were under way together, like the shards of one process, count
    // as one.
    void add(Time now, Time granted_at, Duration ran) {
        if (is_forgotten(now)) interrupt();
        if (granted_at >= counted_at_ || ran >= minute_) {
            early_in_a_row_ = ran < minute_ ? early_in_a_row_ + 1 : 0;
            counted_at_ = now;
        }
        if (now > last_ + 2 * minute_) first_ = now;
        last_ = now;
    }
    void interrupt() { early_in_a_row_ = 0; }  // A run has gone well.
    // A run has lasted for a minute. That forgives all ends but failures.
    void note_good_minute(Time now) {
        if (now >= failed_at_ + 10 * minute_) interrupt();
    }

    [[nodiscard]] bool repeats(Time now) const { return early_in_a_row_ >= 2 && !is_forgotten(now); }
    [[nodiscard]] bool is_forgotten(Time now) const { return now >= last_ + 10 * minute_; }

    // Each moment between these two is within a minute of a failure.
    [[nodiscard]] Time first() const { return first_; }
    [[nodiscard]] Time last() const { return last_; }

private:
    Duration minute_;
    std::size_t early_in_a_row_ = 0;
    Time counted_at_ = long_ago;  // Not `last_`: if shards end in turn, each was under way at the last end.
    Time first_ = long_ago;
    Time last_ = long_ago;
    Time failed_at_ = long_ago;
};

}  // namespace bellwether::protocol
