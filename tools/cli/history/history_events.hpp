// The changes of a daemon's answer, with all shards that one cause has moved as one.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

// The set of which its election was a shard; "" if it was none.
[[nodiscard]] std::string set_of_change(const Json& change);

// Both are oldest first. An event of several shards looks like a change without a term, whose election is "4 shards of
// orders".
[[nodiscard]] std::vector<Json> as_events(const std::vector<Json>& changes);

// The old leader may have led on for a part of the gap.
[[nodiscard]] bool has_bound_as_gap(const Json& change);

}  // namespace bellwether::cli
