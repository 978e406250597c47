// The world of one run: real state machines, real bytes, and a plan of what goes wrong. Deterministic; after every
// step the invariants are asked.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocol/wire/codec.hpp"
#include "tests/virtual/checker/invariants.hpp"
#include "tests/virtual/checker/progress.hpp"
#include "tests/virtual/checker/sets.hpp"
#include "tests/virtual/checker/shares.hpp"
#include "tests/virtual/checker/turns.hpp"
#include "tests/virtual/sim/calendar.hpp"
#include "tests/virtual/sim/callers.hpp"
#include "tests/virtual/sim/daemon.hpp"
#include "tests/virtual/sim/digest.hpp"
#include "tests/virtual/sim/frames.hpp"
#include "tests/virtual/sim/lock_takers.hpp"
#include "tests/virtual/sim/network.hpp"
#include "tests/virtual/sim/operator.hpp"
#include "tests/virtual/sim/outcome.hpp"
#include "tests/virtual/sim/plan.hpp"
#include "tests/virtual/sim/processes.hpp"

namespace bellwether::sim {

// Who wants the story: a line for each decision and each fault. Nobody's is done from outside.
using Teller = std::function<void(TrueTime when, NodeId node, const std::string& line, bool notable)>;

class World {
public:
    explicit World(const Plan& plan, Teller teller = {}, Digest digest = {});
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    // To the end of the plan or the first violation.
    [[nodiscard]] Outcome run();

private:
    // world.cpp: the loop.
    [[nodiscard]] Processes::World for_processes();
    void switch_on_later(Daemon& daemon, Duration after);
    void limit_messages();
    void go_on_while(const std::function<bool(TrueTime next)>& is_wanted);
    void handle(const Entry& entry);
    void arrive(const Entry& entry);
    void hear(Daemon& daemon, NodeId from, FrameId frame, bool is_heartbeat);
    void hold_back(Daemon& daemon, NodeId from, FrameId frame, bool is_heartbeat);
    void refuse_frame(NodeId from, protocol::DecodeError error);
    void take_in(Daemon& daemon, const protocol::Event& event);  // Now, or when it goes on.
    void tell(NodeId node, const std::string& line, bool notable = true);
    void violate(std::string_view number, const std::string& what);

    // world_steps.cpp: a step and its actions.
    void ask_early(Daemon& daemon);
    void step(Daemon& daemon, const protocol::Event& event);
    void perform(Daemon& daemon, const protocol::Event& event, const protocol::Core::Effects& effects);
    void note_list(Daemon& daemon) const;
    void perform(Daemon& daemon, const protocol::Action& action);
    void send(Daemon& daemon, const protocol::Send& send);
    void announce(Daemon& daemon, const protocol::Announcement& announcement);
    void store(Daemon& daemon, const protocol::Store& store);
    [[nodiscard]] static bool is_of_jobs(const protocol::Message& message);
    [[nodiscard]] bool is_refused(NodeId from, const protocol::Send& send) const;

    // world_heartbeats.cpp: between nodes.
    void publish(Daemon& daemon, const protocol::Heartbeat& heartbeat);
    void check_shown(const Daemon& daemon, const protocol::Heartbeat& heartbeat);
    void send_last_heartbeat(Daemon& daemon);
    void welcome_subscriber(Daemon& daemon);
    [[nodiscard]] bool read_heartbeat(Daemon& daemon, NodeId from, FrameId frame, protocol::Message& message);

    // world_processes.cpp: processes and their disks.
    void boot(Daemon& daemon);
    void booted(Daemon& daemon);
    void start_node(Daemon& daemon);
    void reconnect(const Daemon& one, const Daemon& other, Random& dice);
    void end_process(Daemon& daemon, bool is_noticed);
    void begin_write(Daemon& daemon);
    void written(Daemon& daemon);
    void write_records(Daemon& daemon, const protocol::jobs::Write& write);
    void recorded(Daemon& daemon);
    void stand_still(Daemon& daemon);
    void go_on(Daemon& daemon);
    [[nodiscard]] bool may_lose_disk(const Daemon& daemon) const;
    void wipe(Daemon& daemon);
    void back_up(Daemon& daemon) const;
    void restore(Daemon& daemon);
    void revert(Daemon& daemon);
    static void read_file(Daemon& daemon);

