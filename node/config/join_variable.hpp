// Only the script with-worker of the images starts a worker from BELLWETHER_JOIN. The programs point to that script.
#pragma once

#include <cstdlib>

namespace bellwether::node {

inline constexpr const char* join_needs_with_worker =
    "BELLWETHER_JOIN starts a worker only if the container starts with `with-worker`";

[[nodiscard]] inline bool has_join_variable() {
    const char* value = std::getenv("BELLWETHER_JOIN");
    return value != nullptr && *value != '\0';
}

}  // namespace bellwether::node
