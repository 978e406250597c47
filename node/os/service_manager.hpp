// The process that has started this one and listens at NOTIFY_SOCKET: systemd, or the guardian of `bellwether run`.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "node/os/descriptor.hpp"
#include "protocol/time.hpp"

namespace bellwether::node {

class ServiceManager {
public:
    ServiceManager();  // Reads the environment.

    [[nodiscard]] bool listens() const { return static_cast<bool>(socket_); }

    // Sends words such as "READY=1", and never waits. Returns false and sets `errno` if they were not sent.
    bool tell(std::string_view words) const;
    // Returns when the manager has read all that it was told, or after this time.
    void wait_until_read(std::chrono::milliseconds patience) const;

    // The time without "WATCHDOG=1" after which it ends this process. Nothing if it does not expect that word.
    [[nodiscard]] std::optional<protocol::Duration> watchdog() const { return watchdog_; }

private:
    std::string address_;
    Descriptor socket_;
    std::optional<protocol::Duration> watchdog_;
};

}  // namespace bellwether::node
