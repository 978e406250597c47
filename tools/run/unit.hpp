// `run` as the main process of a systemd unit. A standby is as ready and as alive as the host that leads, so `run`
// speaks for the unit, and the command speaks to its guardian. The sockets of the unit are for the command.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "node/os/service_manager.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::run {

class Unit {
public:
    // Takes the variables of systemd out of the environment, so that no child inherits them. Call this before a thread
    // starts.
    Unit();

    [[nodiscard]] bool exists() const { return systemd_.listens(); }
    [[nodiscard]] std::optional<protocol::Duration> watchdog() const { return systemd_.watchdog(); }
    // The variables that name `run`, and must name the command.
    [[nodiscard]] const std::vector<std::string>& pid_variables() const { return pid_variables_; }
    // What the environment asks for, and cannot have.
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

    // Reports that `run` is ready and alive, and how many commands it runs. Call it often, and at the deadline.
    // Returns a message when the reports begin to fail.
    [[nodiscard]] std::optional<std::string> report(std::size_t commands);
    [[nodiscard]] protocol::Time next_deadline() const { return feed_at_; }

private:
    node::ServiceManager systemd_;
    std::optional<std::size_t> commands_;  // As reported last.
    protocol::Time feed_at_;
    bool is_heard_ = true;
    std::vector<std::string> pid_variables_;
    std::vector<std::string> warnings_;
};

}  // namespace bellwether::run
