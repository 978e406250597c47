// What a status says of workers. It names only those that lead, may be the next to, or have a fault.
#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/core/backing.hpp"
#include "protocol/core/node.hpp"
#include "protocol/status/workers.hpp"
#include "protocol/workers/limits.hpp"
#include "protocol/workers/names.hpp"
#include "protocol/workers/reception.hpp"
#include "protocol/workers/uplink.hpp"

namespace bellwether::protocol {

namespace {

// Gives each life one entry in `workers.named`, with an id that no node has.
class WorkerRoll {
public:
    WorkerRoll(const Host& host, WorkersStatus& workers) : host_(host), workers_(workers) {}

    WorkerStatus& entry(Incarnation life, const std::string& name) {
        const auto [place, is_new] = places_.try_emplace(life, workers_.named.size());
        if (is_new) {
            const Life* heard = host_.reception == nullptr ? nullptr : host_.reception->find(life);
            const bool is_taken = std::ranges::contains(host_.setup.members, name, &Member::name);
            const bool is_second = is_replaced(heard) || !names_.insert(name).second;
            workers_.named.push_back({.id = next_id(),
                                      .name = is_taken || is_second ? with_suffix(name, life) : name,
                                      .version = heard == nullptr ? "" : heard->peer.last.version,
                                      .unreached = unreached_by(heard)});
        }
        return workers_.named.at(place->second);
    }

    NodeId id_of(const Life& life) { return entry(life.peer.last.incarnation, life.name).id; }

private:
    // A worker that is back after a crash keeps its plain name, and its silent last life gets the suffix.
    [[nodiscard]] bool is_replaced(const Life* life) const {
        const auto replaces = [&](const auto& other) {
            return !other.second.is_silent && other.second.name == life->name;
        };
        return life != nullptr && life->is_silent && std::ranges::any_of(host_.reception->lives(), replaces);
    }

    [[nodiscard]] std::vector<NodeId> unreached_by(const Life* life) const {
        std::vector<NodeId> voters = host_.listed_voters();
        std::erase_if(voters, [&](NodeId voter) { return life == nullptr || life->reaches(voter); });
        return voters;
    }

    NodeId next_id() {
        --last_id_.value;
        while (host_.setup.find(last_id_) != nullptr || host_.liveness.find(last_id_) != nullptr) --last_id_.value;
        return last_id_;
    }

