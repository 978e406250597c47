// `run` as the main process of a systemd unit with Type=notify or WatchdogSec=. A standby is as ready and as alive as
// the host that leads, so `run` speaks for the unit, and the command speaks to its guardian.
#pragma once

#include <cstddef>
#include <optional>

#include "node/os/service_manager.hpp"
#include "protocol/time.hpp"

namespace bellwether::run {

class Unit {
public:
    // Takes the variables of systemd out of the environment, so that no child inherits them. Call this before a thread
    // starts.
    Unit();

    [[nodiscard]] bool exists() const { return systemd_.listens(); }
    [[nodiscard]] std::optional<protocol::Duration> watchdog() const { return systemd_.watchdog(); }

    // Reports that `run` is ready and alive, and how many commands it runs. Call it often, and at the deadline.
    void report(std::size_t commands);
    [[nodiscard]] protocol::Time next_deadline() const { return feed_at_; }

private:
    node::ServiceManager systemd_;
    std::optional<std::size_t> commands_;  // As reported last.
    protocol::Time feed_at_;
};

}  // namespace bellwether::run
