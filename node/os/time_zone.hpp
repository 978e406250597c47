// Finds out whether the C library knows the time zone that TZ names. If it does not, it silently uses UTC, which moves
// the slots of scheduled jobs. Many images have no zone files.
#pragma once

#include <optional>
#include <string>

namespace bellwether::node {

// Says what is missing and what to do. Nothing if TZ is not set, names a zone file or UTC, or is a rule such as JST-9.
[[nodiscard]] std::optional<std::string> missing_time_zone();

}  // namespace bellwether::node
