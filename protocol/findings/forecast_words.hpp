// The forecast (mesh_forecast.hpp) in words, as `bellwether forecast` and the web page show it.
#pragma once

#include <string>

#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/status/remark.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// Jobs count only against the voter that answers, so that the voter with the trouble can be taken down for its repair.
[[nodiscard]] bool may_lose_a_voter(const Status& status, const MeshForecast& forecast);

// "demo survives the failure of any 1 host". Without a name, it speaks of "the mesh".
[[nodiscard]] Remark verdict_of(const Status& status, const MeshForecast& forecast, const std::string& name = {});

// "bravo leads default and jobs; no node leads backups; shares of orders: bravo has 6, charlie has 6"
[[nodiscard]] Remark consequence_of(const Status& status, const HostDeath& death);

// A sentence if this node cannot tell the consequences, and "" if it can.
[[nodiscard]] std::string why_no_consequences(const Status& status);

[[nodiscard]] ElectionName election_of(const Succession& change);

// A shard that goes to a worker, whichever that will be.
[[nodiscard]] bool goes_to_workers(const Status& status, const Succession& change);

}  // namespace bellwether::protocol
