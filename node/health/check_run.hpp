// Runs the command of a check, and ends all that it leaves in its process group.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "node/config/health_check.hpp"
#include "node/os/clock.hpp"

namespace bellwether::node {

struct CheckResult {
    bool passed{};
    std::string text;  // The last line that it printed, without control characters, or why it has not passed.
};

// From now on CheckRun reaps all that checks leave behind; a container may have no init that would. Only for a process
// that has no other children.
void adopt_orphans_of_checks();

// In such a process, makes the kernel reap orphans until watch_health() is called. PID 1 gets some without any check.
void leave_orphans_to_kernel();

class CheckRun {
public:
    using Clock = std::function<protocol::Time()>;

    // The timeout of a check counts on this clock.
    explicit CheckRun(Clock clock = clock_now) : clock_{std::move(clock)} {}

    // Returns after the timeout at the latest, or with nothing as soon as `stop` is readable.
    [[nodiscard]] std::optional<CheckResult> run(const HealthCheck& check, int stop);

private:
    [[nodiscard]] std::optional<CheckResult> start_and_judge(const HealthCheck& check, int stop);
    [[nodiscard]] bool is_stuck();

    Clock clock_;
    pid_t last_ = 0;  // Could not be ended, because the kernel does not let go of it; 0: there is none.
};

}  // namespace bellwether::node
