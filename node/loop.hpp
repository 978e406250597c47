// The main loop: waits for events, drains the sockets, reads the clock, runs the state machine and performs its
// actions. All decisions are made in protocol/.
#pragma once

#include <cstdint>
#include <deque>
#include <exception>
#include <optional>
#include <variant>
#include <vector>

#include "node/exit_status.hpp"
#include "node/health/health_watch.hpp"
#include "node/local_api.hpp"
#include "node/log/log.hpp"
#include "node/log/mesh_log.hpp"
#include "node/loop_times.hpp"
#include "node/os/clock.hpp"
#include "node/os/heap.hpp"
#include "node/os/poller.hpp"
#include "node/os/service_manager.hpp"
#include "node/service.hpp"
#include "node/station.hpp"
#include "node/stop_reporter.hpp"
#include "protocol/core/core.hpp"

namespace bellwether::node {

class Loop final : private Stepper {
public:
    // The parts that the loop uses. They must outlive the loop.
    struct Parts {
        protocol::Core& core;
        Station& station;
        LocalApi& local_api;
        HealthWatch& health;
        Signals& signals;
        const ServiceManager& supervisor;
        bool waits_for_work = true;  // At a stop. With false, all work is asked to stop at once (11.18).
    };

    Loop(protocol::Setup setup, const Parts& parts);

    enum class End : std::uint8_t {
        left,  // Stopped by a signal, after handing over all leadership and keeping all promises.
        overdue,  // Stopped by a signal, but the hand-over took too long.
        forced,  // Stopped by a further signal, which leaves processes no time to stop.
        outlived,  // Peers know a later incarnation of this node, or a worker is stranded: a new one must start.
    };

    // Runs until a stop signal. If the host fails, for example its disk, it hands over as well, and then throws the
    // error: a std::runtime_error.
    [[nodiscard]] End run();

private:
    void plan_readiness();
    void turn();
    // The steps of one turn.
    void wait();
    void take_signals();
    void take_local();
    void serve_slow_request();
    void take_health();
    void inspect();
    void keep_deadlines();
    void write_log();

    void step(const protocol::Event& event) override;
    void perform_all(const protocol::Core::Effects& effects) override;
    void change(protocol::Setup setup, const HealthCheck& check) override;
    [[nodiscard]] protocol::jobs::Moment moment() const override { return {now_, time_of_day_}; }
    void ask_to_stop(protocol::StopKind kind);
    [[nodiscard]] protocol::Duration time_for_handover() const;
    [[nodiscard]] bool is_told_to_stop() const { return parts_.core.stop().is_asked(); }

    void perform(const protocol::Decision& decision);
    void perform(const protocol::RoleChange& change);
    void perform(const protocol::Left& left);
    void perform(const protocol::Action& action);
    void perform(const protocol::jobs::Remark& remark);
    // All others are for local processes, or the station has performed them.
    void perform(const auto& action) {
        if constexpr (requires(LocalApi& api) { api.perform(action); }) parts_.local_api.perform(action);
    }

    void serve(const protocol::Event& event);
    void serve(const StatusAsked& asked);
    void serve(const ElectionAsked& asked);
    void serve(const RunsAsked& asked);
    void serve(const Asking& asking);
    void serve(const HistoryAsked& asked) { parts_.station.answer(now_, asked); }
    void serve(const WorkersAsked& asked) { parts_.station.answer(now_, asked); }
    [[nodiscard]] protocol::Status status() const;
    [[nodiscard]] std::vector<protocol::Counter> counters() const;

    Parts parts_;
    protocol::Setup setup_;  // As the core was told last.
    Alarm alarm_;
    DecisionLog decisions_;
    StopReporter stop_reporter_;
    MeshLog mesh_log_;
    LoopTimes times_;
    std::uint64_t long_pauses_ = 0;  // Of more than a third of the lease.
    Heap heap_;
    Poller poller_;
    // Lists of runs, and orders to forget. Each needs a status, so a turn serves only one, and then renews the leases.
    std::deque<std::variant<RunsAsked, protocol::Command>> slow_requests_;

    protocol::Time now_;  // Read once per turn, after all sockets have been drained.
    protocol::jobs::TimeOfDay time_of_day_ = time_of_day();  // Read with it.
    protocol::Time due_ = protocol::never;  // The latest time for the next turn.
    protocol::Time leaves_at_ = protocol::never;  // When the loop ends, once the node has left.
    bool restarts_ = false;  // Whether the node starts again with a new incarnation at that time.
    protocol::Time ready_at_ = protocol::never;  // When the service manager is told that the start is over.
    protocol::Time next_watchdog_ = protocol::never;
    // Needs no wake-up of its own: the next turn after this time does it.
    protocol::Time next_tidy_ = protocol::long_ago;
    protocol::Health health_{};  // As logged last.
    protocol::Time next_inspection_ = protocol::long_ago;  // Needs no wake-up either.
    protocol::Time next_look_at_mesh_ = protocol::long_ago;  // Nor does this.
    protocol::SelfReport report_;  // As the core was told last.
    std::string failed_vote_;  // Why a vote could not be written.
    bool more_to_read_ = false;
    std::exception_ptr failure_;  // The reason to end.
    protocol::Time told_to_stop_at_ = protocol::long_ago;  // By the last signal that has counted.
    std::optional<End> end_;
};

// Logs that the daemon exits. Nothing means that only this incarnation has ended.
[[nodiscard]] std::optional<ExitStatus> exit_status_of(Loop::End end, const protocol::Setup& setup);

}  // namespace bellwether::node
