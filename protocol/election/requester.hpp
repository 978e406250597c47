// A person or a node that asked for a change of leader, and is told how it ended.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

struct Requester {
    std::uint64_t command{};  // A local Command; 0: none.
    NodeId peer{};  // A node that forwarded the command, if one did.
    Incarnation incarnation{};
    std::uint64_t request{};
    Route route{};
    Incarnation named_life{};  // The worker that it wants to lead; 0: it has named none.
};

// Does nothing if there is no requester.
void answer(const Context& context, const Requester& requester, bool done, std::string reason, std::string text);

}  // namespace bellwether::protocol
