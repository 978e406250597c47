// Whether a node does its part in the mesh, so that another one may be restarted. It does not depend on which node
// leads, and a node stays ready while a minority of the hosts is down.
#pragma once

#include <string>

#include "protocol/status.hpp"

namespace bellwether::protocol {

// A sentence; "" if the node is ready.
[[nodiscard]] std::string why_not_ready(const Status& status);

}  // namespace bellwether::protocol
