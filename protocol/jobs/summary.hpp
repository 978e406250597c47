// What the status says of a scheduled job.
#pragma once

#include <optional>

#include "protocol/jobs/job_status.hpp"
#include "protocol/jobs/ledger.hpp"
#include "protocol/setup.hpp"

namespace bellwether::protocol::jobs {

// `leading` is the token of the present leader of the job's election. Nothing if the job is not declared, and no slot
// was run or missed.
[[nodiscard]] std::optional<JobStatus> summarize(const Records& records, Token leading, const Setup& setup,
                                                 TimeOfDay now, Duration overdue_after = {});

}  // namespace bellwether::protocol::jobs
