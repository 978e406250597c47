// The numbers a mesh is run with, and the limits.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

using namespace std::chrono_literals;

struct Params {
    Duration heartbeat = 50ms;          // h: 1 ms...15 s.
    Duration lease = 300ms;             // D: 4 h...60 s; fixed for an incarnation.
    Duration campaign_timeout = 50ms;   // One round of votes, and the stagger between ranks: h...D.
    std::uint32_t clock_drift_ppm = 10'000;  // rho: bound on the rate error of a clock; at most 100,000.
    bool timeout_follows_network = false;  // The measured round trip is added to the campaign timeout (7.13).

    // floor(span * (1 - 2 rho)): what one may count of a span that another measures, whatever the two clocks' rates.
    [[nodiscard]] Duration counted(Duration span) const;
    // The reverse: to wait so long outlasts the span, by whichever clock it is measured.
    [[nodiscard]] Duration outlasting(Duration span) const { return span + 2 * (span - counted(span)); }
    [[nodiscard]] Duration counted_lease() const { return counted(lease); }  // D'

    // A leadership that ends within that time after its win was a failure.
    [[nodiscard]] Duration probation() const { return 10 * lease; }

    // Many waits follow the lease, though no safety rule needs that. This keeps them short if the lease is long.
    [[nodiscard]] Duration brief(Duration wait) const { return std::min(wait, std::max<Duration>(4s, 16 * heartbeat)); }
    // Word of a worker passes through the voters, which takes two more round trips.
    [[nodiscard]] Duration time_to_relay() const { return brief(lease / 2); }

    // A change that no node waits for is shown after that.
    [[nodiscard]] Duration publish_patience() const { return std::min<Duration>(10ms, heartbeat / 5); }

    // Each broken rule as a sentence; none if the numbers are good.
    [[nodiscard]] std::vector<std::string> validate() const;
};

// The campaign timeout where the configuration names none: 50 ms, but within h...D/2.
[[nodiscard]] Duration default_campaign_timeout(Duration heartbeat, Duration lease);

// So long before the end of what a session was given the processes that it named are killed, to be gone by then.
[[nodiscard]] inline Duration kill_margin(Duration lease) { return std::max<Duration>(10ms, lease / 10); }

// 17.20. After a lease that was lost, work that no daemon can kill gets the next token so much later.
[[nodiscard]] inline Duration step_margin(Duration lease) { return std::min<Duration>(lease / 2, 500ms); }

// 17.14. So long before the end of a long lease the work is asked to stop; 0 for a short lease. The time to stop grows
// more slowly than the lease, so that a longer lease never bears a shorter outage. It is 3.2 s from a lease of 15 s.
[[nodiscard]] inline Duration stop_margin(Duration lease) {
    return lease > 10s ? kill_margin(lease) + std::min<Duration>((lease - 10s) * 16 / 25, 3200ms) : 0s;
}

// 11.16. So long a candidate of last resort waits for an eligible host.
[[nodiscard]] inline Duration patience_of_last_resort(const Params& params) { return params.brief(3 * params.lease); }

enum class Candidacy : std::uint8_t { node, session };

struct ElectionSettings {
    Candidacy candidate = Candidacy::node;  // node: the host stands by itself; session: while a process asks it to.
    bool preempt = true;
    Duration preempt_delay = 2s;
    Duration handover_timeout = 10s;
    std::optional<Priority> priority{};  // Of this node in this election, if it is not that of the node.
    bool required = false;  // It is a fault if this election has no leader, even while no process asks to lead it.
    Duration overdue_after{};  // Its scheduled job must succeed so often; 0: it need not.
    std::map<NodeId, Priority> priorities{};  // Of all nodes that have another one here.
    bool timeout_follows_grace = true;  // The file sets no handover_timeout, so a session may ask for more (17.8).
};

// 17.8. So long a hand-over waits for work that needs this grace.
[[nodiscard]] Duration time_to_stop(const ElectionSettings& settings, Duration grace);
// Why a hand-over could never wait so long; "" if it can.
[[nodiscard]] std::string objection_to_grace(const ElectionSettings& settings, Duration grace);

inline constexpr std::uint16_t max_priority = 1000;
inline constexpr std::size_t max_nodes = 1024;  // In a mesh; also the acks of one heartbeat.
inline constexpr std::size_t max_elections = 1024;  // That one node knows of.
inline constexpr std::size_t max_sessions = 4096;  // Most sessions of one host.
inline constexpr std::size_t most_workers = 4096;  // The highest limit that a file may set.
inline constexpr std::size_t max_worker_name = 63;
inline constexpr std::size_t max_work_ends = 16;  // In one heartbeat of a worker.
inline constexpr std::size_t max_past_outages = 100;  // In one heartbeat.
inline constexpr std::size_t max_lock_waits = 64;  // Likewise.
inline constexpr std::size_t max_metadata = 1024;  // Bytes of msgpack.
inline constexpr Duration max_lease = 60s;
inline constexpr Duration max_hold = 24h;  // The longest `--for` of a step-down or transfer.
inline constexpr Duration max_pause = std::chrono::days{365};  // The longest `--for` of a pause.
inline constexpr std::size_t max_pause_reason = 240;  // Bytes.
inline constexpr Duration default_hold = 60s;
inline constexpr Duration usual_grace_of_run = 5s;  // Without --grace. `run` does not tell the daemon of it.
inline constexpr Duration max_grace = 1h;  // A longer one needs a handover_timeout in the file.
// A supervisor may kill the daemon after 10 s, as Docker does, and the usual grace of `run` must fit in before that.
inline constexpr Duration time_for_jobs_at_stop = 4s;
inline constexpr Duration longest_wait_at_stop = 5min;  // From the first signal, apart from the grace (11.20).
inline constexpr Duration publish_spacing = 1ms;  // At most one heartbeat in this time.
inline constexpr Duration idle_announcement = 1s;  // How often a node that does not lead repeats what it knows.
inline constexpr Duration unheard_announcement = 8s;  // The same for a shard of another host, while no process listens.
inline constexpr Duration forget_after = 1h;  // An election in which nothing happened.
inline constexpr Duration patience_of_shards = 2s;  // For the process of a better host (7.16).
inline constexpr Duration turn_of_lock = 100ms;  // So long a host grants a lock while another host waits (19.19).
inline constexpr Duration max_handover_backoff = 10min;
inline constexpr unsigned failures_before_cooldown = 3;

}  // namespace bellwether::protocol
