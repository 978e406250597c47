// What the status says of a scheduled job.
#pragma once

#include <optional>
#include <string>

#include "protocol/jobs/ledger.hpp"
#include "protocol/status/job_status.hpp"
#include "protocol/status/status.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::protocol::jobs {

// A word of docs/control.md.
[[nodiscard]] const char* result_of(const Record& run, Token leading);
// "on a and b, no majority; on c, ..."
[[nodiscard]] std::string cause_of(const Record& miss, const Records& records, const Setup& setup);

// `leading` is the token of the present leader of the job's election. Nothing if the job is not declared, and no slot
// was run or missed.
[[nodiscard]] std::optional<JobStatus> summarize(const Records& records, Token leading, const Setup& setup,
                                                 TimeOfDay now, Duration overdue_after = {},
                                                 const WorkersStatus& workers = {});

}  // namespace bellwether::protocol::jobs
