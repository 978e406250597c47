// Draws a set of shards: the share of each host, and the owner of each shard.
#pragma once

#include <nlohmann/json.hpp>

#include "tools/observer/picture.hpp"
#include "tools/observer/set_report.hpp"

namespace bellwether::chaos {

// As drawing_of(), with the set before the elections, and with its verdict.
[[nodiscard]] nlohmann::ordered_json drawing_of_set(const Observation& seen, const SetReport& set);

}  // namespace bellwether::chaos
