// The configuration as one node uses it on its own host.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "node/config/config.hpp"
#include "node/config/config_error.hpp"
#include "protocol/setup.hpp"

namespace bellwether::node {

// The same settings in the types of the protocol. `self` is one of the nodes in `config`; `version` is that of the
// program, which the node tells the others.
[[nodiscard]] protocol::Setup setup_of(const Config& config, const NodeConfig& self, std::string_view version = {});

// The check that this node makes: none if it is an observer that votes no more.
[[nodiscard]] HealthCheck check_of(const Config& config, const NodeConfig& self);

// Returns nothing if this host has no group with that name. A number needs no entry in /etc/group.
[[nodiscard]] std::optional<gid_t> find_group(const std::string& name);

// Why a daemon that this user starts now could not give its sockets to `local.group`, and what would be right.
[[nodiscard]] std::optional<ConfigError> group_obstacle(const Config& config, uid_t user);

// ConfigErrors that prevent a daemon from starting on this host, although the file may be right for other hosts.
[[nodiscard]] ConfigErrors errors_on_this_host(const Config& config);

}  // namespace bellwether::node
