#include "protocol/jobs/ledger.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <ranges>
#include <tuple>
#include <utility>

#include "protocol/wire/codec.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr std::size_t most_looked_at = 4096;  // For one page, so that no request costs much.

// No voter with this time of day accepts a regular call of the slot, from any zone.
bool is_long_over(const Slot& slot, TimeOfDay now) {
    const Seconds other_zones = slot.is_local() ? 2 * max_utc_offset : Seconds{};
    return now >= slot.end() + other_zones + clock_tolerance;
}

// Fills a page with as many records as fit into one message.
class PageFiller {
public:
    // Returns false if the page is full.
    bool add(const Record& record) {
        bytes_ += most_bytes_of(record);
        if (records_.size() == records_per_page || bytes_ > max_job_records) return false;
        records_.push_back(record);
        return true;
    }
    Ledger::Page end_before(std::uint64_t position) { return {std::move(records_), position - 1, true}; }
    Ledger::Page end_as_last(std::uint64_t position) { return {std::move(records_), position, false}; }

private:
    std::vector<Record> records_;
    std::size_t bytes_ = 3;  // The head of the array.
};

}  // namespace

Ledger::Ledger(const std::vector<Record>& on_disk, Time now) {
    for (const Record& record : on_disk) merge(record, now);
    stored_ = position_;
}

void Ledger::merge(Record record, Time now) {
    // 23.6. On disk, a record would replace that of another job with the same id.
    const bool is_new_of_worker = record.claim.host.node == worker_id && find(record).record == nullptr;
    if (is_new_of_worker && !of_workers_.insert(record.claim).second) return;
    SharedEntry& entry = (record.is_mark() ? marks_ : claims_)[record.election][record.claim];
    if (entry) {
        const Record& known = entry->record;
        const bool is_later = record.stage > known.stage && record.details != Details{};
        const Details details = is_later || known.details == Details{} ? record.details : known.details;
        const std::string worker = known.worker.empty() ? record.worker : known.worker;
        const TimeOfDay began = std::max(known.began, record.began);
        const bool is_further = record.mark.kind == MarkKind::horizon && record.mark.until > known.mark.until;
        if (known.stage >= record.stage && !is_further) record = known;
        record.began = began;
        record.details = details;
        record.worker = worker;
        if (record == known) return;
        free_position(*entry);
    }
    if (record.is_open_pause()) open_pauses_.emplace(record.election, record.claim);
    if (record.is_mark() && !record.is_open_pause()) open_pauses_.erase({record.election, record.claim});
    entry = std::make_shared<const Entry>(Entry{std::move(record), now, ++position_});
    log_.emplace_hint(log_.end(), position_, entry);
    positions_[entry->record.election].insert(position_);
}

void Ledger::copy(const Record& record, Time now) {
    merge(record, now);
    if (const Found kept = find(record); kept.record != nullptr) note_if_past(*kept.record, kept.position);
}

// 19.12. The steady clock has no say, because it begins anew with each restart.
void Ledger::note_if_past(const Record& record, std::uint64_t position) {
    if (record.is_mark() || !is_long_over(record.slot, time_of_day_)) return;
    past_.insert(position);
    if (record.claim.host.node == worker_id) past_of_workers_.insert(position);
}

// 19.6. The time of day may be wrong for a while, so the steady clock must agree, as long as there is room.
bool Ledger::may_be_asked_for(const Entry& entry, Moment now) const {
    const Slot& slot = entry.record.slot;
    if (!is_long_over(slot, now.time_of_day)) return true;
    return log_.size() < max_records / 2 && now.steady < entry.learned_at + slot.period + 2 * clock_tolerance;
}

