// Checks that span several values of the configuration, each of them valid by itself.
#pragma once

#include <chrono>
#include <optional>

#include "node/config/config.hpp"
#include "node/config/config_error.hpp"
#include "node/config/draft.hpp"

namespace bellwether::node {

// That of `init --network cloud`, and the default if a voter is beyond loopback.
inline constexpr std::chrono::milliseconds cloud_lease{1100};

// Reports each broken rule at the value that breaks it, never at a default. Also sets the defaults that depend on other
// values.
void check_rules(Draft& draft, Keys keys, ConfigErrors& errors);

// Reports settings that are valid but probably not intended, sorted by place. The draft must have no errors.
[[nodiscard]] ConfigErrors warnings_about(const Draft& draft, std::optional<PortRange> ephemeral);

// The same for settings that may be right as they are, so that a daemon does not log them.
[[nodiscard]] ConfigErrors advice_about(const Draft& draft);

}  // namespace bellwether::node
