// The parts of a finding's sentence. It has a headline that says one thing, and after its first colon the details.
#pragma once

#include <string>
#include <vector>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

inline constexpr const char* not_known_yet = "not known yet";  // In the tables of a node that wakes from a freeze.

// Names such as "default" and "jobs" would read as words of the sentence. "4 shards of orders" explains itself.
[[nodiscard]] std::string quoted_work(const std::string& label);
[[nodiscard]] std::string quoted_work(const Status& status, const std::vector<ElectionName>& names);

// Keeps the detail out of the headline. An empty one adds nothing.
[[nodiscard]] std::string with_detail(const std::string& sentence, const std::string& detail);

// "cannot reach X: no answer" becomes "cannot reach X (no answer)", which can follow a colon.
[[nodiscard]] std::string without_colon(const std::string& detail);

}  // namespace bellwether::protocol
