// A voter's answer to `workers`, which docs/control.md describes, and its table.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// The list of maps, sorted by name. Throws Failure if the daemon does not answer, or is none that serves workers.
[[nodiscard]] Json ask_workers(const Source& source, std::chrono::milliseconds timeout);
// The same, but an empty list in the place of a failure.
[[nodiscard]] Json workers_if_any(const std::filesystem::path& run_dir);

// A line for each worker, and one that sums them up.
[[nodiscard]] std::string worker_table(const Json& workers, const Screen& screen);

}  // namespace bellwether::cli
