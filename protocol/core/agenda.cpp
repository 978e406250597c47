#include "protocol/core/agenda.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

namespace bellwether::protocol {

namespace {

bool is_named_before(const Election* a, const Election* b) { return a->name() < b->name(); }

void enlist(Agenda::List& list, Election& election) {
    const bool is_last = list.empty() || is_named_before(list.back(), &election);
    list.insert(is_last ? list.end() : std::ranges::lower_bound(list, &election, is_named_before), &election);
}

Agenda::List merged(const Agenda::List& some, const Agenda::List& others) {
    Agenda::List all;
    all.reserve(some.size() + others.size());
    std::ranges::merge(some, others, std::back_inserter(all), is_named_before);
    return all;
}

}  // namespace

void Agenda::review(Elections& elections) {
    const std::uint64_t edition = edition_;
    *this = {};
    edition_ = edition + 1;
    for (auto& [name, election] : elections) add(election);
}

void Agenda::add(Election& election) {
    note_shown(election);
    if (election.is_awake()) return enlist(awake_, election);
    enter_sleeper(election);
}

void Agenda::wake(Election& election) {
    if (election.is_awake()) return;
    remove_sleeper(election);
    election.wake();
    enlist(awake_, election);
}

void Agenda::wake_due(Time now) {
    while (!deadlines_.empty() && deadlines_.begin()->first <= now) wake(*deadlines_.begin()->second);
    while (!extensions_.empty() && extensions_.begin()->first.kill_at <= now)
        wake(*extensions_.begin()->second.front());
}

void Agenda::wake_light_sleepers() {
    while (!light_sleepers_.empty()) wake(*light_sleepers_.front());
}

// In the order of their names, so that the actions of a step are the same whichever elections sleep.
void Agenda::settle(const Host& host) {
    const Time lease_until = extensions_.empty() ? long_ago : host.quorum_linked_until();
    for (Election* election : merged(awake_, take_extensions(host.now, lease_until))) {
        if (election->is_awake()) {
            election->settle();
        } else {
            election->extend_in_sleep(lease_until);
            enlist(extensions_[*election->sleep().extension], *election);
        }
    }
}

Agenda::List Agenda::take_extensions(Time now, Time lease_until) {
    List due;
    std::erase_if(extensions_, [&](const auto& group) {
        const auto& [extension, shards] = group;
        const bool is_due = now >= extension.due && lease_until > extension.valid_until;
        if (is_due) due = merged(due, shards);
        return is_due;
    });
    return due;
}

void Agenda::rest([[maybe_unused]] Elections& elections) {
    for (Election* election : awake_) {
        election->rest();
        note_shown(*election);
        enter_sleeper(*election);
    }
    awake_.clear();
    assert(deadlines_.size() == elections.size());
}

void Agenda::enter_sleeper(Election& election) {
    const Sleep& sleep = election.sleep();
    deadlines_.emplace(sleep.until, &election);
    if (sleep.is_light) enlist(light_sleepers_, election);
    if (sleep.is_shown_anew) enlist(shown_anew_, election);
    if (sleep.extension) enlist(extensions_[*sleep.extension], election);
    if (election.is_leading()) ++leading_;
    if (election.follows()) ++following_;
}

void Agenda::remove_sleeper(Election& election) {
    const Sleep& sleep = election.sleep();
    deadlines_.erase({sleep.until, &election});
    if (sleep.is_light) std::erase(light_sleepers_, &election);
    if (sleep.is_shown_anew) std::erase(shown_anew_, &election);
    if (sleep.extension) {
        const auto group = extensions_.find(*sleep.extension);
        std::erase(group->second, &election);
        if (group->second.empty()) extensions_.erase(group);
    }
    if (election.is_leading()) --leading_;
    if (election.follows()) --following_;
}

void Agenda::note_shown(const Election& election) {
    auto place = std::ranges::lower_bound(shown_, election.name(), {}, &ElectionView::name);
    const bool is_new = place == shown_.end() || place->name != election.name();
    if (is_new) place = shown_.emplace(place);
    ElectionView view = election.shown();
    view.name = election.name();  // A new election has shown nothing yet.
    if (is_new || view != *place) ++edition_;
    *place = std::move(view);
}

const std::vector<ElectionView>& Agenda::shown() {
    for (const Election* election : shown_anew_) note_shown(*election);
    return shown_;
}

Term Agenda::highest_vote() const {
    Term highest{};
    for (const ElectionView& view : shown_) highest = std::max(highest, view.voted);
    for (const Election* election : awake_) highest = std::max(highest, election->voted_on_disk());
    return highest;
}

std::vector<ElectionName> Agenda::unknown_of(const std::vector<ElectionView>& list) const {
    std::vector<ElectionName> unknown;
    auto own = shown_.begin();
    for (const ElectionView& view : list) {
        if (view.stands == Stands::none && !relays_claim(view)) continue;
        while (own != shown_.end() && own->name < view.name) ++own;
        if (own == shown_.end() || own->name != view.name) unknown.push_back(view.name);
    }
    return unknown;
}

Time Agenda::next_deadline_after(Time now) const {
    if (!awake_.empty()) return long_ago;
    Time next = deadlines_.empty() ? never : deadlines_.begin()->first;
    for (const auto& [extension, shards] : extensions_) {
        next = std::min({next, extension.kill_at, extension.due > now ? extension.due : never});
    }
    return next;
}

}  // namespace bellwether::protocol
