// The hosts of a status that are silent while their lease still runs. docs/internals/rules.md 2.9.
#pragma once

#include <cstddef>
#include <map>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// Voters and workers, each with the time since its last heartbeat.
using SilentHosts = std::map<NodeId, Duration>;
[[nodiscard]] SilentHosts silent_hosts(const Status& status);

// Those of `Status::voters_up` that are not silent.
[[nodiscard]] std::size_t voters_answering(const Status& status);

// For warnings, which wait for the end of the lease: the same status, as if no host were silent before that.
[[nodiscard]] Status without_silences(Status status);

// From one end, a link that loses its data looks like a daemon that hangs. If this node or another voter hears that
// daemon, this corrects the hindrance.
void blame_link_if_heard(const Status& status, PeerStatus& peer);

}  // namespace bellwether::protocol
