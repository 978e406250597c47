// A call that makes up for one past slot, and the slots that the status offers for it. docs/internals/rules.md 19.14.
#include <algorithm>
#include <functional>

#include "protocol/jobs/jobs.hpp"
#include "protocol/jobs/past.hpp"
#include "protocol/jobs/pauses.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::protocol::jobs {

namespace {

// For all voters, and for the end of a run that is on its way.
constexpr Duration listening_before_make_up = std::chrono::seconds{1};

// As its calls have named it, which may have been before the clocks changed.
Slot as_it_was_called(const Slot& slot, const Records& records) {
    const Record* named = nullptr;
    for (const Record* record : records) {
        const bool is_same = record->slot.period == slot.period && record->slot.collides_with(slot);
        if (is_same && !record->is_declaration() && (named == nullptr || record->is_run())) named = record;
    }
    return named == nullptr ? slot : named->slot;
}

}  // namespace

Past Jobs::past_of(const ElectionName& election, TimeOfDay now) const {
    return {without_paused_calls(ledger_, election), ledger_.dropped_until(election), leading(election), now,
            all_pauses(ledger_, election)};
}

// A host whose clock is ahead must not take the present slot for a past one.
TimeOfDay Jobs::time_passed_by_majority() const {
    std::vector<TimeOfDay> times;
    times.reserve(own_.voters.size());
    for (const NodeId voter : own_.voters) {
        const Exchange::Partner* partner = exchange_.find(voter, now_.steady);
        const TimeOfDay theirs = partner == nullptr ? TimeOfDay{} : partner->receipt.time_of_day;
        times.push_back(voter == self_.node ? now_.time_of_day : theirs);
    }
    std::ranges::sort(times, std::greater<>{});
    return times.at(majority_of(times.size()) - 1);
}

void Jobs::choose_round(Call& call) {
    if (!poll(call, 0).has_majority() || now_.steady < call.called_at + listening_before_make_up) return;
    const Records records = ledger_.of(call.election);
    call.slot = as_it_was_called(call.slot, records);
    call.round = last_round(records, call.slot) + 1;
}

// It is asked again with the answers to the claim, so no other run of the slot can have slipped in.
std::optional<Hindrance> Jobs::hindrance_of_make_up(const Call& call) const {
    if (auto of_voters = poll(call, 0).hindrance(setup_)) return of_voters;
    if (call.round == 0) return Hindrance{"not_leading", "the voters are asked what became of the slot"};
    Past past = past_of(call.election, time_passed_by_majority());
    std::erase_if(past.records,
                  [&](const Record* record) { return call.claim && call.claim->record.claim == record->claim; });
    return past.objection_to(call.slot, setup_);
}

void Jobs::add_make_ups(JobStatus& job, TimeOfDay now) const {
    const bool is_well = job.result == "succeeded" && job.missed_slot == 0 && !job.is_overdue();
    const auto is_older = [&](NodeId voter) { return exchange_.is_without_marks(voter); };
    if (is_well || std::ranges::any_of(own_.voters, is_older)) return;
    const Past past = past_of(job.election, now);
    const auto if_open = [&](const Slot& slot) { return past.objection_to(slot, setup_) ? "" : slot.word(); };
    const Outline outline{past.records, now};
    if (outline.last_run != nullptr) job.make_up_run = if_open(outline.last_run->slot);
    if (outline.last_miss != nullptr) job.make_up_missed = if_open(outline.last_miss->slot);
    const Record* newest = outline.to_repeat();
    if (newest == nullptr || !job.is_overdue()) return;
    const Slot& called = newest->slot;
    job.make_up_overdue =
        if_open(now < called.end() ? called : Slot::at(now - called.period, called.period, called.utc_offset));
}

}  // namespace bellwether::protocol::jobs
