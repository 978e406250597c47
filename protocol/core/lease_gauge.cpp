#include "protocol/core/lease_gauge.hpp"

#include <algorithm>

namespace bellwether::protocol {

void LeaseGauge::lead(Time last_step, Time now, Duration interval) {
    if (led_until_ != last_step) {
        led_since_ = last_step;
        paused_ = {};
    }
    led_until_ = now;
    if (now > last_step + 2 * interval) {
        paused_ += now - last_step - interval;
        paused_until_ = now;
    }
}

void LeaseGauge::renew(Time now, Time confirmed, Duration lease) {
    if (confirmed <= confirmed_) return;
    if (is_waiting()) {
        const Duration used = now - std::max(confirmed_, led_since_);
        if (used <= lease + longest_excess) keep({.at = now, .used = used, .paused = std::min(paused_, used)});
    }
    confirmed_ = confirmed;
    if (confirmed_ >= paused_until_) paused_ = {};
}

void LeaseGauge::keep(const Reading& reading) {
    const auto minute = [](const Reading& each) { return each.at.time_since_epoch() / 1min; };
    if (readings_.empty() || minute(readings_.back()) != minute(reading)) {
        std::erase_if(readings_, [&](const Reading& old) { return old.at + window <= reading.at; });
        readings_.push_back(reading);
    } else if (reading.used >= readings_.back().used) {
        readings_.back() = reading;
    }
}

LeaseUse LeaseGauge::worst(Time now) const {
    LeaseUse largest;
    for (const Reading& reading : readings_) {
        if (now < reading.at + window && reading.used >= largest.used.value_or(Duration{})) {
            largest = {.used = reading.used, .paused = reading.paused, .ago = now - reading.at};
        }
    }
    return largest;
}

}  // namespace bellwether::protocol
