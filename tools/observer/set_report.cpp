#include "tools/observer/set_report.hpp"

#include <algorithm>
#include <iterator>

#include "protocol/base/shards.hpp"

namespace bellwether::chaos {

using protocol::Time;

namespace {

Time end_of_ownership(const Believed& believed, const History& history) {
    for (const Mark& mark : history.marks()) {
        const bool is_killed = mark.verb == "kill" && mark.node == believed.node;
        if (is_killed && believed.begin <= mark.at && mark.at < believed.end) return mark.at;
    }
    return believed.end;
}

std::vector<std::vector<Owned>> owned_by_shard(const History& history, const SetRules& rules, Time end) {
    std::vector<std::vector<Owned>> all(rules.shards);
    for (const Believed& believed : history.believed()) {
        const auto name = protocol::split_shard_name(believed.election, rules.shards);
        if (!name || name->set != rules.name.str()) continue;
        all[name->shard].push_back({.shard = name->shard,
                                    .node = believed.node,
                                    .begin = believed.begin,
                                    .end = std::min(end_of_ownership(believed, history), end)});
    }
    return all;
}

Shares hosts_that_want_shards(const History& history) {
    Shares hosts;
    for (const Mark& mark : history.marks()) {
        if (mark.verb == "join") hosts[mark.node] = 0;
        if (mark.silences()) hosts.erase(mark.node);
    }
    return hosts;
}

}  // namespace

std::vector<Wait> SetReport::long_waits() const {
    std::vector<Wait> found;
    std::ranges::copy_if(waits, std::back_inserter(found),
                         [this](const Wait& wait) { return wait.length() > rules.max_wait; });
    return found;
}

bool SetReport::is_even() const {
    std::size_t sum = 0;
    std::size_t least = rules.shards;
    std::size_t most = 0;
    for (const auto& [host, share] : shares) {
        sum += share;
        least = std::min(least, share);
        most = std::max(most, share);
    }
    return sum == rules.shards && most <= least + 1;
}

SetReport make_set_report(const History& history, const SetRules& rules, Time begin, Time end) {
    SetReport report{.rules = rules, .owned = {}, .waits = {}, .shares = hosts_that_want_shards(history)};
    const auto by_shard = owned_by_shard(history, rules, end);
    for (std::uint16_t shard = 0; shard < rules.shards; ++shard) {
        const std::vector<Owned>& owners = by_shard[shard];
        for (std::size_t i = 1; i < owners.size(); ++i) {
            const Owned& next = owners[i];
            report.waits.push_back({shard, std::min(owners[i - 1].end, next.begin), next.begin, next.node});
        }
        const Time last_owned = owners.empty() ? begin : owners.back().end;
        if (last_owned < end) {
            report.waits.push_back({shard, last_owned, end, ""});
        } else if (!owners.empty() && report.shares.contains(owners.back().node)) {
            ++report.shares[owners.back().node];
        }
        report.owned.append_range(owners);
    }
    std::ranges::stable_sort(report.waits, {}, &Wait::end);
    return report;
}

}  // namespace bellwether::chaos
