// Whether a running mesh can get from its present voters to those of another file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

// The mesh as one of its nodes knows it.
struct PresentMesh {
    std::vector<NodeConfig> nodes;  // Those that are gone, too.
    std::vector<protocol::NodeId> voters;  // Those that vote now, whatever the file says.
    std::vector<protocol::NodeId> wanted_voters{};  // Those of the file that the node runs with.
    std::optional<bool> established{};  // As in that file, if it is known.
    bool hears_other_mesh = false;
};

// Says which node has the id of an earlier one. A node stays the same if it keeps either its name or its endpoints.
[[nodiscard]] std::optional<std::string> reused_id(const Config& read, const std::vector<NodeConfig>& earlier);

// Why the mesh must not get this file, as sentences that say what would be right. Empty if it may.
[[nodiscard]] std::vector<std::string> dangers_of(const Config& read, const PresentMesh& present);

// What to tell of a file that is accepted while the node hears another mesh of the same name.
[[nodiscard]] std::optional<std::string> warning_of_two_meshes(const Config& read, const PresentMesh& present);

}  // namespace bellwether::node
