#include "protocol/jobs/past.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace bellwether::protocol::jobs {

namespace {

Hindrance final_refusal(const char* reason, std::string text) { return {reason, std::move(text), true}; }

std::optional<Hindrance> objection_by_runs(const Records& runs, const Slot& slot, Token leading, const Setup& setup,
                                           Doubt doubt) {
    const auto of_run = [&](const Record& run, const std::string& what) {
        return "the job of the slot of " + run.slot.text() + what + host_name(setup, run);
    };
    for (const Record* run : runs) {
        if (run->has_succeeded()) return final_refusal("succeeded", of_run(*run, " has succeeded on "));
    }
    for (const Record* run : runs) {
        if (run->stage < Stage::interrupted && run->token == leading)
            return final_refusal("running", of_run(*run, " still runs on "));
    }
    for (const Record* run : runs) {
        if (run->slot.period != slot.period)
            return final_refusal("overlap",
                                 of_run(*run, " has run as once per " + period_text(run->slot.period) + " on "));
        if (run->stage == Stage::ended || doubt == Doubt::accepts) continue;
        // An interrupted run may have finished its work within its grace.
        const char* how = run->stage == Stage::interrupted ? "it was interrupted on " : "no end of it is known from ";
        return final_refusal("not_known", of_run(*run, std::string{" may have succeeded: "} + how) +
                                              "; to run it all the same, add --again");
    }
    return std::nullopt;
}

// In another time zone, the slot would have the name of another span of time.
bool is_of_same_schedule(const Slot& one, const Slot& other) {
    return one.period == other.period && std::chrono::abs(one.utc_offset - other.utc_offset) <= std::chrono::hours{1};
}

}  // namespace

// 19.13. Before a stored run that has no beginning, other runs may have been dropped without a mark.
TimeOfDay Past::known_since() const {
    TimeOfDay oldest{max_unix_time};
    TimeOfDay without_beginning{};
    for (const Record* record : records) {
        if (!record->is_declaration()) oldest = std::min(oldest, record->slot.begin);
        if (record->is_run() && record->began == TimeOfDay{})
            without_beginning = std::max(without_beginning, record->slot.begin);
    }
    return std::max({oldest, without_beginning, dropped_until});
}

bool Past::is_overdue_in(const Slot& slot) const {
    const Record* success = Outline{records, now}.last_success;
    return overdue_after > Duration{} && success != nullptr && now - success->since >= overdue_after &&
           success->slot.name() == std::pair{slot.name().first - slot.period, slot.period};
}

// Why a call may not make up for this past slot. The records must show that the slot has not succeeded, or the job
// could do its work twice. Only with `--again` may the result of a run be unknown (19.14).
std::optional<Hindrance> Past::objection_to(const Slot& slot, const Setup& setup, Doubt doubt) const {
    const Record* newest = Outline{records, now}.to_repeat();
    if (newest == nullptr) return final_refusal("not_known", "no run of this job is on record: check its name");
    Records calls = records;
    std::erase_if(calls, [&](const Record* call) { return call->is_declaration() || !call->slot.collides_with(slot); });
    const bool was_called = std::ranges::contains(calls, slot, &Record::slot);
    // A run of another length may have kept this slot from running, and may have done its work.
    const bool ignores_other_lengths = was_called && doubt == Doubt::accepts;
    std::erase_if(calls, [&](const Record* call) {
        return !call->is_run() || (ignores_other_lengths && call->slot.period != slot.period);
    });
    if (auto objection = objection_by_runs(calls, slot, leading, setup, doubt)) return objection;

    if (!was_called && !is_of_same_schedule(slot, newest->slot)) {
        return final_refusal("overlap",
                             "the job is called once per " + period_text(newest->slot.period) +
                                 (newest->slot.is_local() ? " in " + zone_text(newest->slot.utc_offset) : "") +
                                 ": name its slot in the same way");
    }
    if (now < (was_called || is_overdue_in(slot) ? slot.begin : slot.end())) {
        return final_refusal("not_past",
                             "the slot of " + slot.text() + " is not over, and is left to its regular call");
    }
    const TimeOfDay since = was_called ? known_since() : std::max(known_since(), now - job_shown_for);
    if (slot.begin >= since) return std::nullopt;
    return final_refusal("not_known", "the job of the slot of " + slot.text() +
                                          " may have succeeded: all runs are on record only since " +
                                          time_text(since, slot.utc_offset));
}

}  // namespace bellwether::protocol::jobs
