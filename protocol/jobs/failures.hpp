// Runs of a job that have failed one after the other, and the hosts that let others go first because of that.
// docs/internals/rules.md 19.15.
#pragma once

#include <vector>

#include "protocol/jobs/outline.hpp"

namespace bellwether::protocol::jobs {

// The runs since the last one that succeeded, the newest first. The last run counts only if its end is known.
[[nodiscard]] Records failures_in_a_row(const Records& records, TimeOfDay now);

// The last run of each host that stands back.
[[nodiscard]] Records runs_of_hosts_that_stand_back(const Records& records, TimeOfDay now);

}  // namespace bellwether::protocol::jobs
