// Tells the processes that wait in an election what is wrong, so that each can say why it does not lead.
#pragma once

#include <vector>

#include "protocol/election/context.hpp"
#include "protocol/election/session.hpp"

namespace bellwether::protocol {

// Sends `pending` to each waiting session whose cause has begun, changed or ended. A session behind a healthy leader
// gets none, unless it asks for a lock over HTTP. pause.cpp tells of a pause, and `Jobs` explains the wait of a
// scheduled job. Returns those that were told.
std::vector<SessionId> tell_wait_causes(const Context& context, Sessions& sessions, bool is_drained,
                                        bool is_led_elsewhere);

}  // namespace bellwether::protocol
