#include "protocol/findings/work_state.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/status/sets.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::size_t most_workers_by_name = 4;

// A lock without a candidate is free, but a service without one is missed.
std::string without_candidate(const Status& status, const ElectionStatus& election) {
    if (!runs_nowhere(status, election)) {
        if (!election.was_lock) return "no candidate";
        return status.quorum_linked ? "free" : "not known without a majority";
    }
    return election.service == Service::stopped ? "service stopped" : "service gone";
}

}  // namespace

std::string how_it_was_taken(const ElectionStatus& lock) {
    std::string words = "taken";
    if (lock.held_for) {
        const auto age = std::chrono::floor<std::chrono::seconds>(*lock.held_for);
        words += age == 0s ? " just now" : (lock.may_be_older ? " at least " : " ") + text(age) + " ago";
    }
    return lock.holder_pid == 0 ? words : words + " by " + process_text(lock.holder_pid);
}

bool is_long_awaited(const Status& status, const ElectionStatus& election) {
    return election.is_lock && election.held_for > 30s && !hosts_waiting_for(status, election).empty();
}

std::vector<std::string> hosts_waiting_for(const Status& status, const ElectionStatus& lock) {
    std::vector<std::string> hosts = lock.waiting;
    // Only a voter that serves the workers knows which ones wait. A worker also hears of its own call in this way.
    const bool is_own_call = status.is_worker && std::ranges::contains(hosts, status.name);
    if (lock.ready_workers > 0 && status.workers.limit == 0)
        hosts.emplace_back(is_own_call ? "perhaps other workers" : "a worker");
    return hosts;
}

bool is_unwanted(const Status& status, const ElectionStatus& election) {
    return status.is_idle(election) && !election.is_retried;
}

bool is_missed(const Status& status, const ElectionStatus& election) {
    if (status.is_waking() || election.is_paused) return false;
    return leader_of(status, election).tone == Tone::bad ||
           (election.service != Service::no && status.is_idle(election));
}

Remark leader_of(const Status& status, const ElectionStatus& election) {
    if (election.leader != nobody) return {status.name_of(election.leader)};
    if (status.is_waking()) return {"?"};
    const bool awaits_retry = election.is_retried && !election.is_paused && election.unheard_leader == nobody;
    return status.lacks_leader(election) || awaits_retry ? Remark{"none", Tone::bad} : Remark{"-"};
}

std::string how_it_is_led(const Status& status, const ElectionStatus& election) {
    if (const auto left = election.lost_session_left; left > Duration{}) {
        return "waits up to " + text(left) + " for the last deadline of its process";
    }
    if (election.leader == nobody && status.is_waking()) return not_known_yet;
    if (election.unheard_leader != nobody)
        return status.name_of(election.unheard_leader) + " may lead, and is not heard here";
    if (election.is_paused) return election.leader == nobody ? "paused" : "stops for a pause";
    if (election.leader == nobody && !status.has_applicant(election))
        return election.lock_awaits_undrain ? "waits for undrain" : without_candidate(status, election);
    if (const auto heir = status.name_of(election.heir); !heir.empty()) return "hands over to " + heir;
    if (election.is_lock) {
        const std::vector<std::string> hosts = hosts_waiting_for(status, election);
        return how_it_was_taken(election) + (hosts.empty() ? ""
                                                           : "; " + joined_up_to(most_workers_by_name, hosts) +
                                                                 (hosts.size() == 1 ? " waits" : " wait"));
    }
    const auto hold = election.hold_left;
    return text(election.reason) + (hold > Duration{} ? ", held for " + text(hold) : "");
}

std::string label_without_leader(const Status& status) {
    std::vector<ElectionName> names;
    for (const ElectionStatus& election : status.elections) {
        if (status.lacks_leader(election)) names.push_back(election.name);
    }
    return status.label_of(names);
}

