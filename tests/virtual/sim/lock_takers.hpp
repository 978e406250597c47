// The threads of a simulated mesh that take locks without end, on voters and workers. Each holds its lock for a time
// from the grant, and some take a marked inner one meanwhile. They take their locks in one order, unless the
// run has circles.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "tests/virtual/checker/deadlocks.hpp"
#include "tests/virtual/checker/turns.hpp"
#include "tests/virtual/sim/processes.hpp"

namespace bellwether::sim {

class LockTakers {
public:
    // `on_call` hears of each call that joins or leaves.
    LockTakers(const Plan& plan, Processes::World world, protocol::Turns& turns, protocol::Deadlocks& deadlocks,
               std::function<void()> on_call);

    [[nodiscard]] static bool owns(protocol::SessionId session) { return session.value >= first_session; }

    void happens(std::uint32_t number);  // Of an errand.
    void told(Daemon& daemon, const protocol::TellSession& tell);

    [[nodiscard]] std::vector<NodeId> hosts() const;
    // More threads than a worker has room for take a lock of their own, and a common one inside it. Each does so once.
    void add_crowd(NodeId worker);
    [[nodiscard]] bool is_crowd_at_work() const;
    [[nodiscard]] TrueTime last_end_in_crowd() const { return last_end_in_crowd_; }

private:
    static constexpr std::uint64_t first_session = std::uint64_t{1} << 48U;

    struct Call {
        protocol::ElectionName lock{};
        protocol::SessionId session{};  // 0 between a refusal and the next try.
        protocol::Instance daemon{};
        bool has_joined{};
        bool holds{};
        protocol::Token token{};
    };
    struct Thread {
        NodeId host{};
        std::vector<protocol::ElectionName> locks;  // The outermost first.
        Duration longest_hold{};  // Of each lock, before the next one is taken or all are released.
        Duration longest_rest{};
        bool is_of_package{};
        bool is_of_crowd{};
        bool is_careless{};  // It draws its locks anew for each round, and some calls give up.
        bool has_ended{};
        std::vector<Call> calls{};  // All but the last one hold their lock.
        std::uint32_t round{};  // What was planned for an earlier one does not happen.
    };

    void add_careless_threads(std::size_t hosts);
    void add(Thread thread, Duration begins_after);
    void after(Duration span, std::function<void()> errand);
    void in_this_round(Thread& thread, Duration span, void (LockTakers::*step)(Thread&));
    [[nodiscard]] Daemon* daemon_of(const Thread& thread, const Call& call) const;  // Null if that life has ended.
    void say(const Thread& thread, const Call& call, decltype(protocol::SessionEvent::news) news);
    void keep_alive(Thread& thread);
    void go_on(Thread& thread);
    void ask(Thread& thread);
    [[nodiscard]] protocol::LockCall begin_careless_wait(Thread& thread);
    void release_all(Thread& thread);

    Processes::World world_;
    protocol::Turns& turns_;
    protocol::Deadlocks& deadlocks_;
    std::function<void()> on_call_;
    Random dice_;
    std::deque<Thread> threads_;
    std::map<protocol::SessionId, Thread*> by_session_;
    std::uint64_t next_session_ = first_session;
    std::deque<std::function<void()>> errands_;
    TrueTime last_end_in_crowd_{};
};

}  // namespace bellwether::sim
