// When an election wakes. It goes by what it knows, by what the host shares, and by the time. After a step it has
// nothing more to do until one of the three changes, and sleeps; election/sleep.cpp says what it asks for then.
//
// Waking is never wrong, so in doubt all wake. The simulator checks the rest: a seed goes the same way if none sleeps.
#include <algorithm>
#include <utility>

#include "protocol/core/node.hpp"
#include "protocol/host/identity.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

constexpr Duration shortest_stall = shortest_silence / 4;

// 2.9. A node that has not run could not hear the others, so that time is no silence of theirs.
void excuse_stall(Host& host, Time now, Duration late) {
    if (late == Duration{}) return;
    if (host.is_freeze(late)) host.woke_at = now;
    host.liveness.excuse_silence(host.now, late);
    if (host.reception != nullptr) host.reception->excuse_silence(late);
}

// Nothing changes by it that any other election goes by. (A vote lengthens a promise, which only moves deadlines.)
bool is_for_one_election(const Event& event) {
    // The closed connection of a worker only moves the moment at which that worker is silent.
    if (const auto* down = std::get_if<LinkDown>(&event)) return down->life != Incarnation{};
    return std::holds_alternative<Received>(event) || std::holds_alternative<Hidden>(event) ||
           std::holds_alternative<Listened>(event) || std::holds_alternative<SessionEvent>(event) ||
           std::holds_alternative<Deadline>(event);
}

// Calls `differs` with the name of each election that is not the same in both lists, which are sorted by name.
void compare_lists(const std::vector<ElectionView>& before, const std::vector<ElectionView>& now, const auto& differs) {
    auto old = before.begin();
    for (const ElectionView& view : now) {
        if (old != before.end() && *old == view) {
            ++old;
            continue;
        }
        for (; old != before.end() && old->name <= view.name; ++old) differs(old->name);
        differs(view.name);
    }
    for (; old != before.end(); ++old) differs(old->name);
}

}  // namespace

// A word on one election wakes that one: the node has no other way to an election that it wants to change.
Election* Node::find(const ElectionName& name) {
    const auto place = elections_.find(name);
    if (place == elections_.end()) return nullptr;
    wake(place->second);
    return &place->second;
}

// For how long the next step is overdue; 0 if that is too short for a stall.
Duration Node::stall_until(Time now) const {
    if (now < host_.now + shortest_stall) return {};
    // The deadlines of the elections are left out, because no rule may depend on which of them sleep.
    const Time due = std::max(host_.now, std::min(shared_deadline(), speaks() ? next_publish() : never));
    return due <= now - shortest_stall ? now - due : Duration{};
}

// At the beginning of a step.
void Node::wake(Time now, const Event& event) {
    excuse_stall(host_, now, stall_until(now));
    // Unless it has a new floor or list, a write matters only to the elections that wait for one.
    const bool is_write_of_votes =
        std::holds_alternative<Stored>(event) && floor_write_ == 0 && new_state_write_ == 0 && !coming_list_;
    const bool all =
        !(is_for_one_election(event) || is_write_of_votes) || now >= shared_deadline() || host_.has_stood_still(now);
    if (std::exchange(is_count_new_, false) || all) return wake_all();
    agenda_.wake_due(now);
    if (!is_write_of_votes) return;
    agenda_.wake_light_sleepers();
    for (const ElectionView& view : agenda_.shown()) {
        if (view.pending) (void)find(view.name);
    }
}

// Before the host takes this heartbeat: an election that wakes catches up with the one before it. If the peer is as
// before, then so are all elections of which it says the same, and they sleep on.
void Node::wake_before(const Heartbeat& heartbeat, bool is_believed, bool repeats_list) {
    const Peer& peer = *host_.liveness.find(heartbeat.sender);
    const Ack* ack = ack_for(host_.self, heartbeat);
    // An echo that is older than a lease is worth nothing. A host that has fallen behind gets many of them.
    const bool is_late = ack != nullptr && at_ns(ack->heard.value) + host_.liveness.worth(heartbeat.lease) <= host_.now;
    // A voter binds to a claim even without a link, and its elections do not sleep lightly for that.
    const bool stays_unlinked = !host_.is_voter && (ack == nullptr || is_late);
    const bool link_stays =
        host_.is_linked(heartbeat.sender) ? ack != nullptr && ack->heard >= peer.echoed : stays_unlinked;
    const bool is_as_before = is_believed && host_.liveness.is_as_before(host_.now, heartbeat) && link_stays;
    if (!is_as_before) return wake_all();
    agenda_.wake_light_sleepers();
    if (repeats_list) return;
    compare_lists(peer.last.elections, heartbeat.elections, [&](const ElectionName& name) { (void)find(name); });
}

// After the host has taken it. While the node does not vote, or its voters are to change, any echo may matter.
void Node::wake_after_heartbeat() {
    const bool is_in_motion = host_.wanted_voters != host_.listed_voters() || (host_.is_voter && !host_.votes());
    if (std::exchange(is_count_new_, false) || is_in_motion) wake_all();
}

void Node::wake_all() {
    for (auto& [name, election] : elections_) wake(election);
}

// The next moment that matters to all elections.
Time Node::shared_deadline() const {
    Time next = std::min(host_.liveness.next_deadline(host_.now), host_.shard_counts.next_deadline(host_.now));
    if (host_.stores()) next = std::min(next, host_.recovery.next_deadline(host_.now));
    if (host_.stands_aside()) next = std::min(next, next_look_at_other_mesh(host_));
    if (host_.draining()) next = std::min(next, host_.drained_until);
    return std::min(next, host_.stop.next_deadline(host_.now));
}

}  // namespace bellwether::protocol
