#include "protocol/core/link_check.hpp"

namespace bellwether::protocol {

void LinkCheck::begin_if_due(const Host& host) {
    if (host.now <= began_ + host.params().lease) return;
    began_ = host.now;
    for (const auto& [id, peer] : host.liveness.peers()) sent_before_[id] = peer.last.sent;
    sent_before_[host.self.node] = host.last_sent();
}

void LinkCheck::note_wait(const Host& host) {
    if (host.now > began_ + host.with_round_trip(3 * host.interval())) *this = {};
}

bool LinkCheck::has_passed(const Host& host, Instance one, Instance other) const {
    return one == other || (has_heard(host, one, other) && has_heard(host, other, one));
}

// No voter acks a worker where this node could see it. But a worker hears only answers, so its own ack shows both
// directions. Of a worker that this node does not hear, nothing can be checked.
bool LinkCheck::has_heard(const Host& host, Instance hearer, Instance speaker) const {
    const auto before = sent_before_.find(speaker.node);
    if (before == sent_before_.end()) return true;
    if (hearer == host.self) return host.liveness.find(speaker.node)->heard > before->second;
    if (host.now >= host.promised_until(hearer)) return host.means_workers(hearer.node);
    const Ack* ack = ack_for(speaker, host.peer_of(hearer)->last);
    return ack != nullptr && ack->heard > before->second;
}

}  // namespace bellwether::protocol
