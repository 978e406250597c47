// What comes in from peers. Outside is refused, and counted; nothing of it is asserted.
#include <algorithm>

#include "protocol/core/lock_waits.hpp"
#include "protocol/core/node.hpp"
#include "protocol/wire/codec.hpp"
#include "protocol/workers/own_work.hpp"

namespace bellwether::protocol {

bool Node::is_newest(NodeId sender, Incarnation incarnation) const {
    const Peer* peer = host_.liveness.find(sender);
    return peer != nullptr && peer->last.incarnation == incarnation;
}

void Node::on(const Received& received) {
    const NodeId sender = sender_of(received.message);
    if (sender == received.from && host_.means_workers(sender) && reception_) return receive_from_worker(received);
    const bool is_known = host_.setup.find(sender) != nullptr || host_.liveness.find(sender) != nullptr;
    if (sender != received.from || sender == host_.self.node || !is_known) {
        ++refused_;
        return;
    }
    if (const auto* heartbeat = std::get_if<Heartbeat>(&received.message)) {
        hear(*heartbeat);
    } else if (const auto* answer = std::get_if<WorkerAnswer>(&received.message)) {
        hear_answer(*answer);
    } else if (const Peer* peer = host_.liveness.find(sender); peer != nullptr && host_.is_of_other_mesh(peer->last)) {
        return;
    } else if (const auto* request = std::get_if<VoteRequest>(&received.message)) {
        on_vote_request(*request, received.route);
    } else if (const auto* reply = std::get_if<VoteReply>(&received.message)) {
        Election* election = find(reply->election);
        const bool counts = reply->incarnation == host_.self.incarnation && host_.membership.has(sender);
        if (counts && !self_test_.count(*reply) && election != nullptr) {
            election->on_reply(*reply);
            if (uplink_) note_verdict(*reply);
        }
    } else if (const auto* transfer = std::get_if<Transfer>(&received.message)) {
        Election* election = find(transfer->election);
        if (election != nullptr && is_newest(sender, transfer->incarnation)) {
            election->on_transfer(*transfer);
        }
    } else if (const auto* question = std::get_if<Request>(&received.message)) {
        uplink_ ? take_order(*question) : on_request(*question, received.route);
    } else if (const auto* response = std::get_if<Response>(&received.message)) {
        if (response->incarnation != host_.self.incarnation) {
            return;
        }
        if (Election* election = find(response->election)) {
            election->on_response(*response);
        }
    }
}

void Node::hear(const Heartbeat& heartbeat, bool repeats_list) {
    const Peer* before = host_.liveness.find(heartbeat.sender);
    if (before == nullptr) {
        return;
    }
    if (!host_.liveness.is_news(heartbeat)) {
        host_.liveness.hear_of_old(host_.now, heartbeat.sender);
        return;
    }
    if (const Ack* ack = ack_for(host_.self, heartbeat); ack != nullptr && ack->heard > host_.last_sent()) {
        ++refused_;  // An echo of what was never said: a machine whose memory was put back may have said it.
        hear_of_later_life(heartbeat.sender, host_.self.incarnation);
        return;
    }
    const bool is_foreign = host_.is_of_other_mesh(heartbeat);
    const bool same_voters = !is_foreign && host_.is_same_membership(heartbeat.membership);
    if (is_foreign && before->last.mesh != heartbeat.mesh) {
        host_.decide({.rule = Rule::other_mesh, .peer = heartbeat.sender});
    } else if (!same_voters && before->last.membership != heartbeat.membership) {
        host_.decide({.rule = Rule::membership_differs, .peer = heartbeat.sender});
    }
    if (heartbeat.new_state && !heartbeat.quarantine && before->last.quarantine) {
        host_.publish_within(host_.params().publish_patience());  // It waits for this echo (1.9).
    }
    if (heartbeat.incarnation != before->last.incarnation) gauge_.excuse();
    wake_before(heartbeat, same_voters, repeats_list);
    host_.liveness.hear(host_.now, heartbeat, same_voters, repeats_list);
    const Heartbeat& whole = before->last;
    take_newer_list(heartbeat);
    if (same_voters) {
        if (!coming_list_) host_.learn_mesh(heartbeat.mesh);
        resume_voting(heartbeat);
        notice_copy(heartbeat);
        host_.recovery.hear(heartbeat, ack_for(host_.self, heartbeat), host_.last_sent());
    }
    if (!is_foreign) {
        hear_counts(whole);
        host_.recovery.outwait_lease_of(heartbeat, host_.now);
    }
    wake_after_heartbeat();
    if (same_voters) {
        create_elections(whole);
        tell_elections(whole);
        own_work_->hear_of(host_.now, heartbeat.outages, /*passes_them_on=*/false);
        lock_waits_->hear(host_.now, heartbeat);
        if (!host_.is_worker()) keep_pace(heartbeat);
        measure_lease();
    }
}

void Node::measure_lease() {
    if (!gauge_.is_waiting()) return;
    const Time confirmed = host_.quorum.lasts([&](NodeId voter) {
        return voter == host_.self.node ? never : at_ns(host_.liveness.find(voter)->echoed.value);
    });
    if (confirmed != never) gauge_.renew(host_.now, confirmed, host_.params().lease);  // A single voter waits for none.
}

// All speak when a leader does. So each node wakes once an interval, and not once for each of the others.
void Node::keep_pace(const Heartbeat& heartbeat) {
    const bool leads = std::ranges::any_of(heartbeat.elections,
                                           [](const ElectionView& view) { return view.stands == Stands::leading; });
    if (leads && host_.now >= published_at_ + host_.interval() / 2) {
        host_.publish_within({});
    }
}

// Those for which the sender stands.
void Node::create_elections(const Heartbeat& heartbeat) {
    for (const ElectionName& name : agenda_.unknown_of(heartbeat.elections)) {
        if (find_or_create(name) == nullptr) break;
    }
}

// A complete heartbeat: an election not listed is one in which the sender neither stands nor supports.
void Node::tell_elections(const Heartbeat& heartbeat) {
    static const ElectionView nothing;
    auto listed = heartbeat.elections.begin();
    for (Election* election : agenda_.awake()) {
        while (listed != heartbeat.elections.end() && listed->name < election->name()) ++listed;
        const bool is_listed = listed != heartbeat.elections.end() && listed->name == election->name();
        election->hear(heartbeat, is_listed ? *listed : nothing);
    }
}

// Peers echo the newest incarnation and the highest ceiling they ever heard of this node. More than its own: the state
// is a clone of another life, or a restored backup.
void Node::notice_copy(const Heartbeat& heartbeat) {
    if (!host_.is_voter) {
        return;
    }
    for (const Ack& ack : heartbeat.acks) {
        if (ack.peer != host_.self.node) {
            continue;
        }
        host_.recovery.hear_own_ceiling(ack.ceiling);
        // A floor that is being written is known, though no node is shown it yet.
        const Term own = std::max(ceiling(), host_.floor);
        const bool is_copy = ack.incarnation > host_.self.incarnation || ack.ceiling > own;
        if (is_copy && !host_.recovery.is_new()) {
            host_.decide(
                {.rule = Rule::state_is_copy, .peer = heartbeat.sender, .term = ack.ceiling, .other_term = own});
            host_.recovery.begin_new(host_.now);
            host_.write();
        }
        // It has lived before, and may have forgotten a vote: from now on it knows a term, so that no voter takes it
        // for one at its first boot.
        if (is_copy && host_.floor == Term{}) {
            host_.floor = Term{1};
            floor_write_ = host_.write();
        }
        // A disk that was replaced knows no life before this one, and a time of day that is behind gave it a lower
        // number. A copy does not take the place of the original, which may be alive.
        if (ack.incarnation > host_.self.incarnation && host_.has_new_disk) {
            hear_of_later_life(heartbeat.sender, ack.incarnation);
        }
    }
}

// That peer, and perhaps all, listen to this life no more: the next one begins.
void Node::hear_of_later_life(NodeId peer, Incarnation later) {
    if (host_.is_voter && last_write_of_life_ == 0) {
        host_.decide({.rule = Rule::outlived, .peer = peer});
        later_life_ = later;
        host_.floor = std::max(host_.floor, Term{1});  // As above.
        last_write_of_life_ = host_.write();
    }
}

void Node::on_vote_request(const VoteRequest& request, Route route) {
    if (!host_.is_voter) {
        return;
    }
    // Only a voter that is heard makes an election known: a stranger's word must not fill the table.
    const bool is_heard = is_newest(request.sender, request.incarnation) &&
                          host_.liveness.hears({request.sender, request.incarnation}, host_.now);
    Election* election = is_heard ? find_or_create(request.election) : find(request.election);
    if (election != nullptr) {
        watch_whole(request.election, request.shards);
        election->on_request(request, route);
        return;
    }
    refuse_vote(request, is_heard ? Verdict::limit : Verdict::not_standing, route);
}

void Node::refuse_vote(const VoteRequest& request, Verdict verdict, Route route) {
    host_.send(request.sender,
               VoteReply{.sender = host_.self.node,
                         .request = request.request,
                         .incarnation = request.incarnation,
                         .election = request.election,
                         .term = request.term,
                         .verdict = verdict},
               route);
}

void Node::on_request(const Request& request, Route route) {
    Response response{.sender = host_.self.node,
                      .request = request.request,
                      .incarnation = request.incarnation,
                      .election = request.election,
                      .done = false,
                      .reason = "unknown",
                      .text = {},
                      .metadata = {}};
    Election* election = find(request.election);
    if (request.kind == RequestKind::metadata) {
        const std::vector<std::uint8_t>* metadata =
            election == nullptr ? host_.configured_metadata(host_.self.node, request.metadata_version)
                                : election->own_metadata(request.metadata_version);
        if (metadata == nullptr && election != nullptr)
            metadata = election->metadata_of_worker(request.metadata_version);
        response.done = metadata != nullptr;
        if (response.done) {
            response.reason.clear();
            response.metadata = *metadata;
        }
        host_.send(request.sender, response, route);
        return;
    }
    if (request.kind != RequestKind::transfer) {
        ++refused_;  // Only workers take orders.
        return;
    }
    if (election == nullptr) {
        response.text = "the leader's node does not know this election";
        host_.send(request.sender, response, route);
        return;
    }
    election->transfer(request.target, request.hold_ms * 1ms,
                       {.command = 0,
                        .peer = request.sender,
                        .incarnation = request.incarnation,
                        .request = request.request,
                        .route = route,
                        .named_life = request.target_life});
}

}  // namespace bellwether::protocol
