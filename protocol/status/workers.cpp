#include "protocol/status/workers.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>

namespace bellwether::protocol {

namespace {

bool is_node(const Status& status, NodeId id) {
    return (id == status.self && !status.is_worker) || std::ranges::contains(status.peers, id, &PeerStatus::id);
}

}  // namespace

bool involves_workers(const Status& status) {
    const WorkersStatus& workers = status.workers;
    return status.is_worker || workers.limit > 0 || !workers.named.empty() ||
           std::ranges::any_of(status.peers, &PeerStatus::serves_workers);
}

const WorkerStatus* named_worker(const Status& status, NodeId id) {
    const auto found = std::ranges::find(status.workers.named, id, &WorkerStatus::id);
    return found == status.workers.named.end() ? nullptr : &*found;
}

bool is_worker(const Status& status, NodeId id) {
    return id == worker_id ? !is_node(status, id) : named_worker(status, id) != nullptr;
}

NodeId public_id(const Status& status, NodeId id) { return named_worker(status, id) != nullptr ? worker_id : id; }

void name_leading_workers(Status& status) {
    std::map<ElectionName, NodeId> leaders;
    for (const WorkerStatus& worker : status.workers.named) {
        for (const ElectionName& name : worker.leads) leaders[name] = worker.id;
    }
    for (ElectionStatus& election : status.elections) {
        const auto leader = leaders.find(election.name);
        if (election.leader != worker_id || leader == leaders.end()) continue;
        election.leader = leader->second;
        if (election.bound_to == worker_id) election.bound_to = leader->second;
    }
}

std::vector<NodeId> serving_voters(const Status& status) {
    std::vector<NodeId> voters;
    if (status.voter && status.workers.limit > 0) voters.push_back(status.self);
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && peer.serves_workers && status.hears(peer) && !peer.other_mesh) voters.push_back(peer.id);
    }
    return voters;
}

std::vector<std::pair<NodeId, std::vector<std::string>>> missed_voters(const Status& status) {
    std::map<NodeId, std::vector<std::string>> missed;
    for (const WorkerStatus& worker : status.workers.named) {
        for (const NodeId voter : worker.misses) missed[voter].push_back(worker.name);
    }
    for (auto& [voter, names] : missed) std::ranges::sort(names);
    return {std::from_range, missed};
}

std::map<NodeId, std::size_t> shares_of_workers(const Status& status, const ShardSet& set) {
    std::map<NodeId, std::size_t> shares;
    for (const NodeId host : set.hosts) {
        if (is_worker(status, host)) shares[host] = static_cast<std::size_t>(std::ranges::count(set.owners, host));
    }
    return shares;
}

std::vector<std::string> hindered_workers(const Status& status, const ElectionStatus& election) {
    std::vector<std::string> names;
    for (const WorkerObstacle& obstacle : status.workers.obstacles) {
        const bool hinders = obstacle.fault == WorkerFault::check_fails || obstacle.fault == WorkerFault::held_back;
        if (!hinders || obstacle.work != work_of(election)) continue;
        // Neither the name of a set nor what is left of an earlier count wants a leader.
        const ShardSet* set = status.set_of(election.name);
        const bool is_meant =
            set == nullptr ? status.set_named(election.name) == nullptr : election.shard < set->shards;
        if (is_meant) names.append_range(obstacle.workers);
    }
    std::ranges::sort(names);
    return names;
}

bool hears_worker(const WorkersStatus& workers, std::string_view name) {
    return std::ranges::any_of(workers.names,
                               [&](std::string_view listed) { return listed.substr(0, listed.find('~')) == name; });
}

void add_obstacle(WorkersStatus& workers, const WorkerObstacle& obstacle, const std::string& worker) {
    const auto key = [](const WorkerObstacle& each) { return std::tie(each.fault, each.work, each.detail); };
    auto group = std::ranges::lower_bound(workers.obstacles, key(obstacle), {}, key);
    if (group == workers.obstacles.end() || key(*group) != key(obstacle))
        group = workers.obstacles.insert(group, obstacle);
    const auto place = std::ranges::lower_bound(group->workers, worker);
    if (place == group->workers.end() || *place != worker) group->workers.insert(place, worker);
}

std::vector<std::string> awaited_workers(const Status& status) {
    std::vector<std::string> names;
    for (const WorkerStatus& worker : status.workers.named) {
        if (worker.is_awaited) names.push_back(worker.name);
    }
    std::ranges::sort(names);
    return names;
}

}  // namespace bellwether::protocol
