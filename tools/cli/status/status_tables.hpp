// Formats the status of a node as tables for people.
#pragma once

#include <optional>
#include <string>

#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// `forecast` may be null. Many elections are shortened to those without a leader, and shards and scheduled jobs
// between their runs are left to their own tables, unless `all`. The election or set `chosen` is always there.
[[nodiscard]] std::string election_table(const protocol::Status& status, const protocol::MeshForecast* forecast,
                                         const Screen& screen, bool all,
                                         const std::optional<protocol::ElectionName>& chosen = {});

// All below, with blank lines between them.
[[nodiscard]] std::string details(const protocol::Status& status, const Screen& screen, bool all_counters);

// What this node does in each election, and for how long.
[[nodiscard]] std::string own_table(const protocol::Status& status, const Screen& screen);
// Which nodes hear each other.
[[nodiscard]] std::string link_table(const protocol::Status& status, const Screen& screen);
[[nodiscard]] std::string peer_table(const protocol::Status& status, const Screen& screen);
[[nodiscard]] std::string counter_table(const protocol::Status& status, const Screen& screen, bool all);

}  // namespace bellwether::cli
