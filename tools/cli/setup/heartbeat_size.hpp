// Whether a heartbeat fits into one packet. It lists all elections of a node, so it grows with them.
#pragma once

#include <cstddef>

#include "node/config/config.hpp"

namespace bellwether::cli {

// About as many bytes as that of a node that leads all elections of the file.
[[nodiscard]] std::size_t heartbeat_size(const node::Config& config);

}  // namespace bellwether::cli
