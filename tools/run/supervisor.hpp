// The one thread of `run`. It waits for all its runners, one for an election or one for each shard, passes signals and
// the results of the check on to them, and gives them their turns to start. It waits nowhere else: a runner whose
// deadline is not passed on in time loses its command.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "tools/run/doorbells.hpp"
#include "tools/run/pace.hpp"
#include "tools/run/runner.hpp"
#include "tools/run/surroundings.hpp"
#include "tools/run/unit.hpp"
#include "tools/run/work.hpp"

namespace bellwether::run {

class Supervisor {
public:
    Supervisor(std::vector<Work> all, std::optional<node::HealthCheck> check, Unit& unit, const Signals& signals);

    void say(const std::string& text) { around_.voice.say(text); }

    // Returns when all runners have ended, with the outcome that says most. After an exception, ends the process.
    [[nodiscard]] Outcome run();

private:
    [[nodiscard]] Outcome serve_runners();
    [[nodiscard]] std::vector<Runner*> wait();  // Returns the runners that have something to do.
    [[nodiscard]] bool take_signals();
    [[nodiscard]] bool take_checks();
    void go_on(Runner& runner);
    void start_check();
    void start_one();
    void end_together();
    [[nodiscard]] bool is_over() const;

    const std::optional<node::HealthCheck> check_settings_;
    const bool is_quiet_;
    Unit& unit_;
    Surroundings around_;
    std::deque<Runner> runners_;
    Doorbells doorbells_;
    Pace pace_{own_processors()};
    protocol::Time start_at_ = protocol::never;  // When a runner that waits for its turn may get it.
    protocol::Time check_again_at_ = protocol::never;  // Its process has ended.
    bool is_ending_ = false;  // All runners were told to end.
};

}  // namespace bellwether::run
