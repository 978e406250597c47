// The state directory has the name of the cluster. So under a new name a voter would begin a new mesh, and leave its
// tokens, the records of jobs and the pauses behind.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "node/config/config.hpp"

namespace bellwether::node {

// Why `self` must not start, if `base` has its state under another name of the cluster, and what would be right.
[[nodiscard]] std::optional<std::string> objection_to_new_cluster(const std::filesystem::path& base,
                                                                  const Config& config, const NodeConfig& self);

}  // namespace bellwether::node
