// Which results of past slots the ledger keeps, and its mark of those that it has dropped.
// docs/internals/rules.md 19.12 and 19.13.
#include <algorithm>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include "protocol/jobs/ledger.hpp"

namespace bellwether::protocol::jobs {

namespace {

// The most that each job may keep, so that all fit. Frequent jobs get the room that rare ones leave.
std::size_t share_of_past(std::vector<std::size_t> counts) {
    std::ranges::sort(counts);
    std::size_t room = max_past;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const std::size_t share = std::min(room / (counts.size() - i), max_past_of_job);
        if (counts[i] > share) return share;
        room -= counts[i];
    }
    return max_past_of_job;
}

// All nodes give the mark of a job the same id, so its copies are one record.
ClaimId id_of_horizon(const ElectionName& election) { return {.host = {nobody, {fingerprint(election.view())}}}; }

}  // namespace

// The newest first. A note goes before the run of its slot does, or the slot would look missed.
Ledger::Entries Ledger::results_among(const Entries& of_one_job, TimeOfDay now) const {
    if (of_one_job.empty()) return {};
    std::set<std::pair<TimeOfDay, Seconds>> claimed;
    for (const Record* record : of(of_one_job.front()->record.election)) {
        if (record->is_run()) claimed.insert(record->slot.name());
    }
    Entries results;
    for (const Entry* entry : of_one_job) {
        const Record& record = entry->record;
        const bool is_result = record.is_run() || (record.tells_of_miss() && !claimed.contains(record.slot.name()));
        if (is_result && now < record.slot.end() + job_shown_for) results.push_back(entry);
    }
    std::ranges::sort(results, std::greater<>{},
                      [](const Entry* entry) { return std::tie(entry->record.slot.begin, entry->position); });
    return results;
}

// Of the records that no rule needs any more, keeps the newest results of each job, so that operators can list past
// runs and make up for missed slots. Returns the other records, which may be dropped (19.12).
Ledger::Entries Ledger::keep_past(const std::vector<Entries>& unneeded_of_jobs, TimeOfDay now) const {
    std::vector<Entries> results;
    std::vector<std::size_t> counts;
    results.reserve(unneeded_of_jobs.size());
    counts.reserve(unneeded_of_jobs.size());
    for (const Entries& entries : unneeded_of_jobs)
        counts.push_back(results.emplace_back(results_among(entries, now)).size());
    const std::size_t share = share_of_past(std::move(counts));
    std::set<const Entry*> kept;
    for (Entries& entries : results) {
        entries.resize(std::min(entries.size(), share));
        kept.insert_range(entries);
    }
    Entries others;
    for (const Entries& entries : unneeded_of_jobs) {
        for (const Entry* entry : entries) {
            if (!kept.contains(entry)) others.push_back(entry);
        }
    }
    return others;
}

// 19.13. A job that has no record left needs no mark: none of its slots is known.
void Ledger::forget_entries(const Entries& entries, Time now) {
    std::map<ElectionName, TimeOfDay> dropped;
    for (const Entry* entry : entries) {
        const Record& record = entry->record;
        if (record.is_run()) dropped[record.election] = std::max(dropped[record.election], record.slot.end());
        erase(*claims_.at(record.election).extract(record.claim).mapped());
    }
    std::erase_if(claims_, [](const auto& job) { return job.second.empty(); });
    for (const auto& [election, until] : dropped) {
        if (!claims_.contains(election)) continue;
        merge({.election = election,
               .claim = id_of_horizon(election),
               .slot = {.period = Seconds{1}},
               .stage = Stage::ended,
               .mark = {.kind = MarkKind::horizon, .until = std::min(until, TimeOfDay{max_unix_time})}},
              now);
    }
}

// A mark may have come before the records of its job.
void Ledger::forget_horizons(Time now) {
    for (auto& [election, marks] : marks_) {
        const auto horizon = claims_.contains(election) ? marks.end() : marks.find(id_of_horizon(election));
        if (horizon != marks.end() && now >= horizon->second->learned_at + clock_tolerance)
            erase(*marks.extract(horizon).mapped());
    }
}

TimeOfDay Ledger::dropped_until(const ElectionName& election) const {
    for (const Record* mark : marks_of(election)) {
        if (mark->mark.kind == MarkKind::horizon) return mark->mark.until;
    }
    return {};
}

}  // namespace bellwether::protocol::jobs
