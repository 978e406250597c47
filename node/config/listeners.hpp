// Finds listeners of a configuration that need the same port of one host.
#pragma once

#include "node/config/config_error.hpp"
#include "node/config/draft.hpp"

namespace bellwether::node {

struct Collisions {
    ConfigErrors certain;
    ConfigErrors
        possible;  // The nodes share a public address, behind which they may have hosts or containers of their own.
};

// The draft must have no errors. Reports each line of the file at most once.
[[nodiscard]] Collisions collisions_in(const Draft& draft);

}  // namespace bellwether::node
