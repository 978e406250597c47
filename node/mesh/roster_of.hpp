// The roster that a voter supplies to workers, made of its configuration.
#pragma once

#include "node/config/config.hpp"
#include "protocol/workers/roster.hpp"

namespace bellwether::node {

// `config` is as Reload::config() gives it, with the nodes that depart and the present voters.
[[nodiscard]] protocol::Roster roster_of(const Config& config);

}  // namespace bellwether::node
