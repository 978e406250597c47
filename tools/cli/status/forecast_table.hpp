// What the failure of each host would change, for people.
#pragma once

#include <string>

#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

[[nodiscard]] std::string forecast_table(const protocol::Status& status, const protocol::MeshForecast& forecast,
                                         const Screen& screen);

}  // namespace bellwether::cli
