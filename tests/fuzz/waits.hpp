// What calls and peers say of their waits: for a lock inside another, and for the end of a stop.
#pragma once

#include "protocol/messages/messages.hpp"
#include "protocol/step/event.hpp"
#include "tests/fuzz/steering.hpp"

namespace bellwether::fuzz {

// All use the names "default", "jobs" and "other", so that circles form.
void add_waits(protocol::Heartbeat& heartbeat, Steering& choices);
// A lock around the call has the token `granted`, or an older one.
[[nodiscard]] protocol::LockCall any_lock_call(Steering& choices, protocol::Token granted);
[[nodiscard]] protocol::SessionAlive any_report(Steering& choices);

}  // namespace bellwether::fuzz
