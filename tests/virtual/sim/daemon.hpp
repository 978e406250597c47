// One virtual machine of the mesh: a real state machine, its clock, its disk, and the queue of what came in while its
// process stood still. The world steps it and performs its actions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/core/core.hpp"
#include "protocol/wire/heartbeat_series.hpp"
#include "tests/virtual/guards/guards.hpp"
#include "tests/virtual/mesh/record_disk.hpp"
#include "tests/virtual/mesh/true_time.hpp"
#include "tests/virtual/sim/calendar.hpp"
#include "tests/virtual/sim/plan.hpp"
#include "tests/virtual/sim/random.hpp"

namespace bellwether::sim {

// It writes one record at a time; of those that wait only the newest is written, and that completes the older ones.
// When the process dies, what is being written may have reached the disk or not, and what waits is lost.
struct SimulatedDisk {
    protocol::Durable content;
    std::vector<protocol::Durable> backups;  // What it held now and then, if the plan puts any back.
    std::optional<protocol::Store> writing;
    std::optional<protocol::Store> waiting;
    Duration latency{};
    Duration slower{};
    std::uint32_t writes = 0;  // Begun: the number of the one under way.
    unsigned stalls = 0;
    bool done_in_stall = false;  // The write under way would have ended.
    bool fails = false;          // The next write does.
};

// Came in while the process stood still: a frame, or what the kernel or people said.
struct Queued {
    NodeId from{};
    std::optional<FrameId> heartbeat;
    std::optional<FrameId> letter;
    protocol::Event event{protocol::Deadline{}};
};

inline constexpr Duration time_of_day_then = std::chrono::hours{10'000};  // As the simulation begins.

inline constexpr std::string_view cluster_name = "simulated";

// The two ends of a node's heartbeats.
struct Publisher {
    protocol::HeartbeatWriter writer{cluster_name};
    bool was_short = false;  // The last one has gone out in that form only.
};
struct Subscription {
    explicit Subscription(NodeId to) : reader{cluster_name, to} {}
    protocol::HeartbeatReader reader;
    TrueTime next_ask{};  // For the list.
};

// A virtual machine as it was.
struct Snapshot {
    TrueTime taken{};
    protocol::Core memory;
    protocol::Durable disk;
    tests::RecordDisk records;
    guards::Guards guards;
};

struct Daemon {
    Daemon(NodeId number, const NodePlan& plan, TrueTime now, std::uint64_t seed)
        : host{number},
          setup{plan.setup},
          clock{now, plan.clock_shows, plan.clock_ppm},
          dice{Random::stream(seed, 10 + number.value)},
          tardiness{plan.tardiness},
          keeps_all_heartbeats{plan.keeps_all_heartbeats},
          has_subscriber{plan.has_subscriber} {
        disk.latency = plan.write_latency;
    }

    [[nodiscard]] NodeId id() const { return host; }
    [[nodiscard]] protocol::Instance instance() const { return {setup.self, incarnation}; }
    [[nodiscard]] bool is_worker() const { return setup.self == protocol::worker_id; }
    // Of a worker: each of its processes has other connections.
    [[nodiscard]] protocol::Route route() const { return {std::uint64_t{life} << 16U | host.value}; }
    [[nodiscard]] static NodeId host_of(protocol::Route route) { return {static_cast<std::uint16_t>(route.value)}; }
    [[nodiscard]] bool dials(NodeId voter) const {
        return setup.find(voter) != nullptr || std::ranges::count(file, voter) > 0;
    }
    [[nodiscard]] bool stands_still() const { return pauses > 0; }
    [[nodiscard]] protocol::jobs::Moment moment(TrueTime now) const {
        const Duration since_1970 = time_of_day_then + now.time_since_epoch() + time_of_day_off;
        return {clock.at(now), protocol::jobs::TimeOfDay{std::chrono::floor<protocol::jobs::Seconds>(since_1970)}};
    }
    [[nodiscard]] bool may_run() const { return downs == 0; }
    [[nodiscard]] bool is_listed() const { return is_voter && std::ranges::count(voters, id()) > 0; }

    NodeId host;  // Its number in the plan. That of a node is its id.
    protocol::Setup setup;
    tests::NodeClock clock;
    SimulatedDisk disk;
    tests::RecordDisk records;
    Random dice;
    Duration tardiness;
    bool keeps_all_heartbeats;
    bool has_subscriber;

    std::optional<protocol::Core> machine;  // Nothing while the daemon is down.
    std::optional<guards::Guards> guards;  // They watch that machine.
    protocol::Incarnation incarnation{};            // Of the present life, or the next.
    bool is_voter = false;  // Of the present life: by its file, or as it was one when it began.
    std::vector<NodeId> voters;  // The list that it goes by.
    struct PastList {
        std::vector<NodeId> voters;
        TrueTime until{};
    };
    std::vector<PastList> past_lists;  // By which a lease of this life may still last.
    bool booting = false;
    bool begins_anew = false;  // It is dying, and its next life begins at once.
    bool dying = false;  // In the middle of a step: the rest of its actions is not performed.
    unsigned downs = 0;  // Faults that keep it down.
    unsigned pauses = 0;
    std::uint32_t life = 0;
    protocol::Time started{};  // By its own clock: it has the lock.
    TrueTime deadline = protocol::end_of_time;
    std::deque<Queued> queue;
    std::map<NodeId, protocol::Term> ceilings;  // The highest that this life has heard of each, if disks are put back.
    std::map<protocol::ElectionName, protocol::Time> shown;  // The last deadline that a subscriber was shown.
    std::vector<protocol::Hidden> hidden;  // The answers that the machine has not heard yet.
    Duration time_of_day_off{};
    std::optional<Duration> new_lease;  // In its file, for its next life.
    std::optional<Snapshot> snapshot;
    Publisher publisher;
    std::map<NodeId, Subscription> subscriptions;
    std::multiset<std::size_t> worker_limits;  // By faults; the lowest holds.

    // Of a worker.
    std::vector<NodeId> file;
    NodeId roster_from{};  // In the present life; `nobody`: it has none yet.
    std::vector<protocol::Incarnation> lives;  // All so far.
};

}  // namespace bellwether::sim
