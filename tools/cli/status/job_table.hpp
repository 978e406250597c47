// The scheduled jobs in `bellwether status`.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "protocol/status/job_status.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

[[nodiscard]] std::string job_table(const std::vector<protocol::JobStatus>& jobs,
                                    std::chrono::system_clock::time_point now, const Screen& screen);

}  // namespace bellwether::cli
