// A worker's side: its heartbeats, and the voters' answers. Behind these it is a node like any other, without a vote.
// docs/internals/rules.md, "Workers".
#include <algorithm>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/core/lock_waits.hpp"
#include "protocol/core/node.hpp"
#include "protocol/workers/limits.hpp"
#include "protocol/workers/own_work.hpp"
#include "protocol/workers/uplink.hpp"

namespace bellwether::protocol {

namespace {

// Voters need not hear of the elections that a worker only watches.
bool takes_part(const ElectionView& view) {
    return view.stands != Stands::none || view.eligible != Eligible::no || view.reason != Reason::unknown ||
           view.remarks.waits_for_count || view.remarks.has_hung_shard();
}

const Uplink::Entry& entry_of(const Election& election, Uplink& uplink) {
    const auto [place, is_new] = uplink.entries.try_emplace(election.name());
    auto& [view, is_busy] = place->second;
    if (is_new) {
        view = election.shown_by_worker();
        is_busy = view.stands != Stands::none || !election.is_settled() || election.is_advised();
    }
    return place->second;
}

// The shards of a set mostly have the same.
void add_metadata(const std::vector<std::uint8_t>& metadata, WorkerHeartbeat& message) {
    auto& all = message.metadata;
    const bool has_room = all.size() < max_sessions_of_worker;
    if (!metadata.empty() && has_room && !std::ranges::contains(all, metadata)) all.push_back(metadata);
}

// Of a set, the worst obstacle of any shard.
void note_hindrance(const ElectionView& view, std::vector<WorkReport>& works) {
    if (view.remarks.hindered == Hindered::no) return;
    const auto shard = split_shard_name(view.name);
    for (WorkReport& work : works) {
        const bool is_meant = work.shards == 0 ? work.name == view.name : shard && work.name.view() == shard->set;
        if (is_meant) work.hindered = std::max(work.hindered, view.remarks.hindered);
    }
}

// Voters need not hear that a service is well.
bool is_plain_and_well(const WorkReport& work) {
    return work.shards == 0 && work.standing != Standing::fails && work.hindered == Hindered::no;
}

}  // namespace

void Node::hear_answer(const WorkerAnswer& answer) {
    const NodeId voter = answer.heartbeat.sender;
    const Peer* peer = host_.liveness.find(voter);
    if (!uplink_ || peer == nullptr) return;
    if (answer.admission == Admission::full) {
        uplink_->full_voters.insert(voter);
    } else {
        uplink_->full_voters.erase(voter);
    }
    for (const ElectionName& set : answer.trials) {
        if (voter == host_.first_voter()) own_work_->expect_trial(host_.now, set);
    }
    if (answer.list_since == Sent{}) {
        hear(answer.heartbeat);
    } else if (has_list_of(answer.heartbeat, answer.list_since, peer->last)) {
        if (answer.heartbeat.elections.empty()) {
            hear(answer.heartbeat, /*repeats_list=*/true);
        } else if (const auto whole = with_whole_list(answer.heartbeat, peer->last)) {
            hear(*whole);
        }
    }
    if (peer->last.votes && !host_.quorum_linked()) give_up_if_stranded(peer->disbelieved_since);
}

void Node::note_verdict(const VoteReply& reply) {
    if (reply.verdict == Verdict::granted) uplink_->too_far_since = never;
    if (reply.verdict != Verdict::limit) return;
    uplink_->too_far_since = std::min(uplink_->too_far_since, host_.now);
    give_up_if_stranded(uplink_->too_far_since);
}

// 21.13. The mesh was founded anew, and has another identity, an older list or far lower terms than this life knows.
void Node::give_up_if_stranded(Time since) {
    const auto is_settled = [](const auto& entry) { return entry.second.is_settled(); };
    if (since > host_.now - stranded_after || left_ || !std::ranges::all_of(elections_, is_settled)) return;
    host_.decide({.rule = Rule::worker_stranded, .span = stranded_after});
    left_ = true;
    host_.actions.emplace_back(Left{.begins_anew = true});
}

// Before the election hears of it.
void Node::note_end_of_work(const Election& election, SessionId session, WorkEnd end) {
    end.election = election.name();
    end.token = election.token_of_session(session);
    end.froze = end.token == election.token_of_frozen_session();
    auto& ends = uplink_->ends;
    const auto is_same = [&](const auto& told) {
        return told.second.election == end.election && told.second.token == end.token;
    };
    const bool is_planned = !end.exit_status && !end.late && !end.died && !end.froze;
    if (end.token == Token{} || is_planned || std::ranges::any_of(ends, is_same)) return;
    if (ends.size() == max_work_ends) ends.erase(ends.begin());
    ends.emplace_back(host_.now + 4 * host_.params().lease, end);
    host_.publish_within({});
}

std::size_t Node::sessions_without_shards() const {
    const auto is_plain = [&](const auto& session) { return !elections_.at(session.second).has_session_for_shard(); };
    return static_cast<std::size_t>(std::ranges::count_if(host_.sessions, is_plain));
}

// 21.20. Busy workers move towards the multiples of the interval on the clock of the first voter, so that a voter wakes
// once an interval and not once for each worker. The steps are small, because jitter makes that clock seem to jump.
Duration Node::interval_of_worker() const {
    if (!uplink_->is_busy) return interval_of_waiting_worker(host_.params().heartbeat, host_.shortest_lease());
    const Duration interval = host_.interval();
    const Peer* voter = host_.liveness.find(host_.first_voter());
    if (voter == nullptr) return interval;
    const Duration step = interval / 8;
    const Time last_on_its_clock = at_ns(voter->last.sent.value) + (published_at_ - voter->received_at);
    const Duration late = (last_on_its_clock.time_since_epoch() + step) % interval - step;
    return interval - std::clamp(late, Duration{}, step);
}

// Voters advise by the links of a worker, so they hear of a change soon. A voter that has left the list may still
// answer, but only older workers know it, so that link would put them first.
void Node::note_links_of_worker() {
    std::vector<NodeId> links;
    for (const auto& [id, peer] : host_.liveness.peers()) {
        const bool is_retired = !host_.membership.has(id) && !std::ranges::contains(peer.last.wanted, id);
        if (host_.is_linked(id) && !is_retired) links.push_back(id);
    }
    if (links == uplink_->links) return;
    uplink_->links = std::move(links);
    uplink_->list_age.renew();
    host_.publish_within(host_.params().publish_patience());
}

// 21.2. It goes to the voters of the list and to those that are to join it.
void Node::send_worker_heartbeats() {
    std::erase_if(uplink_->ends, [&](const auto& told) { return told.first <= host_.now; });
    for (const auto& [name, election] : elections_) {
        // No event tells of a process that has frozen. Its session lasts for most of a lease from then on.
        const Token token = election.token_of_frozen_session();
        if (token == Token{}) continue;
        const WorkEnd end{.election = name, .token = token, .froze = true};
        const auto is_same = [&](const auto& told) { return told.second == end; };
        auto& ends = uplink_->ends;
        if (ends.size() < max_work_ends && std::ranges::none_of(ends, is_same))
            ends.emplace_back(host_.now + 4 * host_.params().lease, end);
    }
    WorkerHeartbeat own{.heartbeat = heartbeat_without_list(),
                        .name = host_.setup.own().name,
                        .started = host_.setup.worker_start,
                        .links = uplink_->links};
    own.heartbeat.voters.clear();
    own.heartbeat.wanted.clear();
    own.heartbeat.lock_waits = lock_waits_->told(host_.now);
    own.heartbeat.quarantine = host_.now < uplink_->began_at + youth_of_worker(host_.params());
    if (std::exchange(uplink_->is_young, own.heartbeat.quarantine) != own.heartbeat.quarantine) {
        uplink_->list_age.renew();
    }
    for (const auto& [until, end] : uplink_->ends) own.ends.push_back(end);
    if (!host_.stop.has_begun()) own.works = own_work_->reports(host_.now);

    std::vector<ElectionView>& list = own.heartbeat.elections;
    list.reserve(elections_.size());
    uplink_->is_busy = false;
    uplink_->forget_entries(agenda_.shown_anew());
    for (const auto& [name, election] : elections_) {
        const auto& [view, is_busy] = entry_of(election, *uplink_);
        uplink_->is_busy = uplink_->is_busy || is_busy;
        note_hindrance(view, own.works);
        if (!takes_part(view)) continue;
        list.push_back(view);
        const auto* metadata = view.stands != Stands::none ? election.own_metadata(view.metadata_version) : nullptr;
        if (metadata != nullptr) add_metadata(*metadata, own);
    }
    is_count_new_ |= host_.shard_counts.hear(own.heartbeat, host_.now, host_.params().lease);
    std::erase_if(own.works, is_plain_and_well);
    if (own.works != uplink_->works) {
        uplink_->works = own.works;
        uplink_->list_age.renew();
    }
    uplink_->list_age.note(list, own.heartbeat.sent);
    list.clear();

    const Duration patience = std::min(4 * host_.interval(), host_.shortest_lease() / 4);
    for (const auto& [id, peer] : host_.liveness.peers()) {
        if (!host_.membership.has(id) && host_.setup.find(id) == nullptr) continue;
        const bool may_wait =
            elections_.size() >= many_elections && !host_.stop.has_begun();  // Last words are not repeated.
        if (may_wait && !uplink_->backlogs[id].admit(own.heartbeat.sent, peer, patience)) {
            if (host_.is_linked(id)) host_.publish_within(host_.interval());
            continue;
        }
        WorkerHeartbeat message = own;
        message.list_since = uplink_->list_age.since_for(host_.self, peer.last);
        message.heartbeat.elections = uplink_->list_age.changed_after(message.list_since);
        if (message.heartbeat.elections.empty()) message.metadata.clear();
        if (message.heartbeat.elections.empty() && message.list_since != Sent{}) message.works.clear();
        host_.send(id, std::move(message));
    }
}

}  // namespace bellwether::protocol
