// Decides from a node's status whether it leads, and whether it can be expected to lead for a while.
#pragma once

#include <string>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::cli {

struct LeaderCheck {
    bool leads{};  // It leads, and no change is expected within the given time.
    std::string why{};  // Why `leads` is false, as a sentence; "" if it is true.
};

// With a span of 0, only the present counts. This is an expectation and no promise: the host may still lose power.
[[nodiscard]] LeaderCheck check_leader(const protocol::Status& status, const protocol::ElectionName& election,
                                       protocol::Duration span);

}  // namespace bellwether::cli
