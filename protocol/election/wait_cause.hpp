// Tells the sessions (the local processes that want to lead) what keeps them waiting, so that each can log the cause.
#pragma once

#include <vector>

#include "protocol/election/context.hpp"
#include "protocol/election/session.hpp"

namespace bellwether::protocol {

// Sends `pending` to each waiting session whose cause has begun, changed or ended, and returns those sessions. A
// session that only waits behind a healthy leader gets no message, unless it asks for a lock over HTTP. Two causes are
// told elsewhere: an operator's pause in pause.cpp, and the wait of a scheduled job in `Jobs`.
std::vector<SessionId> tell_wait_causes(const Context& context, Sessions& sessions, bool is_drained,
                                        bool is_led_elsewhere);

}  // namespace bellwether::protocol
