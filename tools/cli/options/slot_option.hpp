// The TIME of `run --slot`.
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace bellwether::cli {

struct SlotTime {
    std::chrono::sys_seconds time{};
    std::optional<std::chrono::seconds> utc_offset{};  // Nothing: that of this process at that time.
    bool is_date{};  // It has no time of day.
};

// "2026-03-29", "2026-03-29 14:00", "2026-03-29T14:00:00+02:00", as `status` writes a slot, or seconds since 1970.
// Without a zone it is local time. Nothing if the text is none of these, or the calendar has no such time.
[[nodiscard]] std::optional<SlotTime> slot_time_in(const std::string& text);

}  // namespace bellwether::cli
