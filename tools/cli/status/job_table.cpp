#include "tools/cli/status/job_table.hpp"

#include "protocol/base/slot.hpp"
#include "protocol/base/wording.hpp"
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

Cell result_cell(const std::string& result, std::uint64_t exit_status) {
    if (result == "succeeded") return {result, Colour::good};
    if (result == "failed") return {"failed (" + std::to_string(exit_status) + ')', Colour::bad};
    if (result == "interrupted") return {result, Colour::bad};
    if (result == "claimed") return {"start unknown", Colour::bad};
    if (result == "unknown") return {"end unknown", Colour::doubtful};
    return result;
}

std::string job_table(const std::vector<protocol::JobStatus>& jobs, std::chrono::system_clock::time_point now,
                      const Screen& screen) {
    std::vector<Row> rows{heading({"JOB", "PER", "LAST SLOT", "HOST", "RESULT", "LAST SUCCESS"})};
    for (const protocol::JobStatus& job : jobs) {
        const std::string period =
            job.period_s == 0 ? "-" : protocol::jobs::period_text(std::chrono::seconds{job.period_s});
        if (job.missed_slot != 0 && job.missed_slot >= job.slot && job.result != "running") {
            rows.push_back({job.election.str(),
                            period,
                            job.missed_slot_text,
                            "-",
                            {"missed", Colour::bad},
                            success_cell(job, now)});
        } else if (job.host.empty()) {
            rows.push_back({job.election.str(), period, "-", "-", "not run yet", success_cell(job, now)});
        } else {
            rows.push_back({job.election.str(), period, job.slot_text, job.host,
                            result_cell(job.result, job.exit_status), success_cell(job, now)});
        }
    }
    return table(rows, screen);
}

}  // namespace bellwether::cli