    // world_faults.cpp: what is done to them.
    void begin(const Fault& fault);
    void tick(const Fault& fault);
    void end(const Fault& fault);
    void inflict(const Fault& fault);
    void lift(const Fault& fault);
    void touch_wires(const Fault& fault, bool cut);
    void touch_process(const Fault& fault);
    void touch_disk(const Fault& fault, bool on);
    void touch_clock(const Fault& fault);
    void command(const Fault& fault);
    void touch_settings(const Fault& fault, bool begins);
    void touch_voters(const Fault& fault);
    void cut(const Fault& fault, NodeId from, NodeId to, bool cut);
    void break_connections(NodeId one, NodeId other);
    void replay(const Fault& fault);
    void reconfigure(Daemon& daemon, std::int64_t what);

    // world_quiet.cpp: the second phase.
    void begin_quiet();
    void expect();
    void find_intact();
    void look();
    [[nodiscard]] std::string why_list_is_unfinished() const;
    [[nodiscard]] bool have_records_had_their_time() const;
    void look_at_missed_slots();
    [[nodiscard]] bool needs_overtime() const;
    [[nodiscard]] bool is_intact(NodeId node) const { return std::ranges::count(intact_, node) > 0; }

    // world_pauses.cpp: the end of the operator's pauses.
    void look_at_operator();

    // world_locks.cpp: the last phase, in which only locks go on.
    [[nodiscard]] bool begins_last_phase();
    [[nodiscard]] bool is_in_last_phase() const;
    void look_at_locks();
    [[nodiscard]] std::vector<NodeId> able_voters();
    [[nodiscard]] bool expect_turns();  // False if this mesh does not owe any.
    void take_lasting_step();
    [[nodiscard]] bool has_lasting_step_ended();

    // world_shards.cpp: the set of shards.
    void touch_line(const Fault& fault, bool begins);
    void look_at_shards();
    [[nodiscard]] bool can_take_over_shards(const std::vector<NodeId>& voters) const;

    // world_shares.cpp: the shares of workers.
    [[nodiscard]] bool may_take_shards(const Daemon& worker) const;
    [[nodiscard]] bool is_well(const Daemon& worker) const;
    [[nodiscard]] bool is_network_sound() const;
    [[nodiscard]] TrueTime last_change_of_lines() const;
    [[nodiscard]] protocol::Shares::Goal goal_of_workers(std::string after);
    void look_at_shares();
    void ask_for_rest();
    void let_spare_join();
    void let_worker_leave();
    void look_at_given_rest();
    void look_at_broken_worker();
    [[nodiscard]] bool has_lasted_on(const Daemon& worker) const;

    // world_workers.cpp: the daemon of a worker, and the voters' port for it.
    void start_worker(Daemon& worker);
    void name_voters(Daemon& worker, const std::vector<NodeId>& voters);
    void take_roster(Daemon& worker, const Daemon& voter);
    void send_on_uplink(Daemon& daemon, const protocol::Send& send);
    [[nodiscard]] protocol::WorkerAnswer with_random_advice(protocol::WorkerAnswer answer, const Daemon& worker);
    void hear_on_uplink(Daemon& daemon, NodeId from, FrameId frame);
    void touch_limit(const Fault& fault, bool begins);
    void read_limit(Daemon& node) const;
    void note_work_of(const Daemon& worker, const std::vector<protocol::Held>& held);
    void check_name(const Daemon& speaker, const protocol::Announcement& said);
    void clock_changed(const Daemon& daemon);

    // world_service.cpp: what is expected of workers.
    [[nodiscard]] bool reaches(const Daemon& worker, const Daemon& voter) const;
    [[nodiscard]] bool reaches_majority(const Daemon& worker) const;
    void renew_files_of_workers();
    void expect_service(Duration campaign, bool is_slow);
    void queue_restart(const Fault& fault);
    void roll_on();
    [[nodiscard]] bool is_ready(const Daemon& voter) const;
    void look_at_lease_of_worker();
    void look_at_rests();

