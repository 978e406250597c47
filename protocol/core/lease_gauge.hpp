// Measures how much of its lease a leader has used when a majority renews it. It goes on measuring after the lease is
// lost, and so knows which lease would have been enough. It is for people; no rule reads it.
#pragma once

#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

class LeaseGauge {
public:
    static constexpr Duration window = 1h;
    // An outage that outlasts the lease by more is what failovers are for, and is not counted.
    static constexpr Duration longest_excess = 2s;

    // The node has led some election from its last step until this one. It makes a step in each `interval`, unless its
    // host pauses it.
    void lead(Time last_step, Time now, Duration interval);
    // It has led since the last renewal.
    [[nodiscard]] bool is_waiting() const { return led_until_ > confirmed_; }
    // `confirmed` is when the node sent the newest heartbeat that a majority has acknowledged.
    void renew(Time now, Time confirmed, Duration lease);
    // A voter has restarted, or the voters have changed, so the present wait says nothing about the network.
    void excuse() { led_until_ = long_ago; }

    // The largest use within the window; nothing if the node has not led in it.
    [[nodiscard]] LeaseUse worst(Time now) const;

private:
    struct Reading {
        Time at = long_ago;
        Duration used{};
        Duration paused{};
    };
    void keep(const Reading& reading);

    Time confirmed_ = long_ago;
    Time led_since_ = long_ago;
    Time led_until_ = long_ago;
    Time paused_until_ = long_ago;
    Duration paused_{};  // In pauses that ended after `confirmed_`.
    std::vector<Reading> readings_;  // The worst of each minute.
};

}  // namespace bellwether::protocol