void Ledger::forget(Moment now, const Declared& declared) {
    const std::vector<ElectionName> shown = shown_jobs(now.time_of_day, declared);
    std::vector<Entries> of_shown_jobs;
    Entries of_other_jobs;
    for (const auto& [election, claims] : claims_) {
        const Records records = of(election);
        const Outline outline{records, now.time_of_day};
        const Record* last = outline.to_repeat();
        const bool is_recent = last != nullptr && now.time_of_day < last->slot.end() + job_shown_for;
        const bool has_room = std::ranges::binary_search(shown, election);
        const bool is_declared = declared.contains(election);
        // A note guards no slot, so it does not wait for the steady clock, and never outlasts the run of its slot.
        const auto is_needed = [&](const Entry& entry) {
            if (entry.record.is_declaration()) return is_declared && outline.has(entry.record);
            if (has_room && (is_recent || is_declared) && outline.has(entry.record)) return true;
            if (entry.record.is_run()) return may_be_asked_for(entry, now);
            return has_room && !is_long_over(entry.record.slot, now.time_of_day);
        };
        Entries& unneeded = has_room ? of_shown_jobs.emplace_back() : of_other_jobs;
        for (const auto& [claim, entry] : claims) {
            if (!is_needed(*entry)) unneeded.push_back(entry.get());
        }
    }
    forget_entries(keep_past(of_shown_jobs, now.time_of_day), now.steady);
    forget_entries(of_other_jobs, now.steady);
    forget_horizons(now.steady);
    forget_marks();
    time_of_day_ = now.time_of_day;
    past_.clear();
    past_of_workers_.clear();
    for (const auto& [place, entry] : log_) note_if_past(entry->record, place);
}

// 24.8. A pause that has ended stays, because a node that was down may still bring its open copy.
void Ledger::forget_marks() {
    Entries closed;
    for (const auto& [election, marks] : marks_) {
        for (const auto& [id, entry] : marks) {
            const Record& mark = entry->record;
            if (!mark.is_open_pause() && mark.mark.kind != MarkKind::horizon) closed.push_back(entry.get());
        }
    }
    std::ranges::sort(closed, std::greater<>{},
                      [](const Entry* entry) { return std::tie(entry->record.since, entry->position); });
    for (std::size_t i = max_closed_marks; i < closed.size(); ++i) {
        const Record& mark = closed[i]->record;
        erase(*marks_.at(mark.election).extract(mark.claim).mapped());
    }
    std::erase_if(marks_, [](const auto& name) { return name.second.empty(); });
}

void Ledger::drop(const ElectionName& election) {
    for (ByJob* table : {&claims_, &marks_}) {
        const auto job = table->extract(election);
        if (job.empty()) continue;
        for (const auto& [claim, entry] : job.mapped()) erase(*entry);
    }
    std::erase_if(open_pauses_, [&](const auto& pause) { return pause.first == election; });
}

bool Ledger::drop_open_pauses(const ElectionName& election) {
    const auto dropped = std::erase_if(open_pauses_, [&](const auto& pause) {
        if (pause.first != election) return false;
        erase(*marks_.at(election).extract(pause.second).mapped());
        return true;
    });
    return dropped > 0;
}

// The caller has taken the entry out of `claims_` or `marks_`, and still holds it.
void Ledger::erase(const Entry& entry) {
    forgotten_.push_back(entry.record);
    of_workers_.erase(entry.record.claim);
    free_position(entry);
}

void Ledger::free_position(const Entry& entry) {
    const auto job = positions_.find(entry.record.election);
    job->second.erase(entry.position);
    if (job->second.empty()) positions_.erase(job);
    past_.erase(entry.position);
    past_of_workers_.erase(entry.position);
    log_.erase(entry.position);
}

Ledger::Found Ledger::find(const Record& copy) const {
    const auto job = claims_.find(copy.election);
    if (job == claims_.end()) return {};
    const auto claim = job->second.find(copy.claim);
    return claim == job->second.end() ? Found{} : Found{&claim->second->record, claim->second->position};
}

