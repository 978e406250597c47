#include "protocol/jobs/summary.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

#include "protocol/jobs/poll.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr Seconds daylight_saving = std::chrono::hours{1};

const char* result_of(const Record& run, Token leading) {
    if (run.stage == Stage::ended) return run.has_succeeded() ? "succeeded" : "failed";
    if (run.stage == Stage::interrupted) return "interrupted";
    if (run.token == leading) return run.has_started() ? "running" : "starting";
    return run.has_started() ? "unknown" : "claimed";
}

// Daylight saving time moves all hosts by an hour: between two slots, or within one. Then the host that ran the job
// calls with the new offset, too.
bool disagrees(const Record& call, const Record& run, const Records& records) {
    if (call.slot.period != run.slot.period) return call.slot.collides_with(run.slot);
    const Seconds apart = std::chrono::abs(call.slot.utc_offset - run.slot.utc_offset);
    if (apart > daylight_saving) return call.slot.end() > run.slot.begin;
    if (apart == Seconds{} || !call.slot.collides_with(run.slot)) return false;
    return std::none_of(records.begin(), records.end(), [&](const Record* other) {
        return other->claim.host.node == run.claim.host.node && other->slot == call.slot;
    });
}

std::string schedule_of(const Record& record, const Setup& setup) {
    const Slot& slot = record.slot;
    return "once per " + period_text(slot.period) + (slot.is_local() ? " in " + zone_text(slot.utc_offset) : "") +
           " on " + host_name(setup, record.claim.host.node);
}

std::string disagreement_with(const Record& run, const Records& records, const Setup& setup) {
    for (const Record* call : records) {
        if (disagrees(*call, run, records)) return schedule_of(run, setup) + ", but " + schedule_of(*call, setup);
    }
    return "";
}

std::uint64_t whole(Seconds seconds) { return static_cast<std::uint64_t>(std::max(seconds, Seconds{}).count()); }

}  // namespace

std::optional<JobStatus> summarize(const Records& records, Token leading, const Setup& setup, TimeOfDay now) {
    const Record* run = last_run(records, now);
    if (run == nullptr) return std::nullopt;
    const Record* success = last_success(records, now);
    return JobStatus{.election = run->election,
                     .period_s = whole(run->slot.period),
                     .slot = whole(run->slot.begin.time_since_epoch()),
                     .slot_text = run->slot.text(),
                     .host = host_name(setup, run->claim.host.node),
                     .token = run->token,
                     .result = result_of(*run, leading),
                     .exit_status = run->exit_status,
                     .last_success = success == nullptr ? 0 : whole(success->since.time_since_epoch()),
                     .disagreement = disagreement_with(*run, records, setup)};
}

}  // namespace bellwether::protocol::jobs
