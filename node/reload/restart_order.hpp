// In which order to restart the daemons of a mesh, for changes that need it.
#pragma once

#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

// The nodes that lead come last, so that leadership moves as few times as it can.
[[nodiscard]] std::vector<std::string> restart_order(const protocol::Status& status);

// The state directory has the name of the cluster, so under another name a daemon finds none of its state.
[[nodiscard]] std::string about_other_cluster(const Config& running, const Config& read);

// Says for people which daemons to restart and how, so that all run with `read`. `running` is what a daemon runs with
// after it has read that file; `order` has all nodes. If restarts in turn would do harm, it says that instead.
[[nodiscard]] std::string how_to_restart(const Config& running, const Config& read, std::vector<std::string> order);

}  // namespace bellwether::node
