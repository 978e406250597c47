// What a daemon of this host knows of the mesh that a configuration file describes.
#pragma once

#include <filesystem>
#include <optional>

#include "node/config/config.hpp"
#include "node/config/next_voters.hpp"

namespace bellwether::cli {

// Asks a daemon of the same cluster that runs on this host, below `run_dir` if that is not empty. Nothing if none
// answers. A daemon does not tell the endpoints of the nodes, so they are those of `read`.
[[nodiscard]] std::optional<node::PresentMesh> running_mesh(const node::Config& read,
                                                            const std::filesystem::path& run_dir);

}  // namespace bellwether::cli
