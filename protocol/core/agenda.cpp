#include "protocol/core/agenda.hpp"

#include <algorithm>

namespace bellwether::protocol {

void Agenda::review(Elections& elections) {
    awake_.clear();
    earliest_ = never;
    due_at_earliest_ = leading_ = following_ = 0;
    for (auto& [name, election] : elections) add(election);
}

void Agenda::add(Election& election) {
    if (!election.is_awake()) return count_sleeper(election);
    const auto by_name = [](const Election* a, const Election* b) { return a->name() < b->name(); };
    const bool is_last = awake_.empty() || by_name(awake_.back(), &election);
    awake_.insert(is_last ? awake_.end() : std::ranges::lower_bound(awake_, &election, by_name), &election);
}

void Agenda::wake(Election& election) {
    if (election.is_awake()) return;
    if (election.next_deadline() == earliest_) --due_at_earliest_;
    if (election.is_leading()) --leading_;
    if (election.follows()) --following_;
    election.wake();
    add(election);
}

void Agenda::rest(Elections& elections) {
    for (Election* election : awake_) {
        election->rest();
        count_sleeper(*election);
    }
    awake_.clear();
    if (due_at_earliest_ == 0) review(elections);
}

void Agenda::count_sleeper(const Election& election) {
    if (election.next_deadline() < earliest_) {
        earliest_ = election.next_deadline();
        due_at_earliest_ = 0;
    }
    if (election.next_deadline() == earliest_) ++due_at_earliest_;
    if (election.is_leading()) ++leading_;
    if (election.follows()) ++following_;
}

}  // namespace bellwether::protocol
