// Whether a node does its part in the mesh, so that another one may be restarted. It does not depend on which node
// leads, and a node stays ready while a minority of the hosts is down.
//
// Over HTTP, why_not_ready() and why_not_ready_for() get only the part of the status in Node::status_for_probes().
#pragma once

#include <string>
#include <vector>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// A sentence; "" if the node is ready.
[[nodiscard]] std::string why_not_ready(const Status& status);

// The same for one service or set, so that a rollout can tell a bad release: the node is ready, this host has a process
// for that work, and the work has lasted here or no trial is to come (25.7). On a worker it is enough that work which
// has lasted still runs.
[[nodiscard]] std::string why_not_ready_for(const Status& status, const ElectionName& name);

// One sentence for each voter that is not ready, for a new list of voters that is not confirmed yet, and for the
// required work that is not paused and does not run. Past faults do not count.
[[nodiscard]] std::vector<std::string> what_is_missing(const Status& status);

}  // namespace bellwether::protocol
