#include "tools/run/silence.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>

namespace bellwether::run {

using protocol::Duration;
using protocol::Time;

namespace {

std::optional<Duration> microseconds_after(std::string_view key, std::string_view line) {
    constexpr std::uint64_t year = std::chrono::microseconds{std::chrono::years{1}}.count();
    if (!line.starts_with(key)) return std::nullopt;
    std::uint64_t count = 0;
    const auto [rest, error] = std::from_chars(line.begin() + key.size(), line.end(), count);
    if (error != std::errc{} || rest != line.end() || count == 0) return std::nullopt;
    return std::chrono::microseconds{std::min(count, year)};
}

}  // namespace

Silence::Silence(Limits limits, Time started) : limits_{limits} {
    if (limits_.stuck_after > Duration{}) expect_within(started, limits_.start_within);
}

void Silence::hear(Time now, std::string_view message) {
    while (stuck_at_ != protocol::never && !message.empty()) {
        const std::string_view line = message.substr(0, message.find('\n'));
        message.remove_prefix(std::min(line.size() + 1, message.size()));
        hear_line(now, line);
    }
}

void Silence::hear_line(Time now, std::string_view line) {
    const Duration for_a_change = std::max(limits_.start_within, limits_.stuck_after);
    if (line == "READY=1") is_changing_ = false;
    has_fed_ |= line == "WATCHDOG=1" || line == "WATCHDOG=trigger";
    if (line == "READY=1" || line == "WATCHDOG=1") {
        has_started_ = true;
        expect_within(now, is_changing_ ? for_a_change : limits_.stuck_after);
    } else if (line == "RELOADING=1" || line == "STOPPING=1") {
        is_changing_ = true;
        expect_within(now, for_a_change);
    } else if (line == "WATCHDOG=trigger") {
        has_started_ = true;
        stuck_at_ = now;
    } else if (const auto more = microseconds_after("EXTEND_TIMEOUT_USEC=", line)) {
        stuck_at_ = std::max(stuck_at_, now + *more);
    } else if (const auto limit = microseconds_after("WATCHDOG_USEC=", line)) {
        limits_.stuck_after = *limit;
        if (has_started_ && !is_changing_) expect_within(now, *limit);
    }
}

void Silence::expect_within(Time now, Duration span) {
    heard_at_ = now;
    stuck_at_ = now + span;
}

}  // namespace bellwether::run
