// A set of shards in one line.
#pragma once

#include <cstddef>
#include <string>

#include "protocol/status/status.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// "" if there is no set.
[[nodiscard]] std::string shard_table(const protocol::Status& status, const Screen& screen);

// For a command that takes one election, and was given a set: "orders is a set of 12 shards: name one of them, ..."
[[nodiscard]] std::string ask_for_one_shard(const std::string& set, std::size_t shards);

}  // namespace bellwether::cli
