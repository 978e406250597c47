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
    // `since` is the `sent` of the vote request that began the campaign. Echoes of older messages do not count (9.3).
    // `counted` is D', the time for which this node counts on its own support.
    Lease(Sent since, Duration counted) : since_(since), counted_(counted) {}

    // Counts on the voter until `echo` + `worth`, unless an earlier ack lasts longer. The caller passes only the ack of
    // a grant, or of a heartbeat that shows support for this node (9.2).
    void count(NodeId voter, Sent echo, Duration worth);

    // Makes the lease last at least until then. A new voter list must not shorten the lease that the old one gave
    // (14.3).
    void keep(Time until) { kept_until_ = std::max(kept_until_, until); }

    [[nodiscard]] Time promised_by(NodeId voter) const;  // Until when this node counts on that voter.
    // The end of the lease: until then this node can count on a majority. It counts on itself until now + D' (9.1).
    [[nodiscard]] Time until(const Quorum& quorum, NodeId self, Time now) const;

private:
    Sent since_;
    Duration counted_;
    Time kept_until_ = long_ago;
    std::map<NodeId, Time> until_;  // The end of each voter's promise, as counted here.

    friend struct Inspector;
};

}  // namespace bellwether::protocol
