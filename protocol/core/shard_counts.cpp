#include "protocol/core/shard_counts.hpp"

#include <algorithm>
#include <utility>

#include "protocol/shards.hpp"

namespace bellwether::protocol {

bool ShardCounts::hear(const Heartbeat& heartbeat, Time now, Duration lease) {
    bool is_news = false;
    for (const ElectionView& view : heartbeat.elections) {
        if (view.stands != Stands::leading) continue;
        const std::uint16_t count = view.remarks.shards;
        const auto shard = split_shard_name(view.name, count);
        auto set = led_until_.find(shard ? shard->set : view.name.view());
        if (set == led_until_.end() && shard) set = led_until_.try_emplace(std::string{shard->set}).first;
        if (set == led_until_.end()) continue;
        Time& until = set->second.try_emplace(count, long_ago).first->second;
        is_news |= until <= now;
        until = std::max(until, now + std::max(lease, heartbeat.lease));
    }
    return is_news;
}

void ShardCounts::watch(std::string_view set, Time led_until) {
    led_until_[std::string{set}].try_emplace(0, led_until);
}

void ShardCounts::keep_only(const std::function<bool(std::string_view set)>& is_in_use) {
    std::erase_if(led_until_, [&](const auto& set) { return !is_in_use(set.first); });
}

std::optional<ShardCounts::Rival> ShardCounts::rival(std::string_view set, std::uint16_t count, Time now) const {
    const auto known = led_until_.find(set);
    if (known == led_until_.end()) return std::nullopt;
    std::optional<Rival> found;
    for (const auto& [other, until] : known->second) {
        if (other == count || until <= now) continue;
        found = Rival{found ? found->count : other, found ? std::max(found->until, until) : until};
    }
    return found;
}

Time ShardCounts::next_deadline(Time now) const {
    Time next = never;
    for (const auto& [set, counts] : led_until_) {
        for (const auto& [count, until] : counts) next = until > now ? std::min(next, until) : next;
    }
    return next;
}

}  // namespace bellwether::protocol
