// What `status` and the log say of two meshes with one name: which side leads, and how to join them.
#pragma once

#include <optional>

#include "protocol/findings/findings.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// This node stands aside, and so do the other voters of its mesh. One with an older file would not.
[[nodiscard]] bool whole_side_stands_aside(const Status& status);

// Nothing if the node hears no peer of another mesh.
[[nodiscard]] std::optional<Finding> finding_of_two_meshes(const Status& status);

}  // namespace bellwether::protocol
