// A daemon's answer to `runs`, as its JSON: docs/control.md lists the fields.
#pragma once

#include <chrono>

#include "protocol/base/types.hpp"
#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

// Throws Failure if the daemon does not answer with a list.
[[nodiscard]] Json ask_runs(const Source& source, const protocol::ElectionName& job, std::chrono::milliseconds timeout);

// "succeeded", "failed (3): out of memory", "not called, nor in the next 2 slots"
[[nodiscard]] Cell outcome_of_run(const Json& run);

}  // namespace bellwether::cli
