// The operator or node that has asked for a change of leader, and how the answer gets back to it.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

struct Requester {
    std::uint64_t command{};  // The number of the command, if an operator gave it on this host; else 0.
    NodeId peer{};  // The node that has forwarded the command, if the command came from another host.
    Incarnation incarnation{};
    std::uint64_t request{};
    Route route{};
    // If the operator wants a worker (a host without a vote) to lead: its incarnation; else 0.
    Incarnation named_life{};
};

// Tells the requester how its command has ended. Does nothing if the change of leader had no requester.
void answer(const Context& context, const Requester& requester, bool done, std::string reason, std::string text);

}  // namespace bellwether::protocol
