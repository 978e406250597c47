#include "tools/cli/status/forecast_table.hpp"

#include <map>
#include <vector>

#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

// "bravo leads default and jobs; no node leads backups; shares of orders: bravo 6, charlie 6"
Cell consequence(const protocol::Status& status, const protocol::HostDeath& death) {
    if (death.changes.empty()) {
        const std::string without = label_without_leader(status);
        return without.empty() ? "no change" : "still no node leads " + without;
    }
    std::map<std::string, std::vector<protocol::ElectionName>> led;
    std::map<std::string, std::vector<std::string>> owners;  // Of the sets that keep a majority.
    for (const protocol::Succession& change : death.changes) {
        const auto name = protocol::ElectionName::parse(change.election).value_or(protocol::ElectionName{});
        const protocol::ShardSet* set = status.set_of(name);
        const std::size_t shard = set == nullptr ? 0 : status.find(name)->shard;
        const bool is_share = set != nullptr && shard < set->owners.size() && death.has_quorum;
        if (!is_share || change.next.empty()) led[change.next].push_back(name);
        if (!is_share) continue;
        const auto [after, is_new] = owners.try_emplace(set->name.str());
        if (is_new) after->second = status.names_of(set->owners);
        after->second[shard] = change.next;
    }
    std::string text;
    const auto add = [&](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
    for (const auto& [leader, names] : led)
        add((leader.empty() ? "no node" : leader) + " leads " + status.label_of(names));
    for (auto& [set, names] : owners) {
        std::erase(names, "");
        if (!names.empty()) add("shares of " + set + ": " + shares_text(names));
    }
    if (!led.contains("")) return text;
    return {text + (death.has_quorum ? "" : ", as no majority is left"), Colour::bad};
}

}  // namespace

std::string label_without_leader(const protocol::Status& status) {
    std::vector<protocol::ElectionName> names;
    for (const protocol::ElectionStatus& election : status.elections) {
        if (status.lacks_leader(election)) names.push_back(election.name);
    }
    return status.label_of(names);
}

std::string forecast_table(const protocol::Status& status, const protocol::MeshForecast& forecast,
                           const Screen& screen) {
    std::vector<Row> rows{heading({"IF IT FAILS", "THEN"})};
    for (const protocol::HostDeath& death : forecast.deaths) rows.push_back({death.host, consequence(status, death)});
    return table(rows, screen);
}

}  // namespace bellwether::cli
