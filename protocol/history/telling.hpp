// Makes the changes of leader out of what the nodes know of them.
#pragma once

#include <set>
#include <vector>

#include "protocol/history/account.hpp"
#include "protocol/history/change.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::protocol {

// Newest first. The terms give the order within an election; the times of day only sort the elections among each other.
// What the leader that was lost says itself counts before what others saw of it. If no node leads now, that comes
// first, as far as this node knows.
[[nodiscard]] std::vector<Change> tell(const Setup& setup, const std::vector<Account>& accounts);

// The same, if other voters still support the last leaders of these elections, which this node does not hear.
[[nodiscard]] std::vector<Change> tell_behind_cut(const Setup& setup, const std::vector<Account>& accounts,
                                                  const std::set<ElectionName>& still_supported);

}  // namespace bellwether::protocol
