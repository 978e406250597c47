// The numbers of the rules for workers. docs/internals/rules.md, "Workers".
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/base/params.hpp"

namespace bellwether::protocol {

// 21.10. Otherwise one frame with the highest term would end all elections.
inline constexpr std::uint64_t max_term_leap = 1000;
inline constexpr Duration time_for_a_leap = 1s;
// 21.10. The rest is for the voters, which need room for the election that changes them.
inline constexpr std::size_t max_elections_of_workers = max_elections * 9 / 10;
// For at most this long after a voter has begun to serve workers, it is not ready while a leading worker has not
// reached it. Otherwise the restart of the next voter could take that worker's majority (21.12).
inline constexpr Duration workers_are_awaited_for = 60s;
// A worker that leads nothing starts afresh if, for this long, it has heard voters whose mesh, list or terms do not fit
// its own, and no majority has accepted it. The mesh was then probably founded anew (21.13).
inline constexpr Duration stranded_after = 60s;
// Each may bring 1 KiB of metadata, and all must fit into one heartbeat. Shards do not count: a set shares its
// metadata.
inline constexpr std::size_t max_sessions_of_worker = 100;
// 21.2. A heartbeat costs a worker and each voter a walk through its list, so long lists make for fewer early ones.
inline constexpr Duration spacing_per_election = 40us;
// With this many elections, a worker holds back heartbeats from a voter that has not answered the last ones. Otherwise
// a voter that falls behind would get more work the longer it takes (21.19).
inline constexpr std::size_t many_elections = 32;
// 21.8. A worker that crashes while it leads may be back before its lease has ended.
inline Duration youth_of_worker(const Params& params) { return params.lease + params.brief(2 * params.lease); }
// A worker needs a moment for a voter that has just come, and for its own start. Only then is a lack reported.
inline constexpr Duration time_for_links = 5s;
// A worker in a crash loop forgets its failures at each start. So after early failures, the voters give shards only to
// workers that have run for some time (22.5).
inline constexpr Duration early_failure = 1min;  // After its start, or its first shard.
inline constexpr Duration oldest_demanded_age = 10min;
inline constexpr Duration loop_memory = 6min;  // Kubernetes waits up to five before it restarts a container.
// 21.15. So long a worker remembers an order that it has carried out, and that the voter does not repeat.
inline constexpr int leases_of_an_order = 4;

}  // namespace bellwether::protocol
