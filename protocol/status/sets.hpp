// What a status says of sets of shards beyond their owners. All that shows a set goes by this, and splits no name.
#pragma once

#include <string>
#include <vector>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// Gives each election its set and number, and each set its hosts and the names that are taken.
void complete_sets(Status& status);

// As Status::label_of(), but some shards of one set are named: "shards 2, 5 and 8 of orders".
[[nodiscard]] std::string label_with_numbers(const Status& status, const std::vector<ElectionName>& names);

// "shard 2", "shards 2, 5 and 8", "shards 0, 1, 2, 3, 4, 5, 6 and 57 more"
[[nodiscard]] std::string shard_numbers(std::vector<std::size_t> numbers);

}  // namespace bellwether::protocol
