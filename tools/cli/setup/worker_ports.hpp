// Chooses the ports at which voters serve workers.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/config/config.hpp"

namespace bellwether::cli {

// An endpoint for each voter that has none, by its name: the host of its votes, and the first port above theirs that
// the file does not use and that is not `ephemeral`. Voters with the same port for votes get the same port for workers.
// Throws Failure if no port is left.
[[nodiscard]] std::map<std::string, node::Endpoint> missing_ports(const node::Config& config,
                                                                  std::optional<node::PortRange> ephemeral);

}  // namespace bellwether::cli