    const Host& host_;
    WorkersStatus& workers_;
    std::map<Incarnation, std::size_t> places_;
    std::set<std::string> names_;
    NodeId last_id_ = worker_id;
};

std::vector<NodeId> voters_missed_by(const Life& life, const Host& host, Time now) {
    const Time long_before = now - time_for_links;
    std::vector<NodeId> missed;
    if (life.links_since > long_before || life.peer.last.leaving) return missed;
    for (const NodeId voter : host.listed_voters()) {
        const Peer* peer = host.liveness.find(voter);
        const bool is_up = peer == nullptr ? host.reception->opened_at() <= long_before
                                           : peer->last.serves_workers && peer->link_up_since <= long_before;
        if (is_up && !life.reaches(voter)) missed.push_back(voter);
    }
    return missed;
}

// 21.12. If the next voter were restarted now, these workers would lose their majority.
void note_awaited(const Election& election, const Host& host, Time now, WorkerRoll& roll) {
    if (backs_leading_worker(host, election)) return;
    for (const auto& [id, peer] : host.liveness.peers()) {
        const ElectionView* view = now < peer.heard_until ? find_view(peer.last, election.name()) : nullptr;
        if (view == nullptr || !relays_claim(*view)) continue;
        const KnownLeader leader = election.known_leader();
        if (leader.life == view->supports.incarnation) roll.entry(leader.life, leader.worker).is_awaited = true;
    }
}

// 0 if it leads only as a last resort.
Priority priority_of_candidate(NodeId node, const ElectionStatus& election, const Host& host) {
    if (node == host.self.node) return election.eligible == Eligible::no ? Priority{} : election.priority;
    const Peer* peer = host.liveness.find(node);
    const ElectionView* view = peer == nullptr ? nullptr : find_view(peer->last, election.name);
    return view == nullptr || view->eligible == Eligible::no ? Priority{} : view->priority;
}

// 21.8. A worker matters only if it reaches a voter that all better ones miss.
std::vector<NodeId> successors_with_workers(const ElectionStatus& election, const Host& host, WorkerRoll& roll) {
    std::vector<NodeId> all;
    auto node = election.candidates.begin();
    std::set<std::vector<NodeId>> links;
    for (const Applicant& worker : host.reception->queue(election.name)) {
        const Life& life = *host.reception->find(worker.life);
        if ((worker.stands && election.leader != nobody) || !links.insert(life.links).second) continue;
        const Priority priority = worker.eligible == Eligible::yes ? worker.priority : Priority{};
        while (node != election.candidates.end() && priority_of_candidate(*node, election, host) > priority)
            all.push_back(*node++);
        all.push_back(roll.id_of(life));
        if (life.links.size() >= host.listed_voters().size()) break;
    }
    if (!all.empty()) all.insert(all.end(), node, election.candidates.end());
    return all;
}

// A worker that has just died may be relayed for a moment longer than this voter has heard it.
bool is_unheard(Incarnation life, const Host& host, Time now) {
    if (!host.serves_workers() || !host.votes() || host.reception->find(life) != nullptr) return false;
    const auto& lost = host.reception->lost.all();
    const auto last = std::ranges::find(lost, life, &LostLives::Lost::life);
    return now >= (last == lost.end() ? host.reception->opened_at() : last->at) + time_for_links;
}

// If the last worker did not leave by plan: it, and those that fell silent within a minute before it.
void note_last_lost(const Reception& reception, Time now, WorkersStatus& workers) {
    const auto& lost = reception.lost.all();
    if (!reception.lives().empty() || lost.empty()) return;
    const Time last = lost.back().at;
    if (last <= reception.lost.last_stop() || now >= last + crash_memory) return;
    std::set<std::string> names;
    for (const LostLives::Lost& each : lost) {
        if (each.at + 1min > last) names.insert(each.name);
    }
    workers.last_lost = {std::from_range, names};
    workers.last_lost_ago = now - lost.back().heard_at;
}

// Between two crashes it is in no list.
void note_crashing_workers(const Reception& reception, Time now, WorkersStatus& workers) {
    std::map<std::string_view, std::size_t> crashes;
    std::set<std::string_view> heard;
    for (const auto& [id, life] : reception.lives()) heard.insert(life.name);
    for (const LostLives::Lost& lost : reception.lost.all()) {
        if (now >= lost.at + crash_memory || heard.contains(lost.name)) continue;
        if (++crashes[lost.name] >= too_many_crashes && now < lost.at + 1min)
            add_obstacle(workers, {WorkerFault::crashes}, lost.name);
    }
}

ShardSet& set_in(Status& status, std::string_view name) {
    const auto set = std::ranges::find(status.shard_sets, name, [](const ShardSet& each) { return each.name.view(); });
    if (set != status.shard_sets.end()) return *set;
    return status.shard_sets.emplace_back(ShardSet{.name = ElectionName::parse(name).value_or(ElectionName{})});
}

// What a worker says of its processes. It is named once in each list of a set, however many shards that has.
void note_processes(const Life& life, Status& status, WorkerRoll& roll) {
    std::string_view last_set;
    for (const ElectionView& view : life.peer.last.elections) {
        const Remarks& said = view.remarks;
        if (said.stands_back) {
            const auto election = std::ranges::find(status.elections, view.name, &ElectionStatus::name);
            if (election != status.elections.end()) election->standing_back.push_back(roll.id_of(life));
        }
        const auto shard = split_shard_name(view.name, said.shards);
        const std::string_view name = shard ? shard->set : view.name.view();
        const bool applies = shard && view.eligible != Eligible::no;
        if ((!applies && !said.waits_for_count) || std::exchange(last_set, name) == name) continue;
        ShardSet& set = set_in(status, name);
        const NodeId id = roll.id_of(life);
        if (!said.waits_for_count) {
            set.hosts.push_back(id);
        } else if (set.waiting.empty() || set.waiting.back().node != id) {
            set.waiting.push_back({id, said.shards});
        }
    }
}

}  // namespace

// Begins the sets in which workers take part. add_shard_sets() completes them.
void Node::add_workers(Status& status) const {
    if (!host_.means_workers(worker_id)) return;
    WorkerRoll roll{host_, status.workers};
    for (ElectionStatus& shown : status.elections) {
        const Election& election = elections_.at(shown.name);
        // Which worker it will be, the voters decide later.
        for (NodeId* next : {&shown.heir, &shown.challenger, &shown.waiting_node}) {
            if (*next == worker_id) *next = nobody;
        }
        if (shown.leader != worker_id || election.is_leading()) continue;
        const KnownLeader leader = election.known_leader();
        WorkerStatus& worker = roll.entry(leader.life, leader.worker);
        if (worker.leads.empty()) worker.is_unheard = is_unheard(leader.life, host_, status.now);
        worker.leads.push_back(shown.name);
        shown.leader = worker.id;
        if (election.supported() == Instance{worker_id, leader.life}) shown.bound_to = worker.id;
    }
    if (uplink_) {
        status.is_worker = true;
        status.incarnation = host_.setup.worker_start;
        status.change.clear();
        status.workers.full_voters.assign_range(uplink_->full_voters);
    }
    if (!host_.serves_workers()) return;

    status.workers.limit = host_.setup.max_workers;
    status.workers.turned_away = reception_->turned_away;
    note_last_lost(*reception_, status.now, status.workers);
    note_crashing_workers(*reception_, status.now, status.workers);
    if (status.now < reception_->opened_at() + workers_are_awaited_for) {
        for (const auto& [name, election] : elections_) note_awaited(election, host_, status.now, roll);
    }
    for (const auto& [id, life] : reception_->lives()) {
        status.workers.count += life.peer.last.leaving ? 0U : 1U;
        std::vector<NodeId> missed = voters_missed_by(life, host_, status.now);
        if (!missed.empty()) roll.entry(id, life.name).misses = std::move(missed);
        if (life.is_missed()) roll.entry(id, life.name).silent_for = status.now - life.peer.received_at;
        if (life.peer.is_last_believed()) note_processes(life, status, roll);
    }
    for (ShardSet& set : status.shard_sets) set.demanded_age = reception_->demanded_age(set.name.view());
    for (ElectionStatus& shown : status.elections) {
        if (shown.ready_workers > 0) shown.successors = successors_with_workers(shown, host_, roll);
    }
}

}  // namespace bellwether::protocol
