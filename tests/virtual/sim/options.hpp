// What one run is told: a seed is the rest of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/time.hpp"

namespace bellwether::sim {

using protocol::Duration;
using namespace std::chrono_literals;

// What a run is mainly about. `general` draws from everything.
enum class Mix : std::uint8_t {
    general,
    slow,      // Pairs of nodes with slow, lossy links between them.
    handover,  // Step-downs, transfers and drains to and fro.
    restarts,  // Processes of three nodes that die, loop in restarts, lose what was not synced.
    wiped,     // Disks that are replaced by empty ones.
    two,       // Two nodes, and one.
    minority,  // A minority that is killed, paused, cut off, crash-looped or flaps: the others must not notice.
    clocks,    // Clocks outside their bound: S2 is not promised, all else is.
    boot,      // The first boot of a mesh, under faults.
    links,     // Many links that break and heal, each for about a lease: partial partitions that overlap.
    restored,  // A disk that is put back to an older state, again and again.
    drift,     // Clocks at the ends of their bound, and nothing else that is slow.
    leases,    // Each node has another D, and restarts with another one.
    sessions,  // Not nodes stand, but processes: they come and go, hang, do not stop, and have children.
    heirs,     // The same, where each end of a lease is as near to another's as drift makes it.
    hosts,     // Each node has another lease and heartbeat, from 25 ms to 20 s, and a wrong time of day.
    hours,     // Elections are forgotten, and come again.
    brief,     // Sessions, cuts of one channel and restarts, all of them short.
    partial,   // Some ways, channels and connections are gone for good.
    wishes,    // As `handover`, with checks that fail and priorities that change.
    members,   // Files that name other voters, read at different times.
    stories,   // What somebody wrote down, with other moments, nodes and numbers.
    strangers,  // New hosts with empty disks, which the files of the old ones do not have yet.
    rolling,  // Voters restart in turn on a sound network: no worker may notice. It always has workers.
    patient,  // As `sessions`, with the timing of that name, and outages around its lease.
};

struct NamedMix {
    Mix mix;
    std::string_view name;
    std::string_view what;
};
[[nodiscard]] const std::vector<NamedMix>& all_mixes();
[[nodiscard]] std::string_view name_of(Mix mix);
[[nodiscard]] std::optional<Mix> mix_named(std::string_view name);

struct Story;

struct Options {
    std::uint64_t seed = 1;
    Mix mix = Mix::general;
    std::string scenario{};  // Of scenarios.hpp, instead of a mix.
    std::shared_ptr<const Story> story{};  // Likewise.
    Duration duration = 20s;
    unsigned nodes = 0;   // 0: the seed decides.
    unsigned voters = 0;  // Likewise.
    // Only these of the plan's faults are inflicted; nothing: all.
    std::optional<std::vector<std::size_t>> only_faults{};
    bool has_calls = false;  // Every host calls a scheduled job, again and again.
    bool has_shards = false;  // Every host runs a set of shards: plan_shards.hpp.
    bool has_workers = false;  // Beside the nodes, and a service on both: plan_workers.hpp.
    bool has_pauses = false;  // An operator pauses and resumes the work that there is: plan_pauses.hpp.
    bool has_locks = false;  // Scripts and threads take locks: plan_locks.hpp, lock_takers.hpp.
    bool has_circles = false;  // With `has_locks`: the threads take theirs in any order.
    bool asks_early = false;  // Before each event a node is asked whether it has anything to do before its deadline.
    bool lets_none_rest = false;  // Each step looks at every election, as if a word or a deadline was for all.
    // The hash takes the node's status after each step, too. That is slow, and the status of a sleeping election lags.
    bool hashes_status = false;

    [[nodiscard]] bool changes_voters() const { return mix == Mix::members || mix == Mix::strangers; }
    [[nodiscard]] bool has_tight_clocks() const { return mix == Mix::drift || mix == Mix::heirs; }
};

// The arguments of `simulate` that make the same run.
[[nodiscard]] std::string arguments(const Options& options);

}  // namespace bellwether::sim
