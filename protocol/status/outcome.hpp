// How a run of a scheduled job has ended, for people.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/status/job_status.hpp"
#include "protocol/status/remark.hpp"

namespace bellwether::protocol {

// "succeeded", "failed (3): out of memory", "not called, nor in the next 2 slots". docs/control.md has the results.
[[nodiscard]] Remark outcome_of(const std::string& result, std::uint64_t exit_status, std::string cause = {},
                                std::uint64_t slots = 1);

// The last run of a job, or a newer slot that it has missed.
struct LastRun {
    std::string slot{};  // "" if the job has not run yet.
    std::string host{};  // "" if no host ran it.
    Remark outcome{};
};
[[nodiscard]] LastRun last_run_of(const JobStatus& job);

}  // namespace bellwether::protocol
