#include "protocol/status/outcome.hpp"

#include <algorithm>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

Remark end_of_run(const std::string& result, std::uint64_t exit_status) {
    if (result == "succeeded") return {result, Tone::good};
    if (result == "failed") return {"failed (" + std::to_string(exit_status) + ')', Tone::bad};
    if (result == "interrupted") return {result, Tone::bad};
    if (result == "claimed") return {"start unknown", Tone::bad};
    if (result == "unknown") return {"end unknown", Tone::risk};
    return {result};
}

}  // namespace

Remark outcome_of(const std::string& result, std::uint64_t exit_status, std::string cause, std::uint64_t slots) {
    const std::string next = " in the next " + amount(slots - 1, "slot");
    if (result == "not_called") return {slots == 1 ? "not called" : "not called, nor" + next};
    if (result == "paused") return {slots == 1 ? "paused" : "paused, also" + next};
    if (result == "missed") return {"missed: " + cause, Tone::bad};
    Remark outcome = end_of_run(result, exit_status);
    std::ranges::replace(cause, '_', ' ');
    if (!cause.empty()) outcome.text += ": " + cause;
    return outcome;
}

LastRun last_run_of(const JobStatus& job) {
    if (job.missed_slot != 0 && job.missed_slot >= job.slot && job.result != "running")
        return {.slot = job.missed_slot_text, .outcome = {"missed", Tone::bad}};
    if (job.host.empty()) return {.outcome = {"not run yet"}};
    return {.slot = job.slot_text, .host = job.host, .outcome = end_of_run(job.result, job.exit_status)};
}

}  // namespace bellwether::protocol
