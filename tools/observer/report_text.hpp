// Prints a report as text and as JSON.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "tools/observer/history.hpp"
#include "tools/observer/report.hpp"

namespace bellwether::chaos {

// All marks, leaders and gaps in the order of time, in seconds since `begin`.
[[nodiscard]] std::string timeline(const History& history, const Report& report, protocol::Time begin);

// The same with other entries in place of the leaders.
using Entry = std::pair<protocol::Time, std::string>;
[[nodiscard]] std::string timeline(const History& history, const std::vector<Entry>& others, protocol::Time begin);

// A few sentences about each election, and the result in the last line.
[[nodiscard]] std::string summary(const History& history, const Report& report);

// The same without the sentences about each election.
[[nodiscard]] std::string short_summary(const History& history, const Report& report);

[[nodiscard]] nlohmann::ordered_json to_json(const History& history, const Report& report, protocol::Time begin);

}  // namespace bellwether::chaos
