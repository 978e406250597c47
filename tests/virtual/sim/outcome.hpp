// What a run came to. Two runs of the same options have the same hash.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tests/virtual/checker/true_time.hpp"
#include "tests/virtual/sim/options.hpp"

namespace bellwether::sim {

inline constexpr const char* not_as_told =
    "story";  // It holds what must hold, and ends in another way than its file says.

struct Violation {
    std::string number;  // Of the invariant: "S2"; or `not_as_told`.
    std::string what;
    Duration at{};  // Since the start.
};

struct Outcome {
    std::optional<Violation> violation;  // The first: the run ends there.
    std::uint64_t hash = 0;              // Of every step and every action: digest.hpp.
    Duration simulated{};
    std::uint64_t steps = 0;
    std::uint64_t frames = 0;
    std::size_t faults = 0;  // Of the plan.
    std::uint64_t leaderships = 0;
    std::uint64_t slots_run = 0;
    std::uint64_t changes_of_count = 0;  // Under which the set of shards was worked.
    bool has_judged_shares = false;      // The set came to rest where even shares are promised.
    bool has_judged_workers_shares = false;  // L13.
    bool has_judged_trials = false;  // L16
    bool has_judged_moves = false;  // L14, of a join and a leave.
    std::uint64_t tokens_of_workers = 0;
    bool has_judged_service = false;  // A worker reached a majority when the faults had stopped.
    std::uint64_t pauses_judged = 0;  // S16: they have succeeded, and no resume was under way.
    bool has_judged_resume = false;  // L15: the last pause has ended before the plan did.
    bool has_judged_locks = false;  // L19 and L20.
    std::uint64_t rolled = 0;  // Restarts in turn.
    std::uint64_t short_heartbeats = 0;
    std::uint64_t lists_asked_for = 0;  // By a node that could not read a short heartbeat.
    std::uint64_t busiest_second = 0;  // Messages of one node in it.
    std::uint64_t refused_writes = 0;  // Of processes that acted for a leader of the past.
    // Since the faults stopped:
    std::uint64_t leader_changes = 0;
    std::uint64_t terms_grown = 0;
    std::optional<Duration> leader_after;
    Duration lease{};  // What to compare that with: the longest D of the mesh.
};

}  // namespace bellwether::sim
