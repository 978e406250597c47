// Which mesh a node belongs to. State of another mesh with the same name must change nothing here.
// docs/internals/rules.md 14.9 and 14.10.
#pragma once

#include <vector>

#include "protocol/host/host.hpp"

namespace bellwether::protocol {

// For a node whose new state ends: made of the ids and names of the voters. Unknown unless this is the first boot and
// all nodes that were heard will come to the same.
[[nodiscard]] MeshId identity_at_first_boot(const Host& host);

// For a mesh that has none when its list changes. Files differ then, so it is made of the ids alone.
[[nodiscard]] MeshId identity_of(const std::vector<NodeId>& voters);

// An observer or a voter of new state has only taken its mesh from the first node that it heard. Whether more voters
// have been heard of this other one.
[[nodiscard]] bool belongs_rather_to(const Host& host, MeshId other);

}  // namespace bellwether::protocol
