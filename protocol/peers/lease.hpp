// From acks to the moment up to which a leader may lead. docs/internals/protocol.md, "The lease" (Gray and Cheriton,
// 1989: the node that promises counts from hearing, the node that relies on it from sending).
#pragma once

#include <algorithm>
#include <map>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::protocol {

class Lease {
public:
    // `since` is the first message in which this node stood: only echoes of it and later ones count. `counted` is D',
    // by which it counts on itself.
    Lease(Sent since, Duration counted) : since_(since), counted_(counted) {}

    // An ack from a voter that is bound to this node: its grant's, or that of a heartbeat which itself
    // shows the support. `worth` is how long such a promise is counted on. It only moves forward.
    void count(NodeId voter, Sent echo, Duration worth);

    // The list of voters changes: what lasts up to here by the present one goes on lasting so long.
    void keep(Time until) { kept_until_ = std::max(kept_until_, until); }

    [[nodiscard]] Time promised_by(NodeId voter) const;  // The end of its promise, as counted here.
    // The quorum-th largest support, this node counted as now + D'.
    [[nodiscard]] Time until(const Quorum& quorum, NodeId self, Time now) const;

private:
    Sent since_;
    Duration counted_;
    Time kept_until_ = long_ago;
    std::map<NodeId, Time> until_;  // The end of each voter's promise, as counted here.

    friend struct Inspector;
};

}  // namespace bellwether::protocol
