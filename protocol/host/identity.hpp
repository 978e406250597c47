// Which mesh a node belongs to, and which of two meshes with the same name may lead.
// docs/internals/rules.md 14.9, 14.10 and 14.15.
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

inline constexpr const char* stands_aside_text = "it stands aside for another mesh of the same name";

// The order of two meshes: the longer list of voters goes first, and then that with the lower ids. Both sides come to
// the same result, and no restart changes it. Tokens would not do: a stray that often restarts has the higher ones.
[[nodiscard]] bool goes_before(const std::vector<NodeId>& list, const std::vector<NodeId>& other);

// Sets `Host::stands_aside_for`, and returns whether the host begins or ceases to stand aside.
[[nodiscard]] bool consider_standing_aside(Host& host);

// When the next voter of the mesh for which the host stands aside stops counting.
[[nodiscard]] Time next_look_at_other_mesh(const Host& host);

}  // namespace bellwether::protocol
