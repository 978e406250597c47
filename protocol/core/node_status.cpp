// What a node knows of itself and of its peers, for people.
#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/core/lock_waits.hpp"
#include "protocol/core/node.hpp"
#include "protocol/peers/hearsay.hpp"
#include "protocol/peers/stopping.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/workers/limits.hpp"
#include "protocol/workers/own_work.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// 14.2. While a list changes, nodes differ for a moment; and a node that lags behind does no harm unless it leads.
bool has_rival_list(const Host& host, const Peer& peer, Time now) {
    const Heartbeat& last = peer.last;
    const bool leads =
        std::ranges::any_of(last.elections, [](const ElectionView& view) { return view.stands == Stands::leading; });
    const bool lasts = peer.disbelieved_since <= now - host.params().lease - last.lease;
    return lasts && last.votes && last.membership.voters_hash != host.mark.voters_hash &&
           (leads || last.membership.generation == host.mark.generation);
}

bool is_received(const Host& host, const Peer& peer, Time now) {
    return now < peer.received_at + std::max(host.params().lease, peer.last.lease);
}

void add_remarks(PeerStatus& seen, const Host& host, const Peer& peer, Time now) {
    seen.other_mesh = host.is_of_other_mesh(peer.last);
    if (seen.other_mesh) return;
    seen.rival_list = has_rival_list(host, peer, now);
    for (const Ack& ack : peer.last.acks) {
        if (ack.peer == host.self.node && !host.is_worker())
            seen.knows_later_life = ack.incarnation > host.self.incarnation;
    }
    for (const ElectionView& view : peer.last.elections) {
        if (view.remarks.hindered == Hindered::by_check) seen.failing_jobs.push_back(view.name);
        if (view.remarks.hindered == Hindered::by_node) seen.hindered_jobs.push_back(view.name);
    }
}

bool is_heard_elsewhere(const Host& host, const Peer& peer, Time now) {
    return std::ranges::any_of(host.liveness.peers(), [&](const auto& entry) {
        const Peer& listener = entry.second;
        return host.liveness.hears(listener.instance(), now) && has_later_sign(listener, peer, host.params());
    });
}

PeerStatus status_of_peer(const Host& host, const Peer& peer, Time now) {
    const NodeId id = peer.last.sender;
    const Member* member = host.setup.find(id);  // A voter that is about to leave may be gone from the file.
    PeerStatus seen{
        .id = id,
        .name = member == nullptr ? "node " + std::to_string(id.value) : member->name,
        .voter = host.membership.has(id),
        .priority = member == nullptr ? Priority{} : member->priority,
        .incarnation = peer.last.incarnation,
        .link_up = now < host.liveness.link_until(peer),
        .round_trip = peer.round_trip,
        .votes = peer.last.votes,
        .quarantine = peer.last.quarantine,
        .new_state = peer.last.new_state,
        .leaving = is_stopping(peer.last),
        .draining = peer.last.draining,
        .unfit = peer.last.unfit,
        .same_membership = host.is_same_membership(peer.last.membership) && !host.is_of_other_mesh(peer.last),
        .same_config = peer.last.config_hash == host.setup.config_hash,
        .version = peer.last.version};
    if (const ElectionView* view = find_view(peer.last, ElectionName{})) {
        seen.own_priority = view->priority;
    }
    if (peer.received_at != long_ago) {
        seen.heard_ago = now - peer.received_at;
    }
    for (const Ack& ack : peer.last.acks) {
        seen.hears.push_back(ack.peer);
    }
    seen.is_silent = host.is_silent(id);
    seen.is_heard_elsewhere = (seen.is_silent || !is_received(host, peer, now)) && is_heard_elsewhere(host, peer, now);
    seen.is_unlisted = member == nullptr;
    seen.voter_list = peer.last.voters;
    seen.wanted_voters = peer.last.wanted;
    seen.report = peer.last.report;
    seen.serves_workers = peer.last.serves_workers;
    if (is_received(host, peer, now)) add_remarks(seen, host, peer, now);
    return seen;
}

