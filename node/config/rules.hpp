// Checks that span several values of the configuration, each of them valid by itself.
#pragma once

#include <optional>

#include "node/config/config.hpp"
#include "node/config/draft.hpp"
#include "node/config/mistake.hpp"

namespace bellwether::node {

// Reports each broken rule at the value that breaks it, never at a default. Also sets the defaults that depend on other
// values.
void check_rules(Draft& draft, Keys keys, Mistakes& mistakes);

// Reports settings that are valid but probably not intended, sorted by place. The draft must have no mistakes.
[[nodiscard]] Mistakes warnings_about(const Draft& draft, std::optional<PortRange> ephemeral);

// The same for settings that may be right as they are, so that a daemon does not log them.
[[nodiscard]] Mistakes advice_about(const Draft& draft);

}  // namespace bellwether::node
