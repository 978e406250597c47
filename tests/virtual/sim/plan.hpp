// What a run is going to be: the mesh, its wires, and each fault with its place in time. Made before anything runs, by
// a seed or by who wrote a story, so that a fault can be left out and the others stay where they are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/step/setup.hpp"
#include "tests/virtual/checker/progress.hpp"
#include "tests/virtual/checker/true_time.hpp"
#include "tests/virtual/sim/options.hpp"

namespace bellwether::sim {

using protocol::NodeId;
using protocol::TrueTime;

enum class FaultKind : std::uint8_t {
    kill,         // The process dies, and starts again at the end. `power`: nobody sees a connection break.
    crash_loop,   // It dies and starts again every `period`.
    pause,        // The process stands still; what comes in waits.
    flap,         // It stands still and goes on again, every `period`.
    suspend,      // The machine sleeps: the process stands still, its connections are gone afterwards.
    cut,          // a -> b carries nothing.
    cut_both,     // a <-> b
    isolate,      // a from everybody
    split,        // the nodes in `mask` from the others
    flap_link,    // a <-> b is cut and whole again, every `period`.
    flap_node,    // a is cut off and whole again, every `period`.
    slow_link,    // a <-> b takes `amount` longer.
    lossy_link,   // a <-> b loses `rate` of ten thousand, doubles as many.
    break_link,   // The connections between a and b break and come back.
    slow_disk,    // Writes of a take `amount`.
    stall_disk,   // Writes of a do not end.
    fail_disk,    // The next write of a fails: its daemon ends, and starts again at the end.
    wipe,         // a dies and finds an empty disk.
    restore,      // a dies and finds what was on its disk some time ago.
    refuse,       // b refuses the connection that a opens to its votes: neither requests nor their answers pass.
    revert,       // The machine of a is as it was at the beginning, its memory included, when the fault ends.
    reconfigure,  // a dies and finds other numbers in its file.
    new_lease,    // The file of a says `amount`: the lease of its lives that begin from now on.
    time_of_day,  // That of a is wrong by `amount`.
    clock_rate,   // The clock of a runs at `rate` ppm (signed) from now on.
    clock_jump,   // The clock of a is `amount` ahead at once.
    clock_stop,   // The machine of a and its clock stand still: a hypervisor's pause.
    subscribe,    // Somebody on a reads the leader topic; `rate` 0: no more.
    step_down,
    transfer,
    drain,
    undrain,
    fail_check,   // The health check of a does not pass.
    reprioritise, // The file of a gives it the priority `rate`, and it reloads it.
    new_voters,   // The file of a names the voters in `mask` from now on, and a reloads it, or starts as one.
    shut_down,    // And starts again at the end.
    replay,       // a hears `rate` frames again that it or others once heard.
    worker_limit,  // The file of a admits only `rate` workers, and a reloads it. 0: their key is revoked.
    // When the voter of the last such fault is ready, a shuts down or loses `power`, and starts after `amount`.
    roll,
    pause_work,   // The operator pauses `work` on a, for `amount` unless that is 0, and waits until it has stopped.
    resume_work,  // `holds`: as a set.
    // The line of a stops, and at the end one with `rate` shards starts; 0: for the whole. `power`: it is killed.
    // `holds`: the new line starts first, and the old one stops at the end.
    shards,
    fail_shard,   // On a, the work of the shard `rate` fails soon after each start.
};

struct Fault {
    std::size_t index{};
    TrueTime at{};
    Duration lasts{};
    FaultKind kind{};
    NodeId a{};
    NodeId b{};
    std::uint32_t mask{};     // split: bit i is node i.
    Duration period{};        // Of what comes and goes, and in each is there for `amount`.
    Duration amount{};
    std::int64_t rate{};
    bool power = false;
    bool holds = false;       // What a cut link was given waits in it, and comes when it is whole.
    bool heartbeats = true;   // Of the channels, the ones that are meant.
    bool votes = true;
    protocol::ElectionName work{};

