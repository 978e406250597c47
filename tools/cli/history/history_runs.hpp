// The changes of leader of a scheduled job, told as its runs. A change says why the leadership before it ended, and for
// how long there was none. For a job, that is the end of the run before, and the normal time between two runs.
#pragma once

#include <vector>

#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

// Gives each change of a job the result of the run that it began, and drops those that began none. It keeps the changes
// of other work, and all of a daemon that keeps no runs.
[[nodiscard]] std::vector<Json> with_runs(const std::vector<Json>& changes, const Source& source);

[[nodiscard]] bool is_run(const Json& change);

}  // namespace bellwether::cli
