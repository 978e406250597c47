#pragma once

// All that `run` does in one election: an attempt, and for a service a pause and the next one. It never waits.

#include <array>
#include <memory>
#include <optional>

#include "tools/run/attempt.hpp"
#include "tools/run/back_off.hpp"

namespace bellwether::run {

class Runner {
public:
    // What all runners of a process have in common.
    struct Shared {
        zmq::context_t& context;
        const Signals& signals;
        Terminal& terminal;
        std::optional<CheckProcess>& check;
    };

    // Forks the guardian, unless the plan is for a shard.
    Runner(const Shared& shared, Program program, Plan plan);
    Runner(const Runner&) = delete;
    Runner& operator=(const Runner&) = delete;

    // As those of Attempt.
    [[nodiscard]] std::array<int, 2> descriptors() const;
    [[nodiscard]] protocol::Time next_deadline() const;
    void take_reports();
    void take_signal(int signal);
    void take_check(const protocol::Condition& condition);
    void go_on();

    [[nodiscard]] bool works() const { return attempt_ && attempt_->has_started(); }
    [[nodiscard]] bool has_led() const { return has_led_; }
    void wait_without_limit() { plan_.lead_before = protocol::never; }

    [[nodiscard]] const std::optional<Outcome>& outcome() const { return outcome_; }  // The last one.

private:
    void end_attempt_if_over();
    void pause_after(const Outcome& outcome);

    Shared shared_;
    const Program program_;
    Plan plan_;
    const std::optional<protocol::Priority> priority_;  // As it was asked for.
    std::unique_ptr<Guardian> guardian_;
    std::optional<Attempt> attempt_;
    BackOff back_off_;
    protocol::Time resumes_at_ = protocol::long_ago;  // While there is no attempt.
    bool has_led_ = false;
    std::optional<Outcome> outcome_;
};

}  // namespace bellwether::run
