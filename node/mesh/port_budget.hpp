// How much one connection to the port for workers may send: a steady rate of messages and bytes, and a burst on top.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "protocol/base/params.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

class PortBudget {
public:
    // A worker sends at most one heartbeat in `publish_spacing`, and asks for votes in all its elections at once.
    static constexpr std::size_t messages_at_once = 2 * protocol::max_elections;
    static constexpr std::size_t messages_per_second = 256;
    // A message counts once more for each so many bytes: 16 MiB at once, and 2 MiB per second.
    static constexpr std::size_t bytes_per_message = 8192;

    // Whether the budget has room for a message that moves so many bytes. If so, the message is charged.
    [[nodiscard]] bool spend(std::size_t bytes, protocol::Time now) {
        const protocol::Time paid_at = std::max(paid_at_, now) + cost_of(1 + bytes / bytes_per_message);
        if (paid_at > now + cost_of(messages_at_once)) return false;
        paid_at_ = paid_at;
        return true;
    }

private:
    static constexpr protocol::Duration cost_of(std::size_t messages) {
        return protocol::Duration{std::chrono::seconds{static_cast<std::chrono::seconds::rep>(messages)}} /
               static_cast<protocol::Duration::rep>(messages_per_second);
    }

    protocol::Time paid_at_ = protocol::long_ago;  // When the steady rate has made up for all that was sent.
};

}  // namespace bellwether::node
