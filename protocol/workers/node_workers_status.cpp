// What a status says of workers. It names only those that a person has reason to look at, however many there are.
#include <algorithm>
#include <map>
#include <set>

#include "protocol/core/node.hpp"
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
            const bool is_taken = std::ranges::count(host_.setup.members, name, &Member::name) > 0;
            const bool is_second = !names_.insert(name).second;
            workers_.named.push_back({.id = next_id(),
                                      .name = is_taken || is_second ? with_suffix(name, life) : name,
                                      .version = heard == nullptr ? "" : heard->peer.last.version});
        }
        return workers_.named.at(place->second);
    }

private:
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

// A worker needs a moment for a voter that has just come, and for its own start.
std::vector<NodeId> voters_missed_by(const Life& life, const Host& host, Time now) {
    const Time long_before = now - std::max<Duration>(5s, 3 * host.params().lease);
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
    for (const auto& [id, peer] : host.liveness.peers()) {
        const ElectionView* view = now < peer.heard_until ? find_view(peer.last, election.name()) : nullptr;
        if (view == nullptr || !relays_claim(*view)) continue;
        const Life* life = host.reception->find(view->supports.incarnation);
        if (life != nullptr && life->reaches(host.self.node) && election.supported() == view->supports) continue;
        const KnownLeader leader = election.known_leader();
        if (leader.life == view->supports.incarnation) roll.entry(leader.life, leader.worker).is_awaited = true;
    }
}

}  // namespace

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
        worker.leads.push_back(shown.name);
        shown.leader = worker.id;
        if (election.supported() == Instance{worker_id, leader.life}) shown.bound_to = worker.id;
    }
    if (uplink_) {
        status.is_worker = true;
        status.incarnation = host_.setup.worker_start;
        status.change.clear();
        status.workers.full_voters.assign(uplink_->full_voters.begin(), uplink_->full_voters.end());
    }
    if (!host_.serves_workers()) return;

    status.workers.limit = host_.setup.max_workers;
    status.workers.turned_away = reception_->turned_away;
    if (status.now < reception_->opened_at() + workers_are_awaited_for) {
        for (const auto& [name, election] : elections_) note_awaited(election, host_, status.now, roll);
    }
    for (const auto& [id, life] : reception_->lives()) {
        status.workers.count += life.peer.last.leaving ? 0U : 1U;
        std::vector<NodeId> missed = voters_missed_by(life, host_, status.now);
        if (!missed.empty()) roll.entry(id, life.name).misses = std::move(missed);
    }
}

}  // namespace bellwether::protocol
