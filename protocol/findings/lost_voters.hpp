// Voters that are down and that an operator has taken out of the file. They count for the majority until a change of
// the voters has removed them, but their daemons must not start again.
#pragma once

#include <string>

#include "protocol/findings/findings.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// The peer is such a voter, by the file of this node or of a voter that it hears, and the others can remove it.
[[nodiscard]] bool is_given_up(const Status& status, const PeerStatus& peer);

// For a finding about a voter that is down. If that voter is given up, the remedy is to let the change go on.
[[nodiscard]] Finding unless_given_up(const Status& status, const PeerStatus& peer, Finding finding);

}  // namespace bellwether::protocol
