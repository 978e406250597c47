#include "protocol/host/attendance.hpp"

#include <algorithm>

namespace bellwether::protocol {

void Attendance::hear(Instance peer, Sent echoed, Sent last_sent) {
    Stay& stay = stays_[peer.node];
    if (stay.life != peer.incarnation) {
        stay = {.life = peer.incarnation, .from = last_sent, .until = {}};
    }
    stay.until = std::max(stay.until, echoed);
}

bool Attendance::has(NodeId peer, Sent moment) const {
    const auto place = stays_.find(peer);
    if (place == stays_.end()) {
        return false;
    }
    const Stay& stay = place->second;
    return stay.from <= moment && moment < stay.until;
}

bool Attendance::has(Instance peer, Sent moment) const {
    return has(peer.node, moment) && stays_.at(peer.node).life == peer.incarnation;
}

}  // namespace bellwether::protocol
