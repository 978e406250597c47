#include "tools/observer/set_picture.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/wording.hpp"
#include "tools/observer/set_text.hpp"

namespace bellwether::chaos {

using nlohmann::ordered_json;
using protocol::Time;

namespace {

// A bar ends where the share of its host changes.
ordered_json share_bars(const SetReport& set, const Scale& at) {
    std::map<std::string, std::map<Time, int>> changes;
    for (const Owned& each : set.owned) {
        ++changes[each.node][each.begin];
        --changes[each.node][each.end];
    }
    auto bars = ordered_json::array();
    for (const auto& [node, of_node] : changes) {
        int share = 0;
        Time since{};
        for (const auto& [time, change] : of_node) {
            if (share > 0)
                bars.push_back({{"node", node}, {"from", at(since)}, {"until", at(time)}, {"shards", share}});
            share += change;
            since = time;
        }
    }
    return bars;
}

// For each shard, its owners.
ordered_json shard_rows(const SetReport& set, const Scale& at) {
    std::vector<ordered_json> rows(set.rules.shards, ordered_json::array());
    for (const Owned& each : set.owned) {
        rows[each.shard].push_back({{"node", each.node}, {"from", at(each.begin)}, {"until", at(each.end)}});
    }
    return rows;
}

// When at least one shard had no owner.
ordered_json times_of_waits(const SetReport& set, const Scale& at) {
    std::vector<Wait> waits = set.waits;
    std::ranges::sort(waits, {}, &Wait::begin);
    auto gaps = ordered_json::array();
    for (auto wait = waits.begin(); wait != waits.end();) {
        const Time from = wait->begin;
        Time until = wait->end;
        for (; wait != waits.end() && wait->begin <= until; ++wait) until = std::max(until, wait->end);
        gaps.push_back(
            {{"from", at(from)}, {"until", at(until)}, {"kind", "gap"}, {"lack", "shards without an owner"}});
    }
    return gaps;
}

std::string title_of_set(const SetReport& set) {
    if (!set.long_waits().empty()) return "A shard had no owner for more than " + protocol::text(set.rules.max_wait);
    return set.is_even() ? "Never two owners, no long wait, and even shares" : "The shares are uneven at the end";
}

}  // namespace

ordered_json drawing_of_set(const Observation& seen, const SetReport& set) {
    const Scale at{seen.begin};
    ordered_json drawing = drawing_of(seen);
    if (seen.report.is_safe() && seen.history.unheard().empty() && (seen.history.misses().empty() || !set.is_good())) {
        drawing["title"] = title_of_set(set);
        drawing["verdict"] = set.is_good() ? "good" : "bad";
    }
    ordered_json& elections = drawing["elections"];
    ordered_json gaps = times_of_waits(set, at);
    for (const ordered_json& election : elections) {
        for (const ordered_json& gap : election["gaps"]) {
            if (gap["kind"] == "two") gaps.push_back(gap);
        }
    }
    const std::string words = "The " + about_shares(set) + ". In all, " + about_waits(set) + '.';
    elections.insert(elections.begin(), ordered_json{{"name", set.rules.name.str()},
                                                     {"text", words},
                                                     {"led", share_bars(set, at)},
                                                     {"gaps", std::move(gaps)},
                                                     {"changes", ordered_json::array()},
                                                     {"owners", shard_rows(set, at)}});
    return drawing;
}

}  // namespace bellwether::chaos
