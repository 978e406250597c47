// All that the command line would say of a mesh, for the web page. So the page judges nothing itself.
#pragma once

#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/findings/summary.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// The fields of `verdicts` in /mesh; docs/internals/details.md lists them. A worker has no forecast.
void write_verdicts(MapWriter& map, const Status& status, const Summary& summary, const MeshForecast* forecast);

}  // namespace bellwether::protocol