// What an operator needs in order to join the meshes.
void add_other_meshes(Status& status, const Host& host, Term highest) {
    status.other_mesh_is_idle = true;
    for (const PeerStatus& peer : status.peers) {
        if (!peer.other_mesh) continue;
        const Heartbeat& last = host.liveness.find(peer.id)->last;
        if (last.mesh == host.stands_aside_for) status.stands_aside_for.push_back(peer.id);
        status.other_mesh_is_idle &=
            std::ranges::all_of(last.elections, [](const ElectionView& view) { return view.supports == Instance{}; });
        highest = std::max(highest, last.ceiling);
    }
    status.tokens_up_to = token_of(highest, max_holder);
}

// 6.8 and 14.6, while no voter of a running mesh is heard.
std::vector<NodeId> missing_for_first_boot(const Host& host, Time now) {
    if (!host.recovery.is_new() || host.setup.established) return {};
    std::vector<NodeId> missing;
    for (const NodeId voter : host.wanted_voters) {
        if (voter == host.self.node) continue;
        const Peer& peer = *host.liveness.find(voter);
        const bool is_linked = host.liveness.is_linked(peer, now);
        if (is_linked && !peer.last.new_state) return {};
        if (host.recovery.is_refused_by(voter, now) || (host.setup.first_boot == FirstBoot::all && !is_linked)) {
            missing.push_back(voter);
        }
    }
    return missing;
}

// Heartbeats that have waited in a socket are old, so only the echo of a later message shows that a voter is heard
// again. A voter that was gone before the freeze is not waited for. `stall` ends now, and no step has seen it yet.
std::vector<NodeId> unheard_since_freeze(const Host& host, Time now, Duration stall) {
    const Time woke_at = host.is_freeze(stall) ? now : host.woke_at;
    if (woke_at <= now - 2 * host.params().lease) return {};
    std::vector<NodeId> unheard;
    for (const auto& [id, peer] : host.liveness.peers()) {
        const bool was_there = peer.silent_from >= std::min(woke_at, host.now) && peer.is_last_believed() &&
                               !peer.last.leaving && host.membership.has(id);
        const bool is_back = host.speaks() ? host.liveness.is_linked(peer, now) || at_ns(peer.echoed.value) >= woke_at
                                           : now < peer.heard_until;
        if (was_there && !is_back) unheard.push_back(id);
    }
    return unheard;
}

std::vector<ElectionStatus> status_of_all(const auto& elections, Time now) {
    std::vector<ElectionStatus> all;
    all.reserve(elections.size());
    for (const auto& [name, election] : elections) {
        if (name != voters_election()) all.push_back(election.status(now));
    }
    return all;
}

std::vector<ElectionStatus> status_of_some(const auto& elections, const std::set<ElectionName>& names, Time now) {
    std::vector<ElectionStatus> some;
    for (const ElectionName& name : names) {
        const auto found = elections.find(name);
        if (found != elections.end() && name != voters_election()) some.push_back(found->second.status(now));
    }
    return some;
}

// The readiness for such a set does not depend on its shards, unless a standby has to pass its check.
bool is_shard_of_tried_set(const Election& election, const std::vector<WorkStatus>& works) {
    const auto shard = election.has_session_for_shard() ? split_shard_name(election.name()) : std::nullopt;
    return shard && std::ranges::any_of(works, [&](const WorkStatus& work) {
               const bool may_take_over = work.standing != Standing::untried && election.eligible() == Eligible::yes;
               return (work.runs > 0 || may_take_over) && work.name.view() == shard->set;
           });
}

}  // namespace

// What the daemon has found, and what only this node knows of its processes. The first election stands for all.
SelfReport Node::report() const {
    SelfReport all = host_.report;
    const auto add = [&](const char* code, const std::string& words, TroubleState state = {}) {
        if (!all.has(code) && all.troubles.size() < max_troubles) all.troubles.push_back({code, words, state});
    };
    if (host_.stop.waits_for_job())
        all.troubles.append_range(waits_of_stop() | std::views::take(max_troubles - all.troubles.size()));
    for (const Election* election : agenda_.shown_anew()) {
        const bool is_told = host_.stop.waits_for_job() && election->runs_job();  // By `stop_waits`.
        if (election->has_ignored_revoke() && !is_told) add("revoke_ignored", election->ignored_revoke_text());
        if (election->has_silent_holder()) add("holder_silent", election->holder_text());
        if (const std::string stopped = election->stopped_command_text(); !stopped.empty())
            add("holder_silent", stopped, TroubleState::command_stopped);
        if (election->keeps_service_from_its_name()) add("shard_name_taken", election->name().str());
    }
    if (const std::string& wait = lock_waits_->paused_wait(); !wait.empty()) add("inner_lock_waits", wait);
    if (const std::string work = own_work_->resting_work(host_.now, host_.is_worker()); !work.empty())
        add("job_failed", work);
    return all;
}

