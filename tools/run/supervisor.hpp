#pragma once

// The one thread of `run`. It waits for all its runners, one for an election or one for each shard, and passes signals
// and the results of the check on to them.

#include <deque>
#include <optional>
#include <vector>

#include <zmq.hpp>

#include "tools/run/runner.hpp"

namespace bellwether::run {

class Supervisor {
public:
    struct Work {
        Program program;
        Plan plan;
    };

    Supervisor(const std::vector<Work>& all, std::optional<node::HealthCheck> check);

    // Returns when all runners have ended, with the outcome that says most.
    [[nodiscard]] Outcome run();

    [[nodiscard]] const Signals& signals() const { return signals_; }

private:
    [[nodiscard]] std::vector<Runner*> wait();  // Returns the runners that have something to do.
    [[nodiscard]] bool take_signals();
    void end_together();
    [[nodiscard]] bool take_checks();
    [[nodiscard]] bool is_over() const;

    const std::optional<node::HealthCheck> check_settings_;
    const bool is_quiet_;
    std::optional<CheckProcess> check_;
    protocol::Time check_again_at_ = protocol::never;  // Its process has ended.
    bool is_ending_ = false;  // All runners were told to end.
    const Signals signals_;
    Terminal terminal_;
    zmq::context_t context_;
    std::deque<Runner> runners_;
};

}  // namespace bellwether::run
