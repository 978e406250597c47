// The last run of a scheduled job, on any host, as a part of the status.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/types.hpp"

namespace bellwether::protocol {

// Times are seconds since 1970.
struct JobStatus {
    ElectionName election{};
    std::uint64_t period_s{};
    std::uint64_t slot{};
    std::string slot_text{};  // In the time zone of the call.
    std::string host{};
    Token token{};
    std::string result{};  // A word of docs/control.md.
    std::uint64_t exit_status{};
    std::uint64_t last_success{};  // 0: none is known.
    std::string disagreement{};  // Other durations or time zones with which it is called; "" if there are none.
};

}  // namespace bellwether::protocol
