// How an election goes to sleep after a step, and how it catches up when it wakes. Steps skip a sleeping election, so a
// thousand quiet elections cost little. core/node_sleep.cpp does the waking.
//
// An election sleeps through each heartbeat in which a peer repeats what it last said about that election. Such a
// heartbeat only advances three values: when the peer was last heard, the last event, and the end of the lease. So
// on waking, the election reads only the last heartbeat of each peer.
//
// A peer is linked for as long as its acknowledgement of this node's heartbeats lasts. Numbers in brackets are rules of
// docs/internals/protocol.md and rules.md.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"
#include "protocol/election/worker_advice.hpp"

namespace bellwether::protocol {

void Election::rest() {
    is_awake_ = false;
    sleep_.is_lease_shared = is_supported_by_all_links();
    sleep_.extension = shared_extension();
    sleep_.is_light = !is_steady();
    sleep_.is_shown_anew = is_shown_anew();
    sleep_.until = deadline();
}

void Election::wake() {
    is_awake_ = true;
    sleep_ = {};
    catch_up();
}

void Election::catch_up() {
    last_event_ = last_event();
    for (const auto& [id, node] : others_.all()) {
        if (const Peer* peer = slept_through(id, node))
            (void)hear_again(peer->last, node.view, ack_for(host_.self, peer->last));
    }
}

// The peer `id`, if its last heartbeat came while this election slept and is still unread; else null.
const Peer* Election::slept_through(NodeId id, const OtherNode& node) const {
    const Peer* peer = host_.liveness.find(id);
    const bool is_behind = peer != nullptr && peer->last.incarnation == node.incarnation && node.sent < peer->last.sent;
    return is_behind && peer->is_last_believed() ? peer : nullptr;
}

bool Election::hear_again(const Heartbeat& news, const ElectionView& view, const Ack* ack) {
    if (!others_.hear_again(news, view)) return false;
    count_support(news, view, ack);
    return true;
}

Time Election::last_event() const {
    // This voter supports a worker (a host that leads without a vote). The worker's heartbeats do not wake the
    // election, which must not look idle because of that.
    if (is_bound_to(worker_id) && host_.means_workers(worker_id)) return host_.now;
    Time last = last_event_;
    for (const auto& [id, node] : others_.all()) {
        const bool is_idle = node.view.stands == Stands::none && !relays_claim(node.view);
        const Peer* peer = is_idle ? nullptr : slept_through(id, node);
        if (peer != nullptr) last = std::max(last, peer->received_at);
    }
    return last;
}

// Whether this leader's lease ends exactly when its links to a majority do. Then the election can sleep, and need not
// count each acknowledgement. Lease and links count the same acknowledgements, so that is the case if each linked peer
// supports this leader, and no promise of another peer still runs. It stays so until a peer says something new, or a
// link comes or goes (9.2, 20.3).
bool Election::is_supported_by_all_links() const {
    const auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr || lease_until() != host_.quorum_linked_until()) return false;
    return std::ranges::all_of(host_.liveness.peers(), [&](const auto& entry) {
        const auto& [id, peer] = entry;
        const Time promised = leader->lease.promised_by(id);
        if (!host_.is_linked(id)) return promised <= host_.now;
        const OtherNode* node = others_.find(id);
        return node != nullptr && node->view.supports == host_.self && promised == host_.liveness.link_until(peer);
    });
}

// The times by which the node can extend the deadline of the leading process without waking this election. That is done
// only for a shard (one part of split work) whose process simply goes on working; else the result is
// empty (17.3, 20.3).
std::optional<Extension> Election::shared_extension() const {
    const Holder* holder = sessions_.holder();
    if (!sleep_.is_lease_shared || holder == nullptr || holder->session.shards == 0) return std::nullopt;
    const auto* leader = std::get_if<Leader>(&role_);
    if (!may_be_extended(*holder, leader, host_.now) || holder->killed) return std::nullopt;
    return Extension{.kill_at = std::min(holder->valid_until - host_.kill_margin(), early_stop(*holder, leader, host_)),
                     .valid_until = holder->valid_until,
                     .due = next_extension(*holder, host_)};
}

void Election::extend_in_sleep(Time until) {
    holding().extend(until);
    sleep_.extension = shared_extension();
}

