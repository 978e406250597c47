#include "protocol/status/sets.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

std::set<NodeId> hosts_that_are_up(const Status& status) {
    std::set<NodeId> hosts;
    if (status.voter && status.priority > Priority{}) hosts.insert(status.self);
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && peer.priority > Priority{} && status.hears(peer) && !peer.is_stopping())
            hosts.insert(peer.id);
    }
    return hosts;
}

void complete_set(ShardSet& set, const Status& status) {
    std::set<NodeId> hosts{std::from_range, set.hosts};
    std::erase_if(hosts, [&](NodeId id) { return !is_worker(status, id); });
    std::set<NodeId> candidates;
    set.taken.clear();
    bool is_in_use = false;
    bool is_of_workers = false;
    for (const ElectionStatus& election : status.elections) {
        if (election.set != set.name.view() || election.shard >= set.shards) continue;
        if (election.shards == 0 && election.leader != nobody) set.taken.push_back(election.name);
        if (election.shards == 0) continue;
        candidates.insert_range(election.candidates);
        is_in_use =
            is_in_use || election.leader != nobody || has_candidate(election) || election.service == Service::wanted;
        is_of_workers |= election.leader == nobody ? election.was_on_worker : is_worker(status, election.leader);
    }
    if (!is_in_use) set.taken.clear();  // The names of a retired set are free.

    // Voters that serve workers do not run their work, unless they show it.
    set.standing_by.clear();
    if (!is_of_workers) hosts.merge(hosts_that_are_up(status));
    std::ranges::copy_if(set.owners, std::inserter(hosts, hosts.end()),
                         [&](NodeId id) { return is_of_workers && id != nobody; });
    for (const NodeId id : candidates) {
        const bool stands_by = is_of_workers && !hosts.contains(id) && !is_worker(status, id);
        stands_by ? set.standing_by.push_back(id) : void(hosts.insert(id));
    }
    set.hosts = {std::from_range, hosts};
}

}  // namespace

void complete_sets(Status& status) {
    for (ElectionStatus& election : status.elections) {
        const ShardSet* set = status.set_of(election.name);
        if (set == nullptr) continue;
        election.set = set->name.str();
        election.shard = split_shard_name(election.name)->shard;
    }
    for (ShardSet& set : status.shard_sets) complete_set(set, status);
}

std::string label_with_numbers(const Status& status, const std::vector<ElectionName>& names) {
    const ShardSet* set = names.size() < 2 ? nullptr : status.set_of(names.front());
    std::vector<std::size_t> numbers;
    for (const ElectionStatus& election : status.elections) {
        const bool is_of_set = set != nullptr && election.set == set->name.view();
        if (is_of_set && std::ranges::contains(names, election.name)) numbers.push_back(election.shard);
    }
    if (set == nullptr || numbers.size() != names.size() || numbers.size() >= set->shards)
        return status.label_of(names);
    return shard_numbers(std::move(numbers)) + " of " + set->name.str();
}

std::string shard_numbers(std::vector<std::size_t> numbers) {
    constexpr std::size_t most = 8;
    std::ranges::sort(numbers);
    std::vector<std::string> words;
    words.reserve(numbers.size());
    for (const std::size_t number : numbers) words.push_back(text(number));
    return (numbers.size() == 1 ? "shard " : "shards ") + joined_up_to(most, words);
}

}  // namespace bellwether::protocol
