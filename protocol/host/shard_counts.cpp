#include "protocol/host/shard_counts.hpp"

#include <algorithm>
#include <utility>

#include "protocol/base/shards.hpp"

namespace bellwether::protocol {

namespace {

std::string_view name_of_set(const ElectionName& election, std::uint16_t count) {
    const auto shard = split_shard_name(election, count);
    return shard ? shard->set : election.view();
}

// Null for a name without shards, as long as none are known.
auto* set_of(auto& sets, const ElectionName& election, std::uint16_t count) {
    const auto place = sets.find(name_of_set(election, count));
    return place == sets.end() ? nullptr : &place->second;
}

}  // namespace

bool ShardCounts::hear(const Heartbeat& heartbeat, Time now, Duration lease) {
    bool is_news = false;
    for (const ElectionView& view : heartbeat.elections) {
        if (const auto count = count_led_by(view)) {
            is_news |= hear_claim(view.name, *count, now, std::max(lease, heartbeat.lease));
        }
    }
    return is_news;
}

bool ShardCounts::hear_claim(const ElectionName& election, std::uint16_t count, Time now, Duration lease) {
    const auto shard = split_shard_name(election, count);
    auto set = sets_.find(shard ? shard->set : election.view());
    if (set == sets_.end() && shard) set = sets_.try_emplace(std::string{shard->set}).first;
    if (set == sets_.end()) return false;
    Time& until = set->second.led_until.try_emplace(count, long_ago).first->second;
    return std::exchange(until, std::max(until, now + lease)) <= now;
}

void ShardCounts::watch(std::string_view set, Time led_until) {
    sets_[std::string{set}].led_until.try_emplace(0, led_until);
}

bool ShardCounts::may_support(const ElectionName& election, std::uint16_t count, Time now) const {
    const Set* set = set_of(sets_, election, count);
    if (set == nullptr) return true;
    const bool has_voted_for_other = set->voted.count != count && now < set->voted.until;
    return !has_voted_for_other && !rival_of(election, count, now);
}

void ShardCounts::note_vote(const ElectionName& election, std::uint16_t count, Time until) {
    if (Set* set = set_of(sets_, election, count)) set->voted = {count, std::max(set->voted.until, until)};
}

bool ShardCounts::may_grant(const ElectionName& election, std::uint16_t count, Time now) const {
    const Set* set = set_of(sets_, election, count);
    const bool goes_first = set != nullptr && set->campaigned.count < count && now < set->campaigned.until;
    return !goes_first && may_support(election, count, now);
}

void ShardCounts::note_campaign(const ElectionName& election, std::uint16_t count, Time until) {
    if (Set* set = set_of(sets_, election, count)) set->campaigned = {count, until};
}

void ShardCounts::keep_only(const std::function<bool(std::string_view set)>& is_in_use) {
    std::erase_if(sets_, [&](const auto& set) { return !is_in_use(set.first); });
}

std::optional<ShardCounts::Rival> ShardCounts::rival_of(const ElectionName& election, std::uint16_t count,
                                                        Time now) const {
    return rival(name_of_set(election, count), count, now);
}

std::optional<ShardCounts::Rival> ShardCounts::rival(std::string_view set, std::uint16_t count, Time now) const {
    const auto known = sets_.find(set);
    if (known == sets_.end()) return std::nullopt;
    std::optional<Rival> found;
    for (const auto& [other, until] : known->second.led_until) {
        if (other == count || until <= now) continue;
        found = Rival{found ? found->count : other, found ? std::max(found->until, until) : until};
    }
    return found;
}

Time ShardCounts::next_deadline(Time now) const {
    Time next = never;
    for (const auto& [name, set] : sets_) {
        for (const auto& [count, until] : set.led_until) next = until > now ? std::min(next, until) : next;
    }
    return next;
}

}  // namespace bellwether::protocol