Status Node::status(Time now, const std::optional<ElectionName>& only) const {
    const auto left = [&](Time until) { return until > now ? until - now : Duration{}; };
    Status status{
        .cluster = host_.setup.cluster,
        .self = host_.self.node,
        .name = host_.setup.own().name,
        .voter = host_.is_voter && host_.membership.has(host_.self.node),
        .priority = host_.setup.own().priority,
        .incarnation = host_.self.incarnation,
        .now = now,
        .heartbeat = host_.params().heartbeat,
        .lease = host_.params().lease,
        .votes = host_.votes(),
        .quarantine_left = host_.recovery.in_quarantine() ? left(host_.recovery.quarantine_until()) : Duration{},
        .new_state = host_.recovery.is_new(),
        .draining = host_.draining(),
        .stays_drained = host_.stays_drained(),
        .leaving = host_.stop.is_asked(),
        .condition = host_.condition,
        .voters = host_.quorum.voters(),
        .quorum = host_.quorum.needed(),
        .quorum_linked = host_.quorum_linked(),
        .config_hash = host_.setup.config_hash,
        .membership = host_.mark,
        .floor = host_.floor,
        .clock_alarms = host_.clock_alarms,
        .refused_messages = refused_};
    status.voter_list = host_.listed_voters();
    status.wanted_voters = host_.wanted_voters;
    status.has_joined_last = host_.has_joined_last;
    status.established = host_.setup.established;
    status.report = report();
    status.lock_circles = lock_waits_->circles();
    status.tables_without_room = tables_without_room();
    status.lease_use = gauge_.worst(now);
    status.change = what_changes_voters();
    status.first_boot_waits_for = missing_for_first_boot(host_, now);
    status.waking_waits_for = unheard_since_freeze(host_, now, stall_until(now));
    status.linked = host_.votes() && host_.membership.has(host_.self.node) ? 1 : 0;
    status.elections = only ? status_of_some(elections_, {*only, ElectionName{}}, now) : status_of_all(elections_, now);
    for (const auto& [id, peer] : host_.liveness.peers()) {
        if (host_.setup.find(id) == nullptr && !host_.membership.has(id)) continue;
        PeerStatus seen = status_of_peer(host_, peer, now);
        status.linked += seen.link_up && seen.votes && seen.voter ? 1U : 0U;
        status.peers.push_back(std::move(seen));
    }
    if (std::ranges::any_of(status.peers, &PeerStatus::other_mesh))
        add_other_meshes(status, host_, highest_known_term());
    if (only) return status;
    status.work = own_work_->status(now);
    status.tells_of_work = true;
    add_workers(status);
    add_shard_sets(status);
    return status;
}

// Work that runs or has been tried is judged by its track record. So a probe needs an election only if that is paused,
// or to learn why a process of this host waits.
Status Node::status_for_probes(Time now) const {
    Status part = status(now, ElectionName{});
    part.work = own_work_->status(now);
    part.tells_of_work = true;
    std::set<ElectionName> names;
    for (const auto& [name, election] : elections_) {
        if (host_.pause_of(name) != Paused::no) names.insert(name);
    }
    const bool awaits_workers = reception_ && now < reception_->opened_at() + workers_are_awaited_for;
    const bool needs_workers = uplink_ || awaits_workers || !names.empty();
    for (const auto& [session, name] : host_.sessions) {
        if (!is_shard_of_tried_set(elections_.at(name), part.work)) names.insert(name);
    }
    part.elections = status_of_some(elections_, names, now);
    if (needs_workers) add_workers(part);
    if (!names.empty()) add_shard_sets(part);
    return part;
}

}  // namespace bellwether::protocol
