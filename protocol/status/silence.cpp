#include "protocol/status/silence.hpp"

#include <algorithm>

namespace bellwether::protocol {

namespace {

bool is_silent_within_lease(const Status& status, const PeerStatus& peer) {
    return peer.is_silent && status.hears(peer) && peer.voter && !peer.other_mesh && !peer.rival_list;
}

}  // namespace

SilentHosts silent_hosts(const Status& status) {
    SilentHosts silent;
    for (const PeerStatus& peer : status.peers) {
        if (is_silent_within_lease(status, peer)) silent[peer.id] = *peer.heard_ago;
    }
    for (const WorkerStatus& worker : status.workers.named) {
        if (worker.silent_for > Duration{}) silent[worker.id] = worker.silent_for;
    }
    return silent;
}

std::size_t voters_answering(const Status& status) {
    const auto is_missed = [&](const PeerStatus& peer) { return peer.votes && is_silent_within_lease(status, peer); };
    return status.voters_up() - static_cast<std::size_t>(std::ranges::count_if(status.peers, is_missed));
}

void blame_link_if_heard(const Status& status, PeerStatus& peer) {
    const bool runs = peer.is_heard_elsewhere || (status.hears(peer) && !peer.is_silent);
    if (peer.link_fault != LinkFault::hangs || !runs) return;
    peer.link_fault = LinkFault::other;
    peer.hindrance = "takes connections, but no data come through";
}

Status without_silences(Status status) {
    for (PeerStatus& peer : status.peers) peer.is_silent = false;
    for (WorkerStatus& worker : status.workers.named) worker.silent_for = {};
    return status;
}

}  // namespace bellwether::protocol
