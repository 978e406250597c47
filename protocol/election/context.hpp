// What each part of an election is given: the host that all elections of a node share, and the election's name.
#pragma once

#include "protocol/host/host.hpp"

namespace bellwether::protocol {

struct Context {
    Host& host;
    const ElectionName& election;

    void decide(Decision decision) const {
        decision.election = election;
        host.decide(decision);
    }
};

}  // namespace bellwether::protocol
