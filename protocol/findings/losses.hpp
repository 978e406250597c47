// What the history adds to a status: a mesh that has a leader now may have lost several a moment ago.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

inline constexpr Duration loss_memory = 5min;

// A scheduled job or a lock has no leader until its next call, so that time is no outage.
[[nodiscard]] bool is_called(const Status& status, const ElectionStatus& election);

// All lists of changes begin with the newest. `unix_ms` is the time of day.

// The losses among `changes`, and those of `kept` that `changes` do not tell anew. Of very many, each election keeps
// its last ones.
[[nodiscard]] std::vector<Change> losses_to_keep(const std::vector<Change>& changes, const std::vector<Change>& kept,
                                                 std::uint64_t unix_ms);

// Sets Status::losses, and says of each election whether its work is retried or keeps failing.
void add_losses(Status& status, const std::vector<Change>& changes, std::uint64_t unix_ms);

}  // namespace bellwether::protocol
