// How a node tells by a heartbeat that its sender was told to stop, and lets running work end first (11.18).
#pragma once

#include <algorithm>

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// Such a host says `draining`, so that it counts for a majority. For an operator it is as good as gone.
[[nodiscard]] inline bool waits_to_stop(const Heartbeat& heartbeat) {
    return std::ranges::count(heartbeat.report.troubles, "stop_waits", &Trouble::code) > 0;
}

}  // namespace bellwether::protocol
