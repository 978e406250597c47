// A mesh in which nothing happens: what that costs, and whether it stays so.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "protocol/base/time.hpp"
#include "tools/cli/bench/figure.hpp"
#include "tools/cli/bench/mesh.hpp"
#include "tools/cli/bench/plan.hpp"

namespace bellwether::bench {

// Processor time and memory of each voter and each observer.
[[nodiscard]] std::vector<Figure> measure_idle(const Mesh& mesh, std::chrono::milliseconds span);

// Changes of the leader that nothing but the load of this machine has caused, while each of its cores has other work.
[[nodiscard]] Figure measure_steady(const Mesh& mesh, std::chrono::milliseconds span);

// Runs meshes with shorter and shorter leases.
[[nodiscard]] Figure measure_lease(const Plan& plan);

// `ladder` grows. Returns its smallest value that is quiet, if the last one is; asks for few of them, as all above a
// quiet one are quiet.
[[nodiscard]] std::optional<protocol::Duration> smallest_quiet(const std::vector<protocol::Duration>& ladder,
                                                               const std::function<bool(protocol::Duration)>& is_quiet);

// The default, or a fifth of a shorter lease.
[[nodiscard]] protocol::Duration heartbeat_for(protocol::Duration lease);

}  // namespace bellwether::bench
