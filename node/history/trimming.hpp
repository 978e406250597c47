// Which accounts a full history drops. docs/internals/details.md, "The file of the history".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "protocol/base/types.hpp"
#include "protocol/history/account.hpp"

namespace bellwether::node {

// Of the names that are out of use, so many keep their accounts: those that were written last.
inline constexpr std::size_t kept_unused_names = 256;
// Beside those, so many whose last change was a fault: a service that is dead looks like a name that is out of use.
inline constexpr std::size_t kept_faulty_names = 128;

// Without a value, the node cannot tell yet, and all names count as in use.
using NamesInUse = std::optional<std::set<protocol::ElectionName>>;

struct AccountRow {
    std::uint64_t number{};
    protocol::NodeId node{};
    std::uint64_t position{};
    protocol::ElectionName election{};
    protocol::Token token{};  // The highest one that the account tells of.
    protocol::ElectionName work{};  // The set, if the election was a shard. Otherwise the election.
    protocol::Token change{};  // Orders the changes of one election. All accounts of one change have the same.
    bool is_fault{};
};

[[nodiscard]] AccountRow row_of(const protocol::Account& account, std::uint64_t number, std::uint64_t position);

// Returns the numbers of the rows to drop, so that at most `kept` stay.
[[nodiscard]] std::vector<std::uint64_t> rows_to_drop(const std::vector<AccountRow>& newest_first,
                                                      const NamesInUse& in_use, std::size_t kept);

}  // namespace bellwether::node
