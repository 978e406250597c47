// Adds calls of locks to a plan, as `run --lock` makes them. docs/internals/rules.md 19.17 and 19.18.
#pragma once

#include <string>

#include "tests/virtual/sim/plan.hpp"

namespace bellwether::sim {

// After its workers, and before its pauses.
void add_locks(Plan& plan);

// Such an election needs no leader when the faults have stopped, because all its calls have ended.
[[nodiscard]] bool is_drawn_lock(const protocol::ElectionName& election);

[[nodiscard]] protocol::ElectionName drawn_lock(const std::string& suffix);

// No such step may take a lock away (19.17).
[[nodiscard]] bool is_planned_step(protocol::Reason reason);

}  // namespace bellwether::sim
