#include "tools/cli/status/job_table.hpp"

#include "protocol/base/slot.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/status/outcome.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

std::string success_cell(const protocol::JobStatus& job, std::chrono::system_clock::time_point now) {
    if (job.last_success == 0) return "none";
    const auto ago =
        std::chrono::floor<std::chrono::seconds>(now.time_since_epoch()) - std::chrono::seconds{job.last_success};
    return ago.count() <= 0 ? "just now" : protocol::text(ago) + " ago";
}

}  // namespace

std::string job_table(const std::vector<protocol::JobStatus>& jobs, std::chrono::system_clock::time_point now,
                      const Screen& screen) {
    std::vector<Row> rows{heading({"JOB", "PER", "LAST SLOT", "HOST", "RESULT", "LAST SUCCESS"})};
    for (const protocol::JobStatus& job : jobs) {
        const std::string period =
            job.period_s == 0 ? "-" : protocol::jobs::period_text(std::chrono::seconds{job.period_s});
        const protocol::LastRun last = last_run_of(job);
        rows.push_back(
            {job.election.str(), period, or_dash(last.slot), or_dash(last.host), last.outcome, success_cell(job, now)});
    }
    return table(rows, screen);
}

}  // namespace bellwether::cli