std::vector<ElectionName> Ledger::shown_jobs(TimeOfDay now, const Declared& declared) const {
    using Weight = std::tuple<bool, bool, TimeOfDay>;
    std::vector<std::pair<Weight, const ElectionName*>> jobs;
    jobs.reserve(claims_.size());
    const bool is_crowded = claims_.size() > max_shown_jobs;
    for (const auto& [election, claims] : claims_) {
        Weight weight{};
        if (is_crowded) {
            const Outline outline{of(election), now};
            const Record* last = outline.to_repeat();
            weight = {declared.contains(election), outline.has_fault(), last == nullptr ? now : last->since};
        }
        jobs.emplace_back(weight, &election);
    }
    if (is_crowded) {
        std::ranges::nth_element(jobs, jobs.begin() + max_shown_jobs, std::greater<>{});
        jobs.resize(max_shown_jobs);
    }
    std::vector<ElectionName> names;
    names.reserve(jobs.size());
    for (const auto& [weight, election] : jobs) names.push_back(*election);
    std::ranges::sort(names);
    return names;
}

std::set<ElectionName> Ledger::jobs() const { return claims_ | std::views::keys | std::ranges::to<std::set>(); }

Records Ledger::of(const ElectionName& election) const { return records_in(claims_, election); }

std::vector<ElectionName> Ledger::marked_names() const {
    return marks_ | std::views::keys | std::ranges::to<std::vector>();
}

Records Ledger::marks_of(const ElectionName& election) const { return records_in(marks_, election); }

std::vector<ElectionName> Ledger::paused_names() const {
    std::vector<ElectionName> names;
    for (const auto& [name, id] : open_pauses_) {
        if (names.empty() || names.back() != name) names.push_back(name);
    }
    return names;
}

Records Ledger::records_in(const ByJob& table, const ElectionName& election) {
    Records records;
    if (const auto job = table.find(election); job != table.end()) {
        records.reserve(job->second.size());
        for (const auto& [claim, entry] : job->second) records.push_back(&entry->record);
    }
    return records;
}

Ledger::Page Ledger::after(std::uint64_t known, const Filter& is_wanted) const {
    PageFiller page;
    std::size_t looked_at = 0;
    for (auto next = log_.upper_bound(known); next != log_.end(); ++next) {
        const auto& [place, entry] = *next;
        if (++looked_at > most_looked_at) return page.end_before(place);
        if (is_wanted && !is_wanted(entry->record)) continue;
        if (!page.add(entry->record)) return page.end_before(place);
    }
    return page.end_as_last(position_);
}

// Merges the changes of the jobs by their positions, because one number must say how far the page goes for all.
Ledger::Page Ledger::news_of(const std::map<ElectionName, std::uint64_t>& known) const {
    std::map<std::uint64_t, const std::set<std::uint64_t>*> next_of_jobs;
    const auto go_on = [&](const std::set<std::uint64_t>& of_job, std::uint64_t read) {
        if (const auto next = of_job.upper_bound(read); next != of_job.end()) next_of_jobs.emplace(*next, &of_job);
    };
    for (const auto& [election, read] : known) {
        if (const auto job = positions_.find(election); job != positions_.end()) go_on(job->second, read);
    }
    PageFiller page;
    while (!next_of_jobs.empty()) {
        const auto next = next_of_jobs.extract(next_of_jobs.begin());
        const Record& record = log_.at(next.key())->record;
        if (!page.add(record)) return page.end_before(next.key());
        go_on(*next.mapped(), next.key());
    }
    return page.end_as_last(position_);
}

std::optional<Write> Ledger::begin_write() {
    if (writing_ || (is_stored(position_) && forgotten_.empty())) return std::nullopt;
    Page page = after(stored_);
    writing_ = page.upto;
    // 19.13. No run leaves the disk before its mark is there. A record that has come back since stays.
    if (page.has_more) return Write{.changed = std::move(page.records)};
    std::erase_if(forgotten_, [&](const Record& gone) {
        const ByJob& table = gone.is_mark() ? marks_ : claims_;
        const auto job = table.find(gone.election);
        return job != table.end() && job->second.contains(gone.claim);
    });
    return Write{.forgotten = std::exchange(forgotten_, {}), .changed = std::move(page.records)};
}

void Ledger::end_write() {
    assert(writing_);
    stored_ = *std::exchange(writing_, std::nullopt);
}

}  // namespace bellwether::protocol::jobs
