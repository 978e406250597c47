// One attempt of a runner: it takes a seat in the election, starts the command when leadership is granted, and passes
// the deadlines on. It is over when the command has ended or leadership is lost, and no process of the command is left.
#pragma once

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "protocol/base/slot.hpp"
#include "tools/run/command.hpp"
#include "tools/run/plan.hpp"
#include "tools/run/seat.hpp"
#include "tools/run/surroundings.hpp"

namespace bellwether::run {

class Attempt {
public:
    // All of these outlive the attempt. Without a guardian it waits for prepare() when it leads.
    Attempt(Surroundings& around, const Plan& plan, const Program& program, std::unique_ptr<Guardian>& guardian);

    // Call take_reports() and then go_on() when one of these is readable, at the deadline, and after all other calls.
    [[nodiscard]] std::array<int, 2> descriptors() const { return {seat_.fd(), command_.fd()}; }
    [[nodiscard]] protocol::Time next_deadline() const;
    void take_reports();
    void go_on();

    void take_signal(int signal);
    void take_check(const protocol::Condition& condition) { seat_.report(condition); }
    void change_priority(protocol::Priority priority) { seat_.change_priority(priority); }
    // Like a signal, but the daemon first gets a moment to accept the seat, so that it learns of the stop.
    void leave_when_joined(int signal);

    // Since when it leads and waits for prepare(); `never` if it does not.
    [[nodiscard]] protocol::Time awaits_turn_since() const;
    void prepare();
    [[nodiscard]] bool is_being_prepared() const { return is_granted() && command_.guardian_pid(); }

    [[nodiscard]] bool has_joined() const { return has_joined_; }
    [[nodiscard]] bool has_started() const { return command_.has_started(); }
    [[nodiscard]] protocol::Duration age() const { return command_.age(); }  // Of the command.
    // The daemon has no room for another election or session.
    [[nodiscard]] std::optional<std::string> lack_of_room() const;
    [[nodiscard]] const std::optional<Outcome>& outcome() const { return outcome_; }

private:
    void on(const client::Joined& joined);
    void on(const client::HeldProcess& held);
    void on(const client::Granted& granted);
    void on(const client::Extended& extended);
    void on(const client::Revoke& revoke);
    void on(const client::Lost& lost);
    void on(const client::Refused& refused);
    void on(const client::Waiting& waiting);
    void on(const protocol::Announcement& announcement);

    [[nodiscard]] bool is_granted() const { return !has_started() && seat_.token() != protocol::Token{}; }
    void name_processes();
    [[nodiscard]] bool can_start() const;
    void start_if_possible();
    [[nodiscard]] protocol::Time gives_up_at() const;
    void watch_the_wait();
    [[nodiscard]] protocol::Time explains_wait_at() const;
    void explain_wait();
    [[nodiscard]] std::string reason_to_wait() const;  // "" if none is known.
    [[nodiscard]] std::string why_not_led() const;
    void finish_with(const Command::End& end);
    void finish(Outcome outcome);
    // Says for people that no process of the command is left since `gone`, and how long before the end of the lease
    // that was.
    [[nodiscard]] std::string what_is_left(protocol::Time gone) const;

    Surroundings& around_;
    const Plan& plan_;
    const bool awaits_check_;  // The seat has priority 0: it only shows the result of the check in `status`.
    const protocol::Time began_;
    Seat seat_;
    Command command_;

    bool has_joined_{};
    client::Waiting waits_for_{};
    std::optional<std::string> explained_;  // The reason that it has given for its wait.
    std::optional<pid_t> named_guardian_;  // To the daemon that it has joined last.
    std::optional<pid_t> named_command_;
    bool is_command_held_{};

    protocol::Time granted_at_{};
    protocol::Token token_{};  // Whose deadlines the command has.
    std::optional<protocol::jobs::Slot> slot_;  // That is repeated.
    std::optional<protocol::Reason> revoked_;
    std::optional<Outcome> refusal_;  // It came while the command ran.
    std::string leader_;  // To which it yields,
    protocol::Time yields_at_ = protocol::never;  // and when.
    protocol::Time renewed_until_ = protocol::long_ago;  // The default wait of a job outlasts a daemon that stops.
    std::optional<int> leaves_for_;  // This signal.
    std::optional<Outcome> outcome_;
};

}  // namespace bellwether::run
