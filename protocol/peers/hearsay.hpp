// What the acks of one voter tell of another one. Only reports go by this, never a vote or a lease.
#pragma once

#include <algorithm>

#include "protocol/base/params.hpp"
#include "protocol/peers/liveness.hpp"

namespace bellwether::protocol {

// Whether `listener` has heard `peer` well after this node last did. Then the peer ran on, and only a link has failed.
// The last heartbeats of a host that dies may reach some nodes only, so a small lead proves nothing.
[[nodiscard]] inline bool has_later_sign(const Peer& listener, const Peer& peer, const Params& params) {
    const Duration lead = std::min(params.lease / 2, silent_after(params.heartbeat));
    return std::ranges::any_of(listener.last.acks, [&](const Ack& ack) {
        if (ack.peer != peer.last.sender || ack.incarnation < peer.last.incarnation) return false;
        return ack.incarnation > peer.last.incarnation || at_ns(ack.heard.value) - lead > at_ns(peer.heard.value);
    });
}

}  // namespace bellwether::protocol