    [[nodiscard]] TrueTime end() const { return at + lasts; }
    [[nodiscard]] bool is_about_shards() const { return kind >= FaultKind::shards; }
    [[nodiscard]] bool takes_host_away() const {
        return kind == FaultKind::kill || kind == FaultKind::pause || (kind == FaultKind::isolate && heartbeats);
    }
};

// "7: 1.204s for 500ms cut 1 -> 3"
[[nodiscard]] std::string words(const Fault& fault);

struct NodePlan {
    protocol::Setup setup;
    protocol::Time clock_shows{};
    std::int64_t clock_ppm{};
    Duration starts_after{};
    Duration write_latency{};
    Duration tardiness{};      // It looks at its events up to so much late.
    bool has_subscriber{};
    bool keeps_all_heartbeats{};  // Through a pause; else the newest of each peer.
    bool has_new_disk{};
    protocol::Term term{};        // Of "default" on its disk, from an earlier life.
    std::optional<protocol::Membership> list{};  // On its disk, if it is not that of its file.
};

// Workers are hosts with the numbers after those of the nodes. Faults and processes name them so.
struct WorkerPlan {
    NodePlan host{};  // Its setup has no voters yet.
    std::vector<NodeId> file{};  // The voters that it dials first.
    bool gets_new_files = false;  // Each start has the voters of some node's file.
    bool is_twin = false;  // The number of its start has no random part.
    bool takes_new_names = false;  // With each start, as a pod does.
    bool is_spare = false;  // It starts only when the set of shards is at rest: world_shares.cpp.
    bool is_broken = false;  // Of the spare one: each shard fails there, until it is repaired.
};

// A local process that stands for an election.
struct ProcessPlan {
    NodeId node{};
    protocol::ElectionName election{};
    Duration starts_after{};
    std::optional<Duration> lives{};  // Then it ends and does not come back; nothing: it goes by its dice.
    bool dies = false;                // At that end; else it resigns.
    Duration fate_within = 4s;        // So often its dice are thrown; 0: nothing happens to it by itself.
    std::optional<std::uint16_t> shards{};  // It works for the set, under this count.
    bool may_have_priority = true;  // Of its own, if it goes by its dice.
    bool is_lock = false;
};

// A call of the scheduled job that a story names.
struct CallPlan {
    NodeId node{};
    Duration at{};
    std::chrono::seconds per{};
    Duration wait = 1s;
};

struct Wires {
    Duration delay = 200us;
    Duration jitter{};
    std::uint64_t loss{};       // Of ten thousand messages between vote sockets.
    std::uint64_t doubled{};
    std::uint64_t stalled{};    // Of ten thousand messages: lost once, so that all behind it wait for it, too.
    std::uint64_t heartbeats_lost{};
    Duration retransmission = 200ms;  // At least; that of TCP, on Linux.
    Duration reconnection = 100ms;    // At most.
    std::optional<Duration> reconnection_of_workers{};  // If it is another.
};

struct Plan {
    Options options;
    std::string about{};  // What a seed does not tell.
    std::vector<NodePlan> nodes;
    std::vector<WorkerPlan> workers;
    std::vector<ProcessPlan> processes;
    std::vector<CallPlan> calls;
    Duration fate_of_lines_within{};  // Of each process of the set of shards.
    Wires wires;
    bool first_boot = false;
    protocol::Term led_before{};  // "default", by voters who are gone.
    protocol::Term terms_above{};  // All nodes start with --tokens-above for this one.
    bool replaces_disks_at_will = false;  // Also while another voter's is new, which is not promised to be safe.
    bool expects_at_once = false;  // The mesh has settled by then: nothing may change from the first moment on.
    bool clocks_in_bounds = true;
    bool has_random_advice = false;  // In the answers to workers. Then only safety is judged.
    bool has_lock_takers = false;  // And a last phase, in which their progress is judged: world_locks.cpp.
    bool service_has_priorities = false;  // Else a worker that leads it has no better.
    std::optional<TrueTime> keeps_lease_from{};  // A worker leads the service from then to the end.
    std::optional<TrueTime> shards_rest_from{};  // The shares of workers are even from then, and no shard moves.
    std::optional<TrueTime> work_goes_on_from{};  // From then on no election is without a leader for 2 s (L18).
    std::vector<Fault> faults;  // Sorted by time.
    // From then on the wires are good, and what must come to pass is asked.
    protocol::Expectation expectation;
    TrueTime end{};
    Duration overtime{};  // At most, until all goals can be judged. Faults that stay last through it.

    // How a story is to end, where that is not "nothing is broken".
    struct Saying {
        TrueTime since{};
        std::string words;
    };
    std::vector<Saying> sayings{};  // Each is part of a line that is told, from then on.
    std::string breaks{};           // The invariant that is not promised here, "S2": the run shows it.

    // A round of votes must fit into the campaign timeout; a file that says less is an error, and not a fault.
    [[nodiscard]] Duration least_timeout() const { return 4 * (wires.delay + wires.jitter) + 10ms; }

    [[nodiscard]] bool has_calls() const { return options.has_calls || !calls.empty(); }
    [[nodiscard]] std::size_t elections_of_set() const;  // 0: no host runs it.
    [[nodiscard]] std::vector<NodeId> voters() const { return nodes.front().setup.voters(); }
    [[nodiscard]] std::size_t hosts() const { return nodes.size() + workers.size(); }
    // By the options, workers run the set of shards and call the job, too.
    [[nodiscard]] bool workers_take_part() const { return options.has_workers && !workers.empty(); }
    [[nodiscard]] bool is_worker(NodeId host) const { return host.value > nodes.size(); }
    [[nodiscard]] const WorkerPlan& worker(NodeId host) const { return workers[host.value - nodes.size() - 1]; }
    // It touches neither a node nor a link between nodes.
    [[nodiscard]] bool is_about_workers(const Fault& fault) const { return is_worker(fault.a) || is_worker(fault.b); }

    [[nodiscard]] bool has_spare_worker() const { return !workers.empty() && workers.back().is_spare; }

    void allow_overtime();
    void sort_faults();  // And numbers them.
};

// A plan that somebody wrote, and where.
struct Story {
    std::string file;
    Plan plan;
};

[[nodiscard]] Plan make_plan(const Options& options);

}  // namespace bellwether::sim
