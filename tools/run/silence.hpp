// Decides when a command counts as stuck, by what it reports in the words of systemd's sd_notify(3).
#pragma once

#include <algorithm>
#include <string_view>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class Silence {
public:
    struct Limits {
        protocol::Duration stuck_after{};  // Between two signs of life; 0: the command is never stuck.
        // Until the first one. It also holds for a reload or a stop that the command announces.
        protocol::Duration start_within{};
    };

    Silence() = default;  // Expects nothing.
    Silence(Limits limits, protocol::Time started);

    void hear(protocol::Time now, std::string_view message);
    void excuse_until(protocol::Time time) { excused_until_ = std::max(excused_until_, time); }
    // Its reports could not arrive until now.
    void excuse_missed_report(protocol::Time now) { excuse_until(now + limits_.stuck_after); }

    [[nodiscard]] protocol::Time stuck_at() const { return std::max(stuck_at_, excused_until_); }
    [[nodiscard]] protocol::Duration length(protocol::Time now) const { return now - heard_at_; }
    [[nodiscard]] bool has_started() const { return has_started_; }
    // Whether it has spoken to the watchdog, which READY=1 does not show.
    [[nodiscard]] bool has_fed() const { return has_fed_; }

private:
    void hear_line(protocol::Time now, std::string_view line);
    void expect_within(protocol::Time now, protocol::Duration span);

    Limits limits_{};
    protocol::Time heard_at_{};
    protocol::Time stuck_at_ = protocol::never;
    protocol::Time excused_until_ = protocol::long_ago;
    bool has_started_ = false;
    bool has_fed_ = false;
    bool is_changing_ = false;  // It reloads or stops.
};

}  // namespace bellwether::run