// Whether a heartbeat that repeats a peer's last one would change nothing, so that the election can sleep through it.
// No campaign or hand-over may be under way. A follower must support the node that leads, or be free while no node
// campaigns or leads. A leader's lease must end with its links, and no process or better node may wait for the leader.
bool Election::is_steady() const {
    if (std::holds_alternative<Candidate>(role_) || departure_ || may_since_ || successor_.is_asked() ||
        heir_wait_until_ > host_.now || !has_heard_all()) {
        return false;
    }
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        const Holder* holder = sessions_.holder();
        const bool waits_for_lease =
            takes_sessions() && !sleep_.extension &&
            (holder == nullptr || holder->killed || host_.now >= next_extension(*holder, host_));
        // A hand-over has failed after the process was told to stop, so the process waits for a new token (17.6).
        const bool waits_for_token = holder != nullptr && holder->stop_by != never;
        return sleep_.is_lease_shared && !leader->handover && !waits_for_lease && !waits_for_token &&
               preemptor() == nobody;
    }
    if (voter_.is_free()) {
        return !host_.is_voter || !others_.is_any_standing(host_);
    }
    // This voter supports a worker, and any change of that worker wakes the election anyway.
    if (host_.means_workers(voter_.binding()->to.node)) return true;
    const OtherNode* leader = others_.find(voter_.binding()->to.node);
    return leader != nullptr && leader->incarnation == voter_.binding()->to.incarnation &&
           leader->view.stands == Stands::leading;
}

// Whether this election has read the last heartbeat of each peer that is still heard, and would learn nothing from a
// repetition of that heartbeat.
bool Election::has_heard_all() const {
    return std::ranges::all_of(host_.liveness.peers(), [&](const auto& entry) {
        const auto& [id, peer] = entry;
        if (host_.now >= peer.heard_until) return true;
        const OtherNode* node = others_.find(id);
        return node != nullptr && node->incarnation == peer.last.incarnation && node->sent == peer.last.sent &&
               !node->has_voted_since && service_after(id, node->view) == service_;
    });
}

// Whether this election's part of the heartbeat must be computed anew each time, even during the sleep. That is so
// while it has a countdown, while a mere acknowledgement could change it, or while there is a fault to report.
bool Election::is_shown_anew() const {
    const bool counts_down = hold_ms() > 0 || (is_leading() && others_.end_of_waits(host_.now) != never);
    return counts_down || tokens_.may_have_fallen(host_, others_) || has_ignored_revoke() || has_silent_holder() ||
           !stopped_command_text().empty() || keeps_service_from_its_name();
}

Time Election::deadline() const {
    Time next = never;
    const auto consider = [&](Time time) { next = time > host_.now ? std::min(next, time) : next; };
    if (const auto* candidate = std::get_if<Candidate>(&role_)) {
        consider(candidate->deadline);
    }
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        // A lease that ends with the links needs no timer, because the end of a link wakes all elections.
        if (!sleep_.is_lease_shared) consider(lease_until());
        consider(steady_from(*leader));
        if (leader->handover) {
            consider(leader->handover->deadline);
            if (leader->handover->phase != HandOver::Phase::probing) consider(leader->believed_until());
        }
        consider(others_.end_of_waits(host_.now));
        consider(others_.workers_well_from(host_));
    }
    // Workers wait here. When a node's wait after a failure ends, that node may go before them again, so the voter must
    // review which worker it advises.
    if (has_applicants(context())) consider(others_.end_of_waits(host_.now));
    if (may_since_) {
        consider(host_.is_worker() ? turn_of_worker() : turn());
    }
    consider(backoff_.cools_down_until());
    // One campaign timeout before its cool-down ends, the node begins to show that it is `soon` eligible (7.2).
    consider(backoff_.cools_down_until() - host_.params().campaign_timeout);
    consider(stepped_down_until_);
    consider(heir_wait_until_);
    consider(hold_until_);
    if (departure_) {
        consider(departure_->until);
    }
    consider(rehearsal_.deadline());
    consider(rehearsal_.next_one());
    consider(successor_.deadline());
    consider(forwarded_.next_deadline(host_.now));
    consider(next_session_deadline(host_, sessions_, std::get_if<Leader>(&role_), sleep_.extension.has_value()));
    consider(leader_view_.next_deadline(host_.now, announcement_interval()));
    if (!declared_ || service_.service() != Service::no) {
        consider(forgotten_from());
    }
    return next;
}

}  // namespace bellwether::protocol
