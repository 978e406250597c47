// The person who pauses and resumes work in a simulated mesh, with the orders that `bellwether pause` and `resume`
// give. When the faults have stopped, they end the pauses that are left.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "tests/virtual/checker/paused_work.hpp"
#include "tests/virtual/sim/processes.hpp"

namespace bellwether::sim {

class Operator {
public:
    Operator(const Plan& plan, Processes::World world, protocol::PausedWork& checker);

    [[nodiscard]] static bool owns(const protocol::Answer& answer) { return answer.id >= first_command; }

    void give(const Fault& order);  // Of the kind pause_work or resume_work.
    void told(const protocol::Answer& answer);
    void happens(std::uint32_t pause) { await_stop(pause); }
    void daemon_ended(const Daemon& daemon);

    // Again and again once it is quiet, until it is done or has given up.
    void clean_up(const std::vector<NodeId>& intact);
    [[nodiscard]] bool is_done() const { return phase_ == Phase::done; }  // All work is to run.
    [[nodiscard]] bool is_busy() const { return phase_ < Phase::given_up; }
    [[nodiscard]] bool has_paused(const protocol::ElectionName& name) const;  // Or has tried to.

private:
    static constexpr std::uint64_t first_command = std::uint64_t{1} << 32U;

    enum class Phase : std::uint8_t {
        pausing,  // Once more, on the quiet mesh. That must succeed.
        resuming,
        given_up,  // No node is intact, or one that stays disturbed may bring a pause that failed.
        done,
    };
    struct Pause {
        protocol::ElectionName name;
        NodeId node{};
        std::uint32_t life{};
        Duration hold{};
        TrueTime asked_at{};
        std::optional<TrueTime> stored_at{};  // As the answer said.
        unsigned waits{};
        bool is_last{};  // Of Phase::pausing.
        bool is_resumed{};
    };
    struct Order {
        protocol::CommandKind kind{};
        NodeId node{};
        std::vector<std::size_t> pauses{};  // Its own. Of a resume: those that were stored when it began.
    };

    void pause(NodeId node, const protocol::ElectionName& name, Duration hold, bool is_last);
    void await_stop(std::size_t number);
    void resume(NodeId node, const protocol::Resume& resume);
    void send(Order order, protocol::Command command);
    [[nodiscard]] TrueTime promised_end(Duration hold) const;
    [[nodiscard]] bool ends_by_itself(const Pause& pause) const;
    [[nodiscard]] bool may_have_open(const Daemon& node, std::size_t number) const;
    [[nodiscard]] bool is_over(std::size_t number, const std::vector<NodeId>& intact) const;
    [[nodiscard]] Daemon& daemon(NodeId node) const { return world_.daemons[node.value - 1U]; }

    const Plan& plan_;
    Processes::World world_;
    protocol::PausedWork& checker_;
    Random dice_;
    Phase phase_ = Phase::done;
    std::deque<Pause> pauses_;  // The number of each is its reason.
    std::map<std::uint64_t, Order> orders_;  // Under way, by their command.
    std::uint64_t next_command_ = first_command;
};

}  // namespace bellwether::sim
