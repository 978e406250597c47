// What would become of the leaderships if one more host died, as far as the status of one node tells.
#pragma once

#include <cstddef>
#include <vector>

#include "protocol/base/types.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// The host of one voter dies, or that of a worker that leads.
struct Death {
    NodeId voter{};
    bool has_quorum{};              // A node is left that is linked to a majority of all voters.
    std::vector<NodeId> leaders{};  // Of each election, in the order of the status; `nobody`: none would lead.
};

struct Forecast {
    // One for each voter, sorted by id, and then for each worker that leads. That of a voter that is down changes
    // nothing. Among the leaders, `worker_id` stands for one of the workers that wait.
    std::vector<Death> deaths{};
    // So many more voters may die, whichever they are, and all elections that have a leader or a candidate go on.
    // Workers do not count: a group may have a single one on purpose, and replaces it.
    std::size_t survivable_failures{};
};

// Counts what holds at this moment: a node that is drained, has priority 0 or no session does not lead, links that
// are down stay down, and a silent host stays away.
[[nodiscard]] Forecast forecast(const Status& status);

}  // namespace bellwether::protocol
