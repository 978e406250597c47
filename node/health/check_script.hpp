// A check as a script for /bin/sh. The shell also looks for the files, because a disk may hang.
#pragma once

#include <string>

#include "node/config/health_check.hpp"

namespace bellwether::node {

[[nodiscard]] std::string script_of(const HealthCheck& check);

}  // namespace bellwether::node
