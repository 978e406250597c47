// Whether a voter would keep the present leaders in office. A change of the voters takes its next step only when a
// majority of the next list would, or running work would lose its lease (docs/internals/rules.md, 14.13).
#pragma once

#include <map>
#include <string>

#include "protocol/election/election.hpp"
#include "protocol/host/host.hpp"

namespace bellwether::protocol {

// Whether this peer is linked and heard, votes, and uses the same list as this node.
[[nodiscard]] bool votes_by_same_list(const Host& host, NodeId peer);

// What keeps `voter` from backing each leader that this node supports, and each worker that it knows to lead. Returns
// words for an operator, or "" if the voter backs them all. `voter` may be this node.
[[nodiscard]] std::string lack_of_backing(const Host& host, NodeId voter,
                                          const std::map<ElectionName, Election>& elections);

// Whether this node backs the worker that leads this election. True if no worker does.
[[nodiscard]] bool backs_leading_worker(const Host& host, const Election& election);

// A voter of the list may be missing from this node's file, and then has only its id.
[[nodiscard]] std::string name_or_id(const Host& host, NodeId node);

}  // namespace bellwether::protocol
