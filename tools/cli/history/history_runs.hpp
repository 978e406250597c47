// The changes of leader of a scheduled job, told as its runs. A change says why the leadership before it ended, and for
// how long there was none. For a job, that is the end of the run before, and the normal time between two runs.
#pragma once

#include <functional>
#include <vector>

#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

// Chooses the lines of a table, of which only the last one is shown with its sentence.
using ShownLines = std::function<std::vector<Json>(std::vector<Json>)>;

// Gives each change of a job the result of the run that it began, and drops those that began none. It keeps the changes
// of other work, and all of a daemon that keeps no runs. A port tells the runs of only 16 jobs in a second, so
// with `shown` it asks only for those that these lines need.
[[nodiscard]] std::vector<Json> with_runs(const std::vector<Json>& changes, const Source& source,
                                          const ShownLines& shown = {});

[[nodiscard]] bool is_run(const Json& change);

}  // namespace bellwether::cli
