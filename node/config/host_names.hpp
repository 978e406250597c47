// What the host names of a configuration mean on this host.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "node/config/config.hpp"

namespace bellwether::node {

// Asks the resolver of the system, which can take many seconds. Empty if the name could not be resolved.
[[nodiscard]] std::vector<std::string> addresses_of_name(const std::string& host);

// Whether this host has an IPv4 address other than loopback. If it has none, "0.0.0.0" means all IPv6 addresses.
[[nodiscard]] bool host_has_ipv4();

// The host names under which others reach this voter, if it would listen only on IPv4 on this host.
[[nodiscard]] std::set<std::string> names_that_need_ipv4(const NodeConfig& node);

// For one of these names: what to write if it has only IPv6 addresses, and otherwise nothing.
[[nodiscard]] std::string warning_of_ipv6(const NodeConfig& node, const std::string& name,
                                          const std::vector<std::string>& addresses);

}  // namespace bellwether::node
