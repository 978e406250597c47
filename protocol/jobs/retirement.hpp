// Work that an operator has retired with `forget` is left out of the status until it runs again. Nothing is deleted.
// docs/internals/rules.md 24.9.
#pragma once

#include <optional>

#include "protocol/jobs/ledger.hpp"
#include "protocol/status/status.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol::jobs {

// Nothing if no host runs the work, waits to run it, or demands it.
[[nodiscard]] std::optional<Answer> objection_to_forgetting(const Command& command, const Status& status);

// The retirements that have not ended, of this name and of the set that it may be a shard of.
[[nodiscard]] Records open_retirements(const Ledger& ledger, const ElectionName& name);

void hide_retired(Status& status, const Ledger& ledger, TimeOfDay now);

}  // namespace bellwether::protocol::jobs