Remark owners_of(const Status& status, const ShardSet& set) {
    if (status.is_waking()) return {not_known_yet};
    const bool lacks_owner = !set.taken.empty() || std::ranges::any_of(status.elections, [&](const auto& election) {
        return election.set == set.name.view() && (status.lacks_leader(election) || election.keeps_failing);
    });
    std::vector<std::size_t> paused;
    for (const ElectionStatus& election : status.elections) {
        const bool is_of_set = election.set == set.name.view() && election.shard < set.shards;
        if (is_of_set && election.is_paused) paused.push_back(election.shard);
    }
    std::vector<std::string> owners = status.names_of(set.owners);
    for (const ElectionStatus& election : status.elections) {
        if (election.set != set.name.view() || election.shard >= owners.size()) continue;
        if (election.unheard_leader != nobody)
            owners[election.shard] = "perhaps " + status.name_of(election.unheard_leader);
    }
    const bool has_owner = std::ranges::any_of(owners, [](const std::string& owner) { return !owner.empty(); });
    if (!has_owner && !lacks_owner) {
        if (paused.size() == set.shards) return {"paused"};
        const auto unpaused = std::ranges::find_if(status.elections, [&](const ElectionStatus& election) {
            return is_meant_by(status, set.name, election) && !election.is_paused;
        });
        return {unpaused == status.elections.end() ? "no candidate" : without_candidate(status, *unpaused)};
    }
    const std::string shares = shares_text(owners, status.names_of(set.hosts), names_of_workers(status), paused);
    return {shares, lacks_owner ? Tone::bad : Tone::plain};
}

std::string shares_text(const std::vector<std::string>& owners, const std::vector<std::string>& hosts,
                        const std::set<std::string>& workers, const std::vector<std::size_t>& paused) {
    std::map<std::string, std::size_t> shares;
    std::vector<std::size_t> unowned;
    for (std::size_t shard = 0; shard < owners.size(); ++shard) {
        owners[shard].empty() ? unowned.push_back(shard) : void(++shares[owners[shard]]);
    }
    if (shares.empty()) return "no owner";
    for (const std::string& host : hosts) shares.try_emplace(host);
    std::vector<std::size_t> of_workers;
    for (const auto& [host, share] : shares) {
        if (workers.contains(host)) of_workers.push_back(share);
    }
    std::string text;
    if (of_workers.size() > most_workers_by_name) {
        text = amount(of_workers.size(), "worker") + " with " + range_text(of_workers) + " each";
        std::erase_if(shares, [&](const auto& each) { return workers.contains(each.first); });
    }
    for (const auto& [host, share] : shares)
        text += (text.empty() ? "" : ", ") + host + " has " + std::to_string(share);
    std::erase_if(unowned, [&](std::size_t shard) { return std::ranges::contains(paused, shard); });
    if (!paused.empty()) text += "; " + shard_numbers(paused) + " paused";
    return unowned.empty() ? text : text + "; no owner for " + shard_numbers(unowned);
}

std::set<std::string> names_of_workers(const Status& status) {
    std::set<std::string> names;
    if (status.is_worker) names.insert(status.name);
    for (const WorkerStatus& worker : status.workers.named) names.insert(worker.name);
    return names;
}

std::string range_text(const std::vector<std::size_t>& numbers) {
    const auto [least, most] = std::ranges::minmax(numbers);
    if (least == most) return std::to_string(least);
    return std::to_string(least) + (most == least + 1 ? " or " : " to ") + std::to_string(most);
}

bool is_shown_by_set(const Status& status, const ElectionStatus& election) {
    return !election.set.empty() || status.set_named(election.name) != nullptr;
}

bool is_meant_by(const Status& status, const ElectionName& name, const ElectionStatus& election) {
    const ShardSet* set = status.set_named(name);
    return set == nullptr ? election.name == name : election.set == name.view() && election.shard < set->shards;
}

}  // namespace bellwether::protocol
