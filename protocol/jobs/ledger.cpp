#include "protocol/jobs/ledger.hpp"

#include <cassert>
#include <tuple>
#include <utility>

namespace bellwether::protocol::jobs {

namespace {

// A slot in the future stems from wrong clocks, and must not hide the runs that follow their correction.
template <class Predicate>
const Record* newest_record(const Records& records, TimeOfDay now, const Predicate& counts) {
    const auto order = [now](const Record& record) {
        return std::tuple{record.slot.begin <= now + clock_tolerance, record.slot.begin, record.stage};
    };
    const Record* newest = nullptr;
    for (const Record* record : records) {
        if (counts(*record) && (newest == nullptr || order(*record) > order(*newest))) newest = record;
    }
    return newest;
}

}  // namespace

const Record* last_run(const Records& records, TimeOfDay now) {
    return newest_record(records, now, [](const Record& record) { return record.stage != Stage::withdrawn; });
}

const Record* last_success(const Records& records, TimeOfDay now) {
    return newest_record(records, now, [](const Record& record) { return record.has_succeeded(); });
}

Ledger::Ledger(const std::vector<Record>& on_disk, Time now) {
    for (const Record& record : on_disk) merge(record, now);
    stored_ = position_;
}

void Ledger::merge(const Record& record, Time now) {
    std::uint64_t& place = positions_[record.election][record.claim];
    if (place != 0 && log_.at(place).record.stage >= record.stage) return;
    log_.erase(place);
    place = ++position_;
    log_.emplace(place, Entry{record, now});
}

// 19.6. The time of day may be wrong for a while, so the steady clock must agree, as long as there is room.
bool Ledger::may_be_asked_for(const Entry& entry, Moment now) const {
    const Slot& slot = entry.record.slot;
    const Seconds other_zones = slot.is_local() ? 2 * max_utc_offset : Seconds{};
    if (now.time_of_day < slot.end() + other_zones + clock_tolerance) return true;
    return size() < max_records / 2 && now.steady < entry.learned_at + slot.period + 2 * clock_tolerance;
}

void Ledger::forget(Moment now) {
    for (auto& [election, claims] : positions_) {
        const Records records = of(election);
        const Record* last = last_run(records, now.time_of_day);
        const Record* success = last_success(records, now.time_of_day);
        const bool is_shown = last != nullptr && now.time_of_day < last->slot.end() + job_shown_for;
        std::erase_if(claims, [&](const auto& claim) {
            const Entry& entry = log_.at(claim.second);
            if (is_shown && (&entry.record == last || &entry.record == success)) return false;
            if (may_be_asked_for(entry, now)) return false;
            forgotten_.push_back(entry.record);
            log_.erase(claim.second);
            return true;
        });
    }
    std::erase_if(positions_, [](const auto& job) { return job.second.empty(); });
}

std::vector<ElectionName> Ledger::elections() const {
    std::vector<ElectionName> names;
    names.reserve(positions_.size());
    for (const auto& [election, claims] : positions_) names.push_back(election);
    return names;
}

Records Ledger::of(const ElectionName& election) const {
    Records records;
    if (const auto job = positions_.find(election); job != positions_.end()) {
        for (const auto& [claim, place] : job->second) records.push_back(&log_.at(place).record);
    }
    return records;
}

Ledger::Page Ledger::after(std::uint64_t known) const {
    Page page;
    auto next = log_.upper_bound(known);
    for (; next != log_.end() && page.records.size() < records_per_page; ++next) {
        page.records.push_back(next->second.record);
    }
    page.has_more = next != log_.end();
    page.upto = page.has_more ? next->first - 1 : position_;
    return page;
}

std::optional<Write> Ledger::begin_write() {
    if (writing_ || (is_stored(position_) && forgotten_.empty())) return std::nullopt;
    Page page = after(stored_);
    writing_ = page.upto;
    return Write{.forgotten = std::exchange(forgotten_, {}), .changed = std::move(page.records)};
}

void Ledger::end_write() {
    assert(writing_);
    stored_ = *std::exchange(writing_, std::nullopt);
}

}  // namespace bellwether::protocol::jobs
