// What the failure of each host would change, for people.
#pragma once

#include <string>

#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// "backups and 4 shards of orders"
[[nodiscard]] std::string label_without_leader(const protocol::Status& status);

[[nodiscard]] std::string forecast_table(const protocol::Status& status, const protocol::MeshForecast& forecast,
                                         const Screen& screen);

}  // namespace bellwether::cli
