// Checks for `run` whether this host is fit to lead, in a process of its own: `run` reaps all children that end, and
// those of the check must not be among them.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "node/config/health_check.hpp"
#include "node/os/child.hpp"
#include "protocol/base/health.hpp"

namespace bellwether::run {

// Overwrites the value of --check in the arguments of this process, where `pgrep -f PATTERN` would find its own
// pattern. Warns if the parent, such as sudo or the shell of cron, shows it too.
void hide_check(const std::string& check, std::span<char*> arguments);

// The process ends with this object, or with `run`.
class CheckProcess {
public:
    // Forks. Throws std::system_error.
    explicit CheckProcess(const node::HealthCheck& check);

    [[nodiscard]] pid_t pid() const { return child_.pid; }

    // Readable when next() has news; -1 once the process has ended.
    [[nodiscard]] int fd() const { return child_.channel.get(); }
    [[nodiscard]] bool is_dead() const { return !child_.channel; }
    [[nodiscard]] std::optional<protocol::Condition> next();
    // The last one; `unsure` before the first.
    [[nodiscard]] const protocol::Condition& condition() const { return condition_; }
    [[nodiscard]] bool has_passed() const { return has_passed_; }  // At any time.

private:
    node::Child child_;
    protocol::Condition condition_{.health = protocol::Health::unsure};
    bool has_passed_{};
};

}  // namespace bellwether::run
