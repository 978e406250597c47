#include "tools/cli/status/shard_table.hpp"

#include <algorithm>
#include <map>

#include "protocol/base/wording.hpp"
#include "protocol/status/sets.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_workers_by_name = 4;

Cell owners_cell(const protocol::Status& status, const protocol::ShardSet& set) {
    const bool lacks_owner = !set.taken.empty() || std::ranges::any_of(status.elections, [&](const auto& election) {
        return election.set == set.name.view() && (status.lacks_leader(election) || election.keeps_failing);
    });
    std::vector<std::size_t> paused;
    for (const protocol::ElectionStatus& election : status.elections) {
        const bool is_of_set = election.set == set.name.view() && election.shard < set.shards;
        if (is_of_set && election.is_paused) paused.push_back(election.shard);
    }
    std::vector<std::string> owners = status.names_of(set.owners);
    for (const protocol::ElectionStatus& election : status.elections) {
        if (election.set != set.name.view() || election.shard >= owners.size()) continue;
        if (election.unheard_leader != protocol::nobody)
            owners[election.shard] = "perhaps " + status.name_of(election.unheard_leader);
    }
    const bool has_owner = std::ranges::any_of(owners, [](const std::string& owner) { return !owner.empty(); });
    if (!has_owner && !lacks_owner) return paused.size() == set.shards ? "paused" : "no candidate";
    const std::string shares = shares_text(owners, status.names_of(set.hosts), names_of_workers(status), paused);
    return {shares, lacks_owner ? Colour::bad : Colour::none};
}

}  // namespace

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
        text = protocol::amount(of_workers.size(), "worker") + " with " + range_text(of_workers) + " each";
        std::erase_if(shares, [&](const auto& each) { return workers.contains(each.first); });
    }
    for (const auto& [host, share] : shares)
        text += (text.empty() ? "" : ", ") + host + " has " + std::to_string(share);
    std::erase_if(unowned, [&](std::size_t shard) { return std::ranges::count(paused, shard) > 0; });
    if (!paused.empty()) text += "; " + protocol::shard_numbers(paused) + " paused";
    return unowned.empty() ? text : text + "; no owner for " + protocol::shard_numbers(unowned);
}

std::set<std::string> names_of_workers(const protocol::Status& status) {
    std::set<std::string> names;
    if (status.is_worker) names.insert(status.name);
    for (const protocol::WorkerStatus& worker : status.workers.named) names.insert(worker.name);
    return names;
}

std::string range_text(const std::vector<std::size_t>& numbers) {
    const auto [least, most] = std::ranges::minmax(numbers);
    if (least == most) return std::to_string(least);
    return std::to_string(least) + (most == least + 1 ? " or " : " to ") + std::to_string(most);
}

std::string shard_table(const protocol::Status& status, const Screen& screen) {
    std::vector<Row> rows{heading({"SET", "SIZE", "OWNERS"})};
    rows.front()[1].is_whole = true;
    for (const protocol::ShardSet& set : status.shard_sets) {
        if (status.set_named(set.name) == nullptr) continue;
        rows.push_back({set.name.str(), protocol::amount(set.shards, "shard"), owners_cell(status, set)});
    }
    return rows.size() > 1 ? table(rows, screen) : "";
}

bool is_shown_by_set(const protocol::Status& status, const protocol::ElectionStatus& election) {
    return !election.set.empty() || status.set_named(election.name) != nullptr;
}

bool is_meant_by(const protocol::Status& status, const protocol::ElectionName& name,
                 const protocol::ElectionStatus& election) {
    const protocol::ShardSet* set = status.set_named(name);
    return set == nullptr ? election.name == name : election.set == name.view() && election.shard < set->shards;
}

std::string ask_for_one_shard(const std::string& set, std::size_t shards) {
    return set + " is a set of " + protocol::amount(shards, "shard") + ": name one, as in --election " + set +
           "-0; `bellwether status --election " + set + "` lists them";
}

}  // namespace bellwether::cli
