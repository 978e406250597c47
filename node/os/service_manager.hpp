// The process that has started this one and listens at NOTIFY_SOCKET: systemd, or the guardian of `bellwether run`.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

class ServiceManager {
public:
    ServiceManager();  // Reads the environment.
    explicit ServiceManager(std::string address);  // One that listens there, and has no watchdog.

    [[nodiscard]] bool listens() const { return static_cast<bool>(socket_); }

    // Sends words such as "READY=1", and never waits. Returns false and sets `errno` if they were not sent.
    bool tell(std::string_view words) const;
    // Returns when the manager has read all that it was told, or after this time.
    void wait_until_read(std::chrono::milliseconds patience) const;

    // The time without "WATCHDOG=1" after which it ends this process. Nothing if it does not expect that word.
    [[nodiscard]] std::optional<protocol::Duration> watchdog() const { return watchdog_; }
    // A sentence for the operator if the environment speaks of a watchdog that this process cannot feed.
    [[nodiscard]] std::optional<std::string> warning() const;

private:
    void read_watchdog();

    std::string address_;
    Descriptor socket_;
    std::optional<protocol::Duration> watchdog_;
    std::string why_not_fed_;
};

// The words with which a start or a stop asks for so much more time.
[[nodiscard]] std::string request_for_time(protocol::Duration time);

// Whether a variable such as LISTEN_PID holds the pid of this process, and nothing else.
[[nodiscard]] bool names_this_process(const char* variable);

}  // namespace bellwether::node
