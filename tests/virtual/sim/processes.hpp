// The local processes of a simulated mesh: each stands for an election through its node, acts while it is told that it
// may, and dies, hangs, resigns or answers late, with or without children. What it may believe is counted from the
// moment at which its node says so to the moment at which it says, or all of it is seen, that it does not.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/step/action.hpp"
#include "tests/virtual/checker/invariants.hpp"
#include "tests/virtual/checker/sets.hpp"
#include "tests/virtual/sim/calendar.hpp"
#include "tests/virtual/sim/daemon.hpp"
#include "tests/virtual/sim/plan.hpp"
#include "tests/virtual/sim/random.hpp"

namespace bellwether::sim {

class Processes {
public:
    // What the processes reach: the calendar for errands, their node, the checker.
    struct World {
        Calendar& calendar;
        protocol::Invariants& invariants;
        protocol::Sets& sets;
        std::deque<Daemon>& daemons;
        const TrueTime& now;
        std::function<void(Daemon&, const protocol::Event&)> deliver;
        std::function<void(NodeId, const std::string&)> tell;
        std::function<void(std::string_view, const std::string&)> violate;
        std::function<void()> shard_failed;
    };
    Processes(const Plan& plan, World world);

    void happens(std::uint32_t number);  // Of an errand.
    void told(Daemon& daemon, const protocol::TellSession& tell);
    void told(Daemon& daemon, const protocol::KillHeld& kill);
    void told(const protocol::SessionOver& over);
    void daemon_ended(const Daemon& daemon);
    void daemon_stood_still(const Daemon& daemon);
    // Nothing happens to them any more by itself, and all stand.
    void calm();
    void end_endless_steps();  // A pause waits for them.
    void retire_all();  // They resign, and do not come back.

    [[nodiscard]] std::uint64_t sessions() const { return last_session_; }

    // processes_lines.cpp: the set of shards.
    [[nodiscard]] static const protocol::ElectionName& set();
    [[nodiscard]] static bool is_of_set(const protocol::ElectionName& election);
    void start_line(NodeId node, std::uint16_t count);
    void stop_lines(NodeId node, std::size_t kept, bool kills);  // All but the newest ones.
    void poison(NodeId node, std::uint16_t shard, bool begins);
    void break_host(NodeId node) { broken_.insert(node); }  // Each shard that starts there from now on fails.
    void repair_host(NodeId node) { broken_.erase(node); }
    // Of its newest line. Nothing if it has none.
    [[nodiscard]] std::optional<std::uint16_t> count_on(NodeId node) const;
    // A shard works there that does not stop within `handover_timeout` when it is asked to.
    [[nodiscard]] bool has_stubborn_shard(NodeId node) const;

private:
    struct Process {
        std::size_t index{};
        ProcessPlan plan;
        Random dice;
        protocol::SessionId session{};
        std::uint32_t life = 0;        // Of its daemon, as it joined.
        std::uint32_t generation = 0;  // What was planned for an earlier one does not happen.
        bool is_alive = false;
        bool hangs = false;
        bool child_lives = false;
        bool forks = false;
        bool is_over = true;
        bool has_ended = false;  // As far as its node knows: it was refused, or seen to die.
        bool has_left = false;  // Its last word was that it acts no more.
        bool daemon_ran_all_along = false;  // Since it had to see to the end of the child.
        protocol::Token token{};
        protocol::Time valid_until{};
        std::optional<Duration> stops_after{};  // Nothing: never.
        protocol::Token asked_to_stop{};
        std::optional<TrueTime> kill_allowed_from{};  // By L17; nothing: at any time.
        protocol::Token ignores{};  // The last one for which it was asked to stop in vain.
        bool is_retired = false;  // Its line has stopped.
        bool stands_back = false;
        std::optional<std::uint32_t> refused_by{};  // This life of its daemon is an observer.

        [[nodiscard]] bool goes_by_dice() const { return !plan.lives && plan.fate_within > Duration{}; }
    };
    enum class Kind : std::uint8_t { campaign, alive, fate, fail, wake, stop, child_dies, say, watch_child, see_child };
    struct Errand {
        std::size_t process{};
        std::uint32_t generation{};
        Kind kind{};
        protocol::SessionEvent event{};  // say
        protocol::Token token{};         // stop
        protocol::Time until{};          // watch_child, see_child
    };

    [[nodiscard]] Daemon& daemon_of(const Process& process) const;
    [[nodiscard]] Process* find(protocol::SessionId session);
    void add(const ProcessPlan& one);
    void plan_fate(Process& process);
    void plan_sign_of_life(Process& process);
    void plan(TrueTime when, Errand errand);
    void plan(Process& process, Duration after, Kind kind);
    void say(Process& process, decltype(protocol::SessionEvent::news) news);
    void campaign(Process& process);
    void draw_life(Process& process) const;
    void fate(Process& process);
    void resign(Process& process, std::optional<std::uint8_t> exit_status = {});
    void die(Process& process);
    void answer(Process& process, protocol::Token token);
    void stops_acting(Process& process);
    void is_dead_if_all_are(Process& process);
    void child_dies(Process& process);
    void believe(Process& process, const protocol::session::Granted& told, bool is_grant);
    void note_lease(Process& process, const protocol::session::Granted& told, bool is_grant) const;
    void note_revoke(Process& process, const protocol::session::Revoke& revoke);
    void see_child(Process& process, const Errand& errand);
    void restart(Process& process);

    [[nodiscard]] bool is_poisoned(const Process& process) const;
    void fail_soon_if_poisoned(Process& process);
    void fail(Process& process);
    static void add_words_of_line(const Process& process, protocol::SessionJoin& join);
    [[nodiscard]] protocol::SessionAlive sign_of_life(Process& process) const;

    World world_;
    std::uint64_t seed_;
    Duration fate_of_lines_within_;
    std::map<NodeId, std::deque<std::vector<std::size_t>>> lines_;  // Oldest first, each with its processes.
    std::multiset<std::pair<NodeId, protocol::ElectionName>> poisoned_;
    std::set<NodeId> broken_;
    std::deque<Process> processes_;
    std::deque<Errand> errands_;  // All that ever were.
    std::map<protocol::SessionId, std::size_t> by_session_;
    std::uint64_t last_session_ = 0;
    bool is_calm_ = false;
    bool is_patient_;  // All hosts have that timing.
};

}  // namespace bellwether::sim
