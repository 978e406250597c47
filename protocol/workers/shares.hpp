// Which worker should have which shard of one set, so that the shares become even by the fewest moves. One calculation,
// without a clock: `Spread` keeps what it needs. docs/internals/rules.md 22.2 to 22.4, 25.4 and 25.5.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <vector>

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// What a worker says of one shard.
struct Bid {
    Eligible eligible{};
    Priority priority{};
    Stands stands{};
    Term term{};
    bool is_held{};  // An operator has put it there.
    bool stands_back{};  // Its earlier work still hangs there.
    bool has_failed{};  // There, a moment ago.
    friend bool operator==(const Bid&, const Bid&) = default;
};

struct Shareholder {
    std::span<const Bid> bids{};  // One for each shard.
    std::size_t links{};
    bool is_trusted{};  // It is old enough not to be part of a crash loop.
    bool may_receive{};  // A shard may move to it from another worker, unless the set fails there.
    Standing standing = Standing::works;
    bool asks{};  // For a trial.
    std::string_view name{};
    bool is_silent{};  // It keeps its shards, and gets no more.
};

inline constexpr std::size_t no_shareholder = std::numeric_limits<std::size_t>::max();

// Owner and target are places in the list of shareholders.
struct Allotment {
    std::size_t owner = no_shareholder;
    std::size_t target = no_shareholder;
    bool is_settled{};  // It has had this owner for a while.
    std::int64_t youth{};  // The shards that have rested longest have the lowest.
    bool is_trial{};  // Its target gets it for that reason.
    bool is_fresh{};  // Its work has just started, so a move loses little.
    std::string_view comes_from{};  // The name of the worker that had it before.
};

// Gives each shard a target, and keeps those that are still right. Of equal shareholders the first is preferred.
void even_out(std::span<const Shareholder> workers, std::span<Allotment> shards);

}  // namespace bellwether::protocol
