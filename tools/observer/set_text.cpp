#include "tools/observer/set_text.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <span>
#include <vector>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "tools/observer/report_text.hpp"
#include "tools/observer/sentences.hpp"

namespace bellwether::chaos {

using protocol::Duration;
using protocol::Time;

namespace {

constexpr std::chrono::milliseconds moves_together{200};

// "w1 and w3 got 4 shards; no owner for up to 290 ms"
std::string about_moves(std::span<const Wait> moves) {
    std::set<std::string> hosts;
    Duration longest{};
    for (const Wait& move : moves) {
        hosts.insert(move.next);
        longest = std::max(longest, move.length());
    }
    return protocol::joined({std::from_range, hosts}) + " got " + protocol::amount(moves.size(), "shard") +
           "; no owner for " + (moves.size() > 1 ? "up to " : "") + protocol::text(longest);
}

std::string long_wait_line(const SetReport& set) {
    const std::vector<Wait> waits = set.long_waits();
    if (waits.empty()) return "";
    const Wait& worst = *std::ranges::max_element(waits, {}, &Wait::length);
    return "  WAITED TOO LONG " + times(waits.size()) + ": " + protocol::shard_name(set.rules.name, worst.shard).str() +
           " had no owner for " + protocol::text(worst.length()) + '\n';
}

}  // namespace

std::string set_timeline(const History& history, const SetReport& set, Time begin) {
    std::vector<Wait> moves = set.waits;
    std::erase_if(moves, [](const Wait& wait) { return wait.next.empty(); });
    std::vector<Entry> entries;
    for (auto first = moves.begin(); first != moves.end();) {
        const auto last =
            std::find_if(first, moves.end(), [&](const Wait& move) { return move.end > first->end + moves_together; });
        entries.emplace_back(first->end, set.rules.name.str() + ": " + about_moves({first, last}));
        first = last;
    }
    return timeline(history, entries, begin);
}

std::string about_waits(const SetReport& set) {
    const auto spread = spread_of(set.waits | std::views::transform(&Wait::length) | std::ranges::to<std::vector>());
    if (!spread) return "no shard waited for an owner";
    return "shards waited " + times(spread->count) + " for an owner: median " + protocol::text(spread->median) +
           ", longest " + protocol::text(spread->max) + ", limit " + protocol::text(set.rules.max_wait);
}

std::string about_shares(const SetReport& set) {
    std::string list;
    for (const auto& [host, share] : set.shares) {
        list += (list.empty() ? "" : ", ") + host + " has " + std::to_string(share);
    }
    return "shares at the end: " + (list.empty() ? "no host has joined" : list);
}

std::string set_summary(const History& history, const Report& report, const SetReport& set) {
    const std::string name = "  " + set.rules.name.str() + ": ";
    if (!history.unheard().empty()) return short_summary(history, report);  // Its shards would seem to have waited.
    std::string lines = name + about_waits(set) + '\n' + name + about_shares(set) + '\n';
    lines += short_summary(history, report) + long_wait_line(set);
    if (!set.is_even()) lines += "  UNEVEN SHARES of " + protocol::amount(set.rules.shards, "shard") + '\n';
    return set.is_good() ? lines + "  no shard waited too long, the shares are even\n" : lines;
}

}  // namespace bellwether::chaos
