// One session of `run`: stands for leadership, and starts the command when leadership is granted. It is over when the
// command has ended or leadership is lost, and no process of the command is left.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "client/session.hpp"
#include "protocol/shards.hpp"
#include "protocol/time.hpp"
#include "tools/run/check_process.hpp"
#include "tools/run/guardian.hpp"
#include "tools/run/memory_kills.hpp"
#include "tools/run/signals.hpp"
#include "tools/run/terminal.hpp"

namespace bellwether::run {

struct Plan {
    std::filesystem::path run_dir;
    protocol::ElectionName election;
    protocol::Duration grace{};  // The time from SIGTERM to SIGKILL.
    protocol::Time lead_before{protocol::never};  // If this host does not lead by then, give up.
    std::optional<protocol::Priority> priority{};  // Nothing: that of the node.
    std::vector<std::uint8_t> metadata{};
    std::optional<protocol::session::Once> once{};
    bool is_quiet{};  // Only failures are printed.
    bool is_service{};  // It is started again whenever it has ended.
    std::uint16_t shards{};  // If not 0, `election` is a set of so many,
    std::uint16_t shard{};  // and this is the one.
    protocol::Duration too_short{};  // A run that ends by itself within this time has failed.

    [[nodiscard]] protocol::ElectionName name() const { return shards == 0 ? election : shard_name(election, shard); }
};

// Says which shard the text is about, if there are shards.
void say_about(const Plan& plan, const std::string& text);

// What an attempt uses. All of it outlives the attempt and is used by the next one.
struct Surroundings {
    zmq::context_t& context;
    const Program& program;
    std::unique_ptr<Guardian>& guardian;  // If there is none, the attempt makes one when it leads.
    const Signals& signals;
    Terminal& terminal;
    const CheckProcess* check;  // Null if there is none.
};

struct Outcome {
    enum class Kind : std::uint8_t {
        ended,  // The command has ended by itself, or by a signal that was forwarded to it.
        lost,  // Leadership was lost or revoked.
        not_led,  // This host did not lead in time.
        told_off,  // A signal came before the command was started.
        refused,  // The daemon refused the session; `text` says why.
        broken,  // The guardian process has ended or is late.
        skipped,  // The command of this slot was started by another call.
        checked,  // The wait for the first pass of the check is over. Only another attempt can lead.
    };
    Kind kind{};
    int wait_status{};  // For `ended` the wait status of the command, for `told_off` the signal.
    bool was_told_to_end{};  // A signal that was forwarded, or typed, has ended the command.
    // The signal was typed on the terminal while the command had it, so only the command received it.
    bool was_typed{};
    protocol::Duration ran{};  // How long the command ran.
    std::string text{};
};

// The exit status that a shell reports for a wait status.
[[nodiscard]] int as_a_shell_says(int wait_status);

class Attempt {
public:
    Attempt(const Surroundings& surroundings, const Plan& plan);
    // Call take_reports() and then go_on() when one of these is readable, at the deadline, and after the two below.
    [[nodiscard]] std::array<int, 2> descriptors() const;
    [[nodiscard]] protocol::Time next_deadline() const;
    void take_reports();
    void go_on();

    void take_signal(int signal);
    void take_check(const protocol::Condition& condition) { session_.report(condition); }

    // Other attempts of this process must not wait while this one ends.
    void never_wait() { session_.never_wait(); }

    [[nodiscard]] bool has_started() const { return phase_ != Phase::standing; }
    [[nodiscard]] const std::optional<Outcome>& outcome() const { return outcome_; }

private:
    enum class Phase : std::uint8_t {
        standing,  // The session stands for leadership. The command waits for its start, or is not forked yet.
        leading,  // The command runs.
        stopping,  // The command was told to end.
    };

    void take_events();
    void summon_guardian();
    [[nodiscard]] Guardian& guardian() const { return *around_.guardian; }
    void watch_the_time();

    void on(const client::Joined& joined);
    void on(const client::HeldProcess& held);
    void on(const client::Granted& granted);
    void on(const client::Extended& extended);
    void on(const client::Revoke& revoke);
    void on(const client::Lost& lost);
    void on(const client::Refused& refused);
    void on(const client::Waiting& waiting);
    void on(const protocol::Announcement& /*announcement*/) {}  // This session does not ask for announcements.

    void learn_lease(protocol::Duration span) { lease_ = std::max(lease_, span); }
    void narrate(const std::string& text) const;
    [[nodiscard]] std::string why_not_led() const;
    void set_deadline();
    void start_if_possible();
    void suspend();
    void finish(Outcome outcome);
    [[nodiscard]] protocol::session::Failure failure_of(int exit_status) const;
    void finish_lost(protocol::Time gone);
    // Says for people that no process of the command is left since `gone`, and how long before the end of the lease
    // that was.
    [[nodiscard]] std::string what_is_left(protocol::Time gone) const;
    [[nodiscard]] bool has_run_out_of_time(const Report& end) const;
    // kill_at() is when the guardian must kill everything, so that nothing is left when the lease ends. replace_at() is
    // when this process does it, if the guardian has not.
    [[nodiscard]] protocol::Time kill_at() const;
    [[nodiscard]] protocol::Time replace_at() const;
    [[nodiscard]] protocol::Duration margin() const;

    Surroundings around_;
    const Plan& plan_;
    const bool awaits_check_;  // The session has priority 0: it only shows the result of the check in `status`.
    client::Session session_;
    Phase phase_{};
    std::optional<pid_t> command_;  // The pid that the guardian has reported.
    bool has_joined_ = false;
    bool command_held_{};
    protocol::Duration lease_{};  // The longest lease that was granted so far.
    protocol::Time valid_until_{protocol::never};
    protocol::Token token_{};  // The token with which the command runs.
    std::optional<std::chrono::sys_seconds> slot_;  // That is repeated.
    protocol::Time began_{};  // When the command was started.
    std::optional<MemoryKills> memory_kills_;  // Since then.
    std::set<int> passed_on_{};  // Signals that were forwarded to the command.
    bool told_to_end_{};
    std::string why_lost_;
    std::string waits_for_;
    std::optional<Outcome> outcome_;
};

}  // namespace bellwether::run
