// The configuration as one node uses it on its own host.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "node/config/config.hpp"
#include "node/config/config_error.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

// The same settings in the types of the protocol. `self` is one of the nodes in `config`; `version` is that of the
// program, which the node tells the others.
[[nodiscard]] protocol::Setup setup_of(const Config& config, const NodeConfig& self, std::string_view version = {});

// The first setup of a worker, from the file of the workers: the voters of that file and the worker itself, with the
// default timing, and only elections of sessions. The roster of a voter replaces these. `name` must pass
// protocol::is_worker_name(), and `start` must not be 0.
[[nodiscard]] protocol::Setup setup_of_worker(const Config& config, std::string_view name, protocol::Incarnation start,
                                              std::string_view version = {});

// Whether this node opens its third port: the file has [workers], and the node votes and has an address for them.
[[nodiscard]] bool serves_workers(const Config& config, const NodeConfig& self);

// The check that this node makes: none if it is an observer that votes no more.
[[nodiscard]] HealthCheck check_of(const Config& config, const NodeConfig& self);
[[nodiscard]] HealthCheck check_of_worker(const Config& config);

// Returns nothing if this host has no group with that name. A number needs no entry in /etc/group.
[[nodiscard]] std::optional<gid_t> find_group(const std::string& name);

// Why a daemon that this user starts now could not give its sockets to `local.group`, and what would be right.
[[nodiscard]] std::optional<ConfigError> group_obstacle(const Config& config, uid_t user);

// ConfigErrors that prevent a daemon from starting on this host, although the file may be right for other hosts.
[[nodiscard]] ConfigErrors errors_on_this_host(const Config& config);

}  // namespace bellwether::node
