#pragma once

// A set of shards is many ordinary elections, "orders-0" to "orders-11". Each host has another priority in each, so the
// work spreads without a coordinator. docs/internals/rules.md, "Shards".

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

inline constexpr std::uint16_t max_shards = 256;
// A package leaves a shard to the other hosts for so long, after its work has ended by itself.
inline constexpr std::chrono::seconds pause_of_shard{1};
// The same if the daemon has no room for that shard, although the set did fit.
inline constexpr std::chrono::seconds pause_without_room{10};

// Why a process cannot stand for this shard, as a sentence; "" if it can.
[[nodiscard]] std::string objection_to_shard(const ElectionName& set, std::uint64_t shard, std::uint64_t shards);

// There must be no objection.
[[nodiscard]] ElectionName shard_name(const ElectionName& set, std::uint16_t shard);

// The reverse. Whether an election with such a name is a shard, only its sessions know: nothing if they say that there
// are 0 shards.
struct ShardName {
    std::string_view set;  // Points into the name.
    std::uint16_t shard{};
};

[[nodiscard]] std::optional<ShardName> split_shard_name(const ElectionName& name, std::uint16_t shards = max_shards);

// 20.1. `tiers` has the hosts that may lead. Those of a higher tier go first, and equals take turns.
[[nodiscard]] std::map<NodeId, Priority> shard_priorities(ShardName name, const std::map<NodeId, Priority>& tiers);

}  // namespace bellwether::protocol
