// How a node tells by a heartbeat that its sender was told to stop (11.18, 11.21).
#pragma once

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// A host that waits for a job or a lock still counts for a majority. For an operator it is as good as gone.
[[nodiscard]] inline bool is_stopping(const Heartbeat& heartbeat) {
    return heartbeat.leaving || heartbeat.report.has_waiting_stop();
}

}  // namespace bellwether::protocol
