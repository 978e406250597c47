#include "tools/cli/status/shard_table.hpp"

#include <algorithm>
#include <map>

#include "protocol/shards.hpp"
#include "protocol/wording.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_shard_numbers = 8;

// "shard 2", "shards 2, 5 and 8"
std::string shard_numbers(std::vector<std::string> numbers) {
    if (numbers.size() == 1) return "shard " + numbers.front();
    if (const std::size_t count = numbers.size(); count > most_shard_numbers) {
        numbers.resize(most_shard_numbers);
        numbers.back() = std::to_string(count - most_shard_numbers + 1) + " more";
    }
    std::string text = "shards " + numbers.front();
    for (std::size_t i = 1; i < numbers.size(); ++i) text += (i + 1 == numbers.size() ? " and " : ", ") + numbers[i];
    return text;
}

Cell owners_cell(const protocol::Status& status, const protocol::ShardSet& set) {
    const bool lacks_owner = std::any_of(status.elections.begin(), status.elections.end(), [&](const auto& election) {
        return status.lacks_leader(election) && status.set_of(election.name) == &set;
    });
    const bool has_owner =
        std::any_of(set.owners.begin(), set.owners.end(), [](protocol::NodeId id) { return id != protocol::nobody; });
    if (!has_owner && !lacks_owner) return "no candidate";
    return {shares_text(status.names_of(set.owners)), lacks_owner ? Colour::bad : Colour::none};
}

}  // namespace

std::string shares_text(const std::vector<std::string>& owners) {
    std::map<std::string, std::size_t> shares;
    std::vector<std::string> unowned;
    for (std::size_t shard = 0; shard < owners.size(); ++shard) {
        owners[shard].empty() ? unowned.push_back(std::to_string(shard)) : void(++shares[owners[shard]]);
    }
    if (shares.empty()) return "no owner";
    std::string text;
    for (const auto& [host, share] : shares) text += (text.empty() ? "" : ", ") + host + " " + std::to_string(share);
    return unowned.empty() ? text : text + "; no owner for " + shard_numbers(unowned);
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
    return status.set_of(election.name) != nullptr || status.set_named(election.name) != nullptr;
}

bool is_meant_by(const protocol::Status& status, const protocol::ElectionName& name,
                 const protocol::ElectionName& election) {
    const protocol::ShardSet* set = status.set_named(name);
    if (set == nullptr) return election == name;
    const auto shard = protocol::split_shard_name(election);
    return shard && shard->set == name.view() && shard->shard < set->shards;
}

std::string ask_for_one_shard(const std::string& set, std::size_t shards) {
    return set + " is a set of " + protocol::amount(shards, "shard") + ": name one, as in --election " + set +
           "-0; `bellwether status --election " + set + "` lists them";
}

}  // namespace bellwether::cli
