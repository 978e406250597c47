// A set of shards in one line.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "protocol/status/status.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// "a has 4, b has 4, c has 4", or "a has 4, b has 6; no owner for shards 2 and 5". `owners` has a name for each shard,
// or "". Those of `hosts` that own none are named with 0. Many of `workers` are counted: "20 workers with 12 or 13
// each".
[[nodiscard]] std::string shares_text(const std::vector<std::string>& owners,
                                      const std::vector<std::string>& hosts = {},
                                      const std::set<std::string>& workers = {},
                                      const std::vector<std::size_t>& paused = {});

[[nodiscard]] std::set<std::string> names_of_workers(const protocol::Status& status);

// "12", "12 or 13", "0 to 13". There is at least one number.
[[nodiscard]] std::string range_text(const std::vector<std::size_t>& numbers);

// "" if there is no set.
[[nodiscard]] std::string shard_table(const protocol::Status& status, const Screen& screen);

// It is a shard, or has the name of a set and is not led itself.
[[nodiscard]] bool is_shown_by_set(const protocol::Status& status, const protocol::ElectionStatus& election);

// The name is that of the election, or of the set of which it is a shard of the present count.
[[nodiscard]] bool is_meant_by(const protocol::Status& status, const protocol::ElectionName& name,
                               const protocol::ElectionStatus& election);

// For a command that takes one election, and was given a set: "orders is a set of 12 shards: name one of them, ..."
[[nodiscard]] std::string ask_for_one_shard(const std::string& set, std::size_t shards);

}  // namespace bellwether::cli
