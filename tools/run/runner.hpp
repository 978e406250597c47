// Runs one command in one election: an attempt, and if the plan says so a pause and the next one. It never waits.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "tools/run/attempt.hpp"
#include "tools/run/back_off.hpp"
#include "tools/run/work.hpp"

namespace bellwether::run {

class Runner {
public:
    Runner(Surroundings& around, Work work);  // Forks the guardian of a command that is alone.
    Runner(const Runner&) = delete;
    Runner& operator=(const Runner&) = delete;

    // As those of Attempt.
    [[nodiscard]] std::array<int, 2> descriptors() const;
    [[nodiscard]] protocol::Time next_deadline() const;
    void take_reports();
    void take_signal(int signal);
    void take_check(const protocol::Condition& condition);
    void go_on();
    [[nodiscard]] protocol::Time awaits_turn_since() const;
    void prepare();
    [[nodiscard]] bool is_being_prepared() const { return attempt_ && attempt_->is_being_prepared(); }

    [[nodiscard]] bool works() const { return attempt_ && attempt_->has_started(); }
    [[nodiscard]] bool has_led() const { return has_led_; }
    void wait_without_limit();

    [[nodiscard]] const std::optional<Outcome>& outcome() const { return outcome_; }  // The last one.

private:
    void look_at_attempt();
    void end_attempt(const Outcome& outcome);
    [[nodiscard]] bool goes_on_after(const Outcome& outcome) const;
    void pause_after(const Outcome& outcome);

    Surroundings& around_;
    const Program program_;
    Plan plan_;
    const std::optional<protocol::Priority> priority_;  // As it was asked for.
    std::unique_ptr<Guardian> guardian_;
    std::optional<Attempt> attempt_;
    BackOff back_off_;
    protocol::Time resumes_at_ = protocol::long_ago;  // While there is no attempt.
    bool has_joined_ = false;
    bool has_led_ = false;
    std::optional<Outcome> outcome_;
};

}  // namespace bellwether::run
