// What the history adds to a status: a mesh that has a leader now may have lost several a moment ago.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/status.hpp"

namespace bellwether::protocol {

inline constexpr Duration loss_memory = 5min;

[[nodiscard]] bool is_recent_loss(const Change& change, std::uint64_t unix_ms);

// `changes` begin with the newest. `unix_ms` is the time of day.
[[nodiscard]] std::vector<Loss> recent_losses(const std::vector<Change>& changes, std::uint64_t unix_ms);

}  // namespace bellwether::protocol