    using Hosts = std::ranges::subrange<std::deque<Daemon>::iterator>;
    [[nodiscard]] Hosts nodes() { return {daemons_.begin(), workers().begin()}; }
    [[nodiscard]] Hosts workers() { return {daemons_.begin() + std::ssize(plan_.nodes), daemons_.end()}; }
    [[nodiscard]] const Daemon& daemon_of(const protocol::Instance& leader);
    [[nodiscard]] Daemon& daemon(NodeId id) { return daemons_[id.value - 1U]; }
    [[nodiscard]] bool is_inflicted(const Fault& fault) const;
    [[nodiscard]] bool stays(const Fault& fault) const { return fault.end() >= plan_.end && is_inflicted(fault); }

    // A write that a process sends to the resource which its leadership protects.
    struct ResourceWrite {
        protocol::ElectionName election;
        protocol::Instance leader;
        protocol::Token token{};
    };
    struct Remembered {
        NodeId from{};
        NodeId to{};
        FrameId frame{};
        bool is_heartbeat{};
    };
    struct Work {
        NodeId host{};
        protocol::Incarnation life{};
        std::string name;
    };
    enum class Sharing : std::uint8_t { not_asked, comes_to_rest, fails, joins, leaves, over };
    struct LastPhase {
        enum class Stage : std::uint8_t { ahead, settles, takes_turns, waits_for_step, takes_last_turns, over };
        enum class Step : std::uint8_t { none, drain, stop, restart, removal };
        Stage stage{};
        TrueTime since{};  // Of the stage.
        std::vector<NodeId> hosts{};  // They have threads, and may hold locks.
        Step step{};
        NodeId host{};  // Of the step.
        std::string words{};  // Likewise.
        std::uint64_t first_command = UINT64_MAX;  // Likewise.
        TrueTime next_drain_at{};
        bool is_drained{};
    };

    const Plan& plan_;
    Teller teller_;
    Outcome outcome_;
    Digest digest_;
    TrueTime now_{};
    Calendar calendar_;
    Frames frames_;
    Network network_;
    protocol::Codec codec_;
    std::deque<Daemon> daemons_;  // The nodes, and then the workers.
    protocol::Invariants invariants_;
    protocol::Invariants::StandsBehind stands_behind_;
    protocol::Progress progress_;
    protocol::Progress service_;  // The same for the service of the workers, which has bounds of its own.
    Random dice_;
    protocol::Sets sets_;
    protocol::Shares shares_;
    Processes processes_;
    protocol::Slots slots_;
    Callers callers_;
    protocol::PausedWork paused_work_;
    Operator operator_;
    protocol::Turns turns_;
    protocol::Deadlocks deadlocks_;
    LockTakers takers_;
    LastPhase last_phase_;

    protocol::Event heartbeat_event_{protocol::Received{}};
    protocol::Event letter_event_{protocol::Received{}};
    std::vector<std::byte> scratch_;
    std::vector<ResourceWrite> resource_writes_;
    std::vector<Remembered> remembered_;  // The newest, if the plan replays any.
    std::size_t next_remembered_ = 0;
    bool remembers_ = false;
    bool keeps_backups_ = false;
    std::set<std::pair<NodeId, NodeId>> refused_;  // Vote connections: who opens one, and to whom.
    std::vector<bool> is_on_;          // Of each fault, whether it is there now.
    bool is_quiet_ = false;
    std::vector<NodeId> intact_;  // Once it is quiet: a majority, and the nodes linked with it, that no fault disturbs.
    TrueTime slowed_records_end_{};  // A write of records that a fault has slowed down outlasts that fault.
    TrueTime resumed_at_{};  // The last pause is over.
    Duration records_within_{};
    Duration owners_within_{};
    std::optional<Duration> even_within_;
    TrueTime lines_rest_from_{};
    bool expects_owners_ = false;  // By L10, at the last look.
    Sharing sharing_ = Sharing::not_asked;
    Duration gap_of_shards_{};  // In a planned move.
    TrueTime repair_at_{};  // Of the broken worker.
    Duration age_demanded_{};  // The highest that a voter has asked of workers, after some have failed.
    std::map<std::pair<protocol::ElectionName, protocol::Token>, Work> work_of_workers_;
    std::deque<const Fault*> restarts_;  // That wait for their turn.
    bool is_rolled_down_ = false;  // The voter of the first one.
    NodeId last_restarted_{};
    std::uint64_t last_command_ = 0;
    unsigned steps_without_progress_ = 0;
};

}  // namespace bellwether::sim
