#include "protocol/jobs/summary.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

#include "protocol/base/wording.hpp"
#include "protocol/jobs/failures.hpp"
#include "protocol/jobs/poll.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr Seconds daylight_saving = std::chrono::hours{1};

// Daylight saving time moves all hosts by an hour: between two slots, or within one. Then the host that ran the job
// calls with the new offset, too.
bool disagrees(const Record& call, const Record& run, const Records& records) {
    if (call.slot.period != run.slot.period) return call.slot.collides_with(run.slot);
    const Seconds apart = std::chrono::abs(call.slot.utc_offset - run.slot.utc_offset);
    if (apart > daylight_saving) return call.slot.end() > run.slot.begin;
    if (apart == Seconds{} || !call.slot.collides_with(run.slot)) return false;
    return std::ranges::none_of(records, [&](const Record* other) {
        return other->claim.host.node == run.claim.host.node && other->slot == call.slot;
    });
}

std::string schedule_of(const Record& record, const Setup& setup) {
    const Slot& slot = record.slot;
    return "once per " + period_text(slot.period) + (slot.is_local() ? " in " + zone_text(slot.utc_offset) : "") +
           " on " + host_name(setup, record);
}

std::string disagreement_with(const Record& run, const Records& records, const Setup& setup) {
    for (const Record* call : records) {
        const bool is_other_round = call->is_run() && call->details.round != run.details.round;
        if (call->is_declaration() || is_other_round) continue;
        if (disagrees(*call, run, records)) return schedule_of(run, setup) + ", but " + schedule_of(*call, setup);
    }
    return "";
}

std::uint64_t whole(Seconds seconds) { return static_cast<std::uint64_t>(std::max(seconds, Seconds{}).count()); }

// Such a host needs no repair. Only a voter that serves workers can tell.
bool is_of_gone_worker(const Record& record, const WorkersStatus& workers) {
    return !record.worker.empty() && workers.limit > 0 && !hears_worker(workers, record.worker);
}

void add_run(JobStatus& job, const Outline& outline, const Records& records, Token leading, const Setup& setup,
             const WorkersStatus& workers) {
    const Record& run = *outline.last_run;
    job.slot = whole(run.slot.begin.time_since_epoch());
    job.slot_text = run.slot.text();
    job.host = host_name(setup, run);
    job.token = run.token;
    job.result = result_of(run, leading);
    job.exit_status = run.exit_status;
    job.is_out_of_memory = run.details.reason == killed_for_memory;
    job.was_stuck = run.details.reason == stopped_as_stuck;
    job.has_returned = run.details.reason == returned_at_stop;
    job.disagreement = disagreement_with(run, records, setup);
    for (const auto& [caller, call] : outline.last_calls) {
        if (call->details.reason == "unable" && call->slot.collides_with(run.slot) &&
            !is_of_gone_worker(*call, workers)) {
            job.obstacles.push_back("on " + host_name(setup, *call) + ": " + call->details.text);
        }
        // In the first slot, the calls of other hosts may be still to come.
        if (outline.run_before != nullptr && call->slot.end() > outline.run_before->slot.begin) {
            job.callers.push_back(caller.second == call->worker ? host_name(setup, *call) : "workers");
        }
    }
}

void add_failures(JobStatus& job, const Records& records, const Setup& setup, TimeOfDay now,
                  const WorkersStatus& workers) {
    const Records failures = failures_in_a_row(records, now);
    job.failures_in_a_row = failures.size();
    if (!failures.empty()) {
        job.failed_slot_text = failures.front()->slot.text();
        job.failed_host = host_name(setup, *failures.front());
        job.failed_result = result_of(*failures.front(), Token{});
    }
    for (const Record* run : failures) job.unfinished_in_a_row += run->stage == Stage::ended ? 0U : 1U;
    for (const Record* run : runs_of_hosts_that_stand_back(records, now)) {
        if (!is_of_gone_worker(*run, workers)) job.standing_back.push_back(host_name(setup, *run));
    }
}

}  // namespace

const char* result_of(const Record& run, Token leading) {
    if (run.stage == Stage::ended) return run.has_succeeded() ? "succeeded" : "failed";
    if (run.stage == Stage::interrupted) return "interrupted";
    if (run.token == leading) return run.has_started() ? "running" : "starting";
    return run.has_started() ? "unknown" : "claimed";
}

std::string cause_of(const Record& miss, const Records& records, const Setup& setup) {
    std::map<Caller, const Record*> last_notes;
    for (const Record* note : records) {
        const bool is_alike = (note->details.reason == "other_command") == (miss.details.reason == "other_command");
        if (note->slot != miss.slot || note->details.text.empty() || !is_alike) continue;
        const Record*& last = last_notes[caller_of(*note)];
        if (last == nullptr || (note->worker.empty() ? note->claim > last->claim : note->since > last->since))
            last = note;
    }
    std::map<std::string, std::vector<std::string>> hosts;
    for (const auto& [caller, note] : last_notes) hosts[note->details.text].push_back(host_name(setup, *note));
    constexpr std::size_t most_causes = 3;
    std::string cause;
    std::size_t told = 0;
    for (const auto& [said, names] : hosts) {
        if (++told > most_causes) break;
        cause += (cause.empty() ? "on " : "; on ") + joined(names) + ", " + said;
    }
    return cause;
}

std::optional<JobStatus> summarize(const Records& records, Token leading, const Setup& setup, TimeOfDay now,
                                   Duration overdue_after, const WorkersStatus& workers) {
    const Outline outline{records, now};
    const bool is_declared = overdue_after > Duration{};
    if (outline.to_repeat() == nullptr && !is_declared) return std::nullopt;
    JobStatus job{.election = records.front()->election,
                  .result = "none",
                  .overdue_after_s = whole(std::chrono::ceil<Seconds>(overdue_after))};
    if (const Record* miss = outline.last_miss) {
        job.missed_slot = whole(miss->slot.begin.time_since_epoch());
        job.missed_slot_text = miss->slot.text();
        job.missed_cause = cause_of(*miss, records, setup);
    }
    if (outline.last_run != nullptr) add_run(job, outline, records, leading, setup, workers);
    add_failures(job, records, setup, now, workers);
    if (outline.to_repeat() != nullptr) job.period_s = whole(outline.to_repeat()->slot.period);
    if (outline.last_success != nullptr) job.last_success = whole(outline.last_success->since.time_since_epoch());
    if (const Record* since = outline.last_success != nullptr ? outline.last_success : outline.declaration) {
        job.without_success_s = whole(now - since->since);
    }
    return job;
}

}  // namespace bellwether::protocol::jobs
