// Evaluates a set of shards as a whole: how long each shard waited for an owner, and whether the shares are even at the
// end. The mark "join w1" says that this host wants shards, until a mark silences it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "tools/observer/history.hpp"

namespace bellwether::chaos {

struct SetRules {
    protocol::ElectionName name;
    std::uint16_t shards{};
    protocol::Duration max_wait{};
};

// Unlike a belief, this ends when its host is killed.
struct Owned {
    std::uint16_t shard{};
    std::string node;
    protocol::Time begin;
    protocol::Time end;
};

// A shard has no owner. The time before its first owner is a wait only if it never gets one.
struct Wait {
    std::uint16_t shard{};
    protocol::Time begin;
    protocol::Time end;
    std::string next;  // Empty if the shard still waits at the end.

    [[nodiscard]] protocol::Duration length() const { return end - begin; }
};

using Shares = std::map<std::string, std::size_t>;

struct SetReport {
    SetRules rules;
    std::vector<Owned> owned;  // Sorted by shard, then by time.
    std::vector<Wait> waits;  // Sorted by `end`.
    Shares shares;  // Of the hosts that want shards at the end.

    [[nodiscard]] std::vector<Wait> long_waits() const;
    // True if the hosts of `shares` have all shards, and their shares differ by at most 1.
    [[nodiscard]] bool is_even() const;
    [[nodiscard]] bool is_good() const { return long_waits().empty() && is_even(); }
};

[[nodiscard]] SetReport make_set_report(const History& history, const SetRules& rules, protocol::Time begin,
                                        protocol::Time end);

}  // namespace bellwether::chaos
