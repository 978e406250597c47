// Formats news of a leader as one line, for people or for programs.
#pragma once

#include <string>
#include <string_view>

#include "client/watch.hpp"

namespace bellwether::cli {

// "14:03:22.123  default  alpha leads, token 12000, preempted  <- this host"
[[nodiscard]] std::string line_for_people(const client::News& news, std::string_view time_of_day);

// The announcement as JSON, with `received_ns` added, the CLOCK_BOOTTIME of its arrival. If the daemon is silent there
// is no announcement: then the line has no leader, and `"silent":true`. Returns "" if the frame is no msgpack map.
[[nodiscard]] std::string line_for_programs(const client::News& news);

// The local time with milliseconds, such as "14:03:22.123".
[[nodiscard]] std::string time_of_day();

}  // namespace bellwether::cli
