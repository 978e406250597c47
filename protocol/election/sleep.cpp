// How an election goes to sleep after a step, and how it catches up when it wakes. core/node_sleep.cpp wakes it.
//
// It sleeps through heartbeats in which a peer says the same of it again. Such a heartbeat only moves three things
// forward: the newest word of that peer, the last event, and the lease. So the last of them stands for all.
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

// That peer, if this election has not heard its last heartbeat.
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
    if (is_bound_to(worker_id) && host_.means_workers(worker_id)) return host_.now;  // Its heartbeats do not wake it.
    Time last = last_event_;
    for (const auto& [id, node] : others_.all()) {
        const bool is_idle = node.view.stands == Stands::none && !relays_claim(node.view);
        const Peer* peer = is_idle ? nullptr : slept_through(id, node);
        if (peer != nullptr) last = std::max(last, peer->received_at);
    }
    return last;
}

// 9.2 counts the same echoes as a link does. So if each linked peer supports this leader, and no other promise runs,
// its lease ends when the links to a quorum do. That stays so until a peer says something new, or a link comes or goes.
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

// 17.3, for a shard whose process just goes on working.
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

// Nothing is under way, and the voter is where the other nodes say that it should be. Then it changes nothing that a
// node says the same again.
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
        const bool waits_for_token = holder != nullptr && holder->stop_by != never;  // After a hand-over that failed.
        return sleep_.is_lease_shared && !leader->handover && !waits_for_lease && !waits_for_token &&
               preemptor() == nobody;
    }
    if (voter_.is_free()) {
        return !host_.is_voter || !others_.is_any_standing(host_);
    }
    if (host_.means_workers(voter_.binding()->to.node)) return true;  // News of that worker wakes it.
    const OtherNode* leader = others_.find(voter_.binding()->to.node);
    return leader != nullptr && leader->incarnation == voter_.binding()->to.incarnation &&
           leader->view.stands == Stands::leading;
}

// It knows the last word of each peer that is heard, and would learn nothing from hearing that again.
bool Election::has_heard_all() const {
    return std::ranges::all_of(host_.liveness.peers(), [&](const auto& entry) {
        const auto& [id, peer] = entry;
        if (host_.now >= peer.heard_until) return true;
        const OtherNode* node = others_.find(id);
        return node != nullptr && node->incarnation == peer.last.incarnation && node->sent == peer.last.sent &&
               !node->has_voted_since && service_after(id, node->view) == service_;
    });
}

// `shown` changes by the time or by an echo, or there is a trouble to report.
bool Election::is_shown_anew() const {
    const bool counts_down = hold_ms() > 0 || (is_leading() && others_.end_of_waits(host_.now) != never);
    return counts_down || tokens_.may_have_fallen(host_, others_) || has_ignored_revoke() ||
           keeps_service_from_its_name();
}

Time Election::deadline() const {
    Time next = never;
    const auto consider = [&](Time time) { next = time > host_.now ? std::min(next, time) : next; };
    if (const auto* candidate = std::get_if<Candidate>(&role_)) {
        consider(candidate->deadline);
    }
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        if (!sleep_.is_lease_shared) consider(lease_until());  // The end of a link wakes all.
        consider(steady_from(*leader));
        if (leader->handover) {
            consider(leader->handover->deadline);
            if (leader->handover->phase != HandOver::Phase::probing) consider(leader->believed_until());
        }
        consider(others_.end_of_waits(host_.now));
        consider(others_.workers_well_from(host_));
    }
    if (has_applicants(context())) consider(others_.end_of_waits(host_.now));  // A node may go first again.
    if (may_since_) {
        consider(host_.is_worker() ? turn_of_worker() : turn());
    }
    consider(backoff_.cools_down_until());
    consider(backoff_.cools_down_until() - host_.params().campaign_timeout);  // From then on it says `soon`.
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
