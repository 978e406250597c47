// Detects a network or disk that is too slow for the lease. A lease must be longer than a round trip plus a heartbeat,
// or it expires before it is renewed. It must also be longer than a disk write, or votes come too late.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

// Returns a sentence for each problem, with the measured times and the setting to change.
[[nodiscard]] std::vector<std::string> too_slow(const Json& status);

}  // namespace bellwether::cli
