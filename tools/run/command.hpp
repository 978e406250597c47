// One run of the command, as `run` sees it through the guardian. It knows nothing of the daemon but a deadline. It is
// over when no process of the command is left.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "protocol/base/time.hpp"
#include "protocol/messages/session_messages.hpp"
#include "tools/run/guardian.hpp"
#include "tools/run/lease_end.hpp"
#include "tools/run/plan.hpp"
#include "tools/run/surroundings.hpp"

namespace bellwether::run {

class Command {
public:
    struct End {
        enum class Kind : std::uint8_t {
            ended,  // By itself, or after it was asked to.
            stuck,  // It was stopped, because it gave no sign of life.
            expired,  // It was killed, because its lease was over.
            guardian_died,
            guardian_late,
        };
        Kind kind{};
        protocol::Time time{};  // Since then nothing of it is left.
        int wait_status{};
        bool was_told{};  // A signal to `run`, or one that was typed, has asked for its end.
        bool was_typed{};
        protocol::Duration killed_after{};  // It has outlasted this grace; 0: it has not.
    };

    // All of these outlive the command. The next one uses the same `guardian`.
    Command(Surroundings& around, const Plan& plan, const Program& program, std::unique_ptr<Guardian>& guardian);

    // Forks the guardian, if there is none, and lets it fork the command. Throws std::system_error.
    void prepare();
    [[nodiscard]] bool is_prepared() const { return guardian_ != nullptr; }
    [[nodiscard]] std::optional<pid_t> guardian_pid() const;  // While it guards.
    [[nodiscard]] std::optional<pid_t> pid() const { return pid_; }  // From the report of the guardian on.

    void extend(protocol::Time valid_until, protocol::Duration lease);
    [[nodiscard]] const LeaseEnd& lease() const { return lease_; }

    void start(Start start);
    void fit_grace_to(protocol::Time end_of_handover);
    void stop(protocol::Time at_the_latest);  // With its grace.
    void kill();
    void pass_on(int signal);

    // Call take_reports() when the descriptor is readable, and watch_the_time() at the deadline, after the last
    // extension.
    [[nodiscard]] int fd() const { return guardian_ ? guardian_->fd() : -1; }
    [[nodiscard]] protocol::Time next_deadline() const;
    void take_reports();
    void watch_the_time();

    [[nodiscard]] bool has_started() const { return began_.has_value(); }
    [[nodiscard]] bool has_shown_life() const { return first_sign_ != protocol::never; }
    [[nodiscard]] bool is_long_stopped() const { return is_long_stopped_; }  // As by SIGSTOP, and not by Ctrl-Z.
    [[nodiscard]] protocol::Duration age() const;  // Since its start.
    // It was killed with its guardian, its lease is over, and the kernel has not ended all its processes yet.
    [[nodiscard]] bool lingers() const { return lingers_; }
    [[nodiscard]] const std::optional<End>& end() const { return end_; }
    // Why the guardian has given up; empty if it has not.
    [[nodiscard]] const std::string& error_of_guardian() const { return error_of_guardian_; }
    [[nodiscard]] protocol::session::Failure failure_of(std::uint8_t exit_status) const;

private:
    void take(const Report& report);
    void on_stopped(const Report& stop);
    void on_silent(const Report& report);
    void on_ended(const Report& report);
    void abolish_guardian(End::Kind why);
    void watch_strays();
    void finish(End end);
    [[nodiscard]] bool has_run_out_of_time(const Report& end) const;
    void say(const std::string& text) const { around_.voice.say(plan_.about(text)); }

    Surroundings& around_;
    const Plan& plan_;
    const Program& program_;
    std::unique_ptr<Guardian>& guardian_;
    protocol::Duration grace_;  // That of the program, unless a hand-over allows less.
    std::optional<pid_t> pid_;
    LeaseEnd lease_;
    std::optional<protocol::Time> began_;
    std::uint64_t memory_kills_{};  // Until then.
    std::set<int> passed_on_;
    protocol::Time first_sign_ = protocol::never;  // Of life.
    bool is_stopping_{};
    bool is_stuck_{};
    protocol::Time complain_at_ = protocol::never;  // That it has not ended.
    protocol::Time resume_at_ = protocol::never;  // The terminal has stopped it.
    protocol::Time long_stopped_at_ = protocol::never;
    bool is_long_stopped_{};
    std::optional<End::Kind> abolished_;  // Why the guardian was. The end waits for the strays.
    std::string error_of_guardian_;
    bool lingers_{};
    std::optional<End> end_;
};

}  // namespace bellwether::run
