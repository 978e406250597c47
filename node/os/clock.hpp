// The time of the protocol: CLOCK_BOOTTIME, which includes suspends and is never set.
#pragma once

#include <chrono>
#include <cstdint>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::node {

[[nodiscard]] protocol::Time clock_now();

// Milliseconds since 1970. For people only, because any program may set it.
[[nodiscard]] std::uint64_t time_of_day_ms();

// For the slots of scheduled jobs: the time of day, and by how much the local time of this host is ahead of UTC.
[[nodiscard]] std::chrono::sys_seconds time_of_day();
[[nodiscard]] std::chrono::seconds utc_offset_at(std::chrono::sys_seconds time);

// Slot::local_begin() in the zone of this host. A call from another zone keeps `begin`.
[[nodiscard]] std::chrono::sys_seconds local_beginning(std::chrono::sys_seconds begin,
                                                       const protocol::session::Once& call);

// The processor time that the calling thread has used.
[[nodiscard]] protocol::Duration time_worked();

// A timer for this clock. Its descriptor becomes readable at the time that was set.
class Alarm {
public:
    Alarm();  // Throws std::runtime_error.

    [[nodiscard]] int fd() const { return timer_.get(); }

    // Replaces the time that was set before; protocol::never switches the timer off. With a time in the past the
    // descriptor becomes readable at once.
    void set(protocol::Time time);

    // Makes the descriptor unreadable again.
    void silence();

private:
    Descriptor timer_;
    protocol::Time set_to_ = protocol::never;
};

}  // namespace bellwether::node
